"""The service on each node: it answers the other nodes, asks them, and controls the server of this node."""

import json
import os
import signal
import threading
import time
import traceback
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import asdict
from typing import Any, ClassVar, TypeGuard

import pymysql

from cluster_node.base.copy_server import Request, serve
from cluster_node.base.mysql import Server
from cluster_node.base.site_permit import clock, remove_permit
from cluster_node.base.site_primary import HURRY, SERVICE_SETTINGS
from cluster_node.sites import store
from cluster_node.sites.base_controller import BaseController
from cluster_node.sites.controller import Controller
from cluster_node.sites.engines.choice import engine_of
from cluster_node.sites.peers import Peers
from cluster_node.sites.record import Record
from cluster_node.sites.settings import BasePair, Pair, SharePair, read_all_pairs
from cluster_node.sites.shares.controller import ShareController
from cluster_node.sites.shares.sender import Sender
from cluster_node.sites.state import NodeState

ENABLED = "/etc/systemd/system/multi-user.target.wants/cluster-sites.service"
PERIOD, SHORT_PERIOD = 1.0, 0.1
# Clients are waiting after a change of the record, so checks run every SHORT_PERIOD for this many seconds.
HURRY_SECONDS, MOVING_SECONDS = 3.0, 20.0


class Loop:
    """Checks one pair in an endless loop.

    Attributes:
        latest: When this node last read its state, and that state.
    """

    def __init__(self, pair: BasePair) -> None:
        self.pair, self.record = pair, store.read_record(pair.name)
        self.latest: tuple[float, NodeState | None] = clock(), None
        self.changed, self.changed_at = threading.Condition(), clock()

    def run(self) -> None:
        """Check the server, and write the report. A witness only keeps the record."""
        threading.Thread(target=self.watch_record, daemon=True).start()
        peers = Peers(self.pair, self.pause)
        peers.start()
        controller, problem = controller_of(self.pair, peers), ""
        while True:
            record, began = store.read_record(self.pair.name), clock()
            state = controller.check(record) if controller else None
            self.latest = began, state
            store.write_report(self.pair.name, self.pair.kind, record, state)
            if state and state.problem != problem:
                problem = state.problem
                print(f"{self.pair.site}: {problem or 'the problem has ended'}", flush=True)
            self.pause()

    def watch_record(self) -> None:
        """Wake all waiting threads whenever the record changes, or this node has become a primary."""
        while True:
            if (record := store.read_record(self.pair.name)) != self.record:
                print(f"new record of {self.pair.name}: {record}", flush=True)
            if record != self.record or (has_server(self.pair) and is_hurried()):
                with self.changed:
                    self.record, self.changed_at = record, clock()
                    self.changed.notify_all()
            time.sleep(SHORT_PERIOD)

    def pause(self) -> None:
        """Wait until the next check is due."""
        with self.changed:
            hurries = clock() - self.changed_at < (MOVING_SECONDS if self.record.moving else HURRY_SECONDS)
            self.changed.wait(SHORT_PERIOD if hurries else PERIOD)

    def answer(self, offered: Record) -> dict[str, Any]:
        """Store the record that another node offers if it is newer, and return the report for that node."""
        record, (at, state) = store.keep_newer(self.pair.name, offered), self.latest
        return {"record": asdict(record), "state": asdict(state) if state else None, "age": clock() - at}


def controller_of(pair: BasePair, peers: Peers) -> BaseController | None:
    """Return the controller of this node; None on a witness."""
    if has_server(pair):
        return Controller(pair, peers)
    return ShareController(pair, peers) if has_brick(pair) else None


def has_server(pair: BasePair) -> TypeGuard[Pair]:
    """Return whether this node runs a database server of a pair."""
    return isinstance(pair, Pair) and bool(pair.site)


def has_brick(pair: BasePair) -> TypeGuard[SharePair]:
    """Return whether this node has a copy of the share of a pair."""
    return isinstance(pair, SharePair) and bool(pair.site)


def is_hurried() -> bool:
    """Return whether another program has asked for a check since the last call."""
    try:
        os.unlink(HURRY)
    except FileNotFoundError:
        return False
    return True


class StateRequest(Request):
    """A request of another node: GET /PAIR?record=JSON, or GET /PAIR/files for a share."""

    server_version = "sites"
    refusal = "this certificate does not belong to a node of these sites"
    loops: ClassVar[dict[str, Loop]] = {}
    senders: ClassVar[dict[str, Sender]] = {}  # by path

    def answer(self, path: str, parameters: Mapping[str, str]) -> None:
        """Answer another node."""
        if loop := self.loops.get(path.lstrip("/")):
            self.send_json(200, loop.answer(Record(**json.loads(parameters["record"]))))
        elif sender := self.senders.get(path):
            sender.answer(self, final="final" in parameters)
        else:
            self.send_json(404, {"why": f"{path} does not exist"})

    def log_message(self, *_: object) -> None:
        """Log nothing, since each node asks every second."""


def run() -> None:
    """Run until the service is stopped."""
    threading.excepthook = crash
    signal.signal(signal.SIGTERM, stop)
    pairs = read_all_pairs().values()
    StateRequest.loops.update({pair.name: Loop(pair) for pair in pairs})
    StateRequest.senders.update({f"/{pair.name}/files": Sender(pair) for pair in pairs if has_brick(pair)})
    for loop in StateRequest.loops.values():
        threading.Thread(target=loop.run, daemon=True).start()
    serve(SERVICE_SETTINGS, StateRequest)


def crash(error: threading.ExceptHookArgs) -> None:
    """End the process after an error in any thread, so that systemd starts it again."""
    traceback.print_exception(error.exc_type, error.exc_value, error.exc_traceback)
    os._exit(1)


def stop(*_: object) -> None:
    """End the process, and leave the permit to expire.

    If the service was disabled because there is only one site now, remove the permit and release the server.
    """
    if not os.path.lexists(ENABLED):
        remove_permit()
        for pair in filter(has_server, (loop.pair for loop in StateRequest.loops.values())):
            with suppress(pymysql.MySQLError), Server(seconds=10) as server:
                engine_of(pair).release(server)
    os._exit(0)

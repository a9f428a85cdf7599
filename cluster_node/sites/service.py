"""Run cluster-sites.service, which exchanges state with other nodes and controls this node's server or brick."""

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

from cluster_node.base.copy_server import RequestHandler, serve
from cluster_node.base.mysql import Server
from cluster_node.base.site_permit import remove_permit, seconds_since_boot
from cluster_node.base.site_primary import CHECK_REQUEST_FILE, SERVICE_SETTINGS
from cluster_node.base.watchdog import Watchdog
from cluster_node.sites import store
from cluster_node.sites.base_controller import BaseController
from cluster_node.sites.controller import Controller
from cluster_node.sites.engines.choice import create_engine
from cluster_node.sites.peers import Peers
from cluster_node.sites.record import Record
from cluster_node.sites.settings import BasePair, Pair, SharePair, read_all_pairs
from cluster_node.sites.shares.controller import ShareController
from cluster_node.sites.shares.sender import Sender
from cluster_node.sites.state import NodeState

ENABLED_UNIT_LINK = "/etc/systemd/system/multi-user.target.wants/cluster-sites.service"
PERIOD, SHORT_PERIOD = 1.0, 0.1
# When the record that names the active site changes, clients have to wait until the nodes have acted on it. So
# after a change, the checks run every SHORT_PERIOD for a while: normally for HURRY_SECONDS, but for MOVING_SECONDS
# if the writes are moving to another site.
HURRY_SECONDS, MOVING_SECONDS = 3.0, 20.0


class CheckLoop:
    """Checks one pair (a database or a share with two sites) in an endless loop.

    Attributes:
        latest: The time at which this node last read its state, and the state that it read.
    """

    def __init__(self, pair: BasePair) -> None:
        self.pair, self.record = pair, store.read_record(pair.name)
        self.latest: tuple[float, NodeState | None] = seconds_since_boot(), None
        self.changed, self.changed_at = threading.Condition(), seconds_since_boot()

    def run(self, watchdog: Watchdog) -> None:
        """Repeatedly check the server or brick, and write the report. A witness only stores the record."""
        threading.Thread(target=self.watch_record, daemon=True).start()
        peers = Peers(self.pair, self.pause)
        peers.start()
        controller, problem = create_controller(self.pair, peers), ""
        while True:
            watchdog.notify()
            record, started_at = store.read_record(self.pair.name), seconds_since_boot()
            state = controller.check(record) if controller else None
            self.latest = started_at, state
            store.write_report(self.pair.name, self.pair.kind, record, state)
            if state and state.problem != problem:
                problem = state.problem
                print(f"{self.pair.site}: {problem or 'the problem is resolved'}", flush=True)
            self.pause()

    def watch_record(self) -> None:
        """Wake all waiting threads whenever the record changes or this node has become a primary."""
        while True:
            if (record := store.read_record(self.pair.name)) != self.record:
                print(f"new record for {self.pair.name}: {record}", flush=True)
            if record != self.record or (has_server(self.pair) and take_check_request()):
                with self.changed:
                    self.record, self.changed_at = record, seconds_since_boot()
                    self.changed.notify_all()
            time.sleep(SHORT_PERIOD)

    def pause(self) -> None:
        """Wait until the next check is due."""
        with self.changed:
            is_urgent = seconds_since_boot() - self.changed_at < (
                MOVING_SECONDS if self.record.moving else HURRY_SECONDS
            )
            self.changed.wait(SHORT_PERIOD if is_urgent else PERIOD)

    def answer(self, peer_record: Record) -> dict[str, Any]:
        """Store another node's record if it is newer than this node's record. Return the report for that node."""
        record, (observed_at, state) = store.keep_newer(self.pair.name, peer_record), self.latest
        return {
            "record": asdict(record),
            "state": asdict(state) if state else None,
            "age": seconds_since_boot() - observed_at,
        }


def create_controller(pair: BasePair, peers: Peers) -> BaseController | None:
    """Return this node's controller, or None on a witness."""
    if has_server(pair):
        return Controller(pair, peers)
    return ShareController(pair, peers) if has_brick(pair) else None


def has_server(pair: BasePair) -> TypeGuard[Pair]:
    """Return whether this node runs a database server for the pair."""
    return isinstance(pair, Pair) and bool(pair.site)


def has_brick(pair: BasePair) -> TypeGuard[SharePair]:
    """Return whether this node has a brick of the pair's share."""
    return isinstance(pair, SharePair) and bool(pair.site)


def take_check_request() -> bool:
    """Return whether another program has requested an immediate check since the last call."""
    try:
        os.unlink(CHECK_REQUEST_FILE)
    except FileNotFoundError:
        return False
    return True


class StateRequest(RequestHandler):
    """A request from another node: GET /PAIR?record=JSON, or GET /PAIR/files for a share."""

    server_version = "sites"
    forbidden_message = "this certificate does not belong to a node of these sites"
    loops: ClassVar[dict[str, CheckLoop]] = {}
    senders: ClassVar[dict[str, Sender]] = {}  # by request path

    def respond(self, path: str, parameters: Mapping[str, str]) -> None:
        """Reply to another node."""
        if loop := self.loops.get(path.lstrip("/")):
            self.send_json(200, loop.answer(Record(**json.loads(parameters["record"]))))
        elif sender := self.senders.get(path):
            sender.answer(self, final="final" in parameters)
        else:
            self.send_json(404, {"why": f"{path} does not exist"})

    def log_message(self, *_: object) -> None:
        """Log nothing, because each node sends a request every second."""


def run() -> None:
    """Run until the service is stopped."""
    threading.excepthook = exit_on_thread_error
    signal.signal(signal.SIGTERM, stop)
    pairs = read_all_pairs().values()
    StateRequest.loops.update({pair.name: CheckLoop(pair) for pair in pairs})
    StateRequest.senders.update({f"/{pair.name}/files": Sender(pair) for pair in pairs if has_brick(pair)})
    watchdog = Watchdog(loops=len(pairs))
    for loop in StateRequest.loops.values():
        threading.Thread(target=loop.run, args=(watchdog,), daemon=True).start()
    serve(SERVICE_SETTINGS, StateRequest)


def exit_on_thread_error(error: threading.ExceptHookArgs) -> None:
    """Exit after an error in any thread, so that systemd restarts the service."""
    traceback.print_exception(error.exc_type, error.exc_value, error.exc_traceback)
    os._exit(1)


def stop(*_: object) -> None:
    """Exit the process.

    The permit, a file that allows this node to serve clients (see base/site_permit.py), is normally left in place
    until it expires. But if the service has been disabled, only one site remains. In that case, remove the permit,
    and undo the settings that the service made on the server.
    """
    if not os.path.lexists(ENABLED_UNIT_LINK):
        remove_permit()
        for pair in filter(has_server, (loop.pair for loop in StateRequest.loops.values())):
            with suppress(pymysql.MySQLError), Server(seconds=10) as server:
                create_engine(pair).release(server)
    os._exit(0)

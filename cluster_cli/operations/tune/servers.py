"""Propose one web server more, or one fewer."""

import re
from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial
from itertools import count

from cluster_cli.base.durations import short_duration
from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.tune.measurements import Measurements
from cluster_cli.operations.tune.peaks import Peaks, added_prefix, has_history, will_exceed
from cluster_cli.operations.tune.proposal import MIN_REQUESTS, Finding, Note, Proposal, Symptom
from cluster_cli.operations.tune.workers import BUSY, processor_use
from cluster_cli.render.node_edits.references import find_references
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath

# A server is removed only if the others then stay below this use. The gap to BUSY keeps it from coming back.
QUIET = 0.5
DEFAULT_AHEAD_SECONDS = 7 * 86400


def use_percent(name: str, measured: Measurements) -> float:
    """Return how much the site's servers use of their processors or their PHP workers, whichever is more."""
    rows, php = measured.requests_to(name), measured.topology.web[name].php
    workers = sum(row.concurrent for row in rows.values()) / max(1, len(rows)) / php.workers if php else 0
    return 100 * max(processor_use(measured, name) or 0, workers)


def findings(measured: Measurements, text: str, peaks_of: Callable[[str], Peaks]) -> Iterator[Finding]:
    """Yield the changes of the number of servers. `text` is the topology file."""
    for name, web in measured.topology.web.items():
        rows, has_processors = measured.requests_to(name), processor_use(measured, name) is not None
        if not rows or not (has_processors or web.php or web.scale):
            continue
        use, ahead = use_percent(name, measured), web.scale.ahead / SECOND if web.scale else DEFAULT_AHEAD_SECONDS
        peaks = peaks_of(name) if has_processors else ()
        number, is_used = len(rows), sum(row.served + row.failed for row in rows.values()) >= MIN_REQUESTS
        try:
            too_few = [
                has_history(peaks) and size > 0 and will_exceed(peaks, BUSY * size, ahead)
                for size in (number, number - 1)
            ]
        except ClusterError as error:
            yield Note(f"web {name}: no forecast of its peaks: {error.what}; {error.hint}")
            too_few = [False, True]
        if has_processors and not has_history(peaks):
            yield Note(f"web {name}: too little data for a forecast of its peaks, which needs 7 days")
        busy = f"its {number} servers used {use:.0f} % of their processors{' or PHP workers' * bool(web.php)}"
        if web.scale and len(web.nodes) < web.scale.min:
            yield addition(measured.topology, text, name, f"`scale` asks for {web.scale.min} servers or more")
        elif use >= 100 * BUSY and is_used:
            symptom = Symptom("% in use", partial(use_percent, name))
            yield replace(addition(measured.topology, text, name, busy), symptom=symptom)
        elif too_few[0]:
            forecast = f"within {short_duration(ahead)}, a peak is likely to keep them over {BUSY:.0%} busy"
            yield addition(measured.topology, text, name, forecast)
        elif (has_processors or web.php) and not too_few[1] and use * number < 100 * QUIET * (number - 1):
            yield from removal(measured, text, name, busy)


def only_serves_web(text: str, node: str, name: str) -> bool:
    """Return whether a node runs this site and nothing that holds data, so that it can be copied or deleted."""

    def is_harmless(path: FieldPath) -> bool:
        is_client = path[0] in ("applications", "playbooks", "firewall") or path[:3:2] == ("shares", "mount")
        is_server = path[0] == "load_balancers" and path[2] == "backends" and path[4] == "nodes"
        return is_client or is_server or path[:2] in (("web", name), ("monitoring", "targets"))

    return all(is_harmless(reference.path) for reference in find_references(text, node))


def addition(topology: Topology, text: str, name: str, evidence: str) -> Proposal:
    """Return the proposal of one more server."""
    web = topology.web[name]
    new = next(node for number in count(1) if (node := f"{added_prefix(name)}{number}") not in topology.nodes)
    models = [node for node in web.nodes if only_serves_web(text, node, name) and topology.nodes[node].weight]
    like = max(reversed(models), key=lambda node: topology.nodes[node].weight, default=None)
    if not like:
        by_hand = "each of its nodes also has other work; add a node to the topology yourself"
    elif not web.scale:
        address = "" if topology.traits.creates_nodes else " --address ADDRESS"
        by_hand = f"web.{name}.scale is not set; run: cluster node add NAME --like {like}{address}"
    else:
        by_hand = f"web.{name}.scale allows {web.scale.max} servers" if len(web.nodes) >= web.scale.max else ""
    return Proposal(
        "servers",
        f"web {name}",
        "add a server" if by_hand else f"add the server {new}, like {like}",
        evidence,
        f"each server gets {100 // (len(web.nodes) + 1)} % less work",
        add=(new, like) if like and not by_hand else None,
        by_hand=by_hand,
    )


def removal(measured: Measurements, text: str, name: str, evidence: str) -> Iterator[Proposal]:
    """Yield the removal of the newest server that tuning has added, if all servers were measured."""
    web = measured.topology.web[name]
    plain = [node for node in measured.requests_to(name) if only_serves_web(text, node, name)]
    # Another such node must remain as the model from which the server can be added again.
    added = [node for node in plain if re.fullmatch(rf"{added_prefix(name)}\d+", node) and len(plain) > 1]
    is_complete = not measured.missing and all(measured.of("samples", node) for node in web.nodes)
    if added and is_complete and web.scale and len(measured.requests_to(name)) > web.scale.min:
        effect = f"one machine fewer; the others stay below {100 * QUIET:.0f} %"
        yield Proposal(
            "servers", f"web {name}", f"delete the server {added[-1]}", evidence, effect, remove=added[-1]
        )

"""Make Pacemaker's configuration that of the topology. Usage: apply (look | change) REQUEST

REQUEST is JSON with `configuration` (XML), `members` and `standby`. The result is JSON:

    actions    what Pacemaker starts, stops and moves because of the change, from crm_simulate
    diff       the change of the configuration
    additions  what somebody added by hand
"""

import difflib
import json
import shutil
import time
from xml.etree import ElementTree as ET

from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError
from cluster_node.base.steps import run_step
from cluster_node.base.waiting import wait_for
from cluster_node.pacemaker import cib, merge
from cluster_node.pacemaker.state import MEMBER_STATES, Row, cluster_state, failure_text

JOIN_SECONDS, TAKEOVER_SECONDS = 90, 60
NOT_RUNNING = ("stopped", "unpromoted", "blocked")


def look(text: str) -> Row:
    """Return what `change` would do."""
    request = json.loads(text)
    wanted = ET.fromstring(request["configuration"])  # noqa: S314  # written by `cluster`
    if not shutil.which("crm_mon") or not (state := cluster_state()):
        actions = [f"start {item.get('id')}" for item in merge.child(wanted, "resources")]
        return {"actions": actions or ["form the cluster"], "diff": "", "additions": []}
    live = cib.read()
    new = merge.with_standby(merge.merged(live, wanted), request["standby"])
    rows = list(difflib.unified_diff(cib.lines(live), cib.lines(new), "CIB", "CIB", lineterm="", n=2))
    if rows:
        cib.verify(new)
    actions = [f"forget node {node}" for node in former_members(state, request)]
    actions += [f"retry {name} on {node}" for name, node in to_retry(state, wanted)]
    actions += cib.simulate(new) if rows else []
    return {"actions": actions, "diff": "\n".join(rows), "additions": list(merge.additions(new))}


def change(text: str) -> Row:
    """Change the configuration, and wait until its resources run. Raises RefusedError."""
    request = json.loads(text)
    wanted = ET.fromstring(request["configuration"])  # noqa: S314
    wait_for(lambda: cluster_state().get("quorum"), JOIN_SECONDS, "this node has no quorum; see: cluster status")
    if not any(map(merge.is_owned, merge.section(cib.read(), "resources"))):
        begin(request["members"])
    result, before = look(text), cluster_state()
    if not result["actions"] and not result["diff"] and not broken(before, wanted):
        return result
    for node in former_members(before, request):
        run("crm_node", "--force", "--remove", node)
    original = cib.read()
    stop_removed(original, wanted)
    live = cib.read()
    cib.push(
        live, merge.with_standby(merge.merged(live, wanted), merge.drained_nodes(live) & {*request["standby"]})
    )
    check_result(original, before, retry(to_retry(before, wanted)), wanted)
    put_on_standby(request["standby"], wanted)
    return result


def begin(members: list[str]) -> None:
    """Prepare a new cluster. Wait for all members, because fence devices would reboot those that were never seen.

    A machine may have booted with its package's configuration. The CIB of that time has a node of its own, and it
    must never count as the newer one.
    """

    def missing() -> list[str]:
        states = cluster_state().get("nodes", {})
        return [node for node in members if states.get(node) not in ("online", "standby")]

    wait_for(
        lambda: not missing(),
        JOIN_SECONDS,
        lambda: f"a new cluster needs all its members, and {', '.join(missing())} did not join; see: cluster logs",
        period=1,
    )
    for node in cluster_state()["nodes"].keys() - {*members}:
        run("crm_node", "--force", "--remove", node)
    run("cibadmin", "--modify", "--xml-text", '<cib admin_epoch="admin_epoch++"/>')


def former_members(state: Row, request: Row) -> list[str]:
    """Return the stopped nodes that Pacemaker still knows, although the topology does not."""
    known = {node.get("uname") for node in merge.section(cib.read(), "nodes") if node.get("type") != "remote"}
    return [
        node
        for node, text in state["nodes"].items()
        if text == "offline" and node in known - {*request["members"]}
    ]


def broken(state: Row, wanted: ET.Element) -> list[str]:
    """Return the owned resources that should run, but do not. A fence device also works while it is stopped."""
    owned, failed = merge.resources(wanted), {row["resource"] for row in state["failures"]}
    return [
        name
        for name, row in state["resources"].items()
        if name in owned and row["state"] in NOT_RUNNING and (row["kind"] != "fence device" or name in failed)
    ]


def to_retry(state: Row, wanted: ET.Element) -> list[tuple[str, str]]:
    """Return each owned resource that a member may not run because it has failed there, with that member."""
    owned = merge.resources(wanted)
    barred = {(row["resource"], row["node"]) for row in state["failures"] if row["barred"]}
    return sorted(row for row in barred if row[0] in owned and state["nodes"].get(row[1]) in MEMBER_STATES)


def retry(barred: list[tuple[str, str]]) -> Row:
    """Let nodes try resources again. Return the state in which Pacemaker comes to rest.

    A history is deleted only while Pacemaker rests, and --force spares the rest of a group. If a resource is being
    started at that moment, its node's controller exits, and the node may be fenced.
    """
    for name, node in barred:
        cib.settle()
        run("crm_resource", "--refresh", "--force", "--resource", name, "--node", node)
    return cib.settle()


def stop_removed(live: ET.Element, wanted: ET.Element) -> None:
    """Stop the resources that leave, while their constraints still give the order."""
    staying = merge.resources(merge.merged(live, wanted))
    leaving = [
        name for name, item in merge.resources(live).items() if item.tag == "primitive" and name not in staying
    ]
    if leaving := [name for name in leaving if merge.resources(live)[name].get("class") != "stonith"]:
        cib.push(live, merge.with_stopped(live, leaving))
        cib.settle()


def check_result(original: ET.Element, before: Row, after: Row, wanted: ET.Element) -> None:
    """Raise RefusedError if a resource does not run. If it ran before, first restore the old configuration."""
    if not (names := broken(after, wanted)):
        return
    reasons = "; ".join(map(failure_text, after["failures"])) or "no node may run it; see: crm_simulate -Ls"
    message = f"{', '.join(names)} does not run: {reasons}"
    if harmed := [name for name in names if before["resources"].get(name, {}).get("state") == "running"]:
        previous = merge.owned_part(merge.child(original, "configuration"))
        stop_removed(cib.read(), previous)
        cib.push(live := cib.read(), merge.merged(live, previous))
        states = retry(to_retry(cib.settle(), previous))["resources"]
        runs = all(states.get(name, {}).get("state") == "running" for name in harmed)
        message += (
            f". The previous configuration is back, {'and it runs again' if runs else 'but does not run either'}"
        )
    raise RefusedError(message)


def put_on_standby(nodes: list[str], wanted: ET.Element) -> None:
    """Put nodes on standby, unless that leaves a resource without a node."""
    deadline = time.monotonic() + TAKEOVER_SECONDS
    while merge.drained_nodes(live := cib.read()) != {*nodes}:
        new = merge.with_standby(live, nodes)
        if not (lost := homeless(cluster_state(), cib.simulate(new))):
            cib.push(live, new)
            if names := broken(cib.settle(), wanted):
                cib.push(now := cib.read(), merge.with_standby(now, merge.drained_nodes(live)))
                raise RefusedError(f"{', '.join(names)} did not start on another node, so the standby was ended")
            return
        if time.monotonic() > deadline:
            raise RefusedError(f"{', '.join(nodes)} stays in service, because no other node can run {lost[0]} now")
        time.sleep(2)


def homeless(state: Row, actions: list[str]) -> list[str]:
    """Return the resources of one node that would stop, and the clones that would lose their promoted instance."""
    steps = [(words[0], words[1].partition(":")[0], words) for words in map(str.split, actions)]
    promoted = {name for verb, name, _ in steps if verb == "promote"}
    stopped = {name for verb, name, _ in steps if verb == "stop"}
    demoted = {
        name for verb, name, words in steps if verb in ("stop", "demote") and "Promoted" in words
    } - promoted
    return [
        name
        for name, row in state["resources"].items()
        if row["kind"] != "fence device" and {*row["members"]} & (demoted if row["kind"] == "clone" else stopped)
    ]


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, {"look": look, "change": change})

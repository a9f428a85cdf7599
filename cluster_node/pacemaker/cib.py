"""Read, check, simulate and change the CIB, with Pacemaker's own tools."""

import re
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from copy import deepcopy
from tempfile import NamedTemporaryFile
from xml.etree import ElementTree as ET

from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError
from cluster_node.pacemaker.state import Row, cluster_state, unfenced_nodes

STALL_SECONDS = 1800  # each action has a time limit of its own, so this is only a last resort
UNFENCED_SECONDS = 90  # Pacemaker tries to fence again within a minute


def read() -> ET.Element:
    """Return the live CIB."""
    cib = ET.fromstring(run("cibadmin", "--query"))  # noqa: S314  # written by Pacemaker
    for item in cib.iter():
        item.text, item.tail = (item.text or "").strip() or None, None
    return cib


def lines(cib: ET.Element) -> list[str]:
    """Return the configuration as text, with sorted attributes."""
    configuration = deepcopy(cib.find("configuration"))
    assert configuration is not None
    for item in configuration.iter():
        item.attrib = dict(sorted(item.attrib.items()))
    ET.indent(configuration)
    return ET.tostring(configuration, encoding="unicode").splitlines()


@contextmanager
def as_file(cib: ET.Element) -> Iterator[str]:
    """Yield the path of a private file with a CIB."""
    with NamedTemporaryFile(suffix=".xml") as file:
        file.write(ET.tostring(cib))
        file.flush()
        yield file.name


def call(*words: str) -> "subprocess.CompletedProcess[str]":
    """Run a tool whose exit code the caller checks."""
    return subprocess.run(words, capture_output=True, text=True, errors="replace", check=False)


def without_removed(cib: ET.Element) -> ET.Element:
    """Return a copy without the history of resources that the configuration lacks.

    crm_verify would take the instances of a removed clone for one resource that runs on several nodes.
    """
    result = deepcopy(cib)
    known = {item.get("id") for item in result.iterfind("configuration/resources//primitive")}
    for history in result.iterfind("status//lrm_resources"):
        history[:] = [item for item in history if item.get("id", "").partition(":")[0] in known]
    return result


def verify(cib: ET.Element) -> None:
    """Raise RefusedError if crm_verify finds an error. Its warnings do not count."""
    with as_file(without_removed(cib)) as path:
        result = call("crm_verify", "--verbose", "--xml-file", path)
    text = f"{result.stderr}{result.stdout}".strip()
    if result.returncode and re.search(r"(?i)\berror|invalid|not valid|fail.* validat", text):
        raise RefusedError(f"Pacemaker rejects the configuration, so nothing was changed: {text[-900:]}")


def simulate(cib: ET.Element) -> list[str]:
    """Return the actions that Pacemaker would take with a CIB, such as "move web-address ( n1 -> n2 )"."""
    with as_file(cib) as path:
        summary = run("crm_simulate", "--run", "--xml-file", path).partition("Transition Summary:")[2]
    rows = re.findall(r"^\s*\* (\S+)(.*)$", summary, re.MULTILINE)
    return [" ".join([verb.lower(), *rest.split()]) for verb, rest in rows]


def push(live: ET.Element, new: ET.Element) -> None:
    """Apply the difference between two CIBs. Whatever else has changed since `live` was read stays."""
    if lines(live) == lines(new):
        return
    with as_file(live) as old_path, as_file(new) as new_path:
        result = call("crm_diff", "--no-version", "--original", old_path, "--new", new_path)
    if result.returncode > 1:
        raise RefusedError(f"crm_diff failed: {result.stderr.strip()}")
    if result.stdout.strip():
        run("cibadmin", "--patch", "--xml-pipe", stdin=result.stdout)


def settle() -> Row:
    """Wait until Pacemaker has nothing left to do, and return the state. Raises RefusedError if it is stuck."""
    began = changed_at = time.monotonic()
    previous: Row = {}
    while call("crm_resource", "--wait", "--timeout=5s").returncode:
        state, now = cluster_state(), time.monotonic()
        if now - began > UNFENCED_SECONDS:
            for node, reason in unfenced_nodes(state).items():
                raise RefusedError(f"{node} could not be fenced, so its resources cannot start: {reason}")
            if not state.get("quorum"):
                raise RefusedError("this node has lost its quorum; see: cluster status")
        changed_at = changed_at if state == previous else now
        if now - changed_at > STALL_SECONDS:
            raise RefusedError(f"Pacemaker has made no progress for {STALL_SECONDS} s; see: cluster status")
        previous = state
        time.sleep(0.2)
    return cluster_state()

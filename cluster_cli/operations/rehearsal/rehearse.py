"""Run a rehearsal: build the twin with the old topology, apply the new one under clients, and remove the twin."""

import os
import shutil
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import asdict, dataclass
from ipaddress import IPv4Network
from pathlib import Path
from typing import Any

from platformdirs import user_config_path

from cluster_cli.base.caller import emit, tell
from cluster_cli.base.errors import ClusterError
from cluster_cli.base.events import RunSummary, TopologyApplied
from cluster_cli.base.locks import exclusively
from cluster_cli.base.paths import ClusterPaths, private_directory
from cluster_cli.base.topology_file import FILE_NAME, read_text
from cluster_cli.operations.apply import Request, bring_up
from cluster_cli.operations.bundles.build import build_bundle, check_bundle
from cluster_cli.operations.down import destroy_nodes
from cluster_cli.operations.drills.measures import slo_violations
from cluster_cli.operations.existing.losses import ALL
from cluster_cli.operations.fleet.fleet import summarise
from cluster_cli.operations.rehearsal.applied import DIGESTS, Contents, applied_files, present_files, unpack
from cluster_cli.operations.rehearsal.noticing import under_clients
from cluster_cli.operations.rehearsal.record import store_result
from cluster_cli.operations.rehearsal.twin import Twin, twin_name
from cluster_cli.operations.rehearsal.untried import untried_fields, untried_files
from cluster_cli.render.designs import merged_file
from cluster_cli.render.load import parse
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import record_command
from cluster_cli.topology.addresses import lab_subnet
from cluster_cli.topology.model import Topology

SCHEMA_VERSION = 1
OLD_BUNDLE, NEW_BUNDLE = "twin-old.tar", "twin-new.tar"


@dataclass(frozen=True, kw_only=True)
class Rehearsal:
    """The options of `cluster rehearse`. `outage` is in milliseconds."""

    cluster: Path
    outage: int
    before: Path | None = None
    subnet: IPv4Network | None = None
    keep: bool = False


def remove_twin(folder: Path, name: str) -> None:
    """Remove a twin's lab, its files, its state and its key, as far as they exist."""
    if folder.exists():
        path = folder / FILE_NAME
        if (lab := folder / "lab.yml").exists():
            path.write_text(lab.read_text(encoding="utf-8"), encoding="utf-8")
            destroy_nodes(Workspace.open(path), lambda _node, _text: None)
        for other in (ClusterPaths(path, name).state, user_config_path("cluster") / name, folder):
            shutil.rmtree(other, ignore_errors=True)


@contextmanager
def twin_folder(workspace: Workspace, *, keep: bool) -> Iterator[Path]:
    """Yield an empty directory for the twin. The twin is removed afterwards, or else by the next rehearsal."""
    folder, name = workspace.paths.state / "twin", twin_name(workspace.topology.name)
    with exclusively(workspace.paths.state / "twin.lock", "another rehearsal of this cluster is running"):
        remove_twin(folder, name)
        try:
            yield private_directory(folder)
        finally:
            if keep:
                tell(f"the twin was kept; to remove it: cluster down {folder}")
            else:
                tell("removing the twin")
                remove_twin(folder, name)


def apply_to_twin(path: Path) -> RunSummary:
    """Apply the twin's topology, with every consent."""
    summary = bring_up(path, Request(may_delete=True, replace_services=True, accept_losses=[ALL], detail="quiet"))
    emit(TopologyApplied(summary, False))
    return summary


def rehearse(request: Rehearsal) -> dict[str, Any]:
    """Return the JSON document of `cluster rehearse` (docs/how-to/rehearse.md)."""
    workspace = Workspace.open(request.cluster)
    version, new_files = summarise(workspace).version, present_files(workspace)
    old_files = present_files(Workspace.open(request.before)) if request.before else applied_files(workspace)
    name, subnet = workspace.topology.name, request.subnet or lab_subnet(twin_name(workspace.topology.name))
    with (
        record_command(workspace, "rehearse", {}, locked=False) as entry,
        twin_folder(workspace, keep=request.keep) as folder,
    ):
        path = folder / FILE_NAME
        unpack(old_files, folder, replacing={})
        old = parse(read_text(path), path).model_copy(update={"name": name})
        twin = Twin(workspace.paths.topology, path, subnet, (old, workspace.topology))

        # The new version is prepared first: its errors and its downloads must come before the clients start.
        tell("collecting the twin's software, because it has no route to a package source")
        unpack(new_files, folder, replacing=old_files)
        designs = {os.path.relpath(design, os.path.realpath(folder)) for design in merged_file(path).designs}
        after = twin.write(workspace.topology, NEW_BUNDLE)
        new_text = path.read_text(encoding="utf-8")
        build_bundle(after, folder / NEW_BUNDLE, None, replace=True)
        unpack(old_files, folder, replacing=new_files)
        before = twin.write(old, OLD_BUNDLE)
        supply_old(before, folder)
        is_reproduced = differs(before.topology, after.topology) or has_new_files(old_files, new_files, designs)

        new_values, old_values = twin.originals
        untried = sorted(untried_fields(old_values, new_values, twin.omitted))
        untried += untried_files(old_files, new_files, twin.omitted)
        if not (is_reproduced or untried) and old_values != new_values and differs(old, workspace.topology):
            untried = ["the topology"]

        tell(f"building the twin with the topology that {name} last got")
        lab = f"name: {before.topology.name}\nprovider: {before.topology.provider}\nnodes: {{node: {{}}}}\n"
        (folder / "lab.yml").write_text(lab, encoding="utf-8")  # enough to remove the lab, whatever happens next
        if (first := apply_to_twin(path)).code:
            hint = "the change was not tried; repeat with --keep to look at the twin"
            raise ClusterError("the old topology does not work in the twin", why=first_line(first), hint=hint)

        def change() -> list[str]:
            unpack({**new_files, FILE_NAME: new_text.encode()}, folder, replacing=old_files)
            try:
                summary = apply_to_twin(path)
            except ClusterError as error:
                return [f"the run failed: {error.what}"]
            return [f"the run failed: {first_line(summary)}"] if summary.code else []

        tell("applying the new topology under clients")
        failures, noticed = under_clients(before, change)
        reasons, clients, unmeasured = failures + noticed.new_answers, noticed.clients, noticed.unmeasured
        slo = workspace.topology.slo
        reasons += slo_violations(slo.model_copy(update={"outage": min(slo.outage, request.outage)}), clients)
        reasons += [f"{client} did not work in the twin, so it was not measured" for client in unmeasured]
        reasons += [f"the twin could not try the change of {part}" for part in untried]
        twin.note(*(f"the client {client}: {why}" for client, why in unmeasured.items()))
        document = {
            "schema_version": SCHEMA_VERSION,
            "cluster": name,
            "version": version,
            "passed": not reasons,
            "reasons": reasons,
            "change": kind_of_change(untried, is_reproduced=is_reproduced),
            "untried": untried,
            "clients": [asdict(client) for client in clients],
            "not_reproduced": twin.lacks,
        }
        store_result(workspace.paths.state, document)
        entry.code = int(bool(reasons))
    return document


def kind_of_change(untried: Sequence[str], *, is_reproduced: bool) -> str:
    """Return how much of the change the twin saw. It is "none" if nothing but comments has changed."""
    if untried:
        return "partly_reproduced" if is_reproduced else "not_reproduced"
    return "reproduced" if is_reproduced else "none"


def supply_old(before: Workspace, folder: Path) -> None:
    """Give the old version its bundle. Usually that of the new version has all it needs."""
    try:
        check_bundle(before, folder / NEW_BUNDLE)
    except ClusterError:
        build_bundle(before, folder / OLD_BUNDLE, None, replace=True)
    else:
        (folder / OLD_BUNDLE).hardlink_to(folder / NEW_BUNDLE)


def differs(old: Topology, new: Topology) -> bool:
    """Return whether two topologies differ in more than their bundles."""
    return old.model_dump(exclude={"system": {"bundle"}}) != new.model_dump(exclude={"system": {"bundle"}})


def has_new_files(old_files: Contents, new_files: Contents, designs: set[str]) -> bool:
    """Return whether a file has changed that is no topology."""
    changed = {name for name in {*old_files, *new_files} if old_files.get(name) != new_files.get(name)}
    return bool(changed - {FILE_NAME, DIGESTS, *designs})


def first_line(summary: RunSummary) -> str:
    """Return the first error of a run."""
    return next(iter(summary.errors), f"exit code {summary.code}").split("\n")[0]

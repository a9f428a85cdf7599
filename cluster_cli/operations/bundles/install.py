"""Give each node its repository from the bundle. The role `base` then makes that the only source of packages."""

import subprocess
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryFile

from cluster_cli.base.bundle_file import Bundle, open_bundle, sum_lines
from cluster_cli.base.counts import count
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Step
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.operations.bundles.archives import fill_cache
from cluster_cli.operations.bundles.needs import Needs, needs_of, require_fit
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import Run
from cluster_cli.topology.files import resolve_path
from cluster_node.packages import parse_installed, query_command

FOLDER = "/var/lib/cluster-bundle"  # roles/base/tasks/bundle.yml has it, too
SECONDS = 600  # for a step that reads all packages on a node
# SHA256SUMS exists only while the repository is complete, and the index has been read.
LOOK = f"dpkg --print-architecture && {{ cat {FOLDER}/SHA256SUMS 2>/dev/null || true; }}"
LIST = f"mkdir -p {FOLDER} && cd {FOLDER} && rm -f SHA256SUMS && {{ sha256sum -- * 2>/dev/null || true; }}"
RECEIVE = f"tar --extract --touch --no-same-owner --directory={FOLDER} --file=-"
FINISH = f"""set -e; cd {FOLDER}; cat >.sums; sha256sum --check --quiet .sums >&2
for file in *.deb; do grep -qF "  $file" .sums || rm -- "$file"; done
echo 'deb [trusted=yes] file:{FOLDER} ./' >sources.list
apt-get update --quiet=2 --error-on=any -o Dir::Etc::SourceList={FOLDER}/sources.list -o Dir::Etc::SourceParts=- \\
  -o APT::Get::List-Cleanup=false
mv .sums SHA256SUMS"""


@dataclass(frozen=True)
class Supply:
    """A bundle that fits a topology, and what the topology needs from it."""

    bundle: Bundle
    needs: Needs


def open_supply(workspace: Workspace) -> Supply:
    """Return the topology's bundle. Raises ClusterError (exit 2) if it is missing, damaged or incomplete."""
    bundle = open_bundle(resolve_path(workspace.paths.topology, workspace.topology.system.bundle or ""))
    require_fit(bundle, needs := needs_of(workspace))
    return Supply(bundle, needs)


def deliver(run: Run, stage: str, supply: Supply, nodes: Sequence[str], *, full: bool) -> None:
    """Fill the cache with the archives, and the nodes with the packages. `full` also repairs damaged copies."""
    fill_cache(supply.bundle)
    hosts = [run.workspace.host(node) for node in nodes]
    present = ssh.on_all(hosts, lambda host: look(host, supply))  # refuses before any node is changed

    def update(host: Host) -> None:
        key = supply.needs.nodes[host.name].key
        wanted = repository_files(supply.bundle, key)
        if full or present[host.name] != sum_lines(wanted):
            sent = send_repository(host, supply.bundle, key)
            run.emit(Step(stage, f"received {count(sent, 'file')} from the bundle", host.name))
            if note := other_versions(host, supply.bundle.contents["repositories"][key]["packages"]):
                run.emit(Step(stage, note, host.name, keep=True))

    ssh.on_all(hosts, update)


def repository_files(bundle: Bundle, key: str) -> dict[str, str]:
    """Return the checksum of each file of a repository, by the file's name."""
    return {
        Path(name).name: value for name, value in bundle.checksums.items() if name.startswith(f"packages/{key}/")
    }


def look(host: Host, supply: Supply) -> str:
    """Return the list of checksums on a node. Raises ClusterError if the node has another type of processor."""
    architecture, _, checksums = on_node(host, LOOK).partition("\n")
    wanted = supply.bundle.contents["repositories"][supply.needs.nodes[host.name].key]["architecture"]
    if architecture != wanted:
        raise ClusterError(
            f"the bundle does not fit {host.name}",
            where=str(supply.bundle.path),
            why=f"its packages are for {wanted}, and the node is {architecture}",
            hint=f"make one with `cluster bundle --architecture {architecture}`",
            code=Exit.USAGE,
        )
    return checksums


def send_repository(host: Host, bundle: Bundle, key: str) -> int:
    """Send the files that a node lacks, check them there, and delete older ones. Return how many were sent."""
    wanted, present = repository_files(bundle, key), set(on_node(host, LIST).splitlines())
    members = [f"packages/{key}/{name}" for name, value in wanted.items() if f"{value}  {name}" not in present]
    with TemporaryFile() as errors:
        argv = [*ssh.argv(host), ssh.as_root(host, RECEIVE)]
        process = subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=errors, stderr=errors)
        assert process.stdin
        with suppress(BrokenPipeError), process.stdin:  # the exit code tells why
            bundle.send(members, process.stdin)
        if code := process.wait():
            errors.seek(0)
            raise node_error(ssh.CommandResult(host.name, code, "", errors.read().decode(errors="replace")))
    on_node(host, FINISH, sum_lines(wanted))
    return len(members)


def other_versions(host: Host, versions: Mapping[str, str]) -> str:
    """Return a note about installed packages whose versions differ from the bundle's; empty if there are none."""
    installed = parse_installed(on_node(host, query_command([])))
    if not (
        names := sorted(name for name, version in installed.items() if versions.get(name, version) != version)
    ):
        return ""
    examples = ", ".join(names[:3]) + (", ..." if len(names) > 3 else "")
    number = count(len(names), "installed package")
    return f"the bundle has other versions of {number} ({examples}); see `cluster upgrade --all`"


def on_node(host: Host, command: str, stdin: str = "") -> str:
    """Return the output of a command on a node. Raises ClusterError if it fails."""
    if (result := ssh.run(host, command, stdin=stdin, timeout=SECONDS)).rc:
        raise node_error(result)
    return result.out


def node_error(result: ssh.CommandResult) -> ClusterError:
    """Return the error for a failed step on a node."""
    return ClusterError(
        f"{result.node} could not take the packages of the bundle",
        where=f"{result.node}:{FOLDER}",
        why=result.err.strip()[-400:] or f"exit code {result.rc}",
        hint="check the node's connection and free space, then run the same command again",
        code=result.exit_code,
    )

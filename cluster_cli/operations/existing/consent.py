"""Check that the user agreed to replace services that are in use, and record this consent on the nodes."""

import json
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.operations.existing.services import Replaced
from cluster_cli.render.workspace import Workspace

PROGRAM = Path(__file__).parent / "on_node" / "accept.py"
OPTION = "--replace-services"


@dataclass(frozen=True)
class Consent:
    """What may be replaced.

    Attributes:
        everything: Whether the user agreed to all replacements, with --replace-services.
        shown: The replacements that were shown to the user and confirmed.
    """

    everything: bool = False
    shown: Collection[Replaced] = field(default=())

    def covers(self, replaced: Replaced) -> bool:
        """Return whether this service may be replaced."""
        return self.everything or not replaced.asks or replaced in self.shown


class ServicesInUseError(ClusterError):
    """Services in use would be replaced without consent."""

    def __init__(self, replaced: Sequence[Replaced]) -> None:
        number = "a service in use" if len(replaced) == 1 else f"{len(replaced)} services in use"
        super().__init__(
            f"{number} would be replaced or shut off; nothing was changed",
            where=", ".join(dict.fromkeys(each.node for each in replaced)),
            why="\n         ".join("\n".join(map(str, replaced)).splitlines()),
            hint=f"keep them as described, or run `cluster up {OPTION}`; `cluster down` restores them",
            code=Exit.SERVICES_IN_USE,
        )
        self.replaced = tuple(replaced)


def require(consent: Consent, replaced: Sequence[Replaced]) -> None:
    """Raise ServicesInUseError if consent is missing."""
    if missing := [each for each in replaced if not consent.covers(each)]:
        raise ServicesInUseError(missing)


def remember(workspace: Workspace, replaced: Sequence[Replaced]) -> None:
    """Record the consent on each node. Raises ClusterError if a node cannot store it."""
    agreed = [each for each in replaced if each.asks]
    hosts = [workspace.host(name) for name in dict.fromkeys(each.node for each in agreed)]

    def write(host: Host) -> ssh.Answer:
        on_host = [each for each in agreed if each.node == host.name]
        document = {
            "keys": [each.key for each in on_host],
            "makes_way": [each.stop_for_port for each in on_host if each.stop_for_port],
        }
        return ssh.run(host, f"python3 -I - {ssh.quoted(json.dumps(document))}", stdin=PROGRAM.read_text())

    for node, answer in ssh.on_all(hosts, write).items():
        if answer.rc != 0:
            raise ClusterError(
                f"{node}: the consent to replace services could not be stored; nothing was changed",
                why=answer.err.strip(),
                hint="repair the node, then run the same command again",
                code=answer.exit_code,
            )

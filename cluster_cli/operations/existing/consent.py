"""Check that the user agreed to replace services that are in use, and record this consent on the nodes."""

import json
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field

from cluster_cli.base.caller import ask_consent
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.node_programs import sent_script
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.operations.existing.replaced import ReplacedService
from cluster_cli.render.workspace import Workspace

PROGRAM = "sent.existing.accept"
OPTION = "--replace-services"
HEADING = "Services in use that `up` will replace, stop or block:"


@dataclass(frozen=True)
class Consent:
    """The user's consent to replace services, to erase disks, and to lose data or work.

    Attributes:
        everything: Whether the user agreed to all replacements, with --replace-services.
        shown: The replacements that the user saw and confirmed.
        disks: The disks that may be erased, each as NODE:DEVICE. `everything` does not cover disks.
        losses: The names of the losses that the user accepts. `everything` does not cover them either.
        start_empty: The stores that may start without their data, although they have backups.
    """

    everything: bool = False
    shown: Collection[ReplacedService] = field(default=())
    disks: Collection[str] = ()
    losses: Collection[str] = ()
    start_empty: Collection[str] = ()

    def covers(self, replaced: ReplacedService) -> bool:
        """Return whether this service may be replaced."""
        return self.everything or not replaced.asks or replaced in self.shown


def listing(replaced: Sequence[ReplacedService]) -> str:
    """Return the services as the reason of an error."""
    return "\n         ".join("\n".join(map(str, replaced)).splitlines())


def listed_lines(replaced: Sequence[ReplacedService]) -> Iterator[str]:
    """Yield the lines that describe the services below HEADING."""
    for service in replaced:
        yield from (f"  {line}" for line in str(service).splitlines())
        if service.refused:
            yield "      `up` refuses to run until it is moved or stopped"


class ServicesInUseError(ClusterError):
    """Services in use would be replaced without consent."""

    def __init__(self, replaced: Sequence[ReplacedService]) -> None:
        subject = "a service in use" if len(replaced) == 1 else f"{len(replaced)} services in use"
        super().__init__(
            f"{subject} would be replaced, stopped or blocked; nothing was changed",
            where=", ".join(dict.fromkeys(service.node for service in replaced)),
            why=listing(replaced),
            hint=f"to keep the services, follow the advice above. To replace them, run `cluster up {OPTION}`. "
            "You can restore them with `cluster down`",
            code=Exit.SERVICES_IN_USE,
        )
        self.replaced = tuple(replaced)


def ask_to_replace(error: ServicesInUseError) -> Consent:
    """Return the user's consent to replace the services of `error`. Raises ClusterError without consent."""
    question = "Replace these services? You can restore them with `cluster down`."
    agreed = ask_consent(question, *listed_lines(error.replaced), heading=HEADING)
    if agreed is None:
        raise error
    if not agreed:
        hint = "to keep the services, follow the advice above, then run the same command again"
        raise ClusterError("nothing was changed", hint=hint, code=error.code) from None
    return Consent(shown=error.replaced)


def require_consent(consent: Consent, replaced: Sequence[ReplacedService]) -> None:
    """Raise ServicesInUseError if the consent does not cover all of these services.

    Raises ClusterError if one of them cannot be replaced at all.
    """
    if refused := [service for service in replaced if service.refused]:
        listed = [service for service in replaced if service.refused or not consent.covers(service)]
        raise ClusterError(
            "the cluster cannot be set up next to a service in use; nothing was changed",
            where=", ".join(dict.fromkeys(service.node for service in refused)),
            why=listing(listed),
            hint=f"move or stop {', '.join(dict.fromkeys(service.service for service in refused))} yourself, as "
            f"advised above. {OPTION} does not do that",
            code=Exit.SERVICES_IN_USE,
        )
    if missing := [service for service in replaced if not consent.covers(service)]:
        raise ServicesInUseError(missing)


def record_consent(workspace: Workspace, replaced: Sequence[ReplacedService]) -> None:
    """Record the consent on each node. Raises ClusterError if a node cannot store it."""
    agreed = [service for service in replaced if service.asks]
    hosts = [workspace.host(name) for name in dict.fromkeys(service.node for service in agreed)]

    def write(host: Host) -> ssh.CommandResult:
        on_host = [service for service in agreed if service.node == host.name]
        document = {
            "keys": [service.key for service in on_host],
            "makes_way": [service.stop_for_port for service in on_host if service.stop_for_port],
        }
        return ssh.run(host, f"python3 -I - {ssh.shell_quote(json.dumps(document))}", stdin=sent_script(PROGRAM))

    for node, reply in ssh.on_all(hosts, write).items():
        if reply.rc != 0:
            raise ClusterError(
                f"{node}: the consent to replace services could not be stored; nothing was changed",
                why=reply.err.strip(),
                hint="repair the node, then run the same command again",
                code=reply.exit_code,
            )

"""Describe a service in use that a run would affect."""

from dataclasses import asdict, dataclass
from typing import Any

# These ports belong to Debian's default installation or to client programs. Closing them affects no service, so
# they are not reported.
UNUSED_PORTS = {("udp", port) for port in (68, 111, 123, 323, 546, 5353, 5355)} | {("tcp", 111), ("tcp", 5355)}


@dataclass(frozen=True)
class ReplacedService:
    """A service that the cluster would replace, stop or block.

    Attributes:
        stage: The stage of `cluster up` that would affect the service.
        consequence: A sentence for the user that says what would happen.
        keep: Advice on how to keep the service.
        ports: The affected ports.
        files: The configuration files that would no longer be used.
        asks: Whether the user's consent is needed.
        stop_for_port: If a service of the cluster needs this service's port, a pair: the systemd unit to stop, and
            the configuration file of the cluster's service. Otherwise None.
        protocol: The protocol of `ports`: "tcp" or "udp".
        refused: Whether `cluster up` refuses to run, even with consent, until the user has moved or stopped it.
    """

    node: str
    service: str
    stage: str
    consequence: str
    keep: str
    ports: tuple[int, ...] = ()
    files: tuple[str, ...] = ()
    asks: bool = True
    stop_for_port: tuple[str, str] | None = None
    protocol: str = "tcp"
    refused: bool = False

    @property
    def key(self) -> str:
        """The id under which the node records the user's consent."""
        return " ".join([self.stage, self.service, *map(str, self.ports), *self.files])

    def __str__(self) -> str:
        return f"{self.node}: {self.consequence}\n    to keep it: {self.keep}"

    def document(self) -> dict[str, Any]:
        """Return this service's entry in the output of `plan -o json`."""
        entry = asdict(self)
        del entry["stop_for_port"], entry["protocol"]
        return entry

"""Define `Control`, in which a service offers the commands that change it while it runs."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any, Literal, Protocol

from cluster_cli.contract.service import no_items
from cluster_cli.control.live import Live
from cluster_cli.control.plan import Plan
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.site_pairs import Pair

Verb = Literal["switchover", "failover", "rejoin", "recover", "replace", "fence", "unfence", "hold", "release"]
SiteVerb = Literal["site-switch", "site-promote", "site-rejoin"]


class Operation[L: Live](Protocol):
    """A module or an object that implements a command. `make_plan` gets the `Live` and the command's options."""

    @property
    def make_plan(self) -> Callable[..., Plan]: ...

    @property
    def carry_out(self) -> Callable[[L, Plan], None]: ...


@dataclass(frozen=True)
class Site[S: Live]:
    """One site of an instance that has two.

    Attributes:
        location: The `site` field of its nodes, or None if their values differ.
        pair: The pair, if each site is an entry of its own in the topology. The entry's name then selects it, too.
    """

    live: S
    location: str | None
    pair: Pair | None = None


@dataclass(frozen=True)
class Control[L: Live, S: Live]:
    """The commands of one service. Omit what the service does not offer.

    Attributes:
        kind: What messages call an instance, as in `Live.kind`.
        instances: Returns the instances on which `commands` act.
        sites: Returns the sites on which `site_commands` act.
    """

    kind: str
    instances: Callable[[Workspace], Iterable[L]] = no_items
    commands: Mapping[Verb, Operation[L]] = field(default_factory=dict)
    sites: Callable[[Workspace], Iterable[Site[S]]] = no_items
    site_commands: Mapping[SiteVerb, Operation[S]] = field(default_factory=dict)


@dataclass(frozen=True)
class Target:
    """An instance or a site, with its service's implementation of the requested command."""

    live: Live
    operation: Operation[Any]

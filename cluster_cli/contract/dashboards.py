"""The dashboards that services declare."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from importlib import import_module
from typing import Literal

from cluster_cli.contract.service import Service
from cluster_cli.topology.model import Topology

Kind = Literal["graph", "number", "table", "states"]
Condition = Callable[[Topology], object]  # the result counts as true or false
WIDTH = 24  # width of a dashboard, in Grafana's columns


@dataclass(frozen=True)
class Query:
    """A query of a panel.

    Attributes:
        expr: The PromQL expression. `$name` stands for a variable of the dashboard.
        legend: The name of each series. `{{label}}` stands for a label of the result.
    """

    expr: str
    legend: str = ""


@dataclass(frozen=True)
class Panel:
    """A panel of a dashboard.

    Attributes:
        title: The heading of the panel.
        queries: The queries whose results the panel shows.
        description: The text of the panel's tooltip.
        kind: How the results are shown.
        unit: The name of the unit in Grafana (Grafana's documentation, "Standard units").
        width: The width in Grafana's columns.
        height: The height in Grafana's rows.
        value_texts: Texts to show instead of certain values.
        limits: The warning and critical thresholds. If the critical threshold is below the warning threshold, low
            values are bad. Otherwise, high values are bad.
        scale_max: The upper end of the scale, or None to let Grafana choose it.
        stacked: Whether the series of a graph are stacked.
        applies: Returns whether the panel's metrics exist in a cluster that has its dashboard.
        empty_reason: Why the panel can be empty in a healthy cluster. If no reason is given, the panel is expected
            to have data.
    """

    title: str
    queries: tuple[Query, ...]
    description: str
    kind: Kind = "graph"
    unit: str = "short"
    width: int = 12
    height: int = 8
    value_texts: Mapping[int, str] = field(default_factory=dict)
    limits: tuple[float, float] | None = None
    scale_max: float | None = None
    stacked: bool = False
    applies: Condition = lambda _: True
    empty_reason: str = ""


@dataclass(frozen=True)
class Row:
    """A group of panels under one heading."""

    title: str
    panels: tuple[Panel, ...]


@dataclass(frozen=True)
class Variable:
    """A dashboard variable that offers the values of a label. By default, all values are selected."""

    name: str
    title: str
    metric: str
    label: str


@dataclass(frozen=True)
class Dashboard:
    """A dashboard.

    Attributes:
        name: The name of the dashboard's file. The name must not change, because it determines the UID in the
            dashboard's URL.
        title: The heading of the dashboard.
        description: A sentence that summarises its content.
        rows: Its panels, in rows.
        variables: The variables with which users filter its panels.
        applies: Returns whether a cluster gets the dashboard.
    """

    name: str
    title: str
    description: str
    rows: tuple[Row, ...]
    variables: tuple[Variable, ...] = ()
    applies: Condition = lambda _: True

    @property
    def uid(self) -> str:
        """Return the dashboard's UID in Grafana."""
        return f"cluster-{self.name}"

    def panels(self) -> Iterator[Panel]:
        """Yield the panels of all rows, in order."""
        for row in self.rows:
            yield from row.panels


def query(expr: str, legend: str = "") -> tuple[Query, ...]:
    """Return the `queries` tuple for a panel that has only one query."""
    return (Query(expr, legend),)


def yes_no(title: str, expr: str, legend: str, description: str, empty_reason: str = "") -> Panel:
    """Return a panel for the history of a condition that is 1 in a healthy cluster, and otherwise 0."""
    panel = Panel(title, query(expr, legend), description, "states", value_texts=YES_NO, limits=(1, 0.5))
    return replace(panel, empty_reason=empty_reason)


def declared_dashboards(services: Iterable[Service]) -> Iterator[Dashboard]:
    """Yield the dashboards of these services."""
    for service in services:
        if service.dashboards:
            yield from import_module(service.dashboards).DASHBOARDS


NODE = Variable("node", "Node", "cluster_unit_active", "instance")
YES_NO = {1: "yes", 0: "no"}

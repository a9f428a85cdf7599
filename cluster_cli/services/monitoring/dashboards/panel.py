"""Define the types for dashboards and their panels, rows and variables. grafana_json.py converts them to JSON."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Literal

Kind = Literal["graph", "number", "table", "states"]
# A part is an optional feature of a cluster. parts.py determines which parts a topology has.
Part = Literal[
    "balancers",
    "haproxy",
    "virtual_ips",
    "probes",
    "databases",
    "galera",
    "group_replication",
    "replication",
    "backup",
    "logs",
]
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
        required_part: The optional feature that a cluster must have for the panel's metrics to exist.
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
    required_part: Part | None = None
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
        required_part: The optional feature that the dashboard shows. Clusters without that feature do not get the
            dashboard.
    """

    name: str
    title: str
    description: str
    rows: tuple[Row, ...]
    variables: tuple[Variable, ...] = ()
    required_part: Part | None = None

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


NODE = Variable("node", "Node", "cluster_unit_active", "instance")
DATABASE = Variable("database", "Database", "cluster_database_writable", "database")
YES_NO = {1: "yes", 0: "no"}

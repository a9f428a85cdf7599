"""Types for dashboards: panels, rows and variables. grafana_json.py converts them to JSON."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Literal

Kind = Literal["graph", "number", "table", "states"]
# Optional parts of a cluster; parts.py finds those of a topology.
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
        queries: The queries whose results it shows.
        description: The text of its tooltip.
        kind: How the results are shown.
        unit: The name of the unit in Grafana (Grafana's documentation, "Standard units").
        width: The width in Grafana's columns.
        height: The height in Grafana's rows.
        words: Texts to show instead of certain values.
        limits: The thresholds of a warning and of a bad value. If the second is lower, low values are bad.
        highest: The upper end of the scale; None to let Grafana choose it.
        stacked: Whether the series of a graph are stacked.
        needs: The part that a cluster must have for the metrics of the panel to exist.
        may_be_empty: Why the panel can be empty in a healthy cluster. If not set, the panel must have data.
    """

    title: str
    queries: tuple[Query, ...]
    description: str
    kind: Kind = "graph"
    unit: str = "short"
    width: int = 12
    height: int = 8
    words: Mapping[int, str] = field(default_factory=dict)
    limits: tuple[float, float] | None = None
    highest: float | None = None
    stacked: bool = False
    needs: Part | None = None
    may_be_empty: str = ""


@dataclass(frozen=True)
class Row:
    """Panels below a title."""

    title: str
    panels: tuple[Panel, ...]


@dataclass(frozen=True)
class Variable:
    """A variable of a dashboard with the values of a label. All are selected at first."""

    name: str
    title: str
    metric: str
    label: str


@dataclass(frozen=True)
class Dashboard:
    """A dashboard.

    Attributes:
        name: The name of its file. It must not change, because the UID in the dashboard's URL is derived from it.
        title: The heading of the dashboard.
        description: A sentence about what it shows.
        rows: Its panels, in rows.
        variables: The variables with which users filter its panels.
        needs: The part of a cluster that it is about. Clusters without that part do not get the dashboard.
    """

    name: str
    title: str
    description: str
    rows: tuple[Row, ...]
    variables: tuple[Variable, ...] = ()
    needs: Part | None = None

    @property
    def uid(self) -> str:
        """Return the ID in Grafana."""
        return f"cluster-{self.name}"

    def panels(self) -> Iterator[Panel]:
        """Yield all its panels, in order."""
        for row in self.rows:
            yield from row.panels


def query(expr: str, legend: str = "") -> tuple[Query, ...]:
    """Return a single query."""
    return (Query(expr, legend),)


NODE = Variable("node", "Node", "cluster_unit_active", "instance")
DATABASE = Variable("database", "Database", "cluster_database_writable", "database")
YES_NO = {1: "yes", 0: "no"}

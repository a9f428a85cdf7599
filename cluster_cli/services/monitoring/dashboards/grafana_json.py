"""Convert a dashboard to JSON for Grafana (Grafana's documentation, "Dashboard JSON model")."""

from collections.abc import Iterator
from typing import Any

from cluster_cli.services.monitoring.dashboards.panel import WIDTH, Dashboard, Panel, Row, Variable

SCHEMA = 39  # the schema version of Grafana 10.4; newer versions convert the dashboard
TAG = "cluster"  # all dashboards have this tag, and link to each other by it
SOURCE = {"type": "prometheus", "uid": "${datasource}"}
KINDS = {"graph": "timeseries", "number": "stat", "table": "table", "states": "state-timeline"}
GOOD, WARN, BAD, NEUTRAL = "green", "orange", "red", "blue"
Json = dict[str, Any]


def to_json(dashboard: Dashboard) -> Json:
    """Return the dashboard as JSON."""
    return {
        "uid": dashboard.uid,
        "title": dashboard.title,
        "description": dashboard.description,
        "tags": [TAG],
        "schemaVersion": SCHEMA,
        "version": 1,
        "editable": False,
        "graphTooltip": 1,  # one cross-hair for all panels
        "time": {"from": "now-1h", "to": "now"},
        "refresh": "30s",
        "timezone": "browser",
        "links": [links()],
        "annotations": {"list": [alerts()]},
        "templating": {"list": [source(), *(variable_json(each) for each in dashboard.variables)]},
        "panels": list(panels(dashboard)),
    }


def links() -> Json:
    """Return the menu of the other dashboards. Its links keep the time range and the variables."""
    return {
        "title": "Dashboards",
        "type": "dashboards",
        "tags": [TAG],
        "asDropdown": True,
        "includeVars": True,
        "keepTime": True,
        "icon": "external link",
        "targetBlank": False,
        "tooltip": "",
        "url": "",
    }


def alerts() -> Json:
    """Return the annotations for critical alerts."""
    return {
        "name": "Critical alerts",
        "datasource": SOURCE,
        "enable": True,
        "hide": False,
        "iconColor": BAD,
        "target": {
            "refId": "Anno",
            "expr": 'ALERTS{alertstate="firing",severity="critical"}',
            "interval": "60s",
        },
        "titleFormat": "{{alertname}} {{instance}}",
    }


def source() -> Json:
    """Return the variable for the Prometheus server. Each server has all metrics."""
    return {
        "name": "datasource",
        "label": "Prometheus",
        "type": "datasource",
        "query": "prometheus",
        "current": {"selected": True, "text": "default", "value": "default"},
        "hide": 0,
        "includeAll": False,
        "multi": False,
        "refresh": 1,
        "regex": "",
    }


def variable_json(variable: Variable) -> Json:
    """Return the variable for the values of a label."""
    query = f"label_values({variable.metric}, {variable.label})"
    return {
        "name": variable.name,
        "label": variable.title,
        "type": "query",
        "datasource": SOURCE,
        "query": {"query": query, "refId": variable.name},
        "current": {"selected": True, "text": ["All"], "value": ["$__all"]},
        "hide": 0,
        "includeAll": True,
        "allValue": ".*",
        "multi": True,
        "refresh": 2,  # when the time range changes
        "regex": "",
        "sort": 1,
    }


def panels(dashboard: Dashboard) -> Iterator[Json]:
    """Yield the rows and panels with their positions, from left to right and from top to bottom."""
    top, number = 0, 0
    for row in dashboard.rows:
        number += 1
        yield heading(row, number, top)
        left, top, tallest = 0, top + 1, 0
        for panel in row.panels:
            if left + panel.width > WIDTH:
                left, top, tallest = 0, top + tallest, 0
            number += 1
            yield panel_json(panel, number, {"x": left, "y": top, "w": panel.width, "h": panel.height})
            left, tallest = left + panel.width, max(tallest, panel.height)
        top += tallest


def heading(row: Row, number: int, top: int) -> Json:
    """Return the title of a row."""
    place = {"x": 0, "y": top, "w": WIDTH, "h": 1}
    return {"id": number, "type": "row", "title": row.title, "gridPos": place, "collapsed": False, "panels": []}


def panel_json(panel: Panel, number: int, place: dict[str, int]) -> Json:
    """Return a panel."""
    at_once = panel.kind in ("number", "table")
    targets = [
        {
            "refId": chr(ord("A") + index),
            "datasource": SOURCE,
            "expr": query.expr,
            "legendFormat": query.legend or "__auto",
            "instant": at_once,
            "range": not at_once,
            "format": "table" if panel.kind == "table" else "time_series",
        }
        for index, query in enumerate(panel.queries)
    ]
    return {
        "id": number,
        "type": KINDS[panel.kind],
        "title": panel.title,
        "description": panel.description,
        "datasource": SOURCE,
        "gridPos": place,
        "targets": targets,
        "fieldConfig": {"defaults": defaults(panel), "overrides": []},
        "options": options(panel),
        "transformations": without_names() if panel.kind == "table" else [],
    }


def defaults(panel: Panel) -> Json:
    """Return the formats and colours of values."""
    row: Json = {"unit": panel.unit, "thresholds": thresholds(panel), "color": colour(panel), "mappings": []}
    if panel.words:
        shown = {
            str(value): {"text": text, "index": index} for index, (value, text) in enumerate(panel.words.items())
        }
        row["mappings"] = [{"type": "value", "options": shown}]
    if panel.highest is not None:
        row |= {"min": 0, "max": panel.highest}
    if panel.kind == "graph":
        row["custom"] = {
            "drawStyle": "line",
            "fillOpacity": 20 if panel.stacked else 0,
            "lineWidth": 1,
            "showPoints": "never",
            "spanNulls": False,
            "stacking": {"mode": "normal" if panel.stacked else "none", "group": "A"},
            "thresholdsStyle": {"mode": "line" if panel.limits else "off"},
        }
    elif panel.kind == "states":
        row["custom"] = {"fillOpacity": 80, "lineWidth": 0}
    return row


def thresholds(panel: Panel) -> Json:
    """Return the colours of values by their limits."""
    if panel.limits is None:
        steps: list[Json] = [{"color": NEUTRAL, "value": None}]
    else:
        warn, bad = panel.limits
        rising = [(GOOD, None), (WARN, warn), (BAD, bad)]
        falling = [(BAD, None), (WARN, bad), (GOOD, warn)]
        steps = [{"color": name, "value": value} for name, value in (falling if warn > bad else rising)]
    return {"mode": "absolute", "steps": steps}


def colour(panel: Panel) -> Json:
    """Return the colour mode: by series in a graph, otherwise by value."""
    return {"mode": "palette-classic" if panel.kind == "graph" else "thresholds"}


def options(panel: Panel) -> Json:
    """Return the options of a kind of panel."""
    if panel.kind == "graph":
        return {
            "legend": {"showLegend": True, "displayMode": "list", "placement": "bottom", "calcs": []},
            "tooltip": {"mode": "multi", "sort": "desc"},
        }
    if panel.kind == "number":
        return {
            "colorMode": "background",
            "graphMode": "none",
            "justifyMode": "auto",
            "orientation": "auto",
            "textMode": "auto",
            "reduceOptions": {"calcs": ["lastNotNull"], "fields": "", "values": False},
        }
    if panel.kind == "states":
        return {
            "mergeValues": True,
            "showValue": "never",
            "rowHeight": 0.8,
            "legend": {"showLegend": True, "displayMode": "list", "placement": "bottom", "calcs": []},
            "tooltip": {"mode": "single", "sort": "none"},
        }
    return {"showHeader": True, "cellHeight": "sm"}


def without_names() -> list[Json]:
    """Return the transformation that hides columns without information, such as the time."""
    hidden = {"Time": True, "__name__": True, "job": True, "alertstate": True}
    return [{"id": "organize", "options": {"excludeByName": hidden, "indexByName": {}, "renameByName": {}}}]

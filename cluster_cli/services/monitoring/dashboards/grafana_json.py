"""Convert a dashboard to JSON for Grafana (Grafana's documentation, "Dashboard JSON model")."""

import json
from collections.abc import Iterator
from typing import Any

from cluster_cli.contract.dashboards import WIDTH, Dashboard, Panel, Row, Variable

SCHEMA_VERSION = 39  # the version that Grafana 10.4 uses; newer releases migrate the dashboard
TAG = "cluster"  # all dashboards have this tag, and their menus link to every dashboard that has it
DATASOURCE = {"type": "prometheus", "uid": "${datasource}"}
PANEL_TYPES = {"graph": "timeseries", "number": "stat", "table": "table", "states": "state-timeline"}
GOOD, WARN, BAD, NEUTRAL = "green", "orange", "red", "blue"
Json = dict[str, Any]


def file_text(dashboard: Dashboard) -> str:
    """Return the content of a dashboard's file."""
    return json.dumps(to_json(dashboard), indent=1) + "\n"


def to_json(dashboard: Dashboard) -> Json:
    """Return the dashboard as JSON."""
    return {
        "uid": dashboard.uid,
        "title": dashboard.title,
        "description": dashboard.description,
        "tags": [TAG],
        "schemaVersion": SCHEMA_VERSION,
        "version": 1,
        "editable": False,
        "graphTooltip": 1,  # one cross-hair for all panels
        "time": {"from": "now-1h", "to": "now"},
        "refresh": "30s",
        "timezone": "browser",
        "links": [dashboard_menu()],
        "annotations": {"list": [alert_annotations()]},
        "templating": {
            "list": [datasource_variable(), *(variable_json(variable) for variable in dashboard.variables)]
        },
        "panels": list(lay_out_panels(dashboard)),
    }


def dashboard_menu() -> Json:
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


def alert_annotations() -> Json:
    """Return the annotations for critical alerts."""
    return {
        "name": "Critical alerts",
        "datasource": DATASOURCE,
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


def datasource_variable() -> Json:
    """Return the dashboard variable that selects a Prometheus server. Each server has all metrics."""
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
    """Return the JSON for a dashboard variable that offers the values of a label."""
    query = f"label_values({variable.metric}, {variable.label})"
    return {
        "name": variable.name,
        "label": variable.title,
        "type": "query",
        "datasource": DATASOURCE,
        "query": {"query": query, "refId": variable.name},
        "current": {"selected": True, "text": ["All"], "value": ["$__all"]},
        "hide": 0,
        "includeAll": True,
        "allValue": ".*",
        "multi": True,
        "refresh": 2,  # reload the values when the time range changes
        "regex": "",
        "sort": 1,
    }


def lay_out_panels(dashboard: Dashboard) -> Iterator[Json]:
    """Yield the JSON for the rows and panels, and lay them out from left to right and from top to bottom."""
    top, panel_id = 0, 0
    for row in dashboard.rows:
        panel_id += 1
        yield row_json(row, panel_id, top)
        left, top, tallest = 0, top + 1, 0
        for panel in row.panels:
            if left + panel.width > WIDTH:
                left, top, tallest = 0, top + tallest, 0
            panel_id += 1
            yield panel_json(panel, panel_id, {"x": left, "y": top, "w": panel.width, "h": panel.height})
            left, tallest = left + panel.width, max(tallest, panel.height)
        top += tallest


def row_json(row: Row, panel_id: int, top: int) -> Json:
    """Return the JSON for the heading of a row."""
    position = {"x": 0, "y": top, "w": WIDTH, "h": 1}
    return {
        "id": panel_id,
        "type": "row",
        "title": row.title,
        "gridPos": position,
        "collapsed": False,
        "panels": [],
    }


def panel_json(panel: Panel, panel_id: int, position: dict[str, int]) -> Json:
    """Return the JSON for a panel."""
    is_instant = panel.kind in ("number", "table")
    targets = [
        {
            "refId": chr(ord("A") + index),
            "datasource": DATASOURCE,
            "expr": query.expr,
            "legendFormat": query.legend or "__auto",
            "instant": is_instant,
            "range": not is_instant,
            "format": "table" if panel.kind == "table" else "time_series",
        }
        for index, query in enumerate(panel.queries)
    ]
    return {
        "id": panel_id,
        "type": PANEL_TYPES[panel.kind],
        "title": panel.title,
        "description": panel.description,
        "datasource": DATASOURCE,
        "gridPos": position,
        "targets": targets,
        "fieldConfig": {"defaults": field_defaults(panel), "overrides": []},
        "options": panel_options(panel),
        "transformations": hide_columns() if panel.kind == "table" else [],
    }


def field_defaults(panel: Panel) -> Json:
    """Return a panel's default field configuration, which sets the format and colour of its values."""
    config: Json = {
        "unit": panel.unit,
        "thresholds": thresholds(panel),
        "color": colour_mode(panel),
        "mappings": [],
    }
    if panel.value_texts:
        value_options = {
            str(value): {"text": text, "index": index}
            for index, (value, text) in enumerate(panel.value_texts.items())
        }
        config["mappings"] = [{"type": "value", "options": value_options}]
    if panel.scale_max is not None:
        config |= {"min": 0, "max": panel.scale_max}
    if panel.kind == "graph":
        config["custom"] = {
            "drawStyle": "line",
            "fillOpacity": 20 if panel.stacked else 0,
            "lineWidth": 1,
            "showPoints": "never",
            "spanNulls": False,
            "stacking": {"mode": "normal" if panel.stacked else "none", "group": "A"},
            "thresholdsStyle": {"mode": "line" if panel.limits else "off"},
        }
    elif panel.kind == "states":
        config["custom"] = {"fillOpacity": 80, "lineWidth": 0}
    return config


def thresholds(panel: Panel) -> Json:
    """Return the threshold steps that colour a panel's values according to its limits."""
    if panel.limits is None:
        steps: list[Json] = [{"color": NEUTRAL, "value": None}]
    else:
        warn, bad = panel.limits
        rising = [(GOOD, None), (WARN, warn), (BAD, bad)]
        falling = [(BAD, None), (WARN, bad), (GOOD, warn)]
        steps = [{"color": name, "value": value} for name, value in (falling if warn > bad else rising)]
    return {"mode": "absolute", "steps": steps}


def colour_mode(panel: Panel) -> Json:
    """Return the colour mode: by series in a graph, otherwise by value."""
    return {"mode": "palette-classic" if panel.kind == "graph" else "thresholds"}


def panel_options(panel: Panel) -> Json:
    """Return the Grafana options for this kind of panel."""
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


def hide_columns() -> list[Json]:
    """Return the transformation that hides uninformative table columns, such as the time."""
    hidden = {"Time": True, "__name__": True, "job": True, "alertstate": True}
    return [{"id": "organize", "options": {"excludeByName": hidden, "indexByName": {}, "renameByName": {}}}]

"""The structure of other programs' files, as far as the documentation's examples use it."""

from typing import Annotated

from pydantic import BaseModel, ConfigDict, Field


class Strict(BaseModel):
    model_config = ConfigDict(extra="forbid")


class AlertingRule(Strict):
    alert: str
    expr: str
    duration: Annotated[str, Field(alias="for", pattern=r"^(\d+(ms|[smhdwy]))+$")] = "0s"
    labels: dict[str, str] = {}
    annotations: dict[str, str] = {}


class RuleGroup(Strict):
    name: str
    rules: list[AlertingRule]


class PrometheusRules(Strict):
    """A rule file; see "Alerting rules" in Prometheus's documentation."""

    groups: list[RuleGroup]

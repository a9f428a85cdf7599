"""Generate the table of the features that all services share, from the services' declarations."""

from typing import get_args

from cluster_cli.contract.features import Feature
from cluster_cli.contract.service import Service, no_items
from cluster_cli.services import SERVICES

HEAD = """# Features and services

`make docs` writes this page from what each service declares. See also [what is tested](supported.md).

"""
WITH_MEMBERS = tuple(service for service in SERVICES if service.members is not no_items)


def support(service: Service, feature: Feature) -> str:
    """Return how a feature covers a service, by the service's other declarations; empty if nothing shows it."""
    return {
        "backup": "yes" * bool(service.backed_up or service.stores is not no_items),
        "upgrade": f"`--{service.name}`" if "upgrade" in service.hooks else "packages",
        "drills": "yes" * (service.drills is not no_items),
        "dashboards": "yes" if service.dashboards else service.shown_in and f"in `{service.shown_in}`",
    }.get(feature, "yes")


def cell(service: Service, feature: Feature) -> str:
    """Return a cell of the table."""
    if gap := service.cannot.get(feature):
        return f"[{'partly' if gap.found_at else 'no'}](#{feature})"
    return support(service, feature)


def features_page() -> str:
    """Return the page."""
    features: tuple[Feature, ...] = get_args(Feature)
    lines = [f"| Service | {' | '.join(features)} |", "|---" * (len(features) + 1) + "|"]
    lines += [f"| `{it.name}` | {' | '.join(cell(it, feature) for feature in features)} |" for it in WITH_MEMBERS]
    for feature in features:
        if gaps := [f"- `{it.name}`: {it.cannot[feature]}." for it in WITH_MEMBERS if feature in it.cannot]:
            lines += ["", f"## {feature.capitalize()}", "", *gaps]
    return HEAD + "".join(f"{line}\n" for line in lines)

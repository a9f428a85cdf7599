"""The service `application_settings`: files from which the user's applications learn how to connect."""

from collections.abc import Iterator
from typing import Any

from cluster_cli.base.keys import password
from cluster_cli.contract.declarations import SecretDeclaration
from cluster_cli.contract.holdings import Holding
from cluster_cli.contract.picture import Group, Layer, Link
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.applications.rules import RULES, restarted_units_are_the_users
from cluster_cli.topology.model import Topology

NAME = "application_settings"
LIST_VARIABLE = "application_settings_list"
# The variable for the user's playbooks. It is a template, so that the inventory has no passwords.
PLAYBOOK_VARIABLE = "cluster_applications"
PLAYBOOK_TEMPLATE = f"{{{{ lookup('cluster.core.application_settings', {LIST_VARIABLE} | default([])) }}}}"


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for the nodes of applications."""
    names = [name for name, application in cluster.topology.applications.items() if node in application.nodes]
    if names:
        yield Role(NAME, {LIST_VARIABLE: [application_row(cluster, name, node) for name in names]})


def application_row(cluster: Cluster, name: str, node: str) -> dict[str, Any]:
    """Return an application as the role expects it on a node. The row names secrets, and has no values of them."""
    topology, application = cluster.topology, cluster.topology.applications[name]
    used = (row for service in cluster.services for row in service.client_settings(topology, application, node))
    return {
        "name": name,
        "user": application.user,
        "connections": [
            {"section": row.section, "name": row.name, "settings": dict(row.values), "secret": row.secret}
            for row in used
        ],
        "secrets": {key: secret_name(name, key) for key in application.secrets},
        "restart": list(dict.fromkeys(unit.removesuffix(".service") for unit in application.restart)),
    }


def secret_name(application: str, key: str) -> str:
    """Return the name of one of an application's own secrets."""
    return f"application_{application}.{key}"


def secret_names(topology: Topology) -> Iterator[str]:
    """Yield the names of all applications' own secrets."""
    return (secret_name(name, key) for name, row in topology.applications.items() for key in row.secrets)


def holdings(topology: Topology) -> Iterator[Holding]:
    """Yield the applications' own secrets, which may be the keys of stored data."""
    for name, application in topology.applications.items():
        for key in application.secrets:
            effect = "the application loses this value, and cannot read what it has encrypted with it"
            yield Holding(f"applications.{name}.secrets.{key}", effect)


def picture(topology: Topology) -> Iterator[Group | Link]:
    """Yield each application, with links to the services that it uses."""
    for name, application in topology.applications.items():
        path = ("applications", name)
        yield Group(path, f"Application · {name}", Layer.APPLICATIONS, application.nodes)
        for section in ("databases", "caches", "shares"):
            yield from (Link(path, (section, used)) for used in getattr(application, section))


APPLICATIONS = Service(
    name=NAME,
    title="Write the settings of applications",
    roles=(NAME,),
    on_node=on_node,
    picture=picture,
    holdings=holdings,
    rules=RULES,
    cluster_rules=(restarted_units_are_the_users,),
    secrets=(
        SecretDeclaration(
            secret_name("<application>", "<key>"),
            "the secret <key> of application <application>",
            password,
            secret_names,
            (NAME,),
        ),
    ),
)

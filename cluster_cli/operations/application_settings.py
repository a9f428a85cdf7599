"""Read the settings of an application on the control machine."""

from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.workspace import Workspace, command_line
from cluster_cli.runs.run import record_command
from cluster_cli.security.secrets import application_settings as settings
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services.applications.service import application_row
from cluster_cli.topology.problems import did_you_mean


def read_settings(
    workspace: Workspace, name: str | None, node: str | None, ca_file: Path | None
) -> settings.Document:
    """Return the settings of an application on a node, and record in the history that they were shown.

    Args:
        name: The application; None for the only one.
        node: The node; None for the application's first node.
        ca_file: A file to which the CA certificate is written, and which the settings then name.
    """
    name = selected_application(workspace, name)
    nodes = workspace.topology.applications[name].nodes
    if node and node not in nodes:
        raise ClusterError(f"{node} is not a node of {name}", hint=did_you_mean(node, nodes), code=Exit.USAGE)
    row = application_row(cluster_of(workspace.topology), name, node or nodes[0])
    secrets = Secrets.open(workspace.paths.secrets, workspace.topology.name)
    if missing := sorted(settings.secrets_of(row) - secrets.entries().keys()):
        why, hint = f"these secrets do not exist: {', '.join(missing)}", command_line(workspace, "up")
        raise ClusterError(f"{name} has no settings yet", why=why, hint=f"create them: {hint}")
    with record_command(workspace, "settings", {"application": name}, locked=False):
        document = settings.settings_document(row, secrets.get)
        if ca_file and settings.needs_ca(row):
            write_certificate(ca_file, settings.root_certificate(secrets))
            document["ca_file"] = str(ca_file.absolute())
    return document


def selected_application(workspace: Workspace, name: str | None) -> str:
    """Return the name of the application that the user means. Raises ClusterError (exit 2) if there is none."""
    known = workspace.topology.applications
    if not known:
        hint = "add one, such as `applications: {shop: {nodes: [web1], user: www-data, databases: {main: shop}}}`"
        where = str(workspace.paths.topology)
        raise ClusterError("the topology has no applications", where=where, hint=hint, code=Exit.USAGE)
    if name is None and len(known) > 1:
        raise ClusterError("there are several applications", hint=f"name one: {', '.join(known)}", code=Exit.USAGE)
    if name is not None and name not in known:
        raise ClusterError(f'there is no application "{name}"', hint=did_you_mean(name, known), code=Exit.USAGE)
    return name or next(iter(known))


def write_certificate(path: Path, text: str) -> None:
    """Write a certificate to a new file. Raises ClusterError if the file has other content, or on failure."""
    try:
        if path.exists() and path.read_bytes() != text.encode():
            hint = "remove it, or choose another name"
            raise ClusterError("the file exists, with other content", where=str(path), hint=hint, code=Exit.USAGE)
        path.write_text(text, encoding="ascii")
    except OSError as error:
        what, hint = "the CA certificate cannot be written", "choose another path"
        raise ClusterError(what, where=str(path), why=str(error.strerror), hint=hint) from None

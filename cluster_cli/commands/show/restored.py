"""Describe the result of `cluster restore`, and the next step."""

from cluster_cli.operations.backups.restoring import RestoreRequest, RestoreResult
from cluster_cli.render.workspace import Workspace, command_line
from cluster_cli.services.database.sql import CLIENT_COMMANDS


def node_lines(workspace: Workspace, request: RestoreRequest, restored: RestoreResult, /) -> tuple[str, ...]:
    """Return the lines for the restore of one node."""
    delete = command_line(workspace, f"restore {restored.database} --node {request.target} --delete-previous")
    if request.action == "undo":
        return f"{request.target} has its previous data again", f"next: {delete}"
    if request.action == "delete_previous" or restored.dry:
        return ()
    return (
        f"{request.target} was restored from {restored.node} to {restored.result['to']}, and is in use again",
        f"next: check the node, then: {delete}; to go back, use --undo instead",
    )


def file_lines(_workspace: Workspace, _request: RestoreRequest, restored: RestoreResult, /) -> tuple[str, ...]:
    """Return the text that says which files were restored, and to where."""
    details, verb = restored.result, "would be restored" if restored.dry else "restored"
    if "files" in details:
        file_names = ", ".join(details["files"])
        return (f"{file_names} and the secrets from backup {details['id']}: {verb} to {details['into']}",)
    if "into" in details:
        return (f"{', '.join(details['copies'].values())}: {verb} to {details['into']}",)
    if "copies" in details:
        note = f"\nnext: {details['note']}" if "note" in details else ""
        ids = dict.fromkeys(details["copies"].values())  # all nodes of a service get the same snapshot
        return (f"{', '.join(ids)}: {verb} on {', '.join(details['nodes'])}{note}",)
    return (f"done on {', '.join(details['nodes'])}",)


def database_lines(workspace: Workspace, request: RestoreRequest, restored: RestoreResult, /) -> tuple[str, ...]:
    """Return the lines for the restore of a database or a table."""
    if request.dry or request.action in ("discard", "delete_previous"):
        return ()
    if request.action == "undo":
        return (f"{restored.database} has its previous data again",)
    if "table" in restored.result:
        shell = command_line(workspace, f"db shell {restored.database}")
        return (
            f"{restored.result['table']} has {restored.result['rows']} rows, as of {restored.result['to']}",
            f"next: copy the rows back, or rename the table and add its foreign keys and triggers: {shell}",
        )
    if request.action == "cluster":
        return (
            f"{restored.database} was restored to {restored.result['to']}",
            f"next: check the data, then: cluster restore {restored.database} --delete-previous; "
            "to go back, use --undo instead",
        )
    client = CLIENT_COMMANDS[workspace.topology.databases[restored.database].engine]
    socket = restored.result["socket"]
    return (
        f"{restored.database} was restored to a separate instance on backup node {restored.node} "
        f"in {restored.result['seconds']:.1f} s",
        f"next: cluster exec -n {restored.node} -- {client} --socket={socket} -e ...",
    )

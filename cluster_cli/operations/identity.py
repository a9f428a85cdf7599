"""Check the secrets before a provider touches nodes, and let the user replace the secrets of running nodes."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

from cluster_cli.base.caller import tell
from cluster_cli.base.confirmation import confirm_name
from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.secret_names import OPERATOR_KEY, RECOVERY_KEY
from cluster_cli.nodes import contact
from cluster_cli.nodes.identity import READ_PROGRAM, parse_identity
from cluster_cli.operations.backups import own_files
from cluster_cli.providers.interface import RUNNING
from cluster_cli.providers.loading import open_provider
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs import identity
from cluster_cli.runs.identity import Identities, secrets_of
from cluster_cli.runs.run import CONTACT_STAGE, record_run
from cluster_cli.security.secrets.declared import needed_secrets
from cluster_cli.security.secrets.identity import FOREIGN, Entries, describe, differences, is_set_up
from cluster_cli.security.secrets.store import parse_entries
from cluster_cli.services.backup.own_files import all_copy_nodes


def confirm_before_creating(workspace: Workspace) -> None:
    """Raise ClusterError if nodes that the provider created belong to other secrets.

    The provider needs secrets, so the check at the first contact would come after new ones were stored.
    """
    secrets = secrets_of(workspace)
    ask = ask_lab if workspace.topology.traits.disposable else ask_machines
    identities = ask(workspace, secrets.entries())
    identity.refuse_other_secrets(secrets, identities)
    compare_with_stored_copy(workspace, identities)


def ask_lab(workspace: Workspace, entries: Entries) -> Identities:
    """Return the identities of a lab's nodes. Raises ClusterError for a stopped lab of other secrets.

    A lab that needs no new secret and has its usual key is not asked, because the first contact is early enough.
    """
    is_familiar = has_usual_key(workspace, entries)
    if is_familiar and all(secret.name in entries for secret in needed_secrets(workspace.topology)):
        return {}
    provider = open_provider(workspace)
    nodes = provider.states()
    running = [node for node, state in nodes.items() if state == RUNNING]
    with ThreadPoolExecutor() as pool:
        outputs = pool.map(lambda node: provider.run(node, ["python3", "-Ic", READ_PROGRAM]).stdout, running)
    identities = {node: it for node, text in zip(running, outputs, strict=True) if (it := parse_identity(text))}
    has_other_key = not is_familiar and (not entries or workspace.paths.operator_key.exists())
    if nodes and not identities and has_other_key:
        raise identity.other_secrets_error(workspace.paths.secrets, {node: [FOREIGN] for node in nodes})
    return identities


def ask_machines(workspace: Workspace, entries: Entries) -> Identities:
    """Return the identities of virtual machines. If none answers, the provider may refuse them by their marks."""
    if (identities := identity.ask_known_nodes(workspace)) or has_usual_key(workspace, entries):
        return identities
    try:
        provider = open_provider(workspace)
    except ClusterError:  # such as a password of the platform, for which the user first needs a secrets file
        return {}
    provider.states(compare=True)
    return {}


def has_usual_key(workspace: Workspace, entries: Entries) -> bool:
    """Return whether the secrets have the key with which this machine last logged in to the nodes."""
    path = workspace.paths.operator_key
    return OPERATOR_KEY in entries and path.exists() and path.read_text() in entries[OPERATOR_KEY].all_values


def compare_with_stored_copy(workspace: Workspace, identities: Identities) -> None:
    """If nodes are set up but have no record, raise ClusterError for secrets that are behind their stored copy."""
    if any(node["record"] is not None for node in identities.values()):
        return
    nodes = [name for name in all_copy_nodes(workspace.topology) if name in identities]
    secrets = secrets_of(workspace)
    for name in (name for name in nodes if identities[name]["authorities"]):
        entries, stored = secrets.entries(), None
        with suppress(ClusterError, KeyError):  # this node has no copy yet
            stored = own_files.fetch_bundle(workspace.host(name), entries[RECOVERY_KEY].value)[1].secrets
        if stored and (found := list(differences(describe(entries), describe(parse_entries(stored))))):
            raise identity.other_secrets_error(secrets.path, {name: found})


def accept_secrets(workspace: Workspace, *, yes: bool) -> list[str]:
    """Record the secrets file on all nodes as it is, if the user agrees. Return the nodes.

    Raises ClusterError if a node does not answer.
    """
    with record_run(workspace, "secrets-accept", [CONTACT_STAGE], arguments={}, any_secrets=True) as run:
        with run.stage(CONTACT_STAGE, "Connect to every node"):
            contacts = run.contact_nodes()
            contact.refuse_changed_keys(contacts)
        errors = contact.unusable_node_errors(contacts)
        if not run.identities:
            raise errors[0]
        found = identity.conflicts_by_node(secrets_of(workspace), run.identities)
        tell(*sorted({reason for reasons in found.values() for reason in reasons}))
        tell(*(f"{error.what}; repeat this command when the node is back" for error in errors))
        consequence = (
            "the next `up` replaces these secrets on the nodes. Clients with the old values are cut off, and "
            "backups that an old key encrypts cannot be opened without it"
        )
        confirm_name(workspace.topology.name, consequence, yes)
        set_up = {name: node for name, node in run.identities.items() if is_set_up(node)}
        identity.record_secrets(workspace, set_up)
        return list(set_up)

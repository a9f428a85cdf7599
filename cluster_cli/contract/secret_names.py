"""The names of secrets that several parts of the project use."""

import re
from collections.abc import Collection, Iterable

APPLICATION_ACCOUNT = re.compile(r"(?!cluster_replication$)[A-Za-z0-9_.-]+")
SSH_AUTHORITIES = {"host": "ssh_host_authority", "user": "ssh_user_authority"}
OPERATOR_KEY = "operator_key"  # the SSH key with which the control machine logs in to the nodes it created
MACHINE_OWNER = "machine_owner"  # the mark of the cluster's virtual machines is derived from it
TLS_ROOT, TLS_ISSUING = "tls_root_authority", "tls_issuing_authority"
SLURM_TOKEN_KEY, SLURM_USER = "slurm_token_key", "slurm_user"
ACME_ACCOUNT = "acme_account"  # the beginning of the names; see acme.py

RECOVERY_KEY = "backup_recovery"  # decrypts the backups of the topology and the secrets; no node has this key


def database_account(database: str, account: str) -> str:
    """Return the name of the secret with the password of a database account."""
    return f"database_{database}.{account}"


def former_database_accounts(database: str, listed: Collection[str], secrets: Iterable[str]) -> list[str]:
    """Return the accounts of applications that have a secret for a database, and that are not listed."""
    prefix = database_account(database, "")
    names = (name.removeprefix(prefix) for name in secrets if name.startswith(prefix))
    return sorted(name for name in names if name not in listed and APPLICATION_ACCOUNT.fullmatch(name))


def backup_repository(node: str) -> str:
    """Return the name of the secret that decrypts a backup node's repository."""
    return f"backup_repository.{node}"

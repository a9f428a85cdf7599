"""Manage a cluster's TLS certificate authority (CA). Its keys are stored as secrets, and are renewed as needed.

There is a root CA, and an issuing CA that signs the certificates. The root key can be kept offline, because it is
needed only to renew the issuing CA. The root certificate stays available even then, because the issuing CA's
secret includes a copy of that certificate.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta

from cluster_cli.base.certificates import describe, now, to_pem
from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.secret_names import TLS_ISSUING, TLS_ROOT
from cluster_cli.security.certificates.authority import (
    Authority,
    Scope,
    is_due_for_renewal,
    new_issuing_ca,
    new_root_ca,
    unusable_reason,
)
from cluster_cli.security.secrets.store import Secrets

ROOT_WARNING = timedelta(days=730)
Values = Mapping[str, str]


@dataclass(frozen=True)
class TlsAuthority:
    """A cluster's TLS root CA and issuing CA.

    Attributes:
        scope: The names and networks that the issuing CA must be able to certify.
        dry: Whether missing keys are generated but not stored, so that a plan can be shown without changing
            anything.
    """

    secrets: Secrets
    cluster: str
    scope: Scope
    dry: bool = False

    def issuing(self, at: datetime | None = None) -> Authority:
        """Return the issuing CA, and create or renew it if necessary.

        Raises ClusterError if a renewal is required while the root key is offline.
        """
        timestamp = at or now()
        values = self._values()
        current = self._current_issuing(values, timestamp)
        if current:
            return current
        renewed = self._new_authorities(values, timestamp)
        if self.dry:
            return Authority.read(renewed[TLS_ISSUING], TLS_ISSUING)
        self.secrets.update(
            lambda latest: (
                {} if self._current_issuing(latest, timestamp) else self._new_authorities(latest, timestamp)
            )
        )
        return Authority.read(self.secrets.get(TLS_ISSUING), TLS_ISSUING)

    def exists(self) -> bool:
        """Return whether the CA has been created."""
        return bool(self._values())

    def root_certificate(self) -> str:
        """Return the root certificate (PEM), which clients trust. Create the CA if necessary."""
        return to_pem([self.issuing().root])

    def warning(self) -> str:
        """Return a warning if the issuing CA needs renewal or the root CA needs replacing, and "" otherwise."""
        if replacement := self.root_warning():
            return replacement
        issuing = self._read(self._values(), TLS_ISSUING)
        if issuing is None or not is_due_for_renewal(issuing, now()):
            return ""
        hint = "`cluster up` renews it"
        if self.root_key_is_offline():
            hint = "bring the root CA's key online, then run `cluster up`"
        return f"the issuing CA expires on {describe(issuing.certificate).ends:%Y-%m-%d}; {hint}"

    def root_warning(self) -> str:
        """Return a warning with instructions if the root certificate expires within two years, and "" otherwise.

        The root CA is not replaced automatically before it expires, because clients would not trust a new root CA
        until the operator gives them its certificate.
        """
        issuing = self._read(self._values(), TLS_ISSUING)
        if issuing is None or now() < (expires := issuing.root.not_valid_after_utc) - ROOT_WARNING:
            return ""
        return (
            f"the root certificate expires on {expires:%Y-%m-%d}, and clients must then trust a new one; to "
            f"replace it earlier, in a maintenance window, remove {TLS_ROOT} and {TLS_ISSUING} with "
            "`cluster secrets edit`, run `cluster secrets accept` and `cluster up`, "
            "and give clients the output of `cluster certs authority`"
        )

    def root(self) -> Authority:
        """Return the root CA with its key. Raises ClusterError if the key is offline, or does not exist."""
        root = self._read(self._values(), TLS_ROOT)
        if root is not None:
            return root
        if self.root_key_is_offline():
            state, hint = "is already offline", "to store it in the secrets again: cluster certs bring-online FILE"
        else:
            state, hint = "does not exist yet", "`cluster up` creates it"
        raise ClusterError(f"the key of the root CA {state}", where=TLS_ROOT, hint=hint)

    def root_key_is_offline(self) -> bool:
        """Return whether the CA exists, but the root key is not in the secrets."""
        values = self._values()
        return TLS_ISSUING in values and TLS_ROOT not in values

    def remove_root_key(self) -> None:
        """Remove the root key from the secrets."""
        self.secrets.update(lambda _: {TLS_ROOT: None})

    def add_root_key(self, text: str, where: str) -> None:
        """Add the root key to the secrets. Raises ClusterError if the key is from another cluster."""
        root = Authority.read(text, where)
        issuing = self._read(self._values(), TLS_ISSUING)
        if issuing is not None and issuing.root != root.certificate:
            raise ClusterError(
                "this root CA belongs to another cluster, or is an old root CA of this cluster",
                where=where,
                why=f"it did not sign the issuing CA of {self.cluster}",
                hint="use the file that `cluster certs take-offline` wrote for this cluster",
            )
        self.secrets.update(lambda _: {TLS_ROOT: text})

    def _values(self) -> Values:
        entries = self.secrets.entries()
        return {name: entries[name].value for name in (TLS_ROOT, TLS_ISSUING) if name in entries}

    def _read(self, values: Values, name: str) -> Authority | None:
        return Authority.read(values[name], name) if name in values else None

    def _current_issuing(self, values: Values, timestamp: datetime) -> Authority | None:
        """Return the issuing CA, or None if it has to be created or renewed now.

        If the root key is offline, an issuing CA that is due for renewal is used until it expires.
        """
        issuing, root = self._read(values, TLS_ISSUING), self._read(values, TLS_ROOT)
        if issuing is None or (root and is_due_for_renewal(issuing, timestamp)):
            return None
        unusable = unusable_reason(issuing, root.certificate if root else None, self.scope, timestamp)
        return None if unusable else issuing

    def _new_authorities(self, values: Values, timestamp: datetime) -> dict[str, str]:
        """Return the secrets of a new issuing CA and of the root CA.

        The existing root CA is reused. A new root CA is created only if there is none, or if it has expired.
        """
        root, issuing = self._read(values, TLS_ROOT), self._read(values, TLS_ISSUING)
        if root is None and issuing is not None:
            raise root_key_needed_error(unusable_reason(issuing, None, self.scope, timestamp))
        if root is None or timestamp >= root.certificate.not_valid_after_utc:
            root = new_root_ca(self.cluster, timestamp)
        renewed = new_issuing_ca(root, self.cluster, self.scope, timestamp)
        return {TLS_ROOT: root.to_pem(), TLS_ISSUING: renewed.to_pem()}


def root_key_needed_error(reason: str) -> ClusterError:
    """Return the error to raise if the issuing CA must be renewed while the root key is offline."""
    return ClusterError(
        "the key of the root CA is needed, but it is offline",
        where=TLS_ROOT,
        why=f"the issuing CA has to be renewed: {reason}",
        hint="run `cluster certs bring-online FILE`, try again, then run `cluster certs take-offline FILE`",
    )

"""The TLS authority of a cluster. Its keys are secrets, which are created and renewed as necessary.

The key of the root can be offline. It is needed only to renew the issuing authority, which has a copy of the
root's certificate.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.secret_names import TLS_ISSUING, TLS_ROOT
from cluster_cli.security.certificates.authority import (
    ISSUING_LIFE,
    Authority,
    Scope,
    is_due,
    new_issuing,
    new_root,
    why_unusable,
)
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services.certificates.reading import describe, now, to_text

Values = Mapping[str, str]


@dataclass(frozen=True)
class TlsAuthority:
    """The TLS certificate authority of a cluster.

    Attributes:
        scope: The names and networks that the authority must be able to certify.
        dry: Whether missing keys are generated but not stored, so that a plan can be shown without changing
            anything.
    """

    secrets: Secrets
    cluster: str
    scope: Scope
    dry: bool = False

    def issuing(self, at: datetime | None = None) -> Authority:
        """Return the issuing authority, and create or renew it if necessary.

        Raises ClusterError if a renewal is required while the root's key is offline.
        """
        moment = at or now()
        values = self._values()
        current = self._current_issuing(values, moment)
        if current:
            return current
        renewed = self._new_authorities(values, moment)
        if self.dry:
            return Authority.read(renewed[TLS_ISSUING], TLS_ISSUING)
        self.secrets.update(
            lambda latest: {} if self._current_issuing(latest, moment) else self._new_authorities(latest, moment)
        )
        return Authority.read(self.secrets.get(TLS_ISSUING), TLS_ISSUING)

    def exists(self) -> bool:
        """Return whether the authority has been created."""
        return bool(self._values())

    def root_certificate(self) -> str:
        """Return the certificate of the root (PEM), which clients trust. Create the authority if necessary."""
        return to_text([self.issuing().root])

    def warning(self) -> str:
        """Return a warning if the issuing authority should be renewed or the root replaced; empty if not."""
        if replacement := self.root_warning():
            return replacement
        issuing = self._read(self._values(), TLS_ISSUING)
        if issuing is None or not is_due(issuing, now()):
            return ""
        hint = "cluster up renews it"
        if self.root_key_is_offline():
            hint = "bring the root CA's key online, then: cluster up"
        return f"the issuing CA expires on {describe(issuing.certificate).ends:%Y-%m-%d}; {hint}"

    def root_warning(self) -> str:
        """Return a warning with instructions if the root certificate expires within two years, and "" otherwise.

        The root is not replaced automatically before it expires, because clients must first trust the new one.
        """
        issuing = self._read(self._values(), TLS_ISSUING)
        if issuing is None or now() < (expires := issuing.root.not_valid_after_utc) - ISSUING_LIFE:
            return ""
        return (
            f"the root certificate expires on {expires:%Y-%m-%d}, and clients must then trust a new one; to "
            f"replace it earlier, in a maintenance window, remove {TLS_ROOT} and {TLS_ISSUING} with "
            f"`{self.secrets.edit}`, run `cluster up`, and give clients the output of `cluster certs authority`"
        )

    def root(self) -> Authority:
        """Return the root with its key. Raises ClusterError if the key is offline, or does not exist."""
        root = self._read(self._values(), TLS_ROOT)
        if root is not None:
            return root
        if self.root_key_is_offline():
            what, hint = "is already offline", "to store it in the secrets again: cluster certs bring-online FILE"
        else:
            what, hint = "does not exist yet", "cluster up creates it"
        raise ClusterError(f"the key of the root CA {what}", where=TLS_ROOT, hint=hint)

    def root_key_is_offline(self) -> bool:
        """Return whether the authority exists, but the key of the root is not in the secrets."""
        values = self._values()
        return TLS_ISSUING in values and TLS_ROOT not in values

    def remove_root_key(self) -> None:
        """Remove the key of the root from the secrets."""
        self.secrets.update(lambda _: {TLS_ROOT: None})

    def add_root_key(self, text: str, where: str) -> None:
        """Add the key of the root to the secrets. Raises ClusterError if it is from another cluster."""
        root = Authority.read(text, where)
        issuing = self._read(self._values(), TLS_ISSUING)
        if issuing is not None and issuing.root != root.certificate:
            raise ClusterError(
                "this is the root of another cluster, or an old root of this one",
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

    def _current_issuing(self, values: Values, moment: datetime) -> Authority | None:
        """Return the issuing authority; None if it has to be created or renewed now.

        If the key of the root is offline, an authority that is due for renewal is used until it expires.
        """
        issuing, root = self._read(values, TLS_ISSUING), self._read(values, TLS_ROOT)
        if issuing is None or (root and is_due(issuing, moment)):
            return None
        unusable = why_unusable(issuing, root.certificate if root else None, self.scope, moment)
        return None if unusable else issuing

    def _new_authorities(self, values: Values, moment: datetime) -> dict[str, str]:
        """Return a new issuing authority and its root as secrets. The root is new only if necessary."""
        root, issuing = self._read(values, TLS_ROOT), self._read(values, TLS_ISSUING)
        if root is None and issuing is not None:
            raise root_key_needed(why_unusable(issuing, None, self.scope, moment))
        if root is None or moment >= root.certificate.not_valid_after_utc:
            root = new_root(self.cluster, moment)
        renewed = new_issuing(root, self.cluster, self.scope, moment)
        return {TLS_ROOT: root.text(), TLS_ISSUING: renewed.text()}


def root_key_needed(reason: str) -> ClusterError:
    """Return the error if the issuing authority must be renewed while the key of the root is offline."""
    return ClusterError(
        "the key of the root CA is needed, but it is offline",
        where=TLS_ROOT,
        why=f"the issuing CA has to be renewed: {reason}",
        hint="cluster certs bring-online FILE, then run this again, then: cluster certs take-offline FILE",
    )

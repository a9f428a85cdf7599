"""Decide which certificates of a node have to be replaced, and sign new ones."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from ansible.plugins.action import ActionBase

from cluster_cli.base.certificates import describe, is_key_of, now, read_chain, split_names, to_pem
from cluster_cli.base.errors import ClusterError
from cluster_cli.security.certificates.authority import (
    IN_LAST_THIRD,
    Authority,
    Scope,
    Terms,
    expiry_time,
    renewal_reason,
    sign,
)
from cluster_cli.security.certificates.external import (
    ExternalCertificate,
    acme_certificate,
    certificate_from_files,
)
from cluster_cli.security.certificates.successors import refill_reason, start_times
from cluster_cli.security.certificates.tls_authority import TlsAuthority
from cluster_cli.security.secrets.store import Secrets

FOLDER = "/etc/cluster/certificates"
DEFAULTS = {"names": [], "addresses": [], "usage": "server", "source": "authority"}
Item = dict[str, Any]


@dataclass(frozen=True)
class Change:
    """A certificate that has to be installed, or that needs new successors.

    Attributes:
        item: The entry of the certificate in the task's argument `wanted`.
        why: The reason for installing it.
        external: The certificate and its key, if they come from files or ACME; None if the cluster issues it.
        starts: The time from which each new successor is used.
        kept_until: If only the successors change, when the installed certificate expires.
    """

    item: Item
    why: str
    external: ExternalCertificate | None
    starts: tuple[datetime, ...] = ()
    kept_until: datetime | None = None

    @property
    def name(self) -> str:
        """The name of the certificate's directory."""
        return str(self.item["name"])

    def key_names(self) -> list[str]:
        """Return the names of the keys that the node must create: the successors', then the certificate's."""
        successors = [f"{self.name}@{int(start.timestamp())}" for start in self.starts]
        return successors if self.kept_until else [*successors, self.name]


def is_newer_order(installed: Item, stored: ExternalCertificate | None) -> bool:
    """Return whether the node has ordered the installed certificate itself, after the one in the secrets."""
    if not installed["is_ordered"]:
        return False
    own = read_chain(installed["certificate"])[0]
    is_newer = not stored or own.not_valid_before_utc > read_chain(stored.chain)[0].not_valid_before_utc
    return is_newer and is_key_of(installed["public"], own)


class ActionModule(ActionBase):  # type: ignore[misc]
    """See the documentation of the Ansible module `certificates`.

    This action makes one module call on the node if nothing changes, and up to three calls otherwise.
    """

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        self._vars, self._now = task_vars or {}, now()
        self._life = timedelta(seconds=int(self._task.args["life_seconds"]))
        self._unattended = timedelta(seconds=int(self._task.args.get("unattended_seconds", 0)))
        try:
            return self._run()
        except ClusterError as error:
            return {"failed": True, "msg": str(error)}

    def _run(self) -> dict[str, Any]:
        state = self._run_module("cluster.core.certificates", {**self._task.args, "look": True})
        if state.get("failed"):
            return state
        issuer = self._load_issuer()
        wanted = [DEFAULTS | item for item in self._task.args["wanted"]]
        changes = [change for item in wanted if (change := self._needed_change(item, state, issuer))]
        root = to_pem([issuer.root])
        result = {
            "changed": bool(changes or state["unwanted"]) or state["authority"] != root,
            "issued": {change.name: change.why for change in changes},
            "diff": [self._diff(change, issuer) for change in changes],
        }
        if self._task.check_mode or not result["changed"]:
            return result
        install = [*self._external_certificates(changes), *self._issue_certificates(changes, issuer)]
        install_result = self._run_module(
            "cluster.core.certificates", {**self._task.args, "install": install, "authority": root}
        )
        return install_result if install_result.get("failed") else result

    def _load_issuer(self) -> Authority:
        """Return the signing authority. In check mode, a missing authority is created only in memory."""
        cluster, scope = self._vars["cluster_name"], self._task.args["scope"]
        self._secrets = Secrets.open(Path(self._vars["cluster_secrets"]), cluster)
        wanted_scope = Scope(frozenset(scope["names"]), frozenset(scope["networks"]))
        return TlsAuthority(self._secrets, cluster, wanted_scope, dry=bool(self._task.check_mode)).issuing()

    def _needed_change(self, item: Item, state: Item, issuer: Authority) -> Change | None:
        """Return the change that a certificate needs, or None if it and its successors can be kept."""
        installed, external = state["present"][item["name"]], self._load_external(item)
        is_own = item["source"] == "authority"
        if reason := self._replacement_reason(item, installed, external, issuer):
            expires = expiry_time(issuer, self._now, self._life)
            return Change(item, reason, external, self._starts(issuer, expires) if is_own else ())
        if not is_own:
            return None
        expires = describe(read_chain(installed["certificate"])[0]).ends
        starts = [datetime.fromtimestamp(start, UTC) for start in installed["successors"]]
        reason = refill_reason(issuer, expires, starts, self._life, self._unattended, self._now)
        return Change(item, reason, None, self._starts(issuer, expires), expires) if reason else None

    def _starts(self, issuer: Authority, expires: datetime) -> tuple[datetime, ...]:
        return tuple(start_times(issuer, expires, self._life, self._unattended, self._now))

    def _load_external(self, item: Item) -> ExternalCertificate | None:
        """Load a certificate and its key from files or ACME. Return None if the cluster issues it itself."""
        if item["source"] == "files":
            return certificate_from_files(Path(item["certificate"]), Path(item["key"]), self._vars["cluster_name"])
        return acme_certificate(self._secrets, item["name"]) if item["source"] == "acme" else None

    def _replacement_reason(
        self, item: Item, installed: Item, external: ExternalCertificate | None, issuer: Authority
    ) -> str:
        """Return why a certificate has to be replaced, or an empty string if the installed one can be kept."""
        if installed["certificate"] and not (installed["access_is_right"] and installed["combined_is_current"]):
            return "its files have the wrong owner, mode or content"
        if item["source"] == "acme" and is_newer_order(installed, external):
            return ""
        if external:
            is_unchanged = (installed["certificate"], installed["public"]) == (external.chain, external.public_key)
            return "" if is_unchanged else "the provided certificate changed"
        if item.get("renew"):
            return "its renewal was requested"
        if installed["successors"] and item["source"] != "authority":
            return "its source changed"
        chain = installed["certificate"]
        reason = renewal_reason(chain, installed["public"], issuer, self._terms(item), self._now)
        if reason == IN_LAST_THIRD and installed["successors"]:  # leave it to the node's next turn
            return reason if describe(read_chain(chain)[0]).is_overdue(self._now) else ""
        return reason

    def _terms(self, item: Item) -> Terms:
        names, addresses = split_names([*item["names"], *item["addresses"]])
        return Terms(names, addresses, item["usage"], self._life)

    def _external_certificates(self, changes: Sequence[Change]) -> Iterator[Item]:
        """Yield those certificates that come from files or an ACME service, each with its key."""
        for change in changes:
            if change.external:
                yield {"name": change.name, "certificate": change.external.chain, "key": change.external.key}

    def _issue_certificates(self, changes: Sequence[Change], issuer: Authority) -> Iterator[Item]:
        """Yield new certificates and successors from the cluster's authority. The node creates their keys."""
        to_issue = [change for change in changes if not change.external]
        names = [name for change in to_issue for name in change.key_names()]
        result = self._run_module("cluster.core.signing_requests", {"names": names}) if names else {}
        if result.get("failed"):
            raise ClusterError("the node cannot create private keys", why=str(result.get("msg", "")))
        for change in to_issue:
            terms, names = self._terms(change.item), change.key_names()
            times = [*change.starts, *([] if change.kept_until else [self._now])]
            chains = [
                sign(issuer, result["requests"][key], terms, at) for key, at in zip(names, times, strict=True)
            ]
            yield {
                "name": change.name,
                "certificate": "" if change.kept_until else chains.pop(),
                "successors": {str(int(at.timestamp())): chain for at, chain in zip(times, chains, strict=False)},
                "until": int(self._last_expiry(change, issuer).timestamp()),
            }

    def _last_expiry(self, change: Change, issuer: Authority) -> datetime:
        """Return when the last successor of a certificate of the cluster's authority expires."""
        if change.kept_until and not change.starts:
            return change.kept_until
        return expiry_time(issuer, max(change.starts, default=self._now), self._life)

    def _diff(self, change: Change, issuer: Authority) -> Item:
        """Return the diff of a certificate: its names and expiry date, without the private key."""
        item, verb = change.item, "installed" if change.external else "kept" if change.kept_until else "issued"
        expiry = (
            describe(read_chain(change.external.chain)[0]).ends
            if change.external
            else change.kept_until or expiry_time(issuer, self._now, self._life)
        )
        verb_phrase = f"would be {verb}" if self._task.check_mode else verb
        after = f"{verb_phrase} for {', '.join([*item['names'], *item['addresses']])} until {expiry:%Y-%m-%d}\n"
        after += f"with successors until {self._last_expiry(change, issuer):%Y-%m-%d}\n" if change.starts else ""
        path = f"{FOLDER}/{change.name}/cert.pem"
        return {"before_header": path, "after_header": path, "before": f"{change.why}\n", "after": after}

    def _run_module(self, name: str, args: Item) -> dict[str, Any]:
        result: dict[str, Any] = self._execute_module(module_name=name, module_args=args, task_vars=self._vars)
        return result

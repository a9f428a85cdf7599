"""Decide which certificates of a node have to be replaced, and sign new ones."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path
from typing import Any

from ansible.plugins.action import ActionBase

from cluster_cli.base.errors import ClusterError
from cluster_cli.security.certificates.authority import Authority, Scope, Terms, ends, sign, why_renew
from cluster_cli.security.certificates.external import (
    ExternalCertificate,
    acme_certificate,
    certificate_from_files,
)
from cluster_cli.security.certificates.tls_authority import TlsAuthority
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services.certificates.reading import describe, now, read_chain, split_names, to_text

FOLDER = "/etc/cluster/certificates"
DEFAULTS = {"names": [], "addresses": [], "usage": "server", "source": "authority"}
Item = dict[str, Any]


@dataclass(frozen=True)
class Change:
    """A certificate that has to be installed.

    Attributes:
        item: The entry of the certificate in the task's argument `wanted`.
        why: The reason why it has to be installed.
        given: The certificate and its key, if they come from files or ACME; None if the cluster issues it.
    """

    item: Item
    why: str
    given: ExternalCertificate | None

    @property
    def name(self) -> str:
        """The name of the certificate's directory."""
        return str(self.item["name"])


class ActionModule(ActionBase):  # type: ignore[misc]
    """See the module's documentation. The action calls the node once, or up to three times for a change."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        self._vars = task_vars or {}
        try:
            return self._run()
        except ClusterError as error:
            return {"failed": True, "msg": str(error)}

    def _run(self) -> dict[str, Any]:
        state = self._module("cluster.core.certificates", {**self._task.args, "look": True})
        if state.get("failed"):
            return state
        issuing = self._issuing()
        wanted = [DEFAULTS | item for item in self._task.args["wanted"]]
        due = [change for item in wanted if (change := self._change(item, state, issuing))]
        root = to_text([issuing.root])
        result = {
            "changed": bool(due) or state["authority"] != root,
            "issued": {change.name: change.why for change in due},
            "diff": [self._diff(change, issuing) for change in due],
        }
        if self._task.check_mode or not result["changed"]:
            return result
        install = [*self._given_files(due), *self._issued(due, issuing)]
        done = self._module(
            "cluster.core.certificates", {**self._task.args, "install": install, "authority": root}
        )
        return done if done.get("failed") else result

    def _issuing(self) -> Authority:
        """Return the authority that signs certificates. In check mode, a missing one is created only in memory."""
        cluster, scope = self._vars["cluster_name"], self._task.args["scope"]
        self._secrets = Secrets.open(Path(self._vars["cluster_secrets"]), cluster)
        wanted = Scope(frozenset(scope["names"]), frozenset(scope["networks"]))
        return TlsAuthority(self._secrets, cluster, wanted, dry=bool(self._task.check_mode)).issuing()

    def _change(self, item: Item, state: Item, issuing: Authority) -> Change | None:
        """Return the change that a certificate needs, or None if the installed one is still good."""
        given = self._given(item)
        why = self._why(item, state["present"][item["name"]], given, issuing)
        return Change(item, why, given) if why else None

    def _given(self, item: Item) -> ExternalCertificate | None:
        """Return a certificate from files or an ACME service, with its key. Return None for other certificates."""
        if item["source"] == "files":
            return certificate_from_files(Path(item["certificate"]), Path(item["key"]), self._vars["cluster_name"])
        return acme_certificate(self._secrets, item["name"]) if item["source"] == "acme" else None

    def _why(self, item: Item, installed: Item, given: ExternalCertificate | None, issuing: Authority) -> str:
        """Return why a certificate has to be replaced, or an empty string if the installed one is still good."""
        if installed["certificate"] and not (installed["access_is_right"] and installed["combined_is_current"]):
            return "its files have a wrong owner, mode or content"
        if given:
            same = (installed["certificate"], installed["public"]) == (given.chain, given.public)
            return "" if same else "the provided certificate changed"
        if item.get("renew"):
            return "its renewal was requested"
        return why_renew(installed["certificate"], installed["public"], issuing, self._terms(item), now())

    def _terms(self, item: Item) -> Terms:
        names, addresses = split_names([*item["names"], *item["addresses"]])
        return Terms(names, addresses, item["usage"], timedelta(seconds=self._task.args["life_seconds"]))

    def _given_files(self, due: Sequence[Change]) -> Iterator[Item]:
        """Yield the certificates from files and ACME services, with their keys."""
        for change in due:
            if change.given:
                yield {"name": change.name, "certificate": change.given.chain, "key": change.given.key}

    def _issued(self, due: Sequence[Change], issuing: Authority) -> Iterator[Item]:
        """Yield new certificates from the cluster's authority. The node creates their private keys."""
        wanted = {change.name: change for change in due if not change.given}
        if not wanted:
            return
        created = self._module("cluster.core.signing_requests", {"names": list(wanted)})
        if created.get("failed"):
            raise ClusterError("the node cannot create private keys", why=str(created.get("msg", "")))
        for name, request in created["requests"].items():
            chain = sign(issuing, request, self._terms(wanted[name].item), now())
            yield {"name": name, "certificate": chain}

    def _diff(self, change: Change, issuing: Authority) -> Item:
        """Return the diff of a certificate: its names and expiry date, without the private key."""
        item, verb = change.item, "installed" if change.given else "issued"
        until = (
            describe(read_chain(change.given.chain)[0]).ends
            if change.given
            else ends(issuing, now(), self._terms(item).life)
        )
        tense = f"would be {verb}" if self._task.check_mode else verb
        after = f"{tense} for {', '.join([*item['names'], *item['addresses']])} until {until:%Y-%m-%d}\n"
        path = f"{FOLDER}/{change.name}/cert.pem"
        return {"before_header": path, "after_header": path, "before": f"{change.why}\n", "after": after}

    def _module(self, name: str, args: Item) -> dict[str, Any]:
        result: dict[str, Any] = self._execute_module(module_name=name, module_args=args, task_vars=self._vars)
        return result

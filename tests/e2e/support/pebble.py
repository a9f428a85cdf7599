"""Run pebble, an ACME service for tests, on a node of a lab."""

import json
from collections.abc import Mapping
from datetime import UTC, datetime, timedelta
from typing import TYPE_CHECKING

from cluster_cli.base.certificates import to_pem
from cluster_cli.base.keys import ecdsa_private_key
from cluster_cli.security.certificates.acme_order import signing_request
from cluster_cli.security.certificates.authority import Scope, Terms, new_issuing_ca, new_root_ca, sign

from .command import wait_for

if TYPE_CHECKING:
    from tests.e2e.conftest import Stack

FETCH = "python3 -c 'import urllib.request as u, ssl, sys; print(u.urlopen(%s).read().decode())'"


def start_pebble(stack: "Stack", node: str, records: Mapping[str, str], life_seconds: int = 0) -> str:
    """Run the service on port 14000, and return the root of the certificates that it issues.

    The root of the service's own certificate is written to acme-root.pem, beside the topology.

    Args:
        records: The address of each name.
        life_seconds: The lifetime of the certificates; 0 for pebble's default.
    """
    address, now = str(stack.workspace.inventory.host(node).address), datetime.now(UTC)
    scope = Scope(frozenset({"pebble"}), frozenset({f"{address}/32"}))
    authority, key = new_issuing_ca(new_root_ca("acme", now), "acme", scope, now), ecdsa_private_key()
    terms = Terms(frozenset({"pebble"}), frozenset({address}), "server", timedelta(days=90))
    (stack.folder / "acme-root.pem").write_text(to_pem([authority.root]))
    config = {
        "listenAddress": f"{address}:14000",
        "managementListenAddress": "127.0.0.1:15000",
        "certificate": "/root/pebble.pem",
        "privateKey": "/root/pebble.key",
        "httpPort": 80,
        "tlsPort": 443,
        "certificateValidityPeriod": life_seconds,
    }
    chain = sign(authority, signing_request(key, ["pebble"]).decode(), terms, now)
    for suffix, text in {"pem": chain, "key": key, "json": json.dumps({"pebble": config}) + "\n"}.items():
        stack.on(node, f"cat > /root/pebble.{suffix} <<'END'\n{text}END")
    stack.on(
        node,
        "systemd-run --collect --unit=dns pebble-challtestsrv -defaultIPv6 '' -http01 '' -https01 '' "
        "-tlsalpn01 '' -dns01 127.0.0.1:8053 -management 127.0.0.1:8055 && "
        "systemd-run --collect --unit=pebble -E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_WFE_NONCEREJECT=0 "
        "pebble -config /root/pebble.json -dnsserver 127.0.0.1:8053",
    )
    listening = "ss -Hltn | grep -E ':(8055|14000|15000) ' | wc -l"
    wait_for("the ACME service", lambda: int(stack.on(node, listening)) == 3, 30, every=0.5)
    for name, target in records.items():
        record = json.dumps({"host": f"{name}.", "addresses": [target]})
        stack.on(node, FETCH % f'"http://127.0.0.1:8055/add-a", data=b"""{record}"""')
    return stack.on(node, FETCH % '"https://127.0.0.1:15000/roots/0", context=ssl._create_unverified_context()')

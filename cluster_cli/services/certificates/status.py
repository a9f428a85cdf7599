"""Report the certificates on the nodes in `cluster status`, with their expiry dates and warnings."""

from collections.abc import Iterator, Mapping
from datetime import UTC, datetime, timedelta
from typing import TypedDict

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.document import Document
from cluster_cli.contract.host import Host
from cluster_cli.contract.limits import WARN_DAYS, WARN_LIFETIME_DIVISOR
from cluster_cli.contract.status import QueryResults, Status, StatusProblem
from cluster_cli.contract.successors import notice_seconds
from cluster_cli.contract.unknown import unknown_nodes
from cluster_cli.topology.model import Topology

QUERY = (
    "cd /etc/cluster/certificates 2>/dev/null && for n in */; do n=${n%/}; echo == $n; cat $n/cert.pem; "
    "[ ! -e $n.until ] || { echo == $n/until; cat $n.until; }; done; true"
)
DAY = timedelta(days=1)
NOT_ASKED = "unknown, because the node could not be asked"


class CertificateRow(TypedDict, total=False):
    """A certificate on a node. A missing certificate has only `expires`, `days_left` and `warning`."""

    names: list[str]
    addresses: list[str]
    usage: str
    issuer: str
    serial: str
    fingerprint: str
    begins: str
    expires: str | None
    days_left: float | None
    renewed_until: str
    warning: str


Rows = dict[str, CertificateRow]


def service_certificates(host: Host) -> dict[str, list[str]]:
    """Return the certificates that a node's services renew themselves, by the command that prints them."""
    return dict(host.vars.get("cluster_own_certificates", {}))


def certificate_names(host: Host) -> list[str]:
    """Return the names of all certificates that a node should have."""
    issued = [declared["name"] for declared in host.vars.get("certificates_wanted", ())]
    return [*issued, *(name for names in service_certificates(host).values() for name in names)]


def query(host: Host) -> str:
    """Return the command that prints a node's certificates."""
    return "; ".join([*service_certificates(host), QUERY])


def parse_output(text: str) -> dict[str, str]:
    """Return the certificates of a node by name, from the output of QUERY."""
    parts = (part.split("\n", 1) for part in text.split("== ")[1:])
    return {part[0].strip(): part[1] for part in parts if len(part) == 2}


def certificate_rows(topology: Topology, host: Host, files: Mapping[str, str], now: datetime) -> Rows:
    """Return a row for each certificate that a node should have. `files` is the result of `parse_output`."""
    rows = {name: certificate_row(host.name, name, files.get(name, ""), now) for name in certificate_names(host)}
    for name, row in rows.items():
        if (text := files.get(f"{name}/until", "").strip()).isdigit() and row["expires"]:
            until = datetime.fromtimestamp(int(text), UTC)
            row["renewed_until"] = until.isoformat()
            if (until - now).total_seconds() < notice_seconds(topology) and not row["warning"]:
                row["warning"] = f"the node can renew it only until {until:%Y-%m-%d}; next: cluster up"
    return rows


def certificate_row(node: str, name: str, chain: str, now: datetime) -> CertificateRow:
    """Return the content of a certificate, with a warning if it is missing or expires soon."""
    from cluster_cli.base.certificates import describe, fingerprint, read_chain

    try:
        certificate = read_chain(chain)[0]
    except ClusterError:
        return {
            "expires": None,
            "days_left": None,
            "warning": f"it is missing; next: {fix_command(node, name, None)}",
        }
    contents = describe(certificate)
    days_left = contents.days_left(now)
    problem = expiry_problem((contents.ends - now) / DAY, contents.lifetime / DAY)
    return {
        "names": sorted(contents.names),
        "addresses": sorted(contents.addresses),
        "usage": contents.usage,
        "issuer": contents.issuer,
        "serial": contents.serial,
        "fingerprint": fingerprint(certificate),
        "begins": contents.begins.isoformat(),
        "expires": contents.ends.isoformat(),
        "days_left": days_left,
        "warning": f"{problem}; next: {fix_command(node, name, days_left)}" if problem else "",
    }


def expiry_problem(days_left: float, lifetime_days: float) -> str:
    """Return a warning if a certificate expires soon or has expired; otherwise an empty string."""
    if days_left <= 0:
        return "it has expired"
    return (
        f"it expires in {round(days_left, 1):g} days"
        if days_left < min(WARN_DAYS, lifetime_days / WARN_LIFETIME_DIVISOR)
        else ""
    )


def fix_command(node: str, name: str, days_left: float | None) -> str:
    """Return the command that renews a certificate, or that creates it if it is missing (`days_left` is None)."""
    return f"cluster up --node {node}" if days_left is None else f"cluster certs renew {name} --node {node}"


def describe_certificates(answers: QueryResults) -> dict[str, Rows]:
    """Return the certificates of each node that needs any."""
    outcomes = answers.for_query("certificates")
    rows = {
        host.name: certificate_rows(
            answers.topology, host, certificates_of(outcomes[host.name]), answers.queried_at
        )
        for host in answers.hosts
        if certificate_names(host)
    }
    for node in unknown_nodes(outcomes, rows):
        rows[node] = {name: row | {"warning": NOT_ASKED} for name, row in rows[node].items()}
    return rows


def certificates_of(outcome: Outcome) -> dict[str, str]:
    """Return a node's certificates in PEM format, by name; empty if QUERY failed on the node."""
    return parse_output(outcome.stdout) if outcome.rc == 0 else {}


def problems(_: Topology, document: Document) -> Iterator[StatusProblem]:
    """Yield a problem for each certificate that is missing or expires soon. Unreachable nodes are skipped."""
    for name, rows in STATUS.of(document).items():
        for certificate, row in rows.items():
            if row["warning"] not in ("", NOT_ASKED) and document["nodes"][name]["reachable"]:
                text = f"{name}: certificate {certificate}: {row['warning']}"
                yield StatusProblem(text, row["warning"].rpartition("; next: ")[2])


STATUS: Status[dict[str, Rows]] = Status(
    "certificates",
    lambda _, host: {"certificates": query(host)} if certificate_names(host) else {},
    describe_certificates,
    problems,
)

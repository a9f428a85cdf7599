"""Format the output of `cluster certs`."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from rich.console import Group
from rich.text import Text

from cluster_cli.commands.show.columns import Columns


def certificates_table(document: Mapping[str, Any]) -> Group:
    """Return a table with a row for each certificate, followed by the issuers and any problems."""
    certificates = ((node, name, row) for node, rows in document["nodes"].items() for name, row in rows.items())
    rows = [(node, name, *certificate_cells(row)) for node, name, row in certificates]
    header = tuple(Text(name, style="bold") for name in ("node", "certificate", "expires", "days left", "names"))
    return Group(
        *([Columns([header, *rows], right=(3,))] if rows else []),
        *issuer_line(document),
        *renewal_lines(document),
        *problem_lines(document),
    )


def certificate_cells(row: Mapping[str, Any]) -> tuple[str | Text, ...]:
    """Return a certificate's expiry date, the number of days until that date, and the certificate's names."""
    if row["expires"] is None:
        return "", "", Text("missing", style="bold red")
    style = "bold red" if row["warning"] else "green"
    return row["expires"][:10], Text(f"{row['days_left']:.0f}", style=style), ", ".join(short_names(row["names"]))


def short_names(names: Sequence[str]) -> list[str]:
    """Return the names, omitting a fully qualified name if its short form is also in the list."""
    return [name for name in names if name.partition(".")[0] == name or name.partition(".")[0] not in names]


def issuer_line(document: Mapping[str, Any]) -> Iterator[Text]:
    """Yield a line with the issuers of the certificates."""
    issuers = {row["issuer"] for rows in document["nodes"].values() for row in rows.values() if row["expires"]}
    if issuers:
        yield Text(f"issued by: {', '.join(sorted(issuers))}")


def renewal_lines(document: Mapping[str, Any]) -> Iterator[Text]:
    """Yield how long the nodes renew their certificates, and what that means if a node is lost."""
    rows = (row for rows in document["nodes"].values() for row in rows.values())
    if days := sorted(row["renewed_until"][:10] for row in rows if "renewed_until" in row):
        yield Text(f"the nodes renew them without a command until {days[0]}")
        yield Text(
            f"a node that left without being erased has valid certificates until {days[-1]} at most; if it may "
            "be in other hands, replace the root CA (docs/how-to/certificates.md)"
        )


def problem_lines(document: Mapping[str, Any]) -> Iterator[Text]:
    """Yield a line for each problem."""
    for node, rows in document["nodes"].items():
        for name, row in rows.items():
            if row["warning"]:
                yield Text(f"{node}: {name}: {row['warning']}", style="red")
    for node in document["unreachable"]:
        yield Text(f"{node} does not answer", style="red")
    if document["warning"]:
        yield Text(document["warning"], style="yellow")
    if not document["nodes"] and not document["unreachable"]:
        yield Text("no node has certificates; next: add `tls: {}` to a frontend, then: cluster up")

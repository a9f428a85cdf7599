"""The output of `cluster certs list`."""

import io

from rich.console import Console

from cluster_cli.commands.show.certs import certificates_table

GOOD = {
    "names": ["db1", "db1.shop.internal", "edge-vip1", "www.example.com"],
    "addresses": ["192.0.2.31"],
    "issuer": "shop issuing authority",
    "expires": "2027-03-18T18:26:00+00:00",
    "days_left": 90.0,
    "warning": "",
}
MISSING = GOOD | {"expires": None, "warning": "it is missing; next: cluster up"}


def test_a_good_certificate_is_one_line() -> None:
    """A name is not listed again with the cluster's domain appended. A missing certificate is reported."""
    document = {"nodes": {"db1": {"main": GOOD}, "db2": {"main": MISSING}}, "unreachable": [], "warning": ""}
    console = Console(file=io.StringIO(), width=80, force_terminal=True, color_system=None)
    console.print(certificates_table(document))
    assert console.file.getvalue().splitlines() == [  # type: ignore[attr-defined]
        "node  certificate  expires     days left  names",
        "db1   main         2027-03-18         90  db1, edge-vip1, www.example.com",
        "db2   main                                missing",
        "issued by: shop issuing authority",
        "db2: main: it is missing; next: cluster up",
    ]

"""Define the command `cluster verify`."""

from pathlib import Path
from typing import TYPE_CHECKING

import click

from cluster_cli.commands.options import (
    LazyChoice,
    cluster_argument,
    detail_option,
    node_option,
    output_option,
    plain_option,
    role_names,
)

if TYPE_CHECKING:
    from cluster_cli.base.events import Detail


@click.command(short_help="Test that every node is healthy, without changing anything.")
@cluster_argument
@node_option
@click.option(
    "--role",
    "roles",
    metavar="ROLE",
    multiple=True,
    type=LazyChoice(role_names),
    help="Test only this Ansible role, such as `haproxy`. Can be repeated.",
)
@click.option(
    "--junit",
    type=click.Path(dir_okay=False, path_type=Path),
    help="Also write JUnit XML to this file.",
)
@plain_option
@detail_option
@output_option
@click.pass_context
def command(
    context: click.Context,
    cluster: Path,
    nodes: tuple[str, ...],
    roles: tuple[str, ...],
    junit: Path | None,
    detail: "Detail",
    output: str,
) -> None:
    """Test every node from a client's point of view, and change nothing.

    For each node, the command runs the tests of every Ansible role that the
    node has. The tests use the testinfra framework. The nodes are tested in
    parallel. The exit code is 5 if a test fails.
    """
    import shutil

    from cluster_cli.commands.show.run import show_summary
    from cluster_cli.operations.verify import Verification, verify

    summary = verify(
        cluster, Verification(nodes, roles, even_if_down=output == "json" or bool(junit), detail=detail)
    )
    if junit:
        shutil.copyfile(Path(summary.document["report"]).with_name("junit.xml"), junit)
    show_summary(summary, as_json=output == "json", detail=detail, show_checks=True)
    context.exit(summary.code)

"""Define the command `cluster bundle`."""

import json
from pathlib import Path
from typing import TYPE_CHECKING

import click

from cluster_cli.commands.options import cluster_argument, output_option

if TYPE_CHECKING:
    from cluster_cli.base.bundle_file import Bundle

ARCHITECTURES = ("amd64", "arm64", "ppc64el", "riscv64", "s390x")


@click.command(short_help="Pack all software for a site without a network.")
@cluster_argument
@click.option(
    "--file",
    metavar="FILE",
    type=click.Path(dir_okay=False, path_type=Path),
    help="The bundle. Default: `system.bundle` in the topology.",
)
@click.option(
    "--check", is_flag=True, help="Download nothing. Check that the bundle is intact and fits the topology."
)
@click.option(
    "--force",
    "--replace",
    "replace",
    is_flag=True,
    help="Overwrite an existing bundle with one that has today's versions.",
)
@click.option(
    "--architecture",
    metavar="NAME",
    type=click.Choice(ARCHITECTURES),
    help="Processor type of the nodes, such as `arm64`. Default: that of this machine.",
)
@output_option
def command(
    cluster: Path, file: Path | None, check: bool, replace: bool, architecture: str | None, output: str
) -> None:
    """Collect the software that a topology needs in one file with checksums.

    The bundle holds this program with its Python packages, the nodes' system
    packages, the archives of Hadoop, Spark and OpenSearch, and the images of a
    lab. It holds no topology and no secrets. If `system.bundle` in the topology
    names it, `cluster up` installs only from it. No node is contacted.

    \b
    cluster bundle shop                    write the file that the topology names
    cluster bundle shop --check            is it intact, and does it fit?
    cluster bundle shop --check -o json    list the version of everything in it
    """
    from cluster_cli.operations.bundles.build import build_bundle, bundle_path, check_bundle
    from cluster_cli.render.workspace import Workspace

    if check and (replace or architecture):
        raise click.UsageError("--check writes nothing; remove --replace and --architecture")
    workspace = Workspace.open(cluster)
    path = bundle_path(workspace, file)
    bundle = (
        check_bundle(workspace, path) if check else build_bundle(workspace, path, architecture, replace=replace)
    )
    if output == "json":
        click.echo(json.dumps({**bundle.contents, "file": str(path), "identity": bundle.identity}, indent=1))
        return
    show_bundle(bundle)
    if not check:
        name = "" if workspace.topology.system.bundle and not file else ", name it in `system.bundle`"
        click.echo(f"next: copy it to the site{name}, and run `cluster up` there", err=True)


def show_bundle(bundle: "Bundle") -> None:
    """Print what a bundle holds."""
    from cluster_cli.base.counts import count, format_size

    contents, program = bundle.contents, bundle.contents["program"]
    wheels = count(len(program["packages"]), "package")
    rows = [
        ("identity", bundle.identity),
        ("created", contents["created"]),
        ("program", f"cluster {program['version']}, {wheels} for Python {program['python']}"),
        *(
            ("system", f"{key}, {count(len(row['packages']), 'package')} for {row['architecture']}")
            for key, row in contents["repositories"].items()
        ),
        *(("archive", key) for key in contents["archives"]),
        *(("image", kind) for kind in contents["images"]),
    ]
    click.echo(f"{bundle.path} ({format_size(bundle.path.stat().st_size)}) is intact, and fits the topology")
    for label, text in rows:
        click.echo(f"  {label:<9} {text}")

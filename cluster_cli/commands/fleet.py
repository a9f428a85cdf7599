"""Define `cluster fleet`, which works on all the clusters that a fleet file lists."""

import json
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from cluster_cli.commands.options import output_option, yes_option

if TYPE_CHECKING:
    from cluster_cli.operations.fleet.fleet import Fleet

fleet_option = click.option(
    "-f",
    "--fleet",
    "file",
    type=click.Path(path_type=Path),
    default=".",
    metavar="FLEET",
    help="A fleet file, or a directory with a fleet.yml. Default: ./fleet.yml.",
)
from_option = click.option(
    "--from",
    "revision",
    metavar="COMMIT",
    help="Use the designs, and the files beside them, as they were in this git commit.",
)


def consent_option[Function: Callable[..., Any]](name: str, text: str) -> Callable[[Function], Function]:
    """Return an option that gives one cluster a consent of `cluster up`."""
    return click.option(name, metavar="NAME", multiple=True, help=f"Let this cluster {text}. Can be repeated.")


def run(
    work: "Callable[[Fleet], Mapping[str, Any]]", file: Path, output: str, revision: str | None = None
) -> None:
    """Open the fleet, do the work, print the result, and exit."""
    from cluster_cli.operations.fleet.earlier_design import designs_from
    from cluster_cli.operations.fleet.fleet import open_fleet
    from cluster_cli.operations.fleet.fleet_file import find_fleet

    context, path = click.get_current_context(), find_fleet(file)
    with designs_from(path, revision):
        document = work(open_fleet(path))
    if output == "json":
        click.echo(json.dumps(document, indent=1))
    else:
        from cluster_cli.commands.show.fleet import show_fleet

        show_fleet(str(context.info_name), document)
    context.exit(document["code"])


@click.group(name="fleet", short_help="Validate, compare and change many clusters, in waves.")
def command() -> None:
    """Work on all the clusters that a fleet file lists. They usually extend one design.

    \b
    A fleet.yml has these fields; only the first is required:
      clusters: [ams, fra, sin]   directories or topology files, in the order of a rollout
      canary: ams                 the name of the cluster that goes first; default: the first
      parallel: 2                 the number of clusters in each later wave
      wait: 5m                    how long to watch between two waves
      rehearsal: required         `up` needs a passed `cluster rehearse` of the canary
    """


@command.command(short_help="Check the fleet file and all topologies.")
@fleet_option
@from_option
@output_option
def validate(**options: Any) -> None:
    """Check the fleet file and all its topologies, and show the waves. The exit code is 2 if one is invalid."""
    from cluster_cli.base.errors import Exit
    from cluster_cli.operations.fleet.overview import document

    def work(fleet: "Fleet") -> Mapping[str, Any]:
        return document(fleet, {}) | {
            "code": int(Exit.USAGE if any(it.error for it in fleet.members) else Exit.OK)
        }

    run(work, **options)


@command.command(short_help="Show what a rollout would change in each cluster.")
@fleet_option
@from_option
@output_option
def plan(**options: Any) -> None:
    """Show what `fleet up` would change. The exit code is 3 if something would, and 1 if a plan failed."""
    from cluster_cli.operations.fleet.overview import fleet_plan

    run(fleet_plan, **options)


@command.command(short_help="Apply all topologies, in waves.")
@fleet_option
@from_option
@consent_option("--remove-nodes", "delete the nodes that are no longer in its topology, with their data")
@consent_option("--replace-services", "replace services that are in use")
@consent_option("--accept-loss", "drop or hide data, or end running work, as its plan says")
@output_option
def up(
    remove_nodes: Sequence[str], replace_services: Sequence[str], accept_loss: Sequence[str], **options: Any
) -> None:
    """Run `cluster up` on the canary, and then on the other clusters, several at a time.

    After each wave, the command waits. All clusters that it has reached must
    stay healthy and get no new alert. The first failure stops the rollout,
    with exit code 1. The same command continues it, also if it was killed.
    Nothing is removed or replaced without an option that names the cluster.

    \b
    cluster fleet up                       roll the present files out
    cluster fleet up --from HEAD~1         go back to the design of an earlier commit
    cluster fleet up --remove-nodes ams    also let ams delete nodes
    """
    from cluster_cli.operations.fleet.rollout import Rollout

    consents = {
        "--remove-nodes": remove_nodes,
        "--replace-services": replace_services,
        "--accept-loss=all": accept_loss,
    }
    run(lambda fleet: Rollout(fleet, ["up"], consents, is_way_back=bool(options["revision"])).run(), **options)


@command.command(short_help="Show each cluster's health, design version and drift.")
@fleet_option
@click.option("--drift/--no-drift", default=True, help="Whether to compare the nodes with their topology.")
@output_option
def status(drift: bool, **options: Any) -> None:
    """Show each cluster's health, its version of the design, and whether it has drifted. Also write a page.

    The exit code is 1 unless all clusters are healthy, current and without drift.
    """
    from cluster_cli.operations.fleet.overview import fleet_status
    from cluster_cli.operations.fleet.page import write_page

    def work(fleet: "Fleet") -> Mapping[str, Any]:
        document = fleet_status(fleet, with_drift=drift) | {"page": str(page := fleet.state / "status.html")}
        write_page(document, page)
        return document

    run(work, **options)


@command.command(short_help="Install updates on all clusters, in waves.")
@click.argument("packages", nargs=-1, metavar="[PACKAGE]...")
@click.option("--all", "everything", is_flag=True, help="Install all updates. Default: only security updates.")
@fleet_option
@yes_option
@output_option
def upgrade(packages: Sequence[str], everything: bool, yes: bool, **options: Any) -> None:
    """Run `cluster upgrade` and `cluster verify` on the clusters, in the waves of `fleet up`.

    To change the release of the operating system, which can delete nodes,
    run `cluster upgrade --release` on each cluster.
    """
    from cluster_cli.base.confirmation import confirm_name
    from cluster_cli.operations.fleet.rollout import Rollout

    if packages and everything:
        raise click.UsageError("use only one of PACKAGE and --all")

    def work(fleet: "Fleet") -> Mapping[str, Any]:
        fleet.refuse_invalid()
        confirm_name(
            "upgrade", f"this restarts services in {len(fleet.members)} clusters, one node at a time", yes
        )
        return Rollout(fleet, ["upgrade", "--yes", *(["--all"] if everything else ["--", *packages])]).run()

    run(work, **options)

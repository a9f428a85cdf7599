"""Define `cluster disk`, which adds, replaces and removes the disks of Ceph."""

from typing import Any

import click

from cluster_cli.commands.node import change_options, run_change
from cluster_cli.commands.options import node_argument

erase_option = click.option(
    "--erase",
    is_flag=True,
    help="Destroy what is on the new disk. Without this option, the command refuses a disk that is not empty, "
    "even with --yes.",
)
size_option = click.option(
    "--size",
    metavar="SIZE",
    help="Size of a new disk in a lab, such as 4g. Default: that of the node's first disk.",
)


def run(**options: Any) -> None:
    """Carry out a change of disks, and exit."""
    from cluster_cli.operations.rolling.disks import DiskChange, change_disk

    run_change(change_disk, DiskChange, **options)


@click.group(name="disk", short_help="Add, replace and remove the disks of Ceph.")
def command() -> None:
    """Add, replace and remove the disks of Ceph, without editing the topology file by hand.

    Each subcommand changes the node's `osd_disks`, applies the topology, and
    shows how the data moves. If you interrupt it, Ceph continues, and `cluster
    up` finishes the change. A disk that leaves is never erased. In a lab, the
    disk /dev/disk/by-id/lab-NAME is created if the node lacks it.
    """


@command.command(short_help="Give Ceph another disk.")
@node_argument
@click.argument("new", metavar="DISK")
@erase_option
@size_option
@change_options
def add(**options: Any) -> None:
    """Create an OSD on the empty DISK of NODE, and wait until it has its share of the data.

    \b
    cluster disk add ceph1 /dev/disk/by-id/wwn-0x5000c500a1b2c3d4
    """
    run(**options)


@command.command(short_help="Move the data of a failed or failing disk to a new one.")
@node_argument
@click.argument("old", metavar="OLD")
@click.argument("new", metavar="NEW")
@erase_option
@size_option
@change_options
def replace(**options: Any) -> None:
    """Create an OSD on the disk NEW of NODE, and remove that of OLD once Ceph can do without it.

    OLD may still work, or be gone. If a new disk has taken its place under the
    same name, give that name twice.

    \b
    cluster disk replace ceph1 /dev/disk/by-id/lab-a /dev/disk/by-id/lab-b
    """
    run(**options)


@command.command(short_help="Move the data from a disk, and take it out of Ceph.")
@node_argument
@click.argument("old", metavar="DISK")
@change_options
def remove(**options: Any) -> None:
    """Move the data from DISK of NODE to the other disks, and then remove its OSD.

    \b
    cluster disk remove ceph1 /dev/disk/by-id/lab-b
    """
    run(**options)

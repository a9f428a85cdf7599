"""Look after the file systems on images, on a node that may map them. Usage: images STEP NODE IMAGES [--check].

format    give each image a file system, once, by mapping it for a moment
grow      enlarge the file systems that are mounted here to the size of their images

IMAGES is a JSON list, with `name`, `device`, `type` and `uuid` for each image.
"""

import json
import os
from functools import partial

from cluster_node.base.commands import command_output, run
from cluster_node.base.errors import RefusedError
from cluster_node.base.filesystems import is_empty, make_filesystem
from cluster_node.base.steps import run_step
from cluster_node.ceph.tools import IMAGE_POOL, Changes, Row, call, daemon_name, image_unit

FORMATTED = "cluster.formatted"  # a key in an image's metadata


def metadata(node: str, image: Row, verb: str, *args: str) -> str:
    """List or set the metadata of an image."""
    name = f"{IMAGE_POOL}/{image['name']}"
    return call("rbd", "--name", daemon_name("client", node), "image-meta", verb, name, *args)


def format_once(node: str, image: Row, changes: Changes) -> None:
    """Format an empty image. One that was formatted before is never mapped here, because it may be in use."""
    if os.path.exists(image["device"]) or FORMATTED in metadata(node, image, "list"):
        return
    name = f"{IMAGE_POOL}/{image['name']}"
    run("systemctl", "daemon-reload")
    try:
        if "watcher=" in (users := call("rbd", "--name", daemon_name("client", node), "status", name)):
            raise RefusedError(
                f"the image {image['name']} is in use: {' '.join(users.split())}. Next: unmap it there"
            )
        run("systemctl", "restart", image_unit(image["name"]))
        if is_empty(image):
            make_filesystem(image)
            changes.actions.append(f"format the image {image['name']} with {image['type']}")
    finally:
        run("systemctl", "stop", image_unit(image["name"]))
    metadata(node, image, "set", FORMATTED, image["uuid"])


def grow(_node: str, image: Row, changes: Changes) -> None:
    """Enlarge a mounted file system. The tools do nothing if it already fills its image."""
    device = os.path.realpath(image["device"])
    options = ("--noheadings", "--output=TARGET", "--options=rw", "--source", device)
    if directories := command_output("findmnt", *options).split():
        changes.make("", *(("xfs_growfs", directories[0]) if image["type"] == "xfs" else ("resize2fs", device)))


def for_each(step: str, node: str, images: str, *options: str) -> Row:
    """Carry out a step for all images, and return the changes."""
    changes = Changes(dry="--check" in options)
    for image in json.loads(images):
        (grow if step == "grow" else format_once)(node, image, changes)
    return changes.report()


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, {step: partial(for_each, step) for step in ("format", "grow")})

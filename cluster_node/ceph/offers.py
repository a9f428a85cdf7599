"""Create the shares, images, accounts and buckets of the topology. No data is ever deleted."""

import json
from functools import partial

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.waiting import wait_for
from cluster_node.ceph.layout import set_keys
from cluster_node.ceph.namespaces import isolate
from cluster_node.ceph.s3 import Client
from cluster_node.ceph.tools import (
    FILE_SYSTEM,
    GATEWAY_PORT,
    IMAGE_POOL,
    SECONDS,
    SECRETS,
    Changes,
    Row,
    ask,
    call,
    objection,
)

MEBIBYTE = 1 << 20
DISPLAY_NAME = "account of the topology"  # tells these accounts from those that the user has created


def offer(settings: Row, changes: Changes) -> None:
    """Create the shares and the images."""
    cluster = settings["cluster"]
    if cluster["shares"]:
        listing = ("fs", "subvolumegroup", "ls", FILE_SYSTEM)
        if not changes.dry:  # a manager that has just started loads its modules first
            wait_for(lambda: not objection(*listing), SECONDS, partial(objection, *listing), period=1)
        known = [] if changes.dry and objection(*listing) else [row["name"] for row in ask(*listing)]
        for name in (name for name in cluster["shares"] if name not in known):
            changes.make(f"create the share {name}", "ceph", "fs", "subvolumegroup", "create", FILE_SYSTEM, name)
        before = len(changes.actions)
        isolate([name for name in cluster["shares"] if name in known or not changes.dry], changes)
        if changes.actions[before:] and not changes.dry:
            set_keys(cluster, changes)
    if cluster["images"]:
        set_images(cluster["images"], changes)


def set_images(images: dict[str, int], changes: Changes) -> None:
    """Create and enlarge images. The sizes are in MiB."""
    has_pool = not changes.dry or IMAGE_POOL in ask("osd", "pool", "ls")
    rows = json.loads(call("rbd", "ls", "--long", "--format=json", IMAGE_POOL)) if has_pool else []
    sizes = {row["image"]: row["size"] // MEBIBYTE for row in rows if "snapshot" not in row}
    for name, size in images.items():
        image = f"{IMAGE_POOL}/{name}"
        if name not in sizes:
            changes.make(f"create the image {name}", "rbd", "create", f"--size={size}M", image)
        elif size > sizes[name]:
            changes.make(f"enlarge the image {name} to {size} MiB", "rbd", "resize", f"--size={size}M", image)
        elif size < sizes[name]:
            raise RefusedError(
                f"the image {name} has {sizes[name]} MiB, and never shrinks. "
                f"Next: raise `ceph.images.{name}.size` again"
            )


def set_accounts(settings: Row, changes: Changes) -> None:
    """Create the accounts and their buckets, on a node with a gateway. Suspend accounts that were removed."""
    accounts, keys = settings["cluster"]["accounts"], read_json(SECRETS)["s3"]
    # radosgw-admin would create the gateway's pools, so a plan calls it only if they exist.
    exists = not changes.dry or "default.rgw.meta" in ask("osd", "pool", "ls")
    names = json.loads(call("radosgw-admin", "user", "list")) if exists else []
    users = {name: json.loads(call("radosgw-admin", "user", "info", f"--uid={name}")) for name in names}
    existing = json.loads(call("radosgw-admin", "bucket", "list")) if exists else []
    for name, buckets in accounts.items():
        access_key, secret_key, *other = keys.get(name, ("", ""))  # during a rotation, a second pair follows
        set_account(name, users.get(name), dict([(access_key, secret_key), *([other] if other else [])]), changes)
        owned = json.loads(call("radosgw-admin", "bucket", "list", f"--uid={name}")) if name in users else []
        for bucket in (bucket for bucket in buckets if bucket not in owned):
            if bucket in existing:
                move_bucket(bucket, name, users, changes)
                continue
            changes.actions.append(f"create the bucket {bucket}")
            if not changes.dry:
                Client(settings["gateway"], GATEWAY_PORT, access_key, secret_key).demand("PUT", f"/{bucket}")
    for name, user in users.items():
        if name not in accounts and user["display_name"] == DISPLAY_NAME and not user["suspended"]:
            text = f"suspend the account {name}; its buckets are kept"
            changes.make(text, "radosgw-admin", "user", "suspend", f"--uid={name}")


def move_bucket(bucket: str, name: str, users: dict[str, Row], changes: Changes) -> None:
    """Give a bucket of another account, with its objects, to the account `name`."""
    owner = json.loads(call("radosgw-admin", "bucket", "stats", f"--bucket={bucket}"))["owner"]
    if owner != name and users[owner]["display_name"] != DISPLAY_NAME:
        raise RefusedError(
            f"the bucket {bucket} belongs to the account {owner}, which `cluster` did not create. "
            "Next: use another name"
        )
    changes.actions.append(f"give the bucket {bucket} of {owner} to {name}")
    if owner != name and users[owner]["suspended"]:  # Ceph has suspended its buckets too
        changes.make("", "radosgw-admin", "user", "enable", f"--uid={owner}")
        users[owner]["suspended"] = 0
    if not changes.dry:
        options = (f"--bucket={bucket}", f"--uid={name}")
        call("radosgw-admin", "bucket", "chown", *options, seconds=None)  # it visits every object
        call("radosgw-admin", "bucket", "link", *options)


def set_account(name: str, user: Row | None, keys: dict[str, str], changes: Changes) -> None:
    """Make an account exist with exactly these secret keys, by access key. `user` is what Ceph has of it."""
    uid = f"--uid={name}"
    if user and user["display_name"] != DISPLAY_NAME:
        raise RefusedError(
            f"the gateway has an account {name} that `cluster` did not create. Next: use another name"
        )
    if user and user["suspended"]:
        changes.make(f"enable the account {name}", "radosgw-admin", "user", "enable", uid)
    known = {row["access_key"]: row["secret_key"] for row in user["keys"]} if user else {}
    for index, (access_key, secret_key) in enumerate(keys.items()):
        if known.get(access_key) != secret_key:
            # Ceph's commands take further options from the environment, which other users cannot read.
            script, exists = 'read -r CEPH_ARGS; export CEPH_ARGS; exec radosgw-admin "$@"', user or index
            verb = ("key", "create") if exists else ("user", "create", f"--display-name={DISPLAY_NAME}")
            text = f"set the key of the account {name}" if exists else f"create the account {name}"
            options = (uid, "--key-type=s3", f"--access-key={access_key}")
            changes.make(text, "sh", "-c", script, "sh", *verb, *options, stdin=f"--secret-key={secret_key}\n")
    for old in known.keys() - keys.keys():
        changes.make(f"delete a former key of {name}", "radosgw-admin", "key", "rm", uid, f"--access-key={old}")

"""Build the variables of the roles `backup_source`, `backup_files` and `backup`."""

import hashlib
from pathlib import Path
from typing import Any

from cluster_cli.contract.backed_up import all_stores, file_sets, has_one_copy, shared_mount
from cluster_cli.contract.certificate_files import BACKUP, CA_FILE, folder
from cluster_cli.contract.connection import Access
from cluster_cli.contract.secret_names import backup_repository
from cluster_cli.contract.snapshots import Snapshots, snapshots_by_name
from cluster_cli.contract.stores import Directory, Objects
from cluster_cli.topology import by_node
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.backup import FILES_PORT, SOURCE_PORT, Backup, FileSet
from cluster_cli.topology.database_copies import copied_databases, copy_receivers, databases_backed_up_by
from cluster_cli.topology.databases import DOORBELL_PORT, Database
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import domain_id
from cluster_cli.topology.platforms import platform_of
from cluster_cli.topology.stores import Store


def sends_copies(topology: Topology, node: str) -> bool:
    """Return whether a node sends copies of its database to backup nodes, standbys or another site."""
    return source_database(topology, node) is not None


def source_database(topology: Topology, node: str) -> str | None:
    """Return the name of the database of which this node sends copies; None if the node sends no copies."""
    return next(
        (name for name in by_node.databases(topology).get(node, ()) if name in copied_databases(topology)), None
    )


def sends_files(topology: Topology, node: str) -> bool:
    """Return whether any files on a node are backed up."""
    return any(node in file_set.nodes for file_set in file_sets(topology).values())


def is_backup_node(topology: Topology, node: str) -> bool:
    """Return whether a node is a backup node."""
    return topology.backup is not None and node in topology.backup.nodes


def backup_source_vars(topology: Topology, node: str) -> dict[str, Any]:
    """Return the variables of the role `backup_source`; empty if the node sends no copies of a database."""
    name = source_database(topology, node)
    if name is None:
        return {}
    return {
        "backup_source_engine": topology.databases[name].engine,
        "backup_source_address": str(cluster_addresses(topology)[node]),
        "backup_source_port": SOURCE_PORT,
        "backup_source_doorbell": DOORBELL_PORT,
        "backup_source_askers": list(copy_receivers(topology, name)),
        "backup_source_certificate": folder(BACKUP),
        "backup_source_authority": CA_FILE,
    }


def backup_files_vars(topology: Topology, node: str) -> dict[str, Any]:
    """Return the variables of the role `backup_files`; empty if no files on the node are backed up."""
    if topology.backup is None or not sends_files(topology, node):
        return {}
    sets = {name: files for name, files in topology.backup.files.items() if node in files.nodes}
    directories = [store for store in all_stores(topology) if isinstance(store, Directory) and store.mounted]
    optional = {
        "excludes": {name: list(files.exclude) for name, files in sets.items() if files.exclude},
        "mounts": {name: mount for name, files in sets.items() if (mount := shared_mount(topology, files)[0])},
        "other_mounts": [store.paths[0] for store in directories],
        "programs": {name: files.program for name, files in sets.items() if isinstance(files, Snapshots)},
        "objects": {
            name: {"program": files.program, "arguments": list(files.arguments)}
            for name, files in sets.items()
            if isinstance(files, Objects)
        },
        "views": {
            name: files.snapshot.model_dump()
            for name, files in sets.items()
            if isinstance(files, Directory) and files.snapshot
        },
    }
    return {
        "backup_files_address": str(cluster_addresses(topology)[node]),
        "backup_files_port": FILES_PORT,
        "backup_files_askers": list(topology.backup.nodes),
        "backup_files_certificate": folder(BACKUP),
        "backup_files_authority": CA_FILE,
        "backup_files_sets": {name: list(files.paths) for name, files in sets.items()},
        **{f"backup_files_{key}": value for key, value in optional.items() if value},
    }


def backup_vars(topology: Topology, access: Access, node: str) -> dict[str, Any]:
    """Return the variables of the role `backup`; empty if the node is not a backup node."""
    backup = topology.backup
    if backup is None or not is_backup_node(topology, node):
        return {}
    databases = databases_backed_up_by(topology, node)
    return {
        "backup_engine": next((database.engine for database in databases.values()), "mariadb"),
        "backup_node": node,
        "backup_cluster": topology.name,
        **store_vars(topology, access, backup.store_of(node), node),
        "backup_secret": backup_repository(node),
        "backup_compression": backup.compression,
        "backup_port": SOURCE_PORT,
        "backup_certificate": folder(BACKUP),
        "backup_authority": CA_FILE,
        "backup_megabytes_per_second": backup.megabytes_per_second or 0,
        "backup_jitter_seconds": backup.schedule.jitter // SECOND,
        "backup_keep": {
            "daily": backup.keep.daily,
            "weekly": backup.keep.weekly,
            "monthly": backup.keep.monthly,
            "binlogs_seconds": backup.keep.binlogs // SECOND,
        },
        "backup_databases": [
            database_for_role(topology, backup, name, database) for name, database in databases.items()
        ],
        "backup_sets_port": FILES_PORT,
        "backup_sets": [
            file_set_for_role(topology, backup, name, file_set) for name, file_set in backup.files.items()
        ],
        **test_server_vars(topology, node),
    }


def file_set_for_role(topology: Topology, backup: Backup, name: str, file_set: FileSet) -> dict[str, Any]:
    """Return the backup settings of a file set or of snapshots, as the role expects them."""
    return {
        "name": name,
        "nodes": [{"name": node, "address": str(cluster_addresses(topology)[node])} for node in file_set.nodes],
        "fetched": file_set.fetched or backup.schedule.files,
        **(
            {"program": file_set.program}
            if isinstance(file_set, Snapshots)
            else {"proof": backup.schedule.proof, "moves": has_one_copy(topology, file_set)}
        ),
    }


def test_server_packages(topology: Topology) -> list[str]:
    """Return the neutral names of the packages that restore tests of snapshots need."""
    return [name for snapshots in snapshots_by_name(topology).values() for name in snapshots.packages]


def test_server_vars(topology: Topology, node: str) -> dict[str, list[str]]:
    """Return the variables for restore tests of snapshots; empty if no snapshots are backed up.

    The variables list the server packages to install. They also list the packages' systemd units. The role masks
    these units, so that the servers never start as services. It leaves out those of the node's own servers.
    """
    all_snapshots = snapshots_by_name(topology).values()
    platform = platform_of(topology, node)
    # Validation computes these variables before it refuses the packages that the system does not support.
    packages = platform.package_names(*filter(platform.supports, test_server_packages(topology)))
    own = [store for store in all_stores(topology) if isinstance(store, Snapshots) and node in store.nodes]
    in_use = {f"{unit}.service" for store in own for unit in store.units}
    units = sorted({unit for snapshots in all_snapshots for unit in snapshots.unused_units} - in_use)
    return {"backup_test_packages": packages, "backup_test_units": units} if packages else {}


def store_vars(topology: Topology, access: Access, store: Store, node: str) -> dict[str, Any]:
    """Return the location of a node's restic repository. For an S3 bucket, also return the access settings."""
    if store.s3 is None:
        return {"backup_store": store.path}
    s3 = store.s3
    return {
        "backup_store": s3.repository(topology.name, node),
        "backup_s3": {
            "endpoint": s3.endpoint,
            "bucket": s3.bucket,
            "bucket_lookup": s3.lookup,
            "region": s3.region or "",
            "authority": str(resolve_path(Path(access.topology), s3.authority)) if s3.authority else "",
            "access_key_id": s3.access_key_id,
            "secret_access_key": s3.secret_access_key,
        },
    }


def database_for_role(topology: Topology, backup: Backup, name: str, database: Database) -> dict[str, Any]:
    """Return the backup settings of a database, as the role expects them."""
    address_of, overrides = cluster_addresses(topology), database.backup
    return {
        "name": name,
        "engine": database.engine,
        "mode": database.mode,
        "domain": domain_id(topology, name),
        "nodes": [{"name": node, "address": str(address_of[node])} for node in database.nodes],
        "full": overrides.full or backup.schedule.full,
        "incremental": overrides.incremental or backup.schedule.incremental,
        "binlogs_seconds": (overrides.binlogs or backup.schedule.binlogs) // SECOND,
        "proof": overrides.proof or backup.schedule.proof,
        "topology": topology_hash(topology, name),
    }


def topology_hash(topology: Topology, database: str) -> str:
    """Return a hash of a database's section in the topology. The hash is stored with each backup."""
    section = topology.databases[database].model_dump_json(exclude={"second_site"})
    return hashlib.sha256(section.encode()).hexdigest()[:16]

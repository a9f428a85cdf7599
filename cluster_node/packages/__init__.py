"""The interface to a node's package manager. Use it as `from cluster_node import packages`.

Programs on nodes, probes and the Ansible modules use only the names below. The implementation for another package
manager provides the same names, and is chosen here. Functions raise `PackageError` if the package manager fails.
"""

from cluster_node.packages.apt import (
    CLEAN_COMMAND,
    FINISH_COMMAND,
    FOLDERS,
    LEFT_BY_REMOVAL,
    UPDATE_COMMAND,
    added_repositories,
    check_installable,
    install,
    is_interrupted,
    removal_obstacle,
    remove,
    renew_index,
    repair,
    version,
)
from cluster_node.packages.apt_updates import (
    PROGRAMS,
    available_updates,
    check_release_upgrade,
    install_versions_command,
    release_upgrade_script,
    source_files,
)
from cluster_node.packages.dpkg import (
    ENVIRONMENT,
    QUERY,
    PackageError,
    changed_config_files,
    files,
    installed,
    is_original,
    known,
    parse_installed,
    with_old_config,
)

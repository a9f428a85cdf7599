"""Few files know a package manager, so that another one costs few files."""

import re

from tests.paths import ROOT

NAMES = re.compile(rb"\b(apt|apt-get|dpkg|dpkg-query|debconf|dnf|rpm)\b", re.IGNORECASE)
# These files run package tools, or write their settings.
USE_THE_TOOLS = {
    "cluster_cli/operations/bundles/install.py",
    "cluster_cli/operations/bundles/system_packages.py",
    "cluster_cli/operations/runners/files/prepare.sh",
    "cluster_cli/platforms/debian.py",
    "cluster_cli/platforms/dnf_repositories.py",
    "cluster_cli/platforms/el.py",
    "cluster_cli/providers/containers/apt_sources.py",
    "cluster_cli/providers/containers/guests/files/install.sh",
    "cluster_cli/providers/containers/recipe.py",
    "cluster_node/packages/__init__.py",
    "cluster_node/packages/apt.py",
    "cluster_node/packages/apt_updates.py",
    "cluster_node/packages/command.py",
    "cluster_node/packages/dnf.py",
    "cluster_node/packages/dnf_sources.py",
    "cluster_node/packages/dnf_updates.py",
    "cluster_node/packages/dpkg.py",
    "cluster_node/packages/query.py",
    "cluster_node/packages/rpm.py",
    "roles/base/tasks/bundle.yml",
    "roles/hardening/templates/debian/updates-service.conf.j2",
    "roles/hardening/templates/debian/updates.conf.j2",
    "roles/hardening/templates/rhel/updates-service.conf.j2",
    "roles/hardening/templates/rhel/updates.conf.j2",
}
# These files list the unit of automatic updates among the units that must not be interrupted.
NAME_A_UNIT = {
    "cluster_cli/collections/ansible_collections/cluster/core/plugins/module_utils/units.py",
    "cluster_node/base/turns.py",
    "cluster_node/hardening/restart_outdated.py",
}
# These files explain something that is true only of Debian's tools.
EXPLAIN = {
    "cluster_cli/collections/ansible_collections/cluster/core/plugins/callback/mark_processes.py",
    "cluster_cli/commands/upgrade.py",
    "cluster_cli/services/base/repository_rules.py",
    "cluster_cli/topology/repositories.py",
    "roles/base/README.md",
    "roles/base/meta/argument_specs.yml",
    "roles/hardening/README.md",
    "roles/logs/README.md",
}


def test_only_listed_files_name_a_package_manager() -> None:
    folders = ("cluster_cli", "cluster_node", "roles", "playbooks")
    files = (path for name in folders for path in (ROOT / name).rglob("*.*") if path.suffix != ".pyc")
    found = {str(path.relative_to(ROOT)) for path in files if path.is_file() and NAMES.search(path.read_bytes())}
    assert found == USE_THE_TOOLS | NAME_A_UNIT | EXPLAIN, "use cluster_node.packages or cluster_cli.platforms"

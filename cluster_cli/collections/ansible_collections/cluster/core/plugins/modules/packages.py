#!/usr/bin/python
"""Install missing packages, and record them on the node, so that `cluster down` can remove them.

The action plugin of the same name runs this module only if a package is missing.
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import apt, dpkg, ledger, umask

DOCUMENTATION = r"""
module: packages
short_description: Install Debian packages
description:
  - Queries dpkg first, because that is much faster than starting APT. Runs apt-get only if a package is missing.
  - Does not start services at installation. A service starts later, when it is configured.
  - After a failure, tries again with a new package index, because an old index might list files that no longer
    exist. If the index cannot be updated because a repository is unreachable, the existing index is used.
options:
  name: {description: The packages., type: list, elements: str, required: true}
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Install haproxy
  cluster.core.packages:
    name: [haproxy, socat]
"""

RETURN = r"""
missing:
  description: The packages that were missing before the task.
  type: list
  elements: str
  returned: always
versions:
  description: Versions of the packages that are installed.
  type: dict
  returned: always
"""


def list_packages(module):
    """Return dpkg's list of all packages, or fail.

    A failed query must not count as an empty list, because the user's packages would then be recorded as
    installed by `cluster`.
    """
    rc, out, err = module.run_command(list(dpkg.QUERY), expand_user_and_vars=False)
    if rc != 0:
        reason = err.strip() or f"dpkg-query exited with code {rc}"
        module.fail_json(msg=f"cannot list the packages of this node: {reason}")
    return out


def record(added, removed, configured):
    """Record changed packages. `configured` lists the packages whose configuration was on the node before."""
    recorded = ledger.read()["packages"]  # `cluster` installed these earlier, and wrote their configuration
    ledger.add("configured", [name for name in added if name in configured and name not in recorded])
    ledger.add("packages", added)
    ledger.add("removed", removed)


def install(module, wanted):
    """Install the missing packages, and return the result of the task."""
    listing = list_packages(module)
    before = dpkg.parse_versions(listing)
    missing = [name for name in wanted if name not in before]
    ledger.record_initial_state()
    error = apt.install(module, missing) if missing else ""
    after = dpkg.parse_versions(list_packages(module))
    added, removed = sorted(after.keys() - before.keys()), sorted(before.keys() - after.keys())
    record(added, removed, dpkg.parse_versions(listing, "config-files"))  # includes dependencies
    lines = [*(f"+{name} {after[name]}\n" for name in added), *(f"-{name} {before[name]}\n" for name in removed)]
    result = {
        "changed": after != before,
        "missing": missing,
        "versions": {name: after[name] for name in wanted if name in after},
        "diff": {"prepared": "".join(lines)},
    }
    if error:
        module.fail_json(msg=f"cannot install {', '.join(missing)}: {error}", **result)
    return result


def main():
    umask.reset()
    module = AnsibleModule(argument_spec={"name": {"type": "list", "elements": "str", "required": True}})
    wanted = module.params["name"]
    if invalid := [name for name in wanted if name.endswith("-")]:  # apt-get would remove the package
        module.fail_json(msg=f"{invalid[0]} is not the name of a package")
    try:
        module.exit_json(**install(module, wanted))
    except OSError as error:
        module.fail_json(msg=f"cannot install the packages and record them for `cluster down`: {error}")


if __name__ == "__main__":
    main()

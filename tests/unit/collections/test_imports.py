"""The plugins that most runs load must not import the topology's model, which delays the start of Ansible."""

import subprocess
import sys

from cluster_cli.runs.ansible_settings import BUNDLED_COLLECTIONS

PLUGINS = BUNDLED_COLLECTIONS / "ansible_collections/cluster/core/plugins"


def test_the_lookups_and_the_certificates_action_do_not_import_pydantic():
    names = ["action.certificates", *(f"lookup.{path.stem}" for path in PLUGINS.glob("lookup/*.py"))]
    imports = "".join(f"import ansible_collections.cluster.core.plugins.{name}\n" for name in names)
    program = f"{imports}import sys\nprint('pydantic' in sys.modules)"
    assert subprocess.check_output([sys.executable, "-c", program], cwd=BUNDLED_COLLECTIONS) == b"False\n"

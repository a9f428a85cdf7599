"""Restore the previous settings of a database server that does not start with new ones.

If the run is interrupted, a systemd timer restores the previous settings. If the node reboots before the timer
expires, the next run restores them instead.
"""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import rollback_timer, text_files

FOLDER = "/var/lib/cluster/settings-trial"
SCRIPT = """# usage: sh go-back UNIT CONFIG OLD
[ -e "$3" ] || exit 0
cat "$3" >"$2" && rm "$3"
systemctl reset-failed "$1"
exec systemctl restart "$1"
"""


class SettingsRollback:
    """The previous settings of one server, and the timer that restores them."""

    def __init__(self, module: AnsibleModule) -> None:
        self.module, self.unit, self.config = module, module.params["unit"], module.params["config"]
        self.saved = os.path.join(FOLDER, f"{self.unit}.cnf")
        self.script = os.path.join(FOLDER, "go-back")
        self.timer = f"cluster-settings-way-back-{self.unit}"

    def start(self, seconds: int) -> None:
        """Save the current settings, and start the timer that restores them if the new ones fail."""
        os.makedirs(FOLDER, mode=0o700, exist_ok=True)
        text_files.write(self.script, SCRIPT)
        rollback_timer.stop(self.module, self.timer)
        text_files.write(self.saved, text_files.read(self.config))
        rollback_timer.start(self.module, self.timer, seconds, self.script, self.unit, self.config, self.saved)

    def accept(self) -> None:
        """Keep the new settings, and cancel the timer."""
        os.unlink(self.saved)
        rollback_timer.stop(self.module, self.timer)

    def restore(self) -> None:
        """Restore the saved settings and restart the server. Do nothing if no settings are saved."""
        if os.path.exists(self.saved):
            rollback_timer.stop(self.module, self.timer)
            self.module.run_command(["sh", self.script, self.unit, self.config, self.saved])

"""Roll back a change of network interfaces that is not confirmed.

A systemd timer runs the rollback script. A unit also runs the script at the next boot, in case the node loses
power before the change is confirmed. A token file identifies the pending change. Confirming the change removes
the token file and the unit, so that nothing is rolled back.
"""

import os
import time
from collections.abc import Iterable

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import ledger, rollback_timer, text_files

FOLDER = os.path.join(ledger.FOLDER, "network")  # not in /run, because it must survive a power failure
TOKEN, LOCK = os.path.join(FOLDER, "armed"), os.path.join(FOLDER, "lock")
SCRIPT = os.path.join(FOLDER, "go-back")
UNIT = "cluster-network-way-back"
BOOT_UNIT_PATH, BOOT_LINK = rollback_timer.boot_files(UNIT)
BOOT_UNIT_TEXT = f"""# Written by cluster (role network). It is removed when the new interfaces are confirmed.
[Unit]
Description=Restore the previous network configuration, because the new one was not confirmed
DefaultDependencies=no
RequiresMountsFor={FOLDER}
Before=network-pre.target systemd-networkd.service networking.service NetworkManager.service shutdown.target
Conflicts=shutdown.target
Wants=network-pre.target

[Service]
Type=oneshot
ExecStart=/bin/sh {SCRIPT} boot

[Install]
WantedBy=sysinit.target
"""


def rollback_script(file_commands: Iterable[str], network_commands: Iterable[str]) -> str:
    """Return the rollback script.

    The script continues after errors, because a partial rollback could leave the node unreachable.
    """
    return f"""# usage: sh go-back TOKEN|boot
exec 9>{LOCK}
flock 9
[ "$1" = boot ] || [ "$(cat {TOKEN} 2>/dev/null)" = "$1" ] || exit 0
{chr(10).join(file_commands)}
[ "$1" = boot ] || {{
{chr(10).join(network_commands)}
}}
rm -f {TOKEN} {BOOT_LINK} {BOOT_UNIT_PATH}
echo 'The new interfaces were not confirmed in time. The previous ones are restored.'
"""


def active_token() -> str:
    """Return the token of the active rollback timer, or an empty string if there is none."""
    return text_files.read(TOKEN)


def started_at() -> float:
    """Return when the rollback timer was started, in seconds since the epoch. Return 0 if there is none."""
    try:
        return os.stat(TOKEN).st_mtime
    except FileNotFoundError:
        return 0


def start(module: AnsibleModule, token: str, seconds: int) -> None:
    """Start the rollback timer, and enable the unit that rolls back at the next boot."""
    rollback_timer.enable_at_boot(UNIT, BOOT_UNIT_TEXT)
    rollback_timer.start(module, f"{UNIT}-{token}", seconds, SCRIPT, token)
    text_files.write(TOKEN, token)


def cancel(module: AnsibleModule) -> None:
    """Cancel the timer and the rollback at the next boot, so that the new interfaces are kept."""
    token = active_token()
    if os.path.lexists(TOKEN):
        os.unlink(TOKEN)
    rollback_timer.disable_at_boot(UNIT)
    rollback_timer.stop(module, f"{UNIT}-{token}")


def finish_pending_rollback(module: AnsibleModule, timeout: int) -> None:
    """If an interrupted run did not confirm its change, wait until that change is rolled back.

    If the timer has not rolled the change back after `timeout` seconds, run the rollback script directly.
    """
    deadline = time.monotonic() + timeout
    while active_token() and time.monotonic() < deadline:
        time.sleep(0.3)
    if token := active_token():
        module.run_command(["/bin/sh", SCRIPT, token])

"""Roll back a change of network interfaces that is not confirmed.

A systemd timer runs the rollback script. A unit runs it at the next boot, in case the node loses power before the
change is confirmed. Confirming the change removes its token; without the token, the script does nothing.
"""

import os
import time

from ansible_collections.cluster.core.plugins.module_utils import ledger, rollback_timer, text_files

FOLDER = os.path.join(ledger.FOLDER, "network")  # not in /run, because it must survive a power failure
TOKEN, LOCK = os.path.join(FOLDER, "armed"), os.path.join(FOLDER, "lock")
SCRIPT = os.path.join(FOLDER, "go-back")
UNIT = "cluster-network-way-back"
AT_BOOT = f"/etc/systemd/system/{UNIT}.service"
WANTED = f"/etc/systemd/system/sysinit.target.wants/{UNIT}.service"
BOOT_UNIT = f"""# Written by cluster (role network). It is removed when the new interfaces are confirmed.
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


def rollback_script(restore, lines):
    """Return a script that continues after errors, because a partial rollback could leave the node unreachable."""
    return f"""# usage: sh go-back TOKEN|boot
exec 9>{LOCK}
flock 9
[ "$1" = boot ] || [ "$(cat {TOKEN} 2>/dev/null)" = "$1" ] || exit 0
{chr(10).join(restore)}
[ "$1" = boot ] || {{
{chr(10).join(lines)}
}}
rm -f {TOKEN} {WANTED} {AT_BOOT}
echo 'The new interfaces were not confirmed in time. The previous ones are restored.'
"""


def active_token():
    """Return the token of the active rollback timer, or an empty string if there is none."""
    return text_files.read(TOKEN)


def started_at():
    """Return when the rollback timer was started, in seconds since the epoch. Return 0 if there is none."""
    try:
        return os.stat(TOKEN).st_mtime
    except FileNotFoundError:
        return 0


def start(module, token, seconds):
    """Start the rollback timer, and enable the unit that rolls back at the next boot."""
    text_files.write(AT_BOOT, BOOT_UNIT, 0o644)
    if not os.path.lexists(WANTED):
        os.makedirs(os.path.dirname(WANTED), exist_ok=True)
        os.symlink(AT_BOOT, WANTED)
    rollback_timer.start(module, f"{UNIT}-{token}", seconds, SCRIPT, token)
    text_files.write(TOKEN, token)


def cancel(module):
    """Keep the new interfaces: cancel the timer and the unit for the next boot."""
    token = active_token()
    for path in (TOKEN, WANTED, AT_BOOT):
        if os.path.lexists(path):
            os.unlink(path)
    rollback_timer.stop(module, f"{UNIT}-{token}")


def finish_interrupted(module, seconds):
    """Wait for the rollback of a change that an interrupted run left unconfirmed. Force it after `seconds`."""
    deadline = time.monotonic() + seconds
    while active_token() and time.monotonic() < deadline:
        time.sleep(0.3)
    if token := active_token():
        module.run_command(["/bin/sh", SCRIPT, token])

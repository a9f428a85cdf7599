"""Run systemctl."""

import datetime

# This systemd property gives the time at which a unit last began to start. The service read its configuration
# after that time. ActiveEnterTimestamp is not used, because it marks the end of startup, which crash recovery can
# delay by minutes.
START_PROPERTY = "InactiveExitTimestamp"
SHOW = ("systemctl", "show", "--timestamp=us+utc")
# Makes systemctl ignore the SysV links in /etc/rc?.d. Updating those links would cost two more daemon-reloads.
WITHOUT_SYSV = {"SYSTEMCTL_SKIP_SYSV": "1"}


def systemctl(module, *args):
    """Run systemctl. Return whether it succeeded, and its output or errors."""
    rc, out, err = module.run_command(["systemctl", *args])
    return rc == 0, (out or err).strip()


def start_time(timestamp):
    """Return when a unit began to start, in seconds since the epoch; 0 if it never did.

    `timestamp` is the value of InactiveExitTimestamp, for example "Mon 2027-01-04 10:11:12.123456 UTC".
    """
    fields = timestamp.split()
    if len(fields) < 4:
        return 0.0
    moment = datetime.datetime.strptime(f"{fields[1]} {fields[2]}", "%Y-%m-%d %H:%M:%S.%f")
    return moment.replace(tzinfo=datetime.timezone.utc).timestamp()

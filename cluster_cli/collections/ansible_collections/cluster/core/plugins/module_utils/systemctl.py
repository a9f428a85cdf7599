"""Run systemctl."""

import datetime

# The systemd property that tells when a unit last began to start. The service reads its configuration after that.
# ActiveEnterTimestamp is not used: it is the end of the start, which is minutes later if a database recovers.
STARTED = "InactiveExitTimestamp"
SHOW = ("systemctl", "show", "--timestamp=us+utc")
WITHOUT_SYSV = {"SYSTEMCTL_SKIP_SYSV": "1"}  # skips the links in /etc/rc?.d, which cost two more daemon-reloads


def systemctl(module, *words):
    """Run systemctl. Return whether it succeeded, and its output or errors."""
    rc, out, err = module.run_command(["systemctl", *words])
    return rc == 0, (out or err).strip()


def start_time(shown):
    """Return when a unit began to start, in seconds since the epoch; 0 if it never did.

    `shown` is the value of the property STARTED, for example "Mon 2027-01-04 10:11:12.123456 UTC".
    """
    words = shown.split()
    if len(words) < 4:
        return 0.0
    moment = datetime.datetime.strptime(f"{words[1]} {words[2]}", "%Y-%m-%d %H:%M:%S.%f")
    return moment.replace(tzinfo=datetime.timezone.utc).timestamp()

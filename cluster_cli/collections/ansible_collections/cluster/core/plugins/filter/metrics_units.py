"""Run a program that writes metrics from a systemd timer."""

from __future__ import annotations

DOCUMENTATION = """
name: metrics_units
author: the cluster maintainers
short_description: Return the units that run a program which writes metrics to a file
description:
  - This is for software that has neither a packaged exporter nor its own endpoint for Prometheus.
  - Returns three files for M(cluster.core.managed_files). The timer C(NAME-write.timer) runs the program in
    C(NAME-write.service). C(NAME.service) has no process. Start, stop and watch only that unit.
  - The program writes to C(/run/NAME). The file is deleted if the program fails or hangs, and when
    C(NAME.service) stops, so that outdated metrics do not pass for current ones.
options:
  _input: {description: 'C(ExecStart), the account and the sandbox of the program.', type: str, required: true}
  name: {description: The name of the unit., type: str, required: true}
  seconds: {description: The pause between two runs. It is at least 5., type: int, required: true}
"""

EXAMPLES = """
files: "{{ lookup('cluster.core.template', 'reporter.conf.j2') | cluster.core.metrics_units('cluster-a', 15) }}"
"""

RETURN = """
_value: {description: 'The files, each with C(path) and C(content).', type: list, elements: dict}
"""

MIN_SECONDS = 5  # each run starts an interpreter
UNITS = {
    "{name}.service": """[Unit]
Description=Keep the metrics in /run/{name} current
BindsTo={name}-write.timer

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/true
RuntimeDirectory={name}

[Install]
WantedBy=multi-user.target
""",
    "{name}-write.timer": """[Unit]
PartOf={name}.service

[Timer]
OnActiveSec=0
OnUnitInactiveSec={seconds}s
AccuracySec=1s
""",
    "{name}-write.service": """[Unit]
Description=Write metrics to /run/{name}
PartOf={name}.service
After={name}.service
StartLimitIntervalSec=0

[Service]
Type=oneshot
TimeoutStartSec=5min
ExecStopPost=/bin/sh -c 'test "$$SERVICE_RESULT" = success || rm -f /run/{name}/*'
RuntimeDirectory={name}
RuntimeDirectoryPreserve=yes
# Log the program's errors, but not each start.
SyslogLevel=notice
LogLevelMax=notice
{settings}
""",
}


def metrics_units(settings: str, name: str, seconds: int) -> list[dict[str, str]]:
    """Return the unit files."""
    values = {"name": name, "seconds": max(MIN_SECONDS, seconds), "settings": settings.strip()}
    return [
        {
            "path": f"/etc/systemd/system/{file}".format_map(values),
            "content": f"# Written by cluster.\n{text}".format_map(values),
        }
        for file, text in UNITS.items()
    ]


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, object]:
        """Return the filters by name."""
        return {"metrics_units": metrics_units}

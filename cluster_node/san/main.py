"""Attach and observe the LUNs of this node. Usage: san STEP

  login SECONDS   log in to all portals, and wait at most this long for the LUNs
  logout          detach the LUNs, unless one is in use
  paths           report, for each LUN, the portals that work
  metrics FILE    write the same for the node exporter

The result is JSON. On failure, the program prints the reason and exits with code 1.
"""

from cluster_node.base.files import read_json
from cluster_node.base.steps import run_step
from cluster_node.san import paths, sessions

SETTINGS = "/etc/cluster/san.json"


def main() -> None:
    """Execute the step that the command line names."""
    run_step(
        __doc__,
        {
            "login": lambda seconds: sessions.login(read_json(SETTINGS), float(seconds)),
            "logout": lambda: sessions.logout(read_json(SETTINGS)),
            "paths": lambda: paths.working_paths(read_json(SETTINGS)),
            "metrics": lambda path: paths.write_metrics(read_json(SETTINGS), path),
        },
    )

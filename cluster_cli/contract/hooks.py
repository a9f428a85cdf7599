"""Name the points at which a command calls a service's own code in cluster_cli/control.

after_stage: `(workspace, reachable nodes, report)`. `up` waits there for what the service's stage has started.
alerts: `(workspace)`, which returns the watchers that did not respond, and the alerts.
before_down: `(workspace)`. It undoes what the service has registered outside the nodes.
bench: A `control.hooks.JobBench`.
upgrade: A `control.hooks.OwnVersion`.
"""

from typing import Literal

Hook = Literal["after_stage", "alerts", "before_down", "bench", "upgrade"]

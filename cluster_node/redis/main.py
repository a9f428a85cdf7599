"""Manage Redis or Valkey on this node. Usage: redis STEP [ADDRESS]

  look                    print the missing configuration files and the current primary
  create PRIMARY          write the missing configuration files
  choose_role             before the server starts, configure it to follow the current primary
  forget_removed_nodes    remove the nodes that left the topology from Sentinel's file
  set_sentinel_timing     make Sentinel detect failures sooner, and resume sooner after it was blocked
  apply_settings          apply changed settings to the running server
  hand_over               before the server stops, make a replica the primary
  switch_over [PRIMARY]   promote the replica at that address (default: any suitable replica)
  take_over               make this replica the primary, after the primary was lost
  guard_replica           keep a failover from losing data; this runs until it is stopped
  guard_site              allow writes at only one site; this runs until it is stopped
  state                   print the state of the server and of Sentinel
  check_server            fail if the server is unhealthy
  sync_progress           print how far a replica has copied the data; fail if it is neither connected nor copying
  check_sentinel          fail if Sentinel is unhealthy
  is_primary              fail if the server is a replica

The result is JSON. On failure, the program prints the reason and exits with code 1.
"""

import json
import sys
from collections.abc import Callable, Mapping
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.redis import (
    create,
    live_settings,
    replica_guard,
    site_guard,
    site_promotion,
    start,
    state,
    switchover,
)
from cluster_node.redis.sentinel_timing import set_sentinel_timing
from cluster_node.redis.settings import Settings, read_settings
from cluster_node.redis.synchronization import sync_progress


def check_is_primary(settings: Settings) -> None:
    """Raise RefusedError if this node's server is a replica."""
    if not site_promotion.is_primary(settings):
        raise RefusedError("the server is a replica")


STEPS: Mapping[str, Callable[..., Any]] = {
    "look": create.configuration_state,
    "create": create.create_files,
    "choose_role": start.choose_role,
    "forget_removed_nodes": start.forget_removed_nodes,
    "set_sentinel_timing": set_sentinel_timing,
    "apply_settings": live_settings.apply_settings,
    "hand_over": switchover.hand_over,
    "switch_over": switchover.switch_over,
    "take_over": site_promotion.take_over,
    "guard_replica": replica_guard.run,
    "guard_site": site_guard.run,
    "state": state.node_state,
    "check_server": state.check_server,
    "sync_progress": sync_progress,
    "check_sentinel": state.check_sentinel,
    "is_primary": check_is_primary,
}


def main() -> None:
    """Run the step that is given on the command line."""
    if len(sys.argv) < 2 or sys.argv[1] not in STEPS:
        sys.exit(__doc__)
    try:
        print(json.dumps(STEPS[sys.argv[1]](read_settings(), *sys.argv[2:])))
    except (RefusedError, OSError) as error:
        sys.exit(str(error))

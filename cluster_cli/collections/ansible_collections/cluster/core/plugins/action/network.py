"""Change the interfaces on one node before the others, and check that the control machine can still connect."""

from __future__ import annotations

from ansible_collections.cluster.core.plugins.plugin_utils.guarded_change import GuardedChange


class ActionModule(GuardedChange):
    """See the documentation of the Ansible module `network`."""

    MODULE = "network"
    NEW_STATE = "the new interfaces"
    HINT = "Check `interfaces` and `routes` of the node in the topology."

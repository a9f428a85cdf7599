"""Use machines that exist already. `cluster` reaches them only by SSH, and never creates or deletes one."""

from cluster_cli.providers.interface import Check, Provider


class ExistingMachines(Provider):
    """The machines at the addresses in the topology."""

    @staticmethod
    def checks(name: str | None) -> list[Check]:
        """Return no checks, because SSH is all that is needed."""
        return []

    def states(self, *, compare: bool = False) -> dict[str, str]:
        """Return no nodes, because this provider has created none."""
        return {}

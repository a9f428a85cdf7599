"""The record of which site of a database or a share is active."""

from dataclasses import dataclass, replace


@dataclass(frozen=True)
class Record:
    """Which site takes the writes. Each node keeps the newest record that it has seen.

    Attributes:
        active: The site that takes the writes. If `moving` is true, it is the site that will take them.
        term: A number that grows whenever an operator chooses the active site.
        step: A number that grows with each change within a term.
        moving: Whether the active site still waits for the last writes of the other one.
        alone: True if the other site has never replicated from the active site, or has not done so since the
            promotion. The active site then needs no lease.
        lease: The witness and the duration of the lease that the active site observes (see `lease_terms`).
    """

    active: str
    term: int = 0
    step: int = 0
    moving: bool = False
    alone: bool = True
    lease: str = ""

    @property
    def order(self) -> tuple[int, int, bool, str]:
        """Return a key by which newer records are greater."""
        return self.term, self.step, self.alone, self.lease

    def moved_to(self, site: str, now: float) -> "Record":
        """Return the record that stops all writes, so that `site` can take over once it has received them all.

        The term is taken from the clock. If both sites are promoted while they cannot reach each other, the later
        promotion then wins.
        """
        return replace(self, active=site, term=max(self.term + 1, int(now)), step=0, moving=True)

    def next_step(self, *, alone: bool) -> "Record":
        """Return the record in which the active site takes writes."""
        return replace(self, step=self.step + 1, moving=False, alone=alone)


def lease_terms(witness: str | None, seconds: int) -> str:
    """Return the settings of a lease as text.

    A promotion relies on the lease only if the text in the record matches the settings in the topology.
    """
    return f"{witness} {seconds}" if witness else ""

"""Define the record that names the active site of a database or a share."""

from dataclasses import dataclass, replace


@dataclass(frozen=True)
class Record:
    """Names the site that accepts writes. Each node keeps the newest record that it has seen.

    Attributes:
        active: The site that accepts writes. If `moving` is true, the site will do so only after the switch.
        term: A number that grows whenever an operator chooses the active site.
        step: A number that grows with each change within a term.
        moving: True while the active site is still waiting for the last writes of the other site.
        alone: True if the other site has never replicated from the active site, or has not done so since the
            promotion. In that case, the active site needs no lease. A lease limits how long the active site
            accepts writes after it loses contact with both the other site and the witness.
        lease: The witness and the lease duration that the active site uses (see `lease_terms`).
    """

    active: str
    term: int = 0
    step: int = 0
    moving: bool = False
    alone: bool = True
    lease: str = ""

    @property
    def order(self) -> tuple[int, int, bool, str]:
        """Return a sort key. A newer record has a greater key."""
        return self.term, self.step, self.alone, self.lease

    def moved_to(self, site: str, now: float) -> "Record":
        """Return the record that stops all writes, so that `site` can catch up and then take over.

        The new term is the current time. As a result, if both sites are promoted while they cannot reach each
        other, the later promotion wins.
        """
        return replace(self, active=site, term=max(self.term + 1, int(now)), step=0, moving=True)

    def next_step(self, *, alone: bool) -> "Record":
        """Return the next record of this term, in which the active site accepts writes."""
        return replace(self, step=self.step + 1, moving=False, alone=alone)


def lease_terms(witness: str | None, seconds: int) -> str:
    """Return the settings of a lease as text.

    The active site stores this text in the record. When the other site is promoted, `cluster` relies on the lease
    to stop the old site's writes only if the stored text matches the settings in the topology.
    """
    return f"{witness} {seconds}" if witness else ""

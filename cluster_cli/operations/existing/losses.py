"""Check that the user agreed to each loss of data or work that a run would cause."""

from collections.abc import Collection, Iterator, Sequence
from shlex import quote

from cluster_cli.base.caller import ask_consent
from cluster_cli.base.counts import count
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.holdings import Loss, outer_names

OPTION, ALL = "--accept-loss", "all"
HEADING = "Data or work that `up` would drop, hide or end:"


def loss_lines(losses: Sequence[Loss]) -> Iterator[str]:
    """Yield the lines that describe the losses below HEADING."""
    for loss in losses:
        yield f"  {loss.name}: {loss.text}"
        if loss.advice or loss.refused:
            start = "`up` refuses this" if loss.refused else "to avoid this"
            yield f"      {start}{': ' if loss.advice else ''}{loss.advice}"


def reason(losses: Sequence[Loss]) -> str:
    """Return the losses as the reason of an error."""
    return "\n       ".join(loss_lines(losses)).lstrip()


class LossesError(ClusterError):
    """A run would lose data or work without consent."""

    def __init__(self, missing: Sequence[Loss], accepted: Collection[str]) -> None:
        names = dict.fromkeys([*accepted, *(loss.name for loss in missing)])
        options = " ".join(f"{OPTION} {quote(name)}" for name in names)
        super().__init__(
            f"{count(len(missing), 'change')} would drop, hide or end data or work; nothing was changed",
            why=reason(missing),
            hint=f"follow the advice above, or agree with: cluster up {options}",
            code=Exit.SERVICES_IN_USE,
        )
        self.losses = tuple(missing)


def refuse_destruction(losses: Sequence[Loss]) -> None:
    """Raise ClusterError if a loss cannot be accepted."""
    if refused := [loss for loss in losses if loss.refused]:
        raise ClusterError(
            f"{count(len(refused), 'change')} cannot be applied without destroying data; nothing was changed",
            why=reason(refused),
            hint="correct the topology as advised above, then run the same command again",
        )


def require_accepted(losses: Sequence[Loss], accepted: Collection[str]) -> None:
    """Raise LossesError unless each loss, or a section that contains it, is accepted by name."""
    refuse_destruction(losses)
    if missing := [loss for loss in losses if {ALL, loss.name, *outer_names(loss.name)}.isdisjoint(accepted)]:
        raise LossesError(missing, accepted)


def ask_to_accept(error: LossesError) -> list[str]:
    """Return the names of the error's losses if the user accepts them. Raises ClusterError otherwise."""
    agreed = ask_consent("Apply these changes?", *loss_lines(error.losses), heading=HEADING)
    if agreed is None:
        raise error
    if not agreed:
        hint = "follow the advice above, then run the same command again"
        raise ClusterError("nothing was changed", hint=hint, code=error.code) from None
    return [loss.name for loss in error.losses]

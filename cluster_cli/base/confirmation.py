"""Ask the user to confirm an irreversible action by typing a name."""

from cluster_cli.base.caller import Question, current_caller
from cluster_cli.base.errors import ClusterError, Exit


def confirm_name(name: str, consequence: str, yes: bool) -> None:
    """Ask the user to type the name, unless `yes` is set.

    Raises ClusterError (exit 2) if the user types something else, or if no answer can be read.
    """
    if yes:
        return
    typed = current_caller().ask(Question("name", f"{consequence}; type {name} to continue"))
    if typed is None:
        reason = f"{consequence}, and there is no terminal to ask for confirmation"
        raise ClusterError("nothing was done", why=reason, hint="add --yes to continue", code=Exit.USAGE)
    if typed != name:
        raise ClusterError(
            "nothing was done",
            why=f'you typed "{typed}" instead of "{name}"',
            hint="run the command again, or add --yes",
            code=Exit.USAGE,
        )

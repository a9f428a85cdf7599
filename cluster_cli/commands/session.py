"""Hold the options that all commands share."""

from dataclasses import dataclass
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from cluster_cli.base.caller import Caller


@dataclass
class Session:
    """The options of one invocation that affect how events and errors are printed.

    Attributes:
        cluster: The cluster as the user named it; empty if it is the default cluster.
        remote: On a runner, the caller that stands for the control machine's terminal.
    """

    json: bool = False
    debug: bool = False
    plain: bool = False
    cluster: str = ""
    remote: "Caller | None" = None

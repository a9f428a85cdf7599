"""Remember, on the control machine, the change that is being tried, and the changes that did not help."""

import json
import time
from dataclasses import asdict, dataclass, field
from pathlib import Path

from cluster_cli.base import files
from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.tune.proposal import Proposal

FILE_NAME = "tuning.json"
PAUSE_SECONDS, SERVERS_PAUSE_SECONDS = 7 * 86400, 3600  # until a change that did not help is tried again


@dataclass
class Memory:
    """The content of the file.

    Attributes:
        trying: How to take back the change that has no verdict yet; empty if there is none. It has `change`, and
            either the file's texts `old` and `new`, or the node to `remove`, or the node to `add` and its `like`.
            With `database` and `limit`, the running servers get that connection limit back.
        paused: For each proposal's key, the Unix time until which it is not tried again, and the reason.
    """

    trying: dict[str, str] = field(default_factory=dict)
    paused: dict[str, tuple[float, str]] = field(default_factory=dict)

    @classmethod
    def load(cls, state: Path) -> "Memory":
        """Read the file. Raises ClusterError if it is damaged."""
        try:
            return cls(**json.loads((state / FILE_NAME).read_text(encoding="utf-8")))
        except FileNotFoundError:
            return cls()
        except (ValueError, TypeError) as error:
            hint = "delete it; then check the last change of the topology yourself"
            raise ClusterError(f"{state / FILE_NAME} cannot be read", why=str(error), hint=hint) from None

    def save(self, state: Path) -> None:
        """Write the file."""
        files.replace(state / FILE_NAME, json.dumps(asdict(self), indent=1).encode())

    def pause(self, proposal: Proposal, reason: str) -> None:
        """Keep a proposal from being tried again soon."""
        seconds = SERVERS_PAUSE_SECONDS if proposal.kind == "servers" else PAUSE_SECONDS
        self.paused[proposal.key] = (time.time() + seconds, reason)

    def pause_reason(self, proposal: Proposal) -> str:
        """Return why a proposal is not tried now; empty if it may be."""
        until, reason = self.paused.get(proposal.key, (0, ""))
        return f"it was tried before: {reason}; --force tries it again" if until > time.time() else ""

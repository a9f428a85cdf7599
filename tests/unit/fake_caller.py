"""A caller of operations that has no terminal. The fixture `caller` installs it."""

from dataclasses import dataclass, field

from cluster_cli.base.caller import Question
from cluster_cli.base.events import Notice, OperationEvent


@dataclass
class FakeCaller:
    """Records events and questions. It gives its `answers` in order, and then no answer."""

    answers: list[str] = field(default_factory=list)
    events: list[OperationEvent] = field(default_factory=list)
    questions: list[Question] = field(default_factory=list)

    def ask(self, question: Question) -> str | None:
        self.questions.append(question)
        return self.answers.pop(0) if self.answers else None

    @property
    def text(self) -> str:
        """The messages for the user, one per line."""
        return "".join(f"{event.text}\n" for event in self.events if isinstance(event, Notice))

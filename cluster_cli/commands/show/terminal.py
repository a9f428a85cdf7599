"""Print the events of an operation. Messages for the user go to stderr, and results go to stdout."""

import json
from contextlib import ExitStack
from typing import TYPE_CHECKING

import click

from cluster_cli.base import events
from cluster_cli.base.caller import Question
from cluster_cli.commands.show.questions import answer

if TYPE_CHECKING:
    from cluster_cli.commands.session import Session


class Terminal:
    """The listener of all commands. Every command loads this module, so it imports other output on first use."""

    def __init__(self, session: "Session") -> None:
        self.session = session
        self._display = ExitStack()
        self._progress: events.Listener | None = None

    def ask(self, question: Question) -> str | None:
        """Return the user's answer. A script that reads JSON is never asked for consent."""
        return answer(question, may_ask_consent=not self.session.json)

    def __call__(self, event: events.OperationEvent) -> None:
        """Print an event."""
        match event:
            case events.RunPlanned():
                self._open_display(event)
            case _ if isinstance(event, events.Event):
                if progress := self._progress:
                    progress(event)
                if isinstance(event, events.RunEnded):
                    self.close_display()
            case events.Notice():
                click.echo(event.text, err=True)
            case events.NodeStep():
                click.echo(f"{event.seconds:7.1f}s  {event.node}  {event.text}", err=True)
            case events.NodeWait():
                from cluster_cli.commands.show.progress.text import strip_controls

                click.echo(f"{'':10}{event.node}  {strip_controls(event.text)}", err=True)
            case events.ServiceChanged() if self.session.json:
                click.echo(json.dumps(event.document, indent=1))
            case events.TopologyEdited() if not self.session.json:
                click.echo(event.diff)
            case events.Uninstalled() if not self.session.json:
                from cluster_cli.commands.show.undone import show_undone

                show_undone(event)
            case events.StepFailed():
                from cluster_cli.commands.show.run import show_errors

                show_errors(event.errors)
            case events.TopologyApplied():
                from cluster_cli.commands.show.run import show_summary

                show_summary(event.summary, detail=None if event.is_last and not self.session.json else "quiet")

    def _open_display(self, run: events.RunPlanned) -> None:
        from cluster_cli.commands.show.progress import create_progress_listener

        display = create_progress_listener(run.estimate, run.stage_nodes, self.session.plain, run.detail)
        self._progress = self._display.enter_context(display)

    def close_display(self) -> None:
        """Stop showing the progress of a run."""
        self._progress = None
        self._display.close()

"""Report the progress of a long task. The CLI shows these lines as steps of the run."""

from __future__ import annotations

from ansible.utils.display import Display

PROGRESS, NOTE = "progress of", "note on"  # cluster_cli/runs/ansible_events.py parses these prefixes


def report_progress(node: str, text: str) -> None:
    """Report the progress of a node."""
    Display().display(f"{PROGRESS} {node}: {text}")


def show_note(node: str, text: str) -> None:
    """Print a note about a node. The CLI shows the note again after the run."""
    Display().display(f"{NOTE} {node}: {text}")


def show_old_data(node: str, path: str) -> None:
    """Print where the old data of a node is kept."""
    show_note(node, f"the old data is in {path}; to delete it: rm -r {path}")

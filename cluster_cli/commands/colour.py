"""Colour text for the terminal, unless NO_COLOR is set (no-color.org)."""

import os
from typing import Any

import click


def paint(text: str, **style: Any) -> str:
    """Return the text styled by click.style, or unchanged if NO_COLOR is set.

    The caller need not check for a terminal: click.echo removes the colour codes when it writes to a pipe.
    """
    return text if os.environ.get("NO_COLOR") else click.style(text, **style)

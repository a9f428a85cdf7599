"""Decide what a share's site may do, given the marks of both sites. These are pure functions.

A mark is an attribute of a site's share. It says which site wrote the files and, if they are a copy, when they
were copied (see cluster_node/glusterfs/marks.py).
"""

import secrets
from collections.abc import Sequence
from dataclasses import replace

from cluster_node.base.majority import majority_of
from cluster_node.glusterfs.marks import Mark, newest_mark
from cluster_node.sites.decisions import States, states_at_site
from cluster_node.sites.record import Record


def site_mark(states: States, site: str) -> Mark | None:
    """Return the newest mark that the nodes of a site have reported."""
    return newest_mark(state.mark for state in states_at_site(states, site))


def is_written_by(mark: Mark | None, record: Record) -> bool:
    """Return whether a mark was written by the active site during the record's term."""
    return mark is not None and (mark.site, mark.term) == (record.active, record.term)


def is_site_read_only(nodes: Sequence[str], states: States, record: Record) -> bool:
    """Return whether a site is unable to accept writes, because a majority of its bricks are read-only."""
    read_only = [n for n in nodes if n in states and states[n].term == record.term and not states[n].writable]
    return len(read_only) >= majority_of(len(nodes))


def may_have_own_files(own: Mark | None, source: Mark) -> bool:
    """Return whether the site with the mark `own` might have files that the source site never got.

    If so, rsync must back up the files that it replaces or deletes.
    """
    if own is None or own.saving or own.line != source.line:
        return True
    return own.site != source.site and own.term != source.inherits


def may_copy(own: Mark | None, source: Mark, other_site: str, record: Record) -> bool:
    """Return whether this site's files may be replaced with the other site's, which have the mark `source`."""
    if record.moving:
        return source.site == other_site and not may_have_own_files(own, source)
    return is_written_by(source, record)


def mark_after_copy(source: Mark, record: Record, started_at: float, *, saving: bool = False) -> Mark:
    """Return the mark of a complete copy."""
    return replace(source, copied=started_at, final=record.term if record.moving else None, saving=saving)


def has_last_writes(own: Mark | None, other: Mark | None, record: Record) -> bool:
    """Return whether the new active site has all files. Call this only after the other site is read-only."""
    if own is None:
        return False
    other_never_wrote = other is None or other.site == record.active
    return own.final == record.term or (own.site == record.active and other_never_wrote)


def new_writer_mark(previous: Mark | None, record: Record) -> Mark:
    """Return the mark with which the active site starts to accept writes."""
    if previous is None:
        return Mark(record.active, record.term, secrets.token_hex(8))
    if previous.site == record.active:
        return Mark(record.active, record.term, previous.line, previous.inherits)
    return Mark(
        record.active, record.term, previous.line, previous.term if previous.final == record.term else None
    )

"""What a site of a share may do, given the marks of both sites. These are pure functions."""

import secrets
from collections.abc import Sequence
from dataclasses import replace

from cluster_node.base.majority import majority_of
from cluster_node.glusterfs.marks import Mark, newest
from cluster_node.sites.decisions import States, at_site
from cluster_node.sites.record import Record


def mark_of(states: States, site: str) -> Mark | None:
    """Return the mark of a site, as far as its nodes have reported it."""
    return newest(state.mark for state in at_site(states, site))


def is_written_by(mark: Mark | None, record: Record) -> bool:
    """Return whether a mark was written by the active site, in the term of the record."""
    return mark is not None and (mark.site, mark.term) == (record.active, record.term)


def is_closed(nodes: Sequence[str], states: States, record: Record) -> bool:
    """Return whether a site can take no writes. A write needs a majority of its bricks."""
    closed = [n for n in nodes if n in states and states[n].term == record.term and not states[n].writable]
    return len(closed) >= majority_of(len(nodes))


def may_have_own_files(own: Mark | None, source: Mark) -> bool:
    """Return whether a site may have files that the source never got. A copy must then save what it replaces."""
    if own is None or own.saving or own.line != source.line:
        return True
    return own.site != source.site and own.term != source.inherits


def may_copy(own: Mark | None, source: Mark, other_site: str, record: Record) -> bool:
    """Return whether the files of the other site, which have the mark `source`, may replace those of this site."""
    if record.moving:
        return source.site == other_site and not may_have_own_files(own, source)
    return is_written_by(source, record)


def mark_after_copy(source: Mark, record: Record, began: float, *, saving: bool = False) -> Mark:
    """Return the mark of a complete copy."""
    return replace(source, copied=began, final=record.term if record.moving else None, saving=saving)


def has_last_writes(own: Mark | None, other: Mark | None, record: Record) -> bool:
    """Return whether the new active site has all files. Call this only after the other site is read-only."""
    if own is None:
        return False
    other_never_wrote = other is None or other.site == record.active
    return own.final == record.term or (own.site == record.active and other_never_wrote)


def writers_mark(before: Mark | None, record: Record) -> Mark:
    """Return the mark with which the active site begins to take writes."""
    if before is None:
        return Mark(record.active, record.term, secrets.token_hex(8))
    if before.site == record.active:
        return Mark(record.active, record.term, before.line, before.inherits)
    return Mark(record.active, record.term, before.line, before.term if before.final == record.term else None)

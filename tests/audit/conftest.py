"""Fixtures from the end-to-end tests."""

from tests.e2e.conftest import no_abandoned_labs, own_places

__all__ = ["no_abandoned_labs", "own_places"]

"""The examples of the conformance suite leave out no service, role or engine, and no step that applies."""

from collections.abc import Iterator
from typing import get_args

import pytest

from cluster_cli.services import SERVICES
from cluster_cli.topology.model import Topology
from tests.conformance.data import DATA
from tests.conformance.examples import examples
from tests.conformance.subject import Subject

EXAMPLES = examples().values()
SUBJECTS = [Subject(example, service) for example in EXAMPLES for service in example.services]


def engines() -> Iterator[tuple[str, str]]:
    """Yield each section whose entries have an `engine`, with each possible value."""
    for section, field in Topology.model_fields.items():
        for entry in get_args(field.annotation):
            if engine := getattr(entry, "model_fields", {}).get("engine"):
                yield from ((section, name) for name in get_args(engine.annotation))


def test_every_role_of_every_service_is_tested() -> None:
    tested = {role for example in EXAMPLES for role in example.roles}
    assert {role for service in SERVICES for role in service.roles} - tested == {"selinux"}  # needs EL


def test_every_engine_is_tested() -> None:
    used = {
        (section, entry.engine)
        for subject in SUBJECTS
        for section in {listener.path[0] for listener in subject.service.listeners(subject.topology)}
        if section in dict(engines())
        for entry in getattr(subject.topology, section).values()
    }
    assert ("caches", "valkey") in used
    # A share in Ceph has no listener of its own; the example `ceph` has one.
    assert {*engines()} - used == {("shares", "cephfs")}


@pytest.mark.parametrize("subject", SUBJECTS, ids=str)
def test_an_example_has_the_services_that_it_names(subject: Subject) -> None:
    assert subject.roles


def test_replicated_data_is_written_and_restored() -> None:
    with_data = {subject.service.name for subject in SUBJECTS if subject.replicated}
    assert with_data == DATA.keys()
    assert with_data == {subject.service.name for subject in SUBJECTS if subject.backed_up}


def test_every_service_on_the_status_page_is_in_an_example_with_monitoring() -> None:
    on_page = [subject for subject in SUBJECTS if any(box.lines for box in subject.boxes)]
    monitored = {subject.service.name for subject in on_page if subject.topology.monitoring}
    assert monitored == {subject.service.name for subject in on_page}


@pytest.mark.parametrize("subject", SUBJECTS, ids=str)
def test_a_service_that_clients_need_has_a_drill(subject: Subject) -> None:
    assert subject.own_drills or not any(group.needed for group in subject.members)

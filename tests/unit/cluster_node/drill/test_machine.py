"""Faults of a whole machine are refused in a container, because they would affect the container's host."""

import os
import subprocess

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.drill import machine


def fake_detection(monkeypatch: pytest.MonkeyPatch, *, detected: bool, namespace: str) -> None:
    """Fake the results of both checks that detect a container."""
    result = subprocess.CompletedProcess([], 0 if detected else 1)
    monkeypatch.setattr(machine.subprocess, "run", lambda *_, **__: result)
    monkeypatch.setattr(os, "readlink", lambda _: namespace)


def test_either_check_is_enough_to_detect_a_container(monkeypatch: pytest.MonkeyPatch) -> None:
    fake_detection(monkeypatch, detected=False, namespace=machine.INITIAL_PID_NAMESPACE)
    machine.refuse_container()
    for detected, namespace in ((True, machine.INITIAL_PID_NAMESPACE), (False, "pid:[4026532000]")):
        fake_detection(monkeypatch, detected=detected, namespace=namespace)
        with pytest.raises(RefusedError):
            machine.refuse_container()


@pytest.mark.parametrize("fault", [machine.cut_power, machine.shift_clock])
def test_nothing_is_changed_before_the_check(monkeypatch: pytest.MonkeyPatch, fault: object) -> None:
    """In a container, the fault is refused before it changes any file, unit or clock.

    The functions that would change the machine are replaced with fakes that record each call.
    """
    changed: list[str] = []
    monkeypatch.setattr(machine, "open", lambda *_, **__: changed.append("file"), raising=False)
    monkeypatch.setattr(machine, "systemctl", lambda *_: changed.append("unit"))
    monkeypatch.setattr(machine.time, "clock_settime", lambda *_: changed.append("clock"))
    fake_detection(monkeypatch, detected=True, namespace="pid:[4026532000]")
    with pytest.raises(RefusedError):
        fault({})  # type: ignore[operator]
    assert changed == []

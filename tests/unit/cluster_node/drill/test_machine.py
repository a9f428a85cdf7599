"""Faults of a whole machine are refused in a container, because they would affect the container's host."""

import os
import subprocess

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.drill import machine


def answer(monkeypatch: pytest.MonkeyPatch, *, detected: bool, namespace: str) -> None:
    """Replace both signs of a container."""
    done = subprocess.CompletedProcess([], 0 if detected else 1)
    monkeypatch.setattr(machine.subprocess, "run", lambda *_, **__: done)
    monkeypatch.setattr(os, "readlink", lambda _: namespace)


def test_each_sign_of_a_container_is_enough(monkeypatch: pytest.MonkeyPatch) -> None:
    answer(monkeypatch, detected=False, namespace=machine.FIRST_NAMESPACE)
    machine.refuse_container()
    for detected, namespace in ((True, machine.FIRST_NAMESPACE), (False, "pid:[4026532000]")):
        answer(monkeypatch, detected=detected, namespace=namespace)
        with pytest.raises(RefusedError):
            machine.refuse_container()


@pytest.mark.parametrize("fault", [machine.cut_power, machine.shift_clock])
def test_nothing_is_changed_before_the_check(monkeypatch: pytest.MonkeyPatch, fault: object) -> None:
    """The functions that would change the machine are replaced, too."""
    changed: list[str] = []
    monkeypatch.setattr(machine, "open", lambda *_, **__: changed.append("file"), raising=False)
    monkeypatch.setattr(machine, "systemctl", lambda *_: changed.append("unit"))
    monkeypatch.setattr(machine.time, "clock_settime", lambda *_: changed.append("clock"))
    answer(monkeypatch, detected=True, namespace="pid:[4026532000]")
    with pytest.raises(RefusedError):
        fault({})  # type: ignore[operator]
    assert changed == []

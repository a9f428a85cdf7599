"""Events reach the control machine unchanged."""

import pytest

from cluster_cli.base import events
from cluster_cli.operations.runners import frames

CHECK = events.TestEnded("nginx", "web1", "test_page", "passed", 0.5)
SUMMARY = events.RunSummary("shop", 0, [CHECK], [], [events.TimingRow("stage", "web", "", 1, 1)], [], {"a": [1]})


@pytest.mark.parametrize(
    "event",
    [
        events.RunStarted("run", "shop", "up", ("web",), ("web1",)),
        events.RunPlanned({"web": 2.0}, {"web": ["web1"]}, None),
        events.Notice("two\nlines \x1e"),
        events.TopologyApplied(SUMMARY, is_last=True),
        events.Uninstalled("web1", ["nginx"], {"files": 2}, []),
    ],
)
def test_an_event_survives_the_way(event: events.OperationEvent) -> None:
    [frame] = frames.decode(frames.encode("event", **frames.event_fields(event)))
    assert frames.event_of(frame) == event


def test_text_outside_a_frame_is_output() -> None:
    assert frames.decode(b"warning" + frames.encode("alive")) == [
        {"kind": "output", "stream": "stderr", "text": "warning"},
        {"kind": "alive"},
    ]

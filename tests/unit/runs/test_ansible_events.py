"""The events of ansible-runner are converted to the events of a run."""

from typing import Any

from cluster_cli.base.events import StageEnded, StageStarted, Step, TaskEnded, TaskStarted
from cluster_cli.runs.ansible_events import (
    MAX_DIFF_LENGTH,
    Translator,
    error_message,
    failed_hosts,
    format_diff,
    short_task_name,
    stage_for_play,
)


def translate(*raw: dict[str, Any]) -> tuple[list[object], Translator]:
    """Return the converted events and the translator. Its clock advances by one on every call."""
    events: list[object] = []
    ticks = iter(range(100))
    translator = Translator(events.append, lambda: next(ticks))
    for event in raw:
        translator(event)
    translator.end()
    return events, translator


def play(name: str) -> dict[str, Any]:
    return {"event": "playbook_on_play_start", "event_data": {"play": name}}


def result(kind: str, **data: Any) -> dict[str, Any]:
    task = {"role": "web", "task": "web : Install nginx", "host": "web1", "duration": 1.5}
    return {"event": f"runner_on_{kind}", "event_data": {**task, **data}}


def test_a_stage_has_a_start_its_tasks_and_an_end() -> None:
    started = {"event": "playbook_on_task_start", "event_data": {"role": "web", "task": "Install nginx"}}
    events, _ = translate(play("Set up web servers"), started, result("ok", res={"changed": True}))
    assert events == [
        StageStarted("web", "Set up web servers"),
        TaskStarted("web", "web", "Install nginx"),
        TaskEnded("web", "web", "Install nginx", "web1", "changed", 1.5),
        StageEnded("web", 1, changed=1, failed=0, unreachable=0),
    ]


def test_progress_inside_a_task_is_a_step() -> None:
    verbose = {"event": "verbose", "stdout": "progress of db2: joins its group, 812 MB received"}
    events, _ = translate(
        play("Set up databases with Galera"), verbose, {"event": "verbose", "stdout": "a warning"}
    )
    assert events[1:-1] == [Step("database", "joins its group, 812 MB received", "db2")]


def test_two_plays_of_one_stage_are_one_stage() -> None:
    events, _ = translate(play("Set up load balancers with haproxy"), play("Set up load balancers with nginx"))
    assert [type(event).__name__ for event in events] == ["StageStarted", "StageEnded"]


def test_failures_keep_the_message_of_the_module() -> None:
    _, translator = translate(play("Set up web servers"), result("failed", res={"msg": "no space left"}))
    assert [(task.node, task.message) for task in translator.failures] == [("web1", "no space left")]


def test_ignored_failures_do_not_count() -> None:
    events, translator = translate(
        play("Set up web servers"), result("failed", res={"msg": "x"}, ignore_errors=True)
    )
    assert translator.failures == []
    assert events[-1] == StageEnded("web", 1, 0, 0, 0)


def test_rescued_failures_are_not_among_the_failed_hosts() -> None:
    assert failed_hosts({"failures": {"a": 1}, "dark": {"b": 1}, "rescued": {"c": 1}}) == {"a", "b"}


def test_the_reason_is_shown_however_ansible_words_a_failure() -> None:
    for message in (
        "The command exited with a non-zero return code.",
        "Task failed: Action failed: A 'failed_when' expression evaluated to 'True'.",
        "Module result deserialization failed: No start of json char found",
        "the program exited with code 1",
    ):
        result = {"msg": message, "stderr": "disk full", "exception": "(traceback unavailable)"}
        loop = {"msg": "One or more items failed", "results": [{"msg": "", "stderr": "fine"}, result]}
        assert error_message(result) == error_message(loop) == f"{message}\ndisk full"


def test_messages_are_plain_text_and_not_json() -> None:
    assert error_message({"msg": "non-zero return code", "stderr": "bad flag", "stdout": ""}) == (
        "non-zero return code\nbad flag"
    )
    assert (
        error_message({"msg": "x", "results": [{"failed": False}, {"failed": True, "msg": "the second"}]})
        == "the second"
    )
    assert error_message({}) == "the task failed without a message"
    assert "hidden" in error_message({"censored": "no_log", "msg": "secret"})


def test_a_loop_has_the_diffs_of_its_changed_items() -> None:
    items = [{"changed": name != "b", "diff": {"prepared": name}} for name in "abc"]
    assert format_diff({"results": items}) == "a\nc"


def test_diffs_are_unified() -> None:
    text = format_diff({"diff": [{"before_header": "/a", "after_header": "/a", "before": "x\n", "after": "y\n"}]})
    assert text.splitlines() == ["--- /a", "+++ /a", "@@ -1 +1 @@", "-x", "+y"]


def test_task_and_stage_names_are_parsed() -> None:
    assert short_task_name("web : Install nginx") == "Install nginx"
    assert stage_for_play("Something else") is None


def test_secrets_are_redacted_before_a_text_is_truncated() -> None:
    events: list[object] = []
    translator = Translator(events.append, lambda: 0.0, lambda text: text.replace("geheim", "[secret db]"))
    long_diff = "x" * (MAX_DIFF_LENGTH - 3) + "geheim"  # would be cut in the middle
    data = {"host": "a", "task": "t", "res": {"changed": True, "diff": {"prepared": long_diff}}}
    translator({"event": "runner_on_ok", "event_data": data})
    translator({"event": "runner_on_failed", "event_data": {**data, "res": {"msg": "no geheim here"}}})
    translator.end()
    assert not [event for event in events if "gehe" in str(event)]
    assert translator.failures[0].message == "no [secret db] here"

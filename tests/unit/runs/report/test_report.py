"""These tests build the report of a run from literal journal records, both as JSON and as an HTML page."""

import json
from html.parser import HTMLParser
from typing import Any

from cluster_cli.contract.picture import Group, Layer
from cluster_cli.render.drawing import NodeView, Picture
from cluster_cli.render.picture import Endpoint
from cluster_cli.runs.report import build, to_html, versions

PICTURE = Picture(
    "shop",
    (NodeView("web1", "10.0.0.1"), NodeView("web2", "10.0.0.2")),
    (Group(("web",), "Web", Layer.APPLICATIONS, ("web1", "web2")),),
)
STARTED = {
    "t": 0,
    "type": "RunStarted",
    "run": "r1",
    "cluster": "shop",
    "verb": "up",
    "started": "2026-05-04T10:22:33+00:00",
}
VERSIONS = {"cluster": "1.0", "ansible-core": "2.19"}


def task(node: str, status: str, **fields: Any) -> dict[str, Any]:
    defaults = {"t": 1, "type": "TaskEnded", "stage": "web", "role": "web", "task": "Configure nginx"}
    return defaults | {"node": node, "status": status, "seconds": 1.0} | fields


def check(node: str, outcome: str, message: str = "", test: str = "test_answers[x]") -> dict[str, Any]:
    defaults = {"t": 2, "type": "TestEnded", "role": "web", "node": node, "test": test}
    return defaults | {"outcome": outcome, "seconds": 0.1, "message": message}


def stage(name: str, seconds: float, failed: int = 0) -> list[dict[str, Any]]:
    end = {"t": 3, "type": "StageEnded", "stage": name, "seconds": seconds, "changed": 2}
    started = {"t": 1, "type": "StageStarted", "stage": name, "title": name.title()}
    return [started, end | {"failed": failed, "unreachable": 0}]


def run_ended(code: int) -> dict[str, Any]:
    return {"t": 9, "type": "RunEnded", "code": code, "seconds": 12.5}


def report(*records: dict[str, Any], picture: Picture = PICTURE) -> dict[str, Any]:
    endpoints = [Endpoint("shop", "http://10.0.0.100/", ("web1", "web2"))]
    facts = {"who": "eva", "host": "desk", "pid": 7, "args": {"nodes": ["web1", "web2"], "only": []}}
    return build([STARTED, *records], picture, endpoints, "ab" * 32, facts, VERSIONS)


GOOD = (
    task("web2", "changed", message="/etc/nginx", diff="-a\n+b"),
    task("web1", "changed"),
    *stage("web", 5.0),
    check("web1", "passed"),
    check("", "passed", test="test_one_holder"),
    run_ended(0),
)
BAD = (task("web2", "failed", message="<nginx> says no"), check("web1", "failed", "502\nnot 200"), run_ended(5))


def test_notes_of_passed_checks_are_in_the_report() -> None:
    document = report(check("web1", "passed", "database shop is fenced"), run_ended(0))
    assert document["verify"]["matrix"]["web1"]["web"]["tests"][0]["message"] == "database shop is fenced"
    assert "database shop is fenced" in to_html(document)


def test_the_report_describes_the_run_and_is_valid_json() -> None:
    document = report(*GOOD)
    assert json.loads(json.dumps(document))["run"] == "r1"
    assert (document["schema_version"], document["code"], document["verdict"], document["seconds"]) == (
        1,
        0,
        "done",
        12.5,
    )
    assert document["changed"] == 2
    assert list(document["changes"]) == ["web1", "web2"]
    assert document["changes"]["web2"][0]["diff"] == "-a\n+b"
    assert document["stages"][0] | {"title": ""} == {
        "name": "web",
        "title": "",
        "seconds": 5.0,
        "changed": 2,
        "failed": 0,
        "unreachable": 0,
    }
    assert document["endpoints"] == [
        {"name": "shop", "url": "http://10.0.0.100/", "served_by": ("web1", "web2"), "tls_only": False},
    ]
    assert document["by"] == {"who": "eva", "host": "desk", "args": {"nodes": ["web1", "web2"], "only": []}}
    assert "<dt>nodes</dt><dd><code>web1, web2</code></dd>" in to_html(document)


def test_verification_is_a_matrix_with_a_row_for_the_whole_cluster() -> None:
    verify = report(*GOOD)["verify"]
    assert (verify["passed"], verify["failed"], verify["roles"]) == (2, 0, ["web"])
    assert verify["matrix"]["(cluster)"]["web"]["tests"][0]["test"] == "test_one_holder"
    assert verify["matrix"]["web1"]["web"]["passed"] == 1


def test_a_test_that_ran_again_counts_once() -> None:
    verify = report(check("web1", "failed", "no"), check("web1", "passed"))["verify"]
    assert (verify["passed"], verify["failed"]) == (1, 0)


def test_the_location_of_old_data_is_in_the_report() -> None:
    """A progress message (Step) with `keep` set appears in the JSON and HTML reports. Other messages do not."""
    step = {"t": 1, "type": "Step", "stage": "database", "node": "web1"}
    document = report(
        step | {"text": "it is in /var/lib/mysql.before", "keep": True}, step | {"text": "5 MB"}, run_ended(0)
    )
    assert document["notes"] == [{"node": "web1", "stage": "database", "text": "it is in /var/lib/mysql.before"}]
    assert "/var/lib/mysql.before" in to_html(document)


def test_failures_keep_their_messages_and_rescued_failures_are_omitted() -> None:
    rescued = task("web1", "failed", ignored=True)
    document = report(rescued, *BAD)
    assert [(f["node"], f["message"]) for f in document["failures"]] == [("web2", "<nginx> says no")]
    assert document["verify"]["matrix"]["web1"]["web"]["tests"][0]["message"] == "502\nnot 200"


def test_a_node_that_failed_during_fact_gathering_is_reported() -> None:
    unreachable = {key: value for key, value in task("web1", "unreachable").items() if key != "role"}
    document = report(unreachable, run_ended(4))
    assert document["failures"][0]["role"] == ""
    assert "Configure nginx" in to_html(document)


def test_a_killed_run_and_an_empty_journal_still_make_a_report() -> None:
    document = report(task("web1", "changed"))
    assert (document["code"], document["verdict"], document["seconds"]) == (None, "not finished", 1.0)
    assert "not finished" in to_html(document)
    assert "<html" in to_html(build([], Picture("x"), tool_versions=VERSIONS))


def test_the_installed_versions_are_reported() -> None:
    assert versions()["ansible-core"][0].isdigit()


def test_the_page_begins_with_the_verdict() -> None:
    assert "2 changes made, and all 2 checks passed." in to_html(report(*GOOD))
    assert "1 task failed, 1 check failed." in to_html(report(*BAD))
    assert "Nothing had to change." in to_html(report(run_ended(0)))
    assert "1 change would be made." in to_html(report(task("web1", "changed"), run_ended(3)))
    assert "All 2 checks passed." in to_html(report(*GOOD) | {"verb": "verify"})


def test_the_page_shows_failures_escaped() -> None:
    page = to_html(report(*BAD))
    assert "&lt;nginx&gt; says no" in page
    assert "502\nnot 200" in page
    assert "✗ 1 of 1" in page
    assert "then repeat <code>cluster up</code>" in page


def test_the_page_groups_equal_failures_of_several_nodes() -> None:
    page = to_html(
        report(task("web1", "failed", message="disk full"), task("web2", "failed", message="disk full"))
    )
    assert page.count("disk full") == 1
    assert "web1, web2" in page


def test_the_page_is_the_same_after_a_json_round_trip() -> None:
    document = report(*GOOD)
    assert to_html(json.loads(json.dumps(document))) == to_html(document)


def test_only_web_addresses_become_links() -> None:
    evil = build([STARTED], PICTURE, [Endpoint("x", "javascript:alert(1)")], tool_versions=VERSIONS)
    assert 'href="javascript' not in to_html(evil)


class PageChecker(HTMLParser):
    """A parser that finds references to external files and tags that were not closed."""

    def __init__(self) -> None:
        super().__init__()
        self.external_files: list[str] = []
        self.open: list[str] = []

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.external_files += [
            f"{tag} {key}" for key, _ in attrs if key == "src" or (key == "href" and tag != "a")
        ]
        if tag != "meta":
            self.open.append(tag)

    def handle_endtag(self, tag: str) -> None:
        assert self.open.pop() == tag


def test_the_page_is_well_formed_and_loads_no_external_files() -> None:
    page = to_html(report(*GOOD[:-1], *BAD))
    parser = PageChecker()
    parser.feed(page)
    assert parser.open == []
    assert parser.external_files == []
    assert "<script" not in page
    assert "url(" not in page
    assert "@import" not in page

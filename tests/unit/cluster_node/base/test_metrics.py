"""Metrics are written in Prometheus's text format."""

from cluster_node.base.metrics import metric_lines, write_samples


def test_samples_are_grouped_under_their_help_and_type(tmp_path):
    samples = [
        ("held", {"address": "a"}, True),
        ("sent_total", {}, 3),
        ("held", {"address": "b"}, 0),
        ("lag", {}, None),
    ]
    write_samples(str(tmp_path / "x.prom"), "cluster", samples, {"held": "Held.", "sent_total": "Sent."})
    assert (tmp_path / "x.prom").read_text().splitlines() == [
        "# HELP cluster_held Held.",
        "# TYPE cluster_held gauge",
        'cluster_held{address="a"} 1',
        'cluster_held{address="b"} 0',
        "# HELP cluster_sent_total Sent.",
        "# TYPE cluster_sent_total counter",
        "cluster_sent_total 3",
    ]


def test_labels_get_only_the_escapes_that_the_format_has():
    lines = metric_lines("cluster", [("file_changed", {"path": '/etc/a"b\\c\nd\tü'}, 1)])
    assert list(lines) == ['cluster_file_changed{path="/etc/a\\"b\\\\c\\nd\tü"} 1\n']

"""Replacing only the comments of a unit file restarts nothing, and never hides a change of its settings."""

import time

import pytest

from cluster_cli.collections.ansible_collections.cluster.core.plugins.modules import managed_files, service_config

OLD = "# Old words.\n[Service]\nUMask=0077\n"
REWORDED = "# New words.\n[Service]\n  ; more words\nUMask=0077\n"
OTHER_SETTING = "# Old words.\n[Service]\nUMask=0022\n"
CLOCK_TICK = 0.02  # file times are only as exact as the kernel's timer


class Node:
    """A node with one running service, which was started with the drop-in OLD."""

    def __init__(self, folder, unit):
        self.drop_in, self.commands = folder / "40-sandbox.conf", []
        self.write_by_hand(OLD)
        unit["InactiveExitTimestamp"] = time.time() * 1e6
        self.params = {"service": "haproxy", "config": [], "restart_config": [str(self.drop_in)]}
        self.params |= {"restart_existing": True, "enabled": True}

    def run_command(self, args):
        self.commands.append(args[1])
        return 0, "", ""

    def write_by_hand(self, text):
        time.sleep(CLOCK_TICK)
        self.drop_in.write_text(text)

    def write_by_role(self, text):
        item = {"path": str(self.drop_in), "state": "present", "encoding": "text", "content": text}
        versions = managed_files.find_comment_changes([(item, self.drop_in.read_text())])
        self.write_by_hand(text)
        managed_files.record_comment_changes(self, versions)

    def needed_action(self):
        return service_config.Service(self).needed_action()


@pytest.fixture(params=["started by a run", "started at boot"])
def node(request, tmp_path, monkeypatch, unit):
    comments = managed_files.unit_comments
    monkeypatch.setattr(comments, "UNIT_FOLDER", f"{tmp_path}/")
    monkeypatch.setattr(comments, "FOLDER", str(tmp_path / "run"))
    monkeypatch.setattr(managed_files.ledger, "FOLDER", str(tmp_path / "ledger"))
    monkeypatch.setattr(service_config, "RECORDS", str(tmp_path / "applied"))
    node = Node(tmp_path, unit)
    if request.param == "started by a run":
        service_config.Service(node).record()
    assert node.needed_action() == "none"
    return node


def test_new_comments_need_only_a_daemon_reload(node):
    for text in (REWORDED, OLD):
        node.write_by_role(text)
        assert node.commands[-1] == "daemon-reload"
        assert node.needed_action() == "none"


@pytest.mark.parametrize(
    "texts",
    [[OTHER_SETTING], [REWORDED, OTHER_SETTING], [OTHER_SETTING, f"# Words.\n{OTHER_SETTING}"]],
    ids=["alone", "after new comments", "before new comments"],
)
def test_a_new_setting_needs_a_restart(node, texts):
    for text in texts:
        node.write_by_role(text)
    assert node.needed_action() == "restart"


def test_a_manual_change_after_new_comments_needs_a_restart(node):
    node.write_by_role(REWORDED)
    node.write_by_hand(REWORDED.replace("0077", "0022"))
    assert node.needed_action() == "restart"


@pytest.mark.parametrize(
    ("path", "before", "after"),
    [
        ("/etc/haproxy/passwords", "#one\n", "#two\n"),
        ("/etc/systemd/system/a.service", None, "# Words.\n"),
        ("/etc/systemd/system/a.service", "ExecStart=echo # one\n", "ExecStart=echo # two\n"),
        ("/etc/systemd/system/a.service", "ExecStart=echo \\\nUser=a\n", "ExecStart=echo \\\n\nUser=a\n"),
    ],
    ids=["no unit file", "new file", "inside a line", "blank line after a backslash"],
)
def test_other_differences_are_not_comments(path, before, after):
    assert not managed_files.unit_comments.only_comments_differ(path, before, after)

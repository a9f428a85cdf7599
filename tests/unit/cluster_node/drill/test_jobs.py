"""A drill (fault injection test) can start a backup job with a deliberately wrong file.

Only that job sees the wrong file. A backup that was already running is never stopped.
"""

import fcntl
from types import SimpleNamespace

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.drill import jobs


@pytest.fixture
def node(tmp_path, monkeypatch):
    fake = SimpleNamespace(state="inactive", verbs=[])
    fake.request = {
        "units": ["backup"],
        "path": str(tmp_path / "key"),
        "text": "wrong",
        "lock": tmp_path / "lock",
    }
    (tmp_path / "key").write_text("real")
    monkeypatch.setattr(jobs, "DROP_IN", f"{tmp_path}/{{job}}.d/drill.conf")
    monkeypatch.setattr(jobs.files, "FOLDER", str(tmp_path / "files"))
    for module in (jobs, jobs.units):
        monkeypatch.setattr(module, "run", lambda _, verb, *__: fake.verbs.append(verb))
        monkeypatch.setattr(module, "systemctl", lambda *_: SimpleNamespace(stdout=fake.state))
    return fake


def test_the_real_file_is_unchanged_and_the_drop_in_is_removed(node, tmp_path):
    jobs.run_altered(node.request)
    assert f"={tmp_path}/files/job:{tmp_path}/key\n" in (tmp_path / "backup.d/drill.conf").read_text()
    jobs.run_normally(node.request)
    assert node.verbs == ["daemon-reload", "start", "stop", "daemon-reload", "start"]
    assert not (tmp_path / "backup.d").exists()
    assert (tmp_path / "key").read_text() == "real"


def test_a_running_backup_is_left_alone(node):
    node.state = "activating"
    with pytest.raises(RefusedError, match="is already running"):
        jobs.run_altered(node.request)
    jobs.run_normally(node.request)
    assert node.verbs == []


def test_a_job_is_refused_if_its_lock_is_held(node):
    with node.request["lock"].open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        with pytest.raises(RefusedError, match="another backup is running"):
            jobs.run_altered(node.request)
    assert node.verbs == []


def test_a_disk_is_not_filled_while_a_backup_is_running(monkeypatch):
    request, lines = {"jobs": "backup@*", "except": "backup@binlogs:*"}, ["backup@binlogs:main.service loaded"]
    monkeypatch.setattr(jobs, "run", lambda *_: "\n".join(lines))
    jobs.refuse_if_running(request)
    lines.append("backup@prove:main.service loaded")
    with pytest.raises(RefusedError, match="backup@prove:main"):
        jobs.refuse_if_running(request)


def test_a_file_without_the_setting_to_edit_is_refused(node, tmp_path):
    with pytest.raises(RefusedError, match="lacks the setting"):
        jobs.run_altered({**node.request, "edit": ["missing", "other"]})
    assert node.verbs == []
    jobs.run_altered({**node.request, "edit": ["re(al)", r"nation\1"]})
    assert (tmp_path / "files/job").read_text() == "national"

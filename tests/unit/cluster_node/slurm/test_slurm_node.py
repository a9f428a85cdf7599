"""What a node of Slurm concludes from its hardware and from the answers of Slurm and nvidia-smi."""

import json

import pytest

from cluster_node.slurm import bench, existing, gpus, hardware, health, registration, status
from cluster_node.slurm.tools import OPERATOR_REASON
from tests.e2e.support import nvidia_smi

KNOWN = [{"minor": minor, "uuid": f"GPU-{minor}", "name": "Stand-in GPU"} for minor in (0, 1)]


@pytest.fixture
def stand_in(tmp_path, monkeypatch, capsys):
    """Return a function that sets the GPUs which nvidia-smi reports. All device files exist."""

    def output(_program, *arguments, **_limits):
        nvidia_smi.main(list(arguments), tmp_path / "gpus.json")
        return capsys.readouterr().out

    monkeypatch.setattr(gpus, "command_output", output)
    monkeypatch.setattr(gpus.shutil, "which", str)
    monkeypatch.setattr(gpus, "Path", lambda _: tmp_path)
    return lambda *rows: (tmp_path / "gpus.json").write_text(json.dumps(rows))


def test_gpus_are_found_with_the_numbers_of_their_device_files(stand_in):
    stand_in({"minor": 3, "uuid": "GPU-a"}, {"minor": 1, "uuid": "GPU-b"})
    assert [(gpu["minor"], gpu["uuid"]) for gpu in hardware.expected_gpus([], gpus.discover())] == [
        (1, "GPU-b"),
        (3, "GPU-a"),
    ]


@pytest.mark.parametrize(
    ("change", "fault"),
    [
        ({}, ""),
        ({"ecc.errors.uncorrected.volatile.total": "[N/A]", "remapped_rows.failure": "[Not Supported]"}, ""),
        ({"lost": True}, "missing"),
        ({"ecc.errors.uncorrected.volatile.total": "3"}, "3 uncorrected memory errors"),
        ({"retired_pages.pending": "Yes"}, "faulty memory"),
        ({"memory.used": "[GPU requires reset]"}, "GPU requires reset"),
        ({"memory.total": "[Unknown Error]"}, "Unknown Error"),
    ],
)
def test_only_the_sick_gpu_has_a_fault(stand_in, change, fault):
    stand_in(KNOWN[0], KNOWN[1] | change)
    assert [gpu["fault"] for gpu in gpus.describe(KNOWN, 1)] == ["", fault]


def test_a_missing_gpu_is_not_forgotten_but_can_be_exchanged():
    exchanged = [KNOWN[0], KNOWN[1] | {"uuid": "GPU-new"}]
    assert hardware.expected_gpus(KNOWN, KNOWN[:1]) == KNOWN
    assert hardware.expected_gpus(KNOWN, exchanged) == exchanged


@pytest.mark.parametrize(
    ("vendor", "kind", "found"), [("10de", "030200", True), ("10de", "068000", False), ("8086", "030000", False)]
)
def test_only_a_display_controller_of_nvidia_is_a_card(tmp_path, monkeypatch, vendor, kind, found):
    (device := tmp_path / "0000:17:00.0").mkdir()
    (device / "vendor").write_text(f"0x{vendor}\n")
    (device / "class").write_text(f"0x{kind}\n")
    monkeypatch.setattr(gpus, "PCI_DEVICES", tmp_path)
    assert gpus.has_card() == found


@pytest.mark.parametrize(
    ("total", "known", "usable"),
    [
        (1000, 0, 744),
        (64000, 0, 60800),
        (1_000_000, 0, 991808),
        (63900, 60800, 60800),
        (32000, 60800, 30400),
        (1_000_000, 1_001_000, 991808),
    ],
)
def test_the_memory_of_a_node_changes_only_with_its_hardware(total, known, usable):
    assert hardware.usable_memory(total, known) == usable


@pytest.mark.parametrize(
    ("state", "present", "wanted", "arguments"),
    [
        (["IDLE"], "", "", []),
        (["MIXED"], "", "cluster: a", ["State=DRAIN", "Reason=cluster: a"]),
        (["IDLE", "DRAIN"], "cluster: a", "cluster: a", []),
        (["IDLE", "DRAIN"], "cluster: a", OPERATOR_REASON, ["State=DRAIN", f"Reason={OPERATOR_REASON}"]),
        (["IDLE", "DRAIN"], "cluster: a", "", ["State=UNDRAIN"]),
        (["IDLE", "DRAIN"], "new fan", "", []),
        (["IDLE", "DRAIN"], "new fan", "cluster: a", []),
        (["DOWN"], "Not responding", "", []),
    ],
)
def test_the_health_check_changes_only_its_own_drains(state, present, wanted, arguments):
    assert health.change({"state": state, "reason": present}, wanted) == arguments


def test_each_failing_check_is_named_with_its_last_message(tmp_path, monkeypatch):
    (tmp_path / "hardware.json").write_text('{"gpus": []}')
    monkeypatch.setattr(health, "HARDWARE", tmp_path / "hardware.json")
    monkeypatch.setattr(health, "FOLDERS", ())
    checks = {"well": "true", "sick": 'echo one; echo "two \\"words\\"" >&2; false'}
    reason = health.wanted_reason({"drained": False, "mounts": ["/", str(tmp_path)], "checks": checks})
    assert reason == f"cluster: {tmp_path}: not mounted; sick: two 'words'"


def test_a_node_is_outdated_if_its_gpus_have_changed():
    node = {"address": "10.0.0.1", "cpus": 2, "real_memory": 700, "gres": "gpu:2(S:0)"}
    found, settings = {"cpus": 2, "memory": 700, "gpus": KNOWN}, {"address": "10.0.0.1"}
    assert not registration.is_outdated(node, settings, found)
    assert registration.is_outdated(node | {"gres": ""}, settings, found)


def test_the_gpus_of_running_jobs_are_read():
    detail = (
        "   Nodes=g[1-2] CPU_IDs=0 Mem=128 GRES=gpu:3(IDX:0-1,3)   Nodes=g3 CPU_IDs=0-1 Mem=1 GRES=gpu:1(IDX:2) "
    )
    text = f"JobId=7 JobState=RUNNING {detail}\nJobId=8 JobState=COMPLETED {detail}\n"
    assert list(status.gpu_jobs(text)) == [("g[1-2]", 0, 7), ("g[1-2]", 1, 7), ("g[1-2]", 3, 7), ("g3", 2, 7)]


def test_a_node_that_an_operator_has_drained_is_not_faulty():
    nodes = {
        "a": {"state": "drained", "reason": OPERATOR_REASON},
        "b": {"state": "down", "reason": "Not responding"},
    }
    samples = status.samples("ctl1", {"nodes": nodes})
    assert {labels["node"]: it for name, labels, it in samples if name == "node_faulty"} == {"a": False, "b": True}


def test_a_name_or_an_id_that_is_taken_is_a_conflict():
    assert list(existing.conflicts({"root": 0, "free-name": 59123})) == []
    assert list(existing.conflicts({"root": 59123})) == ["the user root has the ID 0"]
    assert "the ID 0 belongs to the user root" in existing.conflicts({"free-name": 0})


@pytest.mark.parametrize(("ranks", "grid"), [(1, ["1", "1"]), (7, ["1", "7"]), (96, ["8", "12"])])
def test_hpl_gets_a_grid_that_is_nearly_square(ranks, grid):
    assert bench.hpl_input(1000, ranks).splitlines()[10:12] == grid

"""The initial state of a node, and its restoration by `cluster down`.

The "ledger" is a file on the node that lists the changes that `cluster` has made.
"""

from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.collections.ansible_collections.cluster.core.plugins.action.undo import DECLARED
from cluster_cli.collections.ansible_collections.cluster.core.plugins.module_utils import (
    ledger,
    units,
    unlisted_files,
)
from cluster_cli.collections.ansible_collections.cluster.core.plugins.modules import undo
from cluster_node import packages

CHANGES: dict[str, list[Any]] = {
    **{kind: [] for kind in ledger.KINDS},
    "created": [
        "/etc/systemd/system/haproxy.service.d/40-sandbox.conf",
        "/etc/systemd/system/cluster-metrics.service",
        "/etc/systemd/system/sysinit.target.wants/cluster-firewall.service",
    ],
    "services": ["cluster-metrics", "chrony"],
}


class Systemd:
    """A fake Ansible module that reports all units as existing. It records the calls of systemctl."""

    def __init__(self, **states: str) -> None:
        self.states, self.calls = states, []  # type: ignore[var-annotated]

    def run_command(self, args: list[str]) -> tuple[int, str, str]:
        verb, name = args[1], args[-1]
        if verb in ("enable", "disable", "start", "stop", "mask", "unmask"):
            self.calls.append(" ".join(args[1:]))
        return (
            0,
            {"show": "loaded", "is-enabled": self.states.get(name.partition(".")[0], "enabled")}.get(verb, ""),
            "",
        )


def test_the_initial_state_is_recorded_once(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Only adding the first ledger entry saves the initial state. A deleted initial state is not saved again."""
    monkeypatch.setattr(ledger, "FOLDER", str(tmp_path))
    monkeypatch.setattr(ledger, "LEDGER", str(tmp_path / "ledger.json"))
    monkeypatch.setattr(ledger.initial_state, "PATH", str(tmp_path / "before.json"))
    monkeypatch.setattr(ledger.initial_state, "current_state", lambda: {"hostname": "old"})
    ledger.add("packages", ["haproxy"])
    assert ledger.initial_state.read() == {"hostname": "old"}
    monkeypatch.setattr(ledger.initial_state, "current_state", lambda: {"hostname": "new"})
    ledger.add("packages", ["nginx"])
    assert ledger.initial_state.read() == {"hostname": "old"}
    (tmp_path / "before.json").unlink()
    ledger.add("packages", ["chrony"])
    assert ledger.initial_state.read() is None


def test_units_that_ran_before_are_restored() -> None:
    """Each unit is enabled or disabled as before, and is started if it was running."""
    initial = {
        "active": ["haproxy.service"],
        "enabled": {"haproxy.service": "enabled", "nginx.service": "disabled"},
    }
    systemd = Systemd(haproxy="disabled")
    tracked = units.Units(systemd, CHANGES, initial, ["nginx.service"])
    assert tracked.installed == ["cluster-metrics.service"]
    assert tracked.changed == ["chrony.service", "haproxy.service", "nginx.service"]
    assert tracked.restore(tracked.changed) == (["haproxy.service"], [])
    stop = "stop chrony.service haproxy.service nginx.service"
    assert systemd.calls == ["enable haproxy.service", "disable nginx.service", stop, "start haproxy.service"]


def test_pods_are_stopped_after_kubelet_and_before_containerd() -> None:
    changes = {**CHANGES, "services": ["containerd", "cluster-pods", "kubelet"], "created": []}
    systemd = Systemd()
    units.Units(systemd, changes, None, []).stop_and_clean()
    assert systemd.calls == ["stop kubelet.service", "stop cluster-pods.service", "stop containerd.service"]


def test_servers_for_restore_tests_are_unmasked(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A unit stays masked if it was masked before, or if no service masks it."""
    for name in ("etcd", "redis-server", "mariadb", "cups"):
        (tmp_path / f"{name}.service").symlink_to("/dev/null")
    monkeypatch.setattr(units, "FOLDER", str(tmp_path))
    systemd = Systemd()
    units.Units(systemd, CHANGES, {"enabled": {"mariadb.service": "masked"}}, []).unmask(DECLARED["masked_units"])
    assert systemd.calls == ["unmask etcd.service redis-server.service"]


def test_previous_services_stay_stopped_if_other_nodes_continue() -> None:
    """If only this node is uninstalled, a keepalived that ran before the installation is stopped and disabled.

    Otherwise it would claim the virtual IP that the other nodes still use, either now or after a reboot. System
    services such as chrony are started again.
    """
    changes = CHANGES | {"created": [], "services": ["keepalived", "chrony"]}
    initial = {"active": ["keepalived.service", "chrony.service"], "enabled": {"keepalived.service": "enabled"}}
    systemd = Systemd()
    tracked = units.Units(systemd, changes, initial, ["apache2.service"], restart_previous=False)
    running, kept = tracked.restore(tracked.changed)
    assert running == ["chrony.service"]
    assert [text.partition(",")[0] for text in kept] == ["keepalived.service ran before the installation"]
    assert systemd.calls[1:] == ["disable apache2.service", "disable keepalived.service", "start chrony.service"]


def test_units_are_restored_without_a_recorded_state() -> None:
    """Without a saved initial state, a unit is started again unless the ledger says that `cluster` started it.

    Older versions of `cluster` saved no initial state, and recorded only the services that they started.
    """
    systemd = Systemd()
    tracked = units.Units(systemd, CHANGES, None, [])
    assert tracked.restore(tracked.changed)[0] == ["haproxy.service"]
    assert systemd.calls[-1:] == ["start haproxy.service"]


@pytest.mark.parametrize(
    ("path", "folders"),
    [
        ("/srv/www/shop/index.html", ["/srv/www/shop", "/srv/www"]),
        ("/usr/local/lib/cluster/look.py", ["/usr/local/lib/cluster"]),
        ("/usr/local/bin/tool", []),
        ("/etc/hosts", []),
    ],
)
def test_standard_directories_are_never_removed(path, folders):
    """Directories that Debian itself creates, such as /srv, are kept even if they are empty."""
    assert list(unlisted_files.parent_folders(path)) == folders


@pytest.fixture
def own_ledger(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Keep the ledger in the test's temporary directory."""
    for module in (ledger, undo.ledger):
        monkeypatch.setattr(module, "FOLDER", str(tmp_path / "known"))
        monkeypatch.setattr(module, "LEDGER", str(tmp_path / "known/ledger.json"))
        monkeypatch.setattr(module, "ORIGINALS", str(tmp_path / "known/originals"))
        monkeypatch.setattr(module.initial_state, "PATH", str(tmp_path / "known/before.json"))
        monkeypatch.setattr(module.initial_state, "current_state", dict)


@pytest.mark.usefixtures("own_ledger")
def test_files_are_restored(tmp_path: Path) -> None:
    """Created files are removed, and replaced ones have their original content."""
    replaced, created = tmp_path / "replaced.conf", tmp_path / "created.conf"
    replaced.write_text("first")
    for text in ("of the cluster", "of its next version"):
        ledger.record_files([str(replaced), str(created)])
        for path in (replaced, created):
            path.write_text(text)
    undo.restore_files(ledger.read())
    assert replaced.read_text() == "first"
    assert not created.exists()


@pytest.mark.usefixtures("own_ledger")
@pytest.mark.parametrize("target", ["own.conf", "missing.conf"])
def test_a_replaced_link_is_restored_as_a_link(tmp_path: Path, target: str) -> None:
    path = tmp_path / "service.conf"
    (tmp_path / "own.conf").write_text("of the user")
    path.symlink_to(target)
    ledger.record_files([str(path)])
    path.unlink()
    path.write_text("of the cluster")
    for _ in range(2):  # an interrupted `down` is repeated
        undo.restore_files(ledger.read())
        assert path.readlink() == Path(target)
    assert (tmp_path / "own.conf").read_text() == "of the user"


@pytest.mark.usefixtures("own_ledger")
@pytest.mark.parametrize(("text", "kept"), [("a default page, edited", False), ("my shop", True)])
def test_a_placeholder_that_the_user_replaced_is_kept(tmp_path: Path, text: str, kept: bool) -> None:
    path = tmp_path / "index.html"
    ledger.add("placeholders", [[str(path), "default page"]])
    ledger.record_files([str(path)])
    path.write_text(text)
    undo.restore_files(ledger.read())
    assert path.exists() == kept


@pytest.mark.usefixtures("own_ledger")
def test_modes_are_restored(tmp_path: Path) -> None:
    path = tmp_path / "kept.conf"
    path.touch(mode=0o640)
    for mode in (0o600, 0o644):
        ledger.record_modes([str(path)])
        path.chmod(mode)
    undo.restore_modes(ledger.read())
    assert path.stat().st_mode & 0o7777 == 0o640


class Node(Systemd):
    """A node whose task can fail."""

    def fail_json(self, msg: str) -> None:
        raise RuntimeError(msg)


@pytest.mark.parametrize("initial", [None, {"active": ["haproxy.service"], "enabled": {}}])
def test_services_run_again_if_packages_cannot_be_removed(
    initial: dict[str, Any] | None, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(packages, "known", lambda: {"haproxy"})
    monkeypatch.setattr(packages.apt, "run", lambda *_: "Purg haproxy [2.6]\nRemv shop-proxy [1.0]\n")
    node, changes = Node(), CHANGES | {"packages": ["haproxy"]}
    with pytest.raises(RuntimeError, match="shop-proxy would be removed, too"):
        undo.restore_services(node, packages, units.Units(node, changes, initial, []), changes)
    assert node.calls[-1] == "start haproxy.service"


def test_only_accounts_that_the_cluster_created_are_locked(monkeypatch: pytest.MonkeyPatch) -> None:
    """bob's account existed before the installation, so it stays unlocked even if bob is an operator."""
    rows = [("alice", "cluster operator"), ("bob", "Bob,,,"), ("carol", "cluster operator,room 7")]
    accounts = [SimpleNamespace(pw_name=name, pw_gecos=comment) for name, comment in rows]
    monkeypatch.setattr(undo.pwd, "getpwall", lambda: accounts)
    locked: list[str] = []
    monkeypatch.setattr(undo, "run", lambda _module, command: locked.append(command[-1]))
    undo.lock_operators(None)
    assert locked == ["alice", "carol"]

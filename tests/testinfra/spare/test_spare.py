"""Tests of a spare node, which is kept ready to replace a database node. Until then, it runs no server."""

UNITS = "mariadb mysql cluster-doorbell cluster-backup-source cluster-room"
COLLECT = {
    "running": f"systemctl is-active {UNITS}",
    "at boot": f"systemctl is-enabled {UNITS} 2>/dev/null",
    "listens": "ss -Hlnt | awk '{print $4}' | grep -E ':(3306|4567|9200|9201)$' || true",
}


def test_no_server_runs(observed):
    assert "active" not in observed["running"].stdout.split()
    assert observed["listens"].stdout == ""


def test_no_server_starts_at_boot(observed):
    assert "enabled" not in observed["at boot"].stdout.split()

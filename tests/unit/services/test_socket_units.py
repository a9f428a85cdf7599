"""Test the socket units that the roles write."""

from tests.paths import ROOT


def test_a_socket_that_restarts_with_its_service_has_no_start_limit():
    """Each crash of the service counts as a start of the socket. After five, systemd would give up on both."""
    units = {path.name: path.read_text() for path in ROOT.glob("roles/*/templates/*.socket.j2")}
    tied = [name for name, text in units.items() if "\nPartOf=" in text]
    assert tied
    assert [name for name in tied if "\nStartLimitIntervalSec=0\n" not in units[name]] == []

"""A shell function replaces the fixed `sleep` in the script with which a Galera donor sends its data.

Tests on real nodes cover the full script.
"""

import subprocess

import pytest

from tests.paths import ROOT

TLS = "socat -u stdio openssl-connect:10.0.0.2:4444"
PLAIN = "socat -u stdio TCP:10.0.0.2:4444"


@pytest.mark.parametrize(
    ("command", "seconds", "expected"),
    [
        (f"{TLS},no-sni=1", "10", [f"{TLS},retry=40,interval=0.5,connect-timeout=3,no-sni=1"]),
        (TLS, "0.1", ["slept 0.1", TLS]),
        (PLAIN, "10", ["slept 10", PLAIN]),
    ],
)
def test_the_pause_is_skipped_only_if_socat_retries_instead(tmp_path, command, seconds, expected):
    (tmp_path / "sleep").write_text('#!/bin/sh\necho "slept $1"\n')
    (tmp_path / "sleep").chmod(0o755)
    env = {
        "BASH_ENV": str(ROOT / "roles/galera/templates/state-transfer.bash.j2"),
        "PATH": f"{tmp_path}:/usr/bin:/bin",
    }
    (tmp_path / "donor").write_text('set -ue; REMOTEIP=10.0.0.2 SST_PORT=4444 tcmd=$1; sleep "$2"; echo "$tcmd"')
    args = ["bash", str(tmp_path / "donor"), command, seconds]
    result = subprocess.run(args, env=env, capture_output=True, text=True, check=True)
    assert result.stdout.splitlines() == expected

"""DRBD's fence handler sees a node's state in the words that it knows, on each version of Pacemaker."""

import subprocess
from pathlib import Path

import jinja2
import pytest

from tests.paths import ROOT


@pytest.mark.parametrize(
    ("written", "seen"),
    [
        ('in_ccm="1798924762" crmd="1798924769" expected="member"', ("true", "online")),
        ('in_ccm="0" crmd="0" expected="member"', ("false", "offline")),
        ('in_ccm="1798924762" crmd="0" expected="member"', ("true", "offline")),  # it has yet to be fenced
        ('in_ccm="1798924762" crmd="0" expected="down"', ("false", "offline")),
        ('in_ccm="true" crmd="online" expected="member"', ("true", "online")),
    ],
)
def test_node_states(tmp_path: Path, written: str, seen: tuple[str, str]) -> None:
    environment = jinja2.Environment()  # noqa: S701
    environment.filters["quote"] = str
    template = environment.from_string((ROOT / "roles/drbd/templates/handler.sh.j2").read_text())
    values = {"__drbd_folder": tmp_path, "__drbd_handlers": tmp_path, "drbd_node": {"name": "n1.example.com"}}
    programs = {
        "handler": template.render(values).replace("PATH=", f"PATH={tmp_path}:"),
        "cibadmin": f"#!/bin/sh\necho '<node_state id=\"0\" {written}>'; exit 7",
        "crm-fence-peer.sh": "#!/bin/bash\necho $(uname -n) $DRBD_PEER; cibadmin -Q",
    }
    for name, text in programs.items():
        (tmp_path / name).write_text(text)
        (tmp_path / name).chmod(0o755)
    result = subprocess.run(
        [tmp_path / "handler", "fence-peer", "n2"], capture_output=True, text=True, check=False
    )
    assert result.returncode == 7
    assert result.stdout.startswith(f'n1.example.com n2\n<node_state id="0" in_ccm="{seen[0]}" crmd="{seen[1]}"')

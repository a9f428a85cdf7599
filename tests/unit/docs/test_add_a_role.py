"""The code of the page "Add a service and its role" works when it is applied to a copy of the checkout."""

import re
import sys
from pathlib import Path

from tests.defects.checkout import temporary_checkout
from tests.paths import ROOT

FILE_AND_CODE = re.compile(r"^`(\S+)`:\n\n```(\w+)\n(.*?)^```", re.MULTILINE | re.DOTALL)
PAGE = ROOT / "docs/how-to/add-a-role.md"
EXAMPLE = "tests/conformance/examples/greeter.yml"
CHECKS = f"""set -e
cluster graph {EXAMPLE}
cp {EXAMPLE} tests/golden/inventories
ansible-playbook -i {EXAMPLE} --syntax-check playbooks/greeter.yml
{sys.executable} -m pytest -q tests/unit/contract/test_roles.py tests/unit/conformance -k greeter
"""


def apply_page(folder: Path) -> None:
    """Write the page's files. In a diff, each hunk is one existing line and the lines to add after it."""
    for name, language, code in FILE_AND_CODE.findall(PAGE.read_text()):
        path, text = folder / name, code
        if language == "diff":
            text = path.read_text()
            for hunk in code.split("@@\n"):
                lines = [line[1:] for line in hunk.splitlines(keepends=True)]
                assert text.count(lines[0]) == 1, (name, lines[0])
                text = text.replace(lines[0], "".join(lines))
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)


def test_the_service_of_the_page_keeps_the_contract(tmp_path):
    with temporary_checkout() as checkout:
        apply_page(checkout.folder)
        places = {"XDG_STATE_HOME": str(tmp_path), "XDG_CONFIG_HOME": str(tmp_path)}
        checkout.run(["sh", "-c", CHECKS], places, tmp_path / "log")
    log = (tmp_path / "log").read_text()
    assert "Greeter" in log
    assert re.search(r"^\d+ passed", log, re.MULTILINE), log

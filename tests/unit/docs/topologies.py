"""Make a whole topology of an example, with `extends` and the bases in bases.yml."""

import json
from pathlib import Path
from typing import Any

from ruamel.yaml import YAML

from cluster_cli.commands.reference import EXAMPLES
from cluster_cli.topology.templates import FOLDER
from tests.paths import ROOT
from tests.unit.docs.examples import Example, examples_of

BASES: dict[str, dict[str, Any]] = YAML(typ="safe").load(Path(__file__).with_name("bases.yml"))
DEFAULT = "default"
DESIGN = "# design.yml\n"  # the first line of an example that other examples of its page extend
# What stands for a long value in an example, and a valid value.
PLACEHOLDERS = {
    "SHA512_OF_THE_ARCHIVE": "ab" * 64,
    "AAAAC3...": "AAAAC3NzaC1lZDI1NTE5AAAAI" + "A" * 43,
}


def is_whole(example: Example) -> bool:
    return {"name", "nodes"} <= example.keys and "extends" not in example.keys


def base_names(example: Example) -> tuple[str, str]:
    """Return the keys in bases.yml of an example's page and of its section."""
    page = f"{example.page.parent.name}/{example.page.stem}"
    return page, f"{page}#{example.section}"


def template_text(name: str) -> str:
    """Return the text of a base's `template`. `reference` stands for all examples of the topology's reference."""
    if name == "empty":
        return "network: {subnet: 10.0.0.0/24}"
    if (inventory := ROOT / "inventories" / name / "topology.yml").exists():
        return inventory.read_text()
    if name == "reference":
        return "\n".join(text for section, text in EXAMPLES.items() if section not in ("lab", "extends"))
    return (FOLDER / f"{name}.yml").read_text().replace("{name}", "shop").replace("{net}", "10.0.0")


def bases(example: Example) -> list[str]:
    """Return the texts that an example builds on. Each extends the one before it."""
    siblings = examples_of(example.page)
    if "extends" in example.keys and (
        designs := [other.text for other in siblings if other.text.startswith(DESIGN)]
    ):
        return designs
    entries = [dict(BASES[name]) for name in base_names(example) if name in BASES]
    templates = [template_text(entry.pop("template")) for entry in entries if "template" in entry]
    wholes = [other.text for other in siblings if is_whole(other)]
    first = [*reversed(templates), *wholes, json.dumps(BASES[DEFAULT])][0]
    return [
        first,
        *("".join(f"{key}: {json.dumps(value)}\n" for key, value in entry.items()) for entry in entries),
    ]


def write_topology(example: Example, folder: Path) -> Path:
    """Write an example and its bases into a folder, and return the path of the topology."""
    text, path = example.text, folder / "cluster/topology.yml"
    if text.startswith(DESIGN):
        user = next(other for other in examples_of(example.page) if "extends" in other.keys)
        (folder / "design.yml").write_text(text)
        text = user.text
    elif not is_whole(example):
        link, texts = "", bases(example)
        for number, base in enumerate(texts, 1):
            name = "design.yml" if number == len(texts) else f"base{number}.yml"
            (folder / name).write_text(f"{base}\n{link}")
            link = f"extends: {name}\n"
        missing = {"name": "shop", "extends": "../design.yml"}
        text += "".join(f"{key}: {value}\n" for key, value in missing.items() if key not in example.keys)
    for placeholder, value in PLACEHOLDERS.items():
        text = text.replace(placeholder, value)
    path.parent.mkdir()
    path.write_text(text)
    return path

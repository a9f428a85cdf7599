"""Generate files from the code: the pages under docs/reference, the Grafana dashboards, the lists of stages.

`python -m cluster_cli.commands.reference` writes them. A test fails if they are out of date.
"""

import json
import re
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from cluster_cli.base.paths import PACKAGE
from cluster_cli.commands.reference_verbs import verbs_page
from cluster_cli.render.stages import STAGES
from cluster_cli.services.monitoring.dashboards import DASHBOARDS
from cluster_cli.services.monitoring.dashboards.grafana_json import to_json
from cluster_cli.topology import schema

FOLDER = PACKAGE.parent / "docs" / "reference"
DASHBOARD_FOLDER = PACKAGE.parent / "roles" / "grafana" / "files" / "dashboards"
SITE = PACKAGE.parent / "playbooks" / "site.yml"
FLOW = PACKAGE.parent / "docs" / "explanation" / "flow.md"
FULL = PACKAGE / "templates" / "topologies" / "full.yml"
NOTE = "<!-- Made by `python -m cluster_cli.commands.reference` from the models. Do not edit. -->"
INTRO = """\
One YAML file describes the cluster. `cluster validate` checks it strictly: an unknown key, a wrong type, an
unknown node and an address outside its network are errors. It shows all errors at once, with line and column.
Every command that changes nodes makes the same check first.

For completion and hover text in an editor, start the file with
`{header}` and put
[{file}]({file}) beside it. `<name>` stands for a name you choose, `[]` for the entries of a list.

Names consist of lower-case letters, digits and "-", begin with a letter, and have at most 40 characters.
Durations are numbers with `ms`, `s`, `m`, `h` or `d`, such as `500ms` or `2s`. Sizes are written like `512m` or
`2g`. A "name of a secret" refers to an entry in the encrypted file [secrets.yml](../how-to/secrets.md). The
*control machine* is the machine on which you run `cluster`."""
# These examples together form one valid topology. Sections that are not listed here use the template `full`.
EXAMPLES = {
    "node_defaults": "node_defaults: {site: rack1, ssh: {port: 2222}}",
    "name": "name: shop",
    "provider": "provider: existing",
    "network": "network: {subnet: 10.0.0.0/24}",
    "networks": "networks: {management: {subnet: 10.0.1.0/24}, storage: {subnet: 10.0.3.0/24}}",
    "ssh": "ssh: {user: admin, jump: ops@bastion.example.com}",
    "lab": "lab: {image: registry.example.com/debian:12}",
    "nodes": """\
nodes:
  lb1: {address: 10.0.0.11, site: rack-a}
  lb2: {address: 10.0.0.12, ssh: {port: 2222}}
  web1: {address: 10.0.0.21}
  web2:
    address: 10.0.0.22
    weight: 2
    addresses: {management: 10.0.1.22, storage: 10.0.3.22}
    interfaces:
      bond0: {bond: [eno1, eno2], network: cluster}
      bond0.20: {vlan: 20, link: bond0, network: storage}
    routes: [{to: 172.16.0.0/12, via: 10.0.0.1}]""",
    "system": "system: {timezone: Europe/Athens, packages: [tcpdump], sysctl: {net.core.somaxconn: 4096}}",
    "time": "time: {servers: [lb1, lb2], upstream: [ntp.example.com]}",
    "load_balancers": """\
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips:
      - {address: 10.0.0.100, prefer: lb1}
    frontends:
      shop: {bind: 80, backend: shop}
    backends:
      shop: {nodes: [web1, web2], port: 80, balance: leastconn, sticky: cookie, check: {path: /healthz}}""",
    "web": "web:\n  shop: {nodes: [web1, web2], engine: nginx}",
    "databases": """\
databases:
  main:
    nodes: [web1, lb1, lb2]
    through: edge
    schemas: [shop]
    accounts: {shop: {schemas: [shop]}}""",
    "backup": 'backup: {nodes: [web2], schedule: {full: "Sun 01:00", binlogs: 1m}, keep: {binlogs: 14d}}',
    "monitoring": """\
monitoring:
  nodes: [lb1, lb2]
  retention: 30d
  receivers:
    pager: {webhook: {url: https://pager.example.com/hook, token: pager_token}, severities: [critical]}
    people: {email: {to: ops@example.com, sender: cluster@example.com, server: mail.example.com}}
  thresholds: {disk_percent: 80}
  grafana: {nodes: [lb1]}""",
    "firewall": "firewall: {operators: [10.0.0.0/24, 192.0.2.0/28], open: [{port: 9000, nodes: [web1]}]}",
    "certificates": "certificates: {life: 60d, acme: {directory: https://acme.example.com/directory}}",
    "hardening": 'hardening: {banner: Authorized use only., updates: {start: "03:00", span: 2h}}',
    "access": "access: {life: 8h, operators: {alice: {role: admin}, bob: {role: read-only}}}",
    "audit": "audit: {collectors: [web2]}",
    "logs": """\
logs:
  nodes: [web1, web2]
  keep: 30d
  keep_size: 20g
  ship: {search: {elasticsearch: "https://search.example.com:9200", user: cluster, password: search_password}}""",
    "playbooks": """\
playbooks:
  users: {file: ansible/users.yml, before: web}
  app: {file: ansible/app.yml, after: web, nodes: [web1, web2]}""",
}

Field = dict[str, Any]
Row = tuple[str, str, str, str]


def topology_page() -> str:
    """Return the page on the topology file: every field with its type, default and description, by section."""
    whole = schema.schema()
    parts = ["# The topology file", NOTE, INTRO.format(header=schema.HEADER, file=schema.FILE_NAME)]
    for name, field in whole["properties"].items():
        parts += section(whole, name, field)
    return "\n\n".join(parts) + "\n"


def section(whole: Field, name: str, field: Field) -> Iterator[str]:
    """Yield the parts of a top-level key: its description, an example, its fields."""
    required = " Required." if name in whole["required"] else ""
    yield f"## {name}"
    yield field["description"] + required
    yield f"```yaml\n{EXAMPLES.get(name) or from_template(name)}\n```"
    if name == "node_defaults":
        yield "The fields are those of `nodes.<name>`."
    else:
        yield table(list(rows(whole, name, field, required=bool(required))))


def from_template(name: str) -> str:
    """Return a section of the template `full`, without the comments that introduce the next section."""
    whole = (FULL.read_text(encoding="utf-8") + "\nend:").replace("{net}", "10.0.0")
    match = re.search(rf"^{name}:.*?(?=^\w+:)", whole, re.MULTILINE | re.DOTALL)
    return re.sub(r"(\n(#.*)?)+\Z", "", match[0]) if match else ""


def table(rows: list[Row]) -> str:
    """Return rows as a Markdown table."""
    header = "| Field | Type | Default | Description |\n|---|---|---|---|"
    return "\n".join([header, *("| " + " | ".join(row) + " |" for row in rows)])


def rows(whole: Field, path: str, field: Field, *, required: bool) -> Iterator[Row]:
    """Yield the table row of a field. For a field that has subfields, yield their rows instead."""
    path, inner = inside(whole, path, field)
    if "properties" not in inner:
        default = "required" if required else code(inner.get("default", field.get("default")))
        yield f"`{path}`", cell(type_name(inner)), default, cell(field["description"])
        return
    for name, child in inner["properties"].items():
        yield from rows(whole, f"{path}.{name}", child, required=name in inner.get("required", ()))


def inside(whole: Field, path: str, field: Field) -> tuple[str, Field]:
    """Unwrap maps, lists and optional values, and return the model inside; the field itself if there is none."""
    if "$ref" in field:
        return path, whole["$defs"][field["$ref"].rpartition("/")[2]]
    if "anyOf" in field and {"type": "null"} in field["anyOf"]:
        return inside(whole, path, next(part for part in field["anyOf"] if part != {"type": "null"}))
    if "$ref" in str(values := map_values(field)):
        return inside(whole, f"{path}.<name>", values)
    if "$ref" in str(field.get("items")):
        return inside(whole, f"{path}[]", field["items"])
    return path, field


def map_values(field: Field) -> Field:
    """Return the schema of a map's values; empty if the field is not a map."""
    schemas: list[Field] = list(field.get("patternProperties", {}).values())
    return schemas[0] if schemas else field.get("additionalProperties") or {}


def type_name(field: Field) -> str:
    """Return the type of a field in words."""
    if "enum" in field:
        return " or ".join(code(choice) for choice in field["enum"])
    if "anyOf" in field:
        return " or ".join(type_name(part) for part in field["anyOf"])
    if field.get("type") == "array":
        return f"list of: {type_name(field['items'])}"
    if field.get("type") == "object":
        return f"map to: {type_name(map_values(field))}"
    if "$comment" in field:
        return re.sub("^((a|an|the|usable|valid) )+", "", str(field["$comment"])).partition(" (")[0]
    if field.get("type") == "integer":
        ends = [field[end] for end in ("minimum", "maximum") if end in field]
        return " to ".join(["number", *map(str, ends)]).replace("number to", "number from") if ends else "number"
    names = {
        "boolean": "true or false",
        "number": "number",
        "ipv4": "IPv4 address",
        "ipv6": "IPv6 address",
        "ipv4network": "network, such as 10.0.0.0/24",
        "ipv6network": "IPv6 network",
    }
    return names.get(str(field.get("format") or field.get("type")), "text")


def code(value: Any) -> str:
    """Return a value as written in the file, on one line."""
    plain = isinstance(value, str) and "\n" not in value
    return "" if value is None else f"`{value if plain else json.dumps(value)}`"


def cell(text: str) -> str:
    """Return text, escaped for a cell of a table."""
    return text.replace("|", "\\|").replace("<", "&lt;")


def schema_file() -> str:
    """Return the JSON Schema as committed."""
    return json.dumps(schema.schema(), indent=2, ensure_ascii=False) + "\n"


PAGES: dict[str, Callable[[], str]] = {
    "topology.md": topology_page,
    schema.FILE_NAME: schema_file,
    "verbs.md": verbs_page,
}


def write_all(folder: Path = FOLDER) -> None:
    """Write every page to `folder`."""
    folder.mkdir(parents=True, exist_ok=True)
    for name, page in PAGES.items():
        (folder / name).write_text(page(), encoding="utf-8")


def dashboard_files() -> dict[str, str]:
    """Return every dashboard as JSON for Grafana, by file name."""
    return {f"{each.name}.json": json.dumps(to_json(each), indent=1) + "\n" for each in DASHBOARDS}


def write_dashboards(folder: Path = DASHBOARD_FOLDER) -> None:
    """Write every dashboard to `folder`, and delete those that no longer exist."""
    folder.mkdir(parents=True, exist_ok=True)
    files = dashboard_files()
    for path in folder.glob("*.json"):
        if path.name not in files:
            path.unlink()
    for name, text in files.items():
        (folder / name).write_text(text, encoding="utf-8")


def site_playbook() -> str:
    """Return the playbook that imports the playbooks of all stages."""
    head = "---\n# Generated by `make docs` from cluster_cli/services/__init__.py. Do not edit.\n"
    return head + "\n".join(
        f"- name: {stage.title}\n  ansible.builtin.import_playbook: {stage.playbook}\n" for stage in STAGES
    )


def with_all_stages(page: str) -> str:
    """Return the page with one row per stage in its table, in the order of the stages.

    Existing descriptions are kept. A new row uses the title of the stage as its description.
    """
    known = dict(re.findall(r"^\| `(\w+)` \| (.*) \|\n", page, re.MULTILINE))
    rows = "".join(f"| `{stage.name}` | {known.get(stage.name, stage.title)} |\n" for stage in STAGES)
    return re.sub(r"(?<=\| Stage \| Task \|\n\|---\|---\|\n)(\|.*\n)+", lambda _: rows, page)


if __name__ == "__main__":
    write_all()
    SITE.write_text(site_playbook(), encoding="utf-8")
    FLOW.write_text(with_all_stages(FLOW.read_text(encoding="utf-8")), encoding="utf-8")
    write_dashboards()

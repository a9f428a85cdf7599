"""Fixtures and hooks for the verification of a running cluster.

Each test module verifies one Ansible role, and its directory is named after that role. `cluster verify` and the
molecule scenarios use the same modules. `cluster verify` passes the cluster as `config.cluster_workspace`. Other
callers set the environment variable CLUSTER_TOPOLOGY.

To save time, the slow steps that gather data run before the tests, on all nodes at the same time. A module
declares these steps in two dictionaries:

COLLECT  Maps a name to a "question" for the node. A question is a shell command, a Python program, a query
         from units.py or files.py, or a function that takes the node and returns one of these. All questions
         run as root, in one SSH connection for each node.
ASK      Maps a name to a function that takes the node and runs on the control machine. If several modules
         declare the same function, it runs only once for each node.

The tests read the results of COLLECT from the fixture `observed`, and those of ASK from `asked`.
"""

import os
from collections.abc import Callable, Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

import pytest
import testinfra
from questions import Question, commands, outcomes
from testinfra.host import Host as TestinfraHost

from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.host import Host
from cluster_cli.nodes.collect import UNREACHABLE_CODE, collect_all
from cluster_cli.nodes.ssh import argv
from cluster_cli.render.applications import application_backends
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.database.frontends import WRITE
from cluster_cli.services.database.status import FENCE_FILES, fenced_message
from cluster_cli.topology.databases import Database
from cluster_cli.topology.fields import host_port
from cluster_cli.topology.site_pairs import first_site

HERE = Path(__file__).parent
MAX_WORKERS = 16
Call = tuple[Callable[[Host], object], str]  # a function, and the name of a node
FENCE_QUESTION = (
    "fence/mark"  # name of the question that runs on each database node if a test uses the fixture `fences`
)


def pytest_configure(config: pytest.Config) -> None:
    """Load the cluster to verify."""
    if not hasattr(config, "cluster_workspace"):
        topology = os.environ.get("CLUSTER_TOPOLOGY")
        if not topology:
            raise pytest.UsageError("set CLUSTER_TOPOLOGY to a topology.yml, or use `cluster verify`")
        config.cluster_workspace = Workspace.open(topology)  # type: ignore[attr-defined]
        config.cluster_nodes = None  # type: ignore[attr-defined]
    config.cluster_observed = {}  # type: ignore[attr-defined]
    config.cluster_asked = {}  # type: ignore[attr-defined]


def role_of(path: Path) -> str:
    """Return the role that a module verifies, which is the name of its directory."""
    return path.parent.name


def nodes_of(config: pytest.Config, role: str) -> list[Host]:
    """Return the nodes that have a role and are selected for verification."""
    selected = config.cluster_nodes  # type: ignore[attr-defined]
    hosts = config.cluster_workspace.inventory.group(role)  # type: ignore[attr-defined]
    return [host for host in hosts if selected is None or host.name in selected]


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """Ignore the tests of roles that no node has."""
    if collection_path.parent == HERE and collection_path.is_dir():
        return not nodes_of(config, collection_path.name)
    return None


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    """If a test has the argument `node`, run the test once for every node of the role."""
    if "node" in metafunc.fixturenames:
        hosts = nodes_of(metafunc.config, role_of(metafunc.definition.path))
        metafunc.parametrize("node", hosts, ids=[host.name for host in hosts], scope="session")


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Skip tests of the whole cluster if only some nodes are verified."""
    if config.cluster_nodes is None:  # type: ignore[attr-defined]
        return
    deselected = [item for item in items if "node" not in item.fixturenames]  # type: ignore[attr-defined]
    items[:] = [item for item in items if item not in deselected]
    config.hook.pytest_deselected(items=deselected)


def pytest_collection_finish(session: pytest.Session) -> None:
    """Run the questions of all selected modules, on all nodes at the same time."""
    questions_by_node: dict[str, dict[str, Question]] = {}
    questions: dict[tuple[str, str, str], Call] = {}
    for module in {item.module for item in session.items}:  # type: ignore[attr-defined]
        role = role_of(Path(module.__file__))
        all_nodes = session.config.cluster_nodes is None  # type: ignore[attr-defined]
        skipped = () if all_nodes else getattr(module, "NEED_ALL_NODES", ())
        for host in nodes_of(session.config, role):
            collected = [row for row in getattr(module, "COLLECT", {}).items() if row[0] not in skipped]
            host_questions = {
                f"{role}/{name}": entry(host) if callable(entry) else entry for name, entry in collected
            }
            questions_by_node.setdefault(host.name, {}).update(host_questions)
            for name, question in getattr(module, "ASK", {}).items():
                questions[role, host.name, name] = question, host.name
    if any("fences" in item.fixturenames for item in session.items):  # type: ignore[attr-defined]
        for name, command in fence_commands(session.config).items():
            questions_by_node.setdefault(name, {})[FENCE_QUESTION] = command
    inventory = session.config.cluster_workspace.inventory  # type: ignore[attr-defined]
    with ThreadPoolExecutor(MAX_WORKERS) as pool:
        calls = {call: pool.submit(call[0], inventory.host(call[1])) for call in set(questions.values())}
        results = collect_all(
            (inventory.host(name), commands(host_questions)) for name, host_questions in questions_by_node.items()
        )
        session.config.cluster_observed = {  # type: ignore[attr-defined]
            name: outcomes(questions_by_node[name], rows) for name, rows in results.items()
        }
        session.config.cluster_asked = {  # type: ignore[attr-defined]
            name: calls[call].result() for name, call in questions.items()
        }


def fence_commands(config: pytest.Config) -> dict[str, str]:
    """Return for each database node the command that checks whether the database is fenced (writes blocked)."""
    databases = config.cluster_workspace.topology.databases.values()  # type: ignore[attr-defined]
    return {node: f"test -e {FENCE_FILES[database.engine]}" for database in databases for node in database.nodes}


@pytest.fixture(scope="session")
def databases(pytestconfig: pytest.Config) -> Mapping[str, Database]:
    """Return the databases of the topology."""
    return pytestconfig.cluster_workspace.topology.databases  # type: ignore[attr-defined, no-any-return]


@pytest.fixture(scope="session")
def paired(databases: Mapping[str, Database]) -> set[str]:
    """Return the names of the databases that are one half of a two-site pair.

    Other tests do not require such a database to accept writes, because the tests of the role `sites` check
    which half of a pair is writable.
    """
    return {
        site
        for name, database in databases.items()
        if database.second_site
        for site in (name, database.second_site.of)
    }


@pytest.fixture(scope="session")
def fences(pytestconfig: pytest.Config, databases: Mapping[str, Database]) -> Mapping[str, tuple[str, ...]]:
    """Return the databases whose writes `cluster db fence` has blocked, each with its fenced nodes."""
    results = pytestconfig.cluster_observed  # type: ignore[attr-defined]
    fenced_nodes = {
        name: tuple(
            node
            for node in database.nodes
            if FENCE_QUESTION in results.get(node, {}) and results[node][FENCE_QUESTION].rc == 0
        )
        for name, database in databases.items()
    }
    return {name: nodes for name, nodes in fenced_nodes.items() if nodes}


@pytest.fixture(scope="session")
def shut(pytestconfig: pytest.Config, fences: Mapping[str, object]) -> Mapping[str, str]:
    """Return the frontends and backends that are closed because their database is fenced, each with a message."""
    topology = pytestconfig.cluster_workspace.topology  # type: ignore[attr-defined]
    return {f"{first_site(topology, name)}-{WRITE}": fenced_message(name) for name in fences}


@pytest.fixture(scope="session")
def applications(pytestconfig: pytest.Config) -> frozenset[str]:
    """Return the backends that serve the user's applications. An application might not be installed yet."""
    return application_backends(pytestconfig.cluster_workspace.topology)  # type: ignore[attr-defined]


@pytest.fixture(scope="session")
def inventory(pytestconfig: pytest.Config) -> Inventory:
    """Return the rendered inventory: `.hosts`, `.group(role)`, `.host(name)`."""
    return pytestconfig.cluster_workspace.inventory  # type: ignore[attr-defined, no-any-return]


@pytest.fixture
def observed_on(request: pytest.FixtureRequest):  # noqa: ANN201
    """Return a function that returns the results of this module's COLLECT on a node."""
    return partial(results_on, request)


@pytest.fixture
def observed_on_all(request: pytest.FixtureRequest) -> Callable[[Iterable[str]], list[Mapping[str, Outcome]]]:
    """Return a function like `observed_on` for several nodes. It skips the test unless all are being verified."""

    def results(names: Iterable[str]) -> list[Mapping[str, Outcome]]:
        found = {name: results_on(request, name) for name in names}
        if others := [name for name, rows in found.items() if not rows]:
            pytest.skip(f"it also needs {', '.join(others)}")
        return list(found.values())

    return results


@pytest.fixture
def observed(request: pytest.FixtureRequest, node: Host) -> Mapping[str, Outcome]:
    """Return the results of this module's COLLECT on this node."""
    return results_on(request, node.name)


def results_on(request: pytest.FixtureRequest, name: str) -> Mapping[str, Outcome]:
    """Return the results of a test's module on a node. Fail the test if the node did not answer."""
    results = request.config.cluster_observed.get(name, {})  # type: ignore[attr-defined]
    if results and all(outcome.rc == UNREACHABLE_CODE for outcome in results.values()):
        pytest.fail(f"{name} did not answer the checks: {next(iter(results.values())).stderr}", pytrace=False)
    prefix = f"{role_of(request.path)}/"
    return {key.removeprefix(prefix): value for key, value in results.items() if key.startswith(prefix)}


@pytest.fixture
def asked(request: pytest.FixtureRequest, node: Host) -> Mapping[str, object]:
    """Return the results of this module's ASK functions for this node."""
    role = role_of(request.path)
    results = request.config.cluster_asked  # type: ignore[attr-defined]
    return {
        name: result
        for (row_role, row_node, name), result in results.items()
        if (row_role, row_node) == (role, node.name)
    }


@pytest.fixture
def host(node: Host) -> TestinfraHost:
    """Return the node as a testinfra host that runs commands as root, with Ansible's SSH settings."""
    args = argv(node)
    options = [f"-o {args[i + 1]}" for i, arg in enumerate(args) if arg == "-o"]
    return testinfra.get_host(
        f"ssh://{node.vars['ansible_user']}@{host_port(node.vars['ansible_host'], node.vars['ansible_port'])}",
        sudo=node.vars["ansible_become"],
        ssh_identity_file=node.vars.get("ansible_ssh_private_key_file"),
        ssh_extra_args=" ".join(options),
        controlpersist=0,
    )

"""Check whether this machine can run a lab, for `cluster doctor`."""

from collections.abc import Iterator

from cluster_cli.base.errors import ClusterError
from cluster_cli.platforms import install_hint
from cluster_cli.providers.containers import host
from cluster_cli.providers.containers.engine import Engine
from cluster_cli.providers.containers.engine_differences import DIALECTS, Dialect
from cluster_cli.providers.containers.guests.container import has_kvm, host_obstacle
from cluster_cli.providers.containers.image import NEEDED_GIB
from cluster_cli.providers.interface import Check, Status
from cluster_cli.services import SERVICES

INOTIFY_PER_NODE = 8  # inotify instances; a minimal node was measured to use 7
TYPICAL_NODE_COUNT = 16  # a warning is shown if the inotify limit allows fewer nodes
MIN_OPEN_FILES = 4096


def run_checks(engine_name: str) -> list[Check]:
    """Check whether this machine can run labs with the given engine (podman or docker). Nothing is changed."""
    dialect = DIALECTS[engine_name]
    return [
        *_check_engine(dialect),
        _check_cgroups(),
        _check_limits(),
        _check_forwarding(dialect),
        *_check_inotify(),
        _check_disk(dialect),
        _check_builder(),
        _check_guests(),
        *_check_programs(),
    ]


def _check_engine(dialect: Dialect) -> Iterator[Check]:
    try:
        engine = Engine.detect(dialect.name)
        version = engine.run("version", "--format", "{{.Client.Version}}", timeout=20).strip()
    except ClusterError as error:
        yield Check("engine", "fail", f"{error.what}: {error.why}", error.hint)
        return
    yield Check("engine", "ok", f"{dialect.name} {version}" + (" through sudo" if engine.sudo else ""))
    yield Check("runtime", "ok", f"{engine.runtime} ran a container" if engine.runtime else "chosen by the daemon")


def _check_cgroups() -> Check:
    layout = host.cgroup_layout()
    if layout == "none":
        return Check(
            "cgroups", "fail", "no cgroup is mounted, so systemd cannot run in a node", "mount /sys/fs/cgroup"
        )
    return Check("cgroups", "ok", layout)


def _check_limits() -> Check:
    limits = host.ulimits()
    detail = ", ".join(f"{name} {limit}" for name, limit in limits.items())
    if limits["nofile"] < MIN_OPEN_FILES:
        return Check(
            "ulimits", "warn", f"{detail}: too few open files for a database", "raise the hard limit on open files"
        )
    return Check("ulimits", "ok", detail)


def _check_forwarding(dialect: Dialect) -> Check:
    if host.read_sysctl("net/ipv4/ip_forward") == 1:
        return Check("ip_forward", "ok", "on")
    detail = f"off until {dialect.name} creates its first network; nodes need it to reach package mirrors"
    return Check("ip_forward", "warn", detail, "if a node reaches no mirror: sysctl -w net.ipv4.ip_forward=1")


def _check_inotify() -> Iterator[Check]:
    instances = host.read_sysctl("fs/inotify/max_user_instances")
    if instances is None:
        return
    nodes = instances // INOTIFY_PER_NODE
    detail = f"{instances} instances, enough for about {nodes} nodes"
    hint = "for larger labs: sysctl -w fs.inotify.max_user_instances=1024"
    yield Check(
        "inotify",
        "ok" if nodes >= TYPICAL_NODE_COUNT else "warn",
        detail,
        "" if nodes >= TYPICAL_NODE_COUNT else hint,
    )


def _check_disk(dialect: Dialect) -> Check:
    free = host.free_gib(dialect.storage_dir)
    status: Status = "fail" if free < NEEDED_GIB else "warn" if free < 5 * NEEDED_GIB else "ok"
    hint = "" if status == "ok" else f"free some disk space, for example: {dialect.name} image prune"
    return Check("disk", status, f"{free:.0f} GiB free at {dialect.storage_dir}", hint)


def _check_guests() -> Check:
    if obstacle := host_obstacle():
        return Check("own kernels", "warn", f"no node can have its own kernel: {obstacle.why}", obstacle.hint)
    slow = "no KVM, so such nodes run in user-mode-linux or in QEMU's slow emulation"
    return Check("own kernels", "ok", "such nodes run in QEMU with KVM" if has_kvm() else slow)


def _check_programs() -> Iterator[Check]:
    declared = [program for service in SERVICES for program in service.lab_programs]
    for name, package in {program.name: program.package for program in declared}.items():
        use = f"needed only for a lab with {' or '.join(it.title for it in declared if it.name == name)}"
        hint = install_hint(package) if package else f"install {name}"
        yield Check(name, "ok", use) if host.program_path(name) else Check(name, "warn", f"missing; {use}", hint)


def _check_builder() -> Check:
    if host.program_path("mmdebstrap"):
        return Check("mmdebstrap", "ok", "builds the node image from Debian packages")
    return Check("mmdebstrap", "warn", "missing; needed unless `lab.image` is set", install_hint("mmdebstrap"))

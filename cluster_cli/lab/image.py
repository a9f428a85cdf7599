"""Build the node image once per recipe: from Debian packages, or from an existing image."""

import os
import shlex
import shutil
import signal
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from filelock import FileLock

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.paths import cache_dir
from cluster_cli.lab import host
from cluster_cli.lab.apt_sources import apt_options, host_sources
from cluster_cli.lab.command import last_lines
from cluster_cli.lab.engine import Engine
from cluster_cli.lab.recipe import DPKG_OPTIONS, MARIADB, SUITE, UNIFIED, WITHOUT_DATES, Recipe

LABEL = "io.cluster.image-source"
BUILD_SECONDS = 1200
TIMED_OUT = 124  # used as the exit code of a builder that ran longer than BUILD_SECONDS
NEEDED_GIB = 2.0
Notify = Callable[[str], None]
NOISE = ("tmp", "cleanup", "hook", "automatically", "equal to the host", "signed-by")

NO_REGISTRY = "no such image, or no answer: remove lab.image to build it from Debian packages"
# Text in a builder's output, and what to do about it.
REMEDIES = (
    ("No space left on device", "free some disk space (2 GiB are needed), then run the same command again"),
    ("Could not resolve", "the package mirror has no DNS answer: check /etc/resolv.conf"),
    ("Temporary failure resolving", "the package mirror has no DNS answer: check /etc/resolv.conf"),
    ("Unable to connect", "the package mirror does not answer: check the network and /etc/apt/sources.list*"),
    ("Failed to fetch", "the package mirror does not answer: check the network and /etc/apt/sources.list*"),
    ("NO_PUBKEY", "apt-get install debian-archive-keyring"),
    ("Release file", "the mirror's index is expired or missing: check the clock and /etc/apt/sources.list*"),
    ("pinging container registry", NO_REGISTRY),
    ("registry", NO_REGISTRY),
)


def recipe(base: str | None = None, suite: str = SUITE) -> Recipe:
    """Return the recipe for this host: with its own mirrors, or with an existing base image."""
    if base:
        return Recipe(base=base)
    options = apt_options() | (WITHOUT_DATES if suite in UNIFIED else {})
    return Recipe(suite=suite, sources=tuple(host_sources(suite)), apt_options=options)


def with_mariadb(plain: Recipe) -> Recipe:
    """Return the recipe of the same image with MariaDB."""
    return replace(plain, packages=(*plain.packages, *MARIADB))


def ensure_image(engine: Engine, wanted: Recipe, notify: Notify) -> str:
    """Return the name of the image for a recipe. Build it if it is missing, and remove older ones.

    Raises ClusterError with a hint, for example if the disk is full or the mirror is unreachable.
    """
    if engine.has_image(wanted.reference):
        return wanted.reference
    with FileLock(cache_dir() / f"image-{engine.name}.lock"):  # concurrent labs build the image only once
        if not engine.has_image(wanted.reference):
            _check_disk(engine)
            notify(f"building the node image from {wanted.source} (once, about a minute)")
            (_build_on_stock if wanted.base else _build_from_packages)(engine, wanted, notify)
            prune(engine, wanted)
    return wanted.reference


def prune(engine: Engine, keep: Recipe) -> None:
    """Remove older images of the same kind, unless a container uses them."""
    images = engine.run(
        "images", "--filter", f"label={LABEL}={keep.kind}", "--format", "{{.Repository}}:{{.Tag}}"
    ).split()
    for reference in set(images) - {keep.reference}:
        engine.attempt("rmi", reference)


def mmdebstrap_command(wanted: Recipe, target: Path) -> list[str]:
    """Return the mmdebstrap command for the root file system. It keeps apt's index and cache for the nodes."""
    return [
        "mmdebstrap",
        "--variant=minbase",
        "--include=" + ",".join(wanted.packages),
        *(f"--dpkgopt={option}" for option in DPKG_OPTIONS),
        *(f'--aptopt={key} "{value}"' for key, value in sorted(wanted.apt_options.items())),
        '--aptopt=Acquire::Languages "none"',
        "--skip=cleanup/apt",
        f'--customize-hook=chroot "$1" sh -c {shlex.quote(wanted.finish)}',
        wanted.suite,
        str(target),
        *wanted.sources,
    ]


def _build_from_packages(engine: Engine, wanted: Recipe, notify: Notify) -> None:
    """Create a root file system from packages with mmdebstrap, and import it."""
    if not shutil.which("mmdebstrap"):
        raise ClusterError(
            "mmdebstrap is not installed",
            where="the node image",
            why="the image is built from Debian packages, because the topology has no lab.image",
            hint="apt-get install mmdebstrap, or: make setup, or use an existing image: lab: {image: debian:12}",
        )
    with tempfile.TemporaryDirectory(dir=cache_dir()) as scratch:
        rootfs = Path(scratch) / "rootfs.tar"
        _stream([*engine.sudo, *mmdebstrap_command(wanted, rootfs)], notify)
        notify("importing the image")
        changes = ['CMD ["/sbin/init"]', f"LABEL {LABEL}={wanted.kind}", *engine.dialect.import_changes]
        flags = [word for change in changes for word in ("--change", change)]
        _stream(engine.argv("import", *flags, str(rootfs), wanted.reference), notify)


def _build_on_stock(engine: Engine, wanted: Recipe, notify: Notify) -> None:
    """Pull an existing image, and add a layer with the required packages."""
    with tempfile.TemporaryDirectory(dir=cache_dir()) as scratch:
        for name, text in (
            ("Containerfile", wanted.containerfile),
            ("finish", wanted.finish),
            ("options", "\n".join(DPKG_OPTIONS) + "\n"),
        ):
            (Path(scratch) / name).write_text(text)
        label, file = f"{LABEL}={wanted.kind}", f"{scratch}/Containerfile"
        limits = [f"--ulimit={name}={limit}:{limit}" for name, limit in host.ulimits().items()]
        names = ["--label", label, "--tag", wanted.reference, "--file", file]
        _stream(engine.argv("build", *limits, *names, scratch), notify)


def _stream(argv: Sequence[str], notify: Notify) -> None:
    """Run a builder, and pass its progress to `notify`. Raises ClusterError with its last lines and a hint."""
    output: list[str] = []
    deadline = time.monotonic() + BUILD_SECONDS
    with subprocess.Popen(
        argv,
        process_group=0,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        errors="replace",
    ) as builder:
        timer = threading.Timer(BUILD_SECONDS, _stop, [builder])
        try:
            timer.start()
            for line in builder.stdout or ():
                output.append(line)
                if progress := progress_line(line):
                    notify(progress)
            builder.wait()
        except BaseException:
            _stop(builder)  # Ctrl-C does not reach its process group
            builder.communicate()  # the builder removes its mounts first
            raise
        finally:
            timer.cancel()
    if builder.returncode:
        raise build_failed(TIMED_OUT if time.monotonic() >= deadline else builder.returncode, "".join(output))


def _stop(builder: subprocess.Popen[str]) -> None:
    """Send SIGTERM to a builder and its child processes."""
    with suppress(ProcessLookupError, PermissionError):  # it has exited, or it runs under sudo
        os.killpg(builder.pid, signal.SIGTERM)


def progress_line(line: str) -> str:
    """Return a line of a builder's output as progress; "" for unimportant lines."""
    for start in ("I: ", "STEP "):
        if line.startswith(start) and not any(noise in line for noise in NOISE):
            return line.removeprefix("I: ").strip().rstrip(".")[:100]
    return ""


def build_failed(code: int, output: str) -> ClusterError:
    """Return the error for a failed builder, from its exit code and its whole output."""
    error_lines = [line for line in output.splitlines() if line.startswith(("E:", "W:", "Error", "Err:"))]
    timeout = f"not finished after {BUILD_SECONDS} s" if code == TIMED_OUT else ""
    remedy = next((remedy for text, remedy in REMEDIES if text in output), "run the same command again")
    why = timeout or last_lines("\n".join(error_lines)) or last_lines(output) or f"exit code {code}"
    return ClusterError("the node image could not be built", where="the node image", why=why, hint=remedy)


def _check_disk(engine: Engine) -> None:
    """Raise ClusterError if there is not enough disk space for the image."""
    for place in (engine.dialect.storage, str(cache_dir())):
        if (free := host.free_gib(place)) < NEEDED_GIB:
            raise ClusterError(
                "not enough disk space for the node image",
                where=place,
                why=f"{free:.1f} GiB free, {NEEDED_GIB:.0f} GiB needed",
                hint="free some disk space, for example unused images: " + engine.name + " image prune",
            )

"""Build the image of guests: a node image with hypervisors, kernels and the programs in the folder `files`."""

import hashlib
from collections.abc import Callable
from pathlib import Path

from filelock import FileLock

from cluster_cli.base.paths import cache_dir
from cluster_cli.platforms.record import Platform
from cluster_cli.providers.containers import host
from cluster_cli.providers.containers.engine import Engine
from cluster_cli.providers.containers.guests.guest import HOME
from cluster_cli.providers.containers.image import LABEL, _check_disk, _run_builder

FILES = Path(__file__).with_name("files")
PROGRAMS = ("agent.py", "init.sh", "start.py")
# Many nodes with their own kernel need these, and an installation there takes minutes without KVM.
ROLE_PACKAGES = (
    *("audit/kernel", "hardening/apparmor"),
    *("corosync", "corosync/device", "fencing/agent:ipmilan", "pacemaker"),
    *("certificates", "ipsec"),
)
CONTAINERFILE = """FROM {node_image}
COPY install.sh /run/install.sh
RUN sh /run/install.sh {packages} && systemctl disable auditd corosync corosync-qdevice pacemaker strongswan
COPY {programs} {home}/
RUN chmod 755 {home}/init.sh && systemctl mask e2scrub_reap.service logd.service
"""


def containerfile(node_image: str, platform: Platform) -> str:
    """Return the Containerfile. It reads the folder FILES."""
    of_roles = (package for name in ROLE_PACKAGES for package in platform.package_names(name))
    packages = " ".join((*platform.image.guest_packages, *of_roles))
    return CONTAINERFILE.format(node_image=node_image, packages=packages, programs=" ".join(PROGRAMS), home=HOME)


def ensure_image(engine: Engine, node_image: str, platform: Platform, notify: Callable[[str], None]) -> str:
    """Return the name of the guests' image for a node image. If it is missing, build it and remove older ones."""
    text, label = containerfile(node_image, platform), f"{LABEL}=guest-{platform.release}"
    inputs = [text, *((FILES / name).read_text() for name in ("install.sh", *PROGRAMS))]
    repository = f"localhost/cluster-guest-{node_image.rpartition(':')[2]}"
    reference = f"{repository}:{hashlib.sha256(repr(inputs).encode()).hexdigest()[:12]}"
    with FileLock(cache_dir() / f"guest-image-{engine.name}.lock"):
        if engine.has_image(reference):
            return reference
        _check_disk(engine)
        notify("adding kernels and hypervisors to the node image (needed once, takes a few minutes)")
        file = cache_dir() / f"guest-image-{engine.name}.Containerfile"
        file.write_text(text)
        limits = [f"--ulimit={name}={limit}:{limit}" for name, limit in host.ulimits().items()]
        flags = ["--label", label, "--tag", reference, "--file", str(file)]
        _run_builder(engine.argv("build", *limits, *flags, str(FILES)), notify)
        listing = engine.run("images", "--filter", f"label={label}", "--format", "{{.Repository}}:{{.Tag}}")
        for older in {name for name in listing.split() if name.startswith(f"{repository}:")} - {reference}:
            engine.run_unchecked("rmi", older)  # fails if a container uses it
    return reference

"""Fill a cached directory with programs and images, laid out as a user's `sources` are.

The programs are conda-forge's builds. etcd and the libraries in the images are Debian's.
"""

import hashlib
import platform
import shutil
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path

from filelock import FileLock

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.paths import cache_dir
from cluster_cli.contract.software import Pin
from cluster_cli.control.kubernetes.lab_images import Image, write_archive, write_layer
from cluster_cli.platforms import install_hint
from cluster_cli.providers.lab_packages import MICROMAMBA_HINT, fetch_debian, fetch_packages
from cluster_cli.services.kubernetes import lab

FORMAT = 1  # increase it if the content of the directory changes
SUITE, LIBRARIES = "trixie", "usr/lib/x86_64-linux-gnu"
CONTROL_PLANE = ("kube-apiserver", "kube-controller-manager", "kube-scheduler")
BASE_FILES = (
    *(f"{LIBRARIES}/*.so*", f"{LIBRARIES}/xtables/*"),
    *("usr/sbin/nft", "usr/sbin/xtables-nft-multi", "usr/bin/busybox", "usr/bin/catatonit"),
)
APPLETS = ("sh", "cat", "echo", "hostname", "httpd", "ls", "mkdir", "nslookup", "sleep", "wget")


def ensure_software(version: str, notify: Callable[[str], None]) -> Path:
    """Return the directory, after adding a version of Kubernetes if it is missing. Raises ClusterError."""
    folder = cache_dir() / f"kubernetes-lab-{FORMAT}"
    with FileLock(f"{folder}.lock"):
        if not folder.exists():
            notify("building the lab's images (needed once, takes about a minute)")
            fill(folder, build_common)
        if not (folder / f"v{version}").exists():
            notify(f"building the lab's images of Kubernetes {version} (needed once)")
            fill(folder / f"v{version}", lambda target, work: build_version(version, folder, target, work))
    return folder


def fill(folder: Path, build: Callable[[Path, Path], None]) -> None:
    """Create a directory completely or not at all. `build` gets its future content and a place to work in."""
    if platform.machine() != "x86_64":
        raise ClusterError("a lab with Kubernetes needs an x86_64 processor", hint="name your own `sources`")
    for program, hint in (("micromamba", MICROMAMBA_HINT), ("mmdebstrap", install_hint("mmdebstrap"))):
        if not shutil.which(program):
            raise ClusterError(f"{program} is not installed", where="this machine", hint=hint)
    with tempfile.TemporaryDirectory(dir=cache_dir()) as work:
        (target := Path(work) / "target").mkdir()
        build(target, Path(work))
        target.rename(folder)


def fetch_programs(pins: Sequence[Pin], work: Path) -> Path:
    """Return a directory with the programs of these packages. Raises ClusterError if a checksum differs."""
    return fetch_packages(pins, work) / "bin"


def with_checksum(program: Path, target: Path) -> None:
    """Copy a program, and write its checksum beside it."""
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy(program, target)
    Path(f"{target}.sha256").write_text(hashlib.sha256(target.read_bytes()).hexdigest())


def image_of(program: Path, tag: str, base: Path, work: Path) -> Image:
    """Return an image with one program, after which it is named."""
    layer = write_layer(work / f"{program.name}.layer", {f"usr/local/bin/{program.name}": program})
    return Image(f"{lab.REPOSITORY}/{program.name}:{tag}", [base, layer], [program.name])


def build_common(target: Path, work: Path) -> None:
    """Write what all versions share: the base layer, helm, and the images that are not Kubernetes itself."""
    root, programs = fetch_debian(SUITE, "kubernetes/lab_images", work), fetch_programs(lab.COMMON_PINS, work)
    files: dict[str, Path | str] = {
        str(path.relative_to(root)): str(path.readlink()) if path.is_symlink() else path
        for pattern in BASE_FILES
        for path in root.glob(pattern)
    }
    tools = (
        f"usr/sbin/{family}{part}" for family in ("iptables", "ip6tables") for part in ("", "-save", "-restore")
    )
    files |= dict.fromkeys(tools, "xtables-nft-multi")
    files |= {f"usr/bin/{name}": "busybox" for name in APPLETS}
    files |= {"bin": "usr/bin", "lib": "usr/lib", "lib64": LIBRARIES}
    base = write_layer(target / "base.layer", files)
    pause = (Image(f"{lab.REPOSITORY}/pause:{tag}", [base], ["catatonit", "-P"]) for tag in lab.PAUSE_TAGS)
    dns = image_of(programs / "coredns", lab.DNS_TAG, base, work)
    write_archive(target / "common.tar", [*pause, Image(lab.CHECK_IMAGE, [base]), dns])
    write_archive(target / "ingress/traefik.tar", [image_of(programs / "traefik", lab.INGRESS_TAG, base, work)])
    write_archive(target / "control-plane/etcd.tar", [image_of(root / "usr/bin/etcd", lab.ETCD_TAG, base, work)])
    with_checksum(programs / "helm", target / "helm")


def build_version(version: str, common: Path, target: Path, work: Path) -> None:
    """Write the programs and images of one version."""
    programs, base = fetch_programs(lab.PINS[version], work), common / "base.layer"
    for name in ("kubeadm", "kubelet", "kubectl"):
        with_checksum(programs / name, target / "bin/linux/amd64" / name)
    proxy, *servers = (
        image_of(programs / name, f"v{version}", base, work) for name in ("kube-proxy", *CONTROL_PLANE)
    )
    write_archive(target / "kube-proxy.tar", [proxy])
    write_archive(target / "control-plane/servers.tar", servers)

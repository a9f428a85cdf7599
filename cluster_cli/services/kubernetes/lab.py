"""The software that a lab builds for itself: conda-forge's packages, and the names of the images."""

from cluster_cli.contract.software import Pin


def pins(version: str, build: str, *checksums: str) -> tuple[Pin, ...]:
    """Return the packages of a version of Kubernetes."""
    names = ("kubernetes-server", "kubernetes-node", "kubernetes-client")
    return tuple(Pin(name, version, build, checksum) for name, checksum in zip(names, checksums, strict=True))


PINS = {
    "1.33.4": pins(
        "1.33.4",
        "hc050d84_0",
        "a961963d4f91b4763933e3ca79fe67572a9a3a3826b1dfea4e159d0aca2f4cb9",
        "9b18045f00f969cfd1691a7744bdd536e531c80b01178b73fadfc3fc181cb8aa",
        "70e226ee1a834aa3d9d7010cdeebc5f51f52b0c370fb34e62a8ff1c8b4af32a1",
    ),
    "1.34.3": pins(
        "1.34.3",
        "h6950dcc_0",
        "631a0431adb3dde7c9599b4dc0f8b8b2c53d2c7bb3b1dc558f66adef0024c907",
        "d1f62e267993e810823d9feecd9937b0295115d285a703e345630a9df4131c16",
        "1d64241b9bc5bd6513094543b98e19ce80918b9df392cee6e001aebaafadcc8e",
    ),
}
COMMON_PINS = (
    Pin("coredns", "1.8.4", "ha8f183a_0", "c08a38880c25d4e5ac2be81f308530d3be55a25b7ee6cbeea67552a449273c7e"),
    Pin("traefik", "3.7.1", "h1266ff2_0", "3b807f754028a8c3df7e3f3abc88c441b33dc6d85601ec14faaca91b106a448a"),
    Pin(
        "kubernetes-helm",
        "4.2.0",
        "h519d9b9_0",
        "3ffe57d53a8e727ac8c896efad0c2cd334bda2aa9d79332a0b63beccbbff693b",
    ),
)
REPOSITORY = "localhost/k8s"
ETCD_TAG, DNS_TAG, INGRESS_TAG, PAUSE_TAGS = "3.5.16-0", "v1.8.4", "v3.7.1", ("3.10", "3.10.1")
CHECK_IMAGE, INGRESS_IMAGE = f"{REPOSITORY}/busybox:lab", f"{REPOSITORY}/traefik:{INGRESS_TAG}"

"""Decide which steps between versions are safe. The control machine uses this module, too."""

import re

# The step from etcd 3.5 to 3.6 can revive removed members unless it starts from here (etcd's issue 20793).
SAFE_ETCD = (3, 5, 26)
FIRST_WITH_ETCD_36 = (1, 34)


def numbers(version: str) -> tuple[int, ...]:
    """Return the major, minor and patch number of a version or of an image's tag."""
    return tuple(map(int, re.findall(r"\d+", version)[:3]))


def kubernetes_obstacle(old: str, new: str) -> str:
    """Return why a node cannot go from one version of Kubernetes to another; empty if it can."""
    major, minor = numbers(old)[:2]
    if numbers(new) < numbers(old):
        return f"Kubernetes cannot go back from {old} to {new}"
    if numbers(new)[:2] > (major, minor + 1):
        return f"Kubernetes cannot skip a minor version; upgrade to {major}.{minor + 1} first"
    return ""


def default_etcd(kubernetes: str) -> str:
    """Return the minor version of etcd that kubeadm chooses."""
    return "3.6" if numbers(kubernetes)[:2] >= FIRST_WITH_ETCD_36 else "3.5"


def etcd_obstacle(old: str, new: str) -> str:
    """Return why a member cannot go from one version of etcd to another; empty if it can."""
    before, after = numbers(old), numbers(new)[:2]
    if after < before[:2]:
        return f"etcd cannot go back from {old} to {new}"
    if after > (before[0], before[1] + 1):
        return f"etcd cannot skip a minor version between {old} and {new}"
    if after > before[:2] and before < SAFE_ETCD:
        safe = ".".join(map(str, SAFE_ETCD))
        return f"the step of etcd from {old} to {new} is unsafe, and must start from {safe} or later"
    return ""

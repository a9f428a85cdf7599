"""Facts about the host of a lab: its cgroup layout, resource limits and free disk space."""

import pytest

from cluster_cli.providers.containers.host import NODE_LIMIT, cgroup_layout, free_gib, ulimits

V1 = "cgroup /sys/fs/cgroup/cpu cgroup rw,cpu 0 0"
V2 = "cgroup2 /sys/fs/cgroup cgroup2 rw 0 0"
UNIFIED = "cgroup2 /sys/fs/cgroup/unified cgroup2 rw 0 0"


@pytest.mark.parametrize(
    ("mounts", "layout"),
    [
        (V1, "v1"),
        (V2, "v2"),
        (f"{V1}\n{UNIFIED}", "hybrid"),
        ("proc /proc proc rw 0 0", "none"),
        ("odd", "none"),
    ],
)
def test_the_cgroup_layout_is_detected_from_the_mounts(mounts, layout):
    assert cgroup_layout(mounts) == layout


def test_limits_of_nodes_are_within_those_of_the_host():
    assert ulimits(20000, 90000) == {"nofile": 20000, "nproc": NODE_LIMIT}


def test_an_unlimited_host_gives_the_default_limits():
    assert ulimits(-1, -1) == {"nofile": NODE_LIMIT, "nproc": NODE_LIMIT}


def test_free_disk_space_is_found_even_if_the_directory_does_not_exist(tmp_path):
    assert free_gib(str(tmp_path / "not" / "yet")) > 0

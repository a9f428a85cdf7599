"""Tests for the files that make a load balancer reload when they change."""

import pytest
import yaml

from tests.paths import ROOT


@pytest.mark.parametrize("role", ["haproxy", "nginx"])
def test_a_new_ca_certificate_of_a_backend_causes_a_reload(role: str) -> None:
    """A change in the directory with the CA certificates reloads the load balancer.

    This is needed because haproxy and nginx read CA certificates only when they load their configuration.
    """
    (task,) = yaml.safe_load((ROOT / f"roles/{role}/tasks/service.yml").read_text(encoding="utf-8"))
    assert f"__{role}_ca_directory" in task["cluster.core.service_config"]["config"]

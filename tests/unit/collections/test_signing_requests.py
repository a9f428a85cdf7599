"""The module that creates private keys and signing requests on a node."""

from pathlib import Path

from cluster_cli.base.certificates import derive_public_key, is_key_of, read_chain
from cluster_cli.collections.ansible_collections.cluster.core.plugins.modules import signing_requests
from cluster_cli.security.certificates.authority import new_issuing_ca, new_root_ca, sign
from tests.unit.security.certificates.test_authority import NOW, SCOPE, TERMS


def test_the_authority_signs_the_request_for_a_new_private_key(tmp_path: Path) -> None:
    """A leftover key from an interrupted run is replaced. Only root can read the new key."""
    path = tmp_path / "cluster-edge.key"
    path.write_text("remains of an interrupted run")
    path.chmod(0o644)
    request = signing_requests.create_request(str(path))
    chain = sign(new_issuing_ca(new_root_ca("shop", NOW), "shop", SCOPE, NOW), request, TERMS, NOW)
    assert is_key_of(derive_public_key(path.read_text()), read_chain(chain)[0])
    assert path.stat().st_mode & 0o777 == 0o600

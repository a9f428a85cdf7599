#!/usr/bin/python
"""Create private keys on the node, and a certificate signing request for each."""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import umask

DOCUMENTATION = r"""
module: signing_requests
short_description: Create private keys and certificate signing requests on the node
description:
  - Creates a new private key (ECDSA P-256, PKCS 8) for each name and writes it to C(/run/cluster-NAME.key).
    That file is in memory, and only root can read it.
  - Returns a signing request for each key. The private keys do not leave the node.
  - The action plugin of M(cluster.core.certificates) signs the requests. The module C(certificates) then
    installs the keys.
  - In check mode, no key is created and no request is returned.
options:
  names:
    description: Names of the certificates.
    type: list
    elements: str
    required: true
requirements:
  - python3-cryptography on the node, which role C(certificates) installs.
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Create a key and a signing request for a load balancer
  cluster.core.signing_requests:
    names: [edge-secure]
"""

RETURN = r"""
requests:
  description: The signing request of each name, as PEM.
  type: dict
  returned: always
"""

KEY_PATH = "/run/cluster-%s.key"  # where the module `certificates` expects a new key


def write_key(path: str, text: bytes) -> None:
    """Write a new file that only root can read. A file from an interrupted run is replaced."""
    if os.path.lexists(path):
        os.unlink(path)
    with os.fdopen(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as file:
        file.write(text)


def create_request(path: str) -> str:
    """Create a private key at this path and return a signing request for it.

    The request has an empty subject, because the certificate authority uses only the public key in the request.
    """
    from cryptography import x509
    from cryptography.hazmat.primitives.asymmetric import ec
    from cryptography.hazmat.primitives.hashes import SHA256
    from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

    key = ec.generate_private_key(ec.SECP256R1())
    write_key(path, key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()))
    request = x509.CertificateSigningRequestBuilder().subject_name(x509.Name([])).sign(key, SHA256())
    return request.public_bytes(Encoding.PEM).decode()


def main() -> None:
    umask.reset()
    module = AnsibleModule(
        argument_spec={"names": {"type": "list", "elements": "str", "required": True}}, supports_check_mode=True
    )
    if module.check_mode:
        module.exit_json(changed=True, requests={})
    try:
        requests = {name: create_request(KEY_PATH % name) for name in module.params["names"]}
    except ImportError as error:
        module.fail_json(msg=f"the package python3-cryptography is not installed on this node: {error}")
    module.exit_json(changed=True, requests=requests)


if __name__ == "__main__":
    main()

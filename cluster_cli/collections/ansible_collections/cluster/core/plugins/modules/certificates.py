#!/usr/bin/python
"""Read the certificates of a node, and install new ones."""

import grp
import os
import stat
from collections.abc import Mapping
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import folders, ledger, successors, umask

DOCUMENTATION = r"""
module: certificates
short_description: Install the certificates that the services of a node need
description:
  - Reads the installed certificates. The control machine decides which of them have to be replaced.
  - For each new certificate, M(cluster.core.signing_requests) creates a private key and a signing request on the
    node. The control machine signs the request. The private key does not leave the node.
  - Stores the successors of each certificate, which the node installs later by itself.
  - Checks that every certificate matches its key before any file is replaced.
  - In check mode nothing is created. The result lists the certificates that would be issued, with reason and
    expiry date.
options:
  wanted:
    description: The certificates of the node's services.
    type: list
    elements: dict
    required: true
    suboptions:
      name: {description: 'Directory name below C(/etc/cluster/certificates).', type: str, required: true}
      names: {description: DNS names in the certificate., type: list, elements: str, default: []}
      addresses: {description: IP addresses in the certificate., type: list, elements: str, default: []}
      usage: {description: Extended key usage., type: str, choices: [server, client, both], default: server}
      group: {description: Group that may read the private key., type: str, default: root}
      combined: {description: 'Also write the chain and the key to a single file.', type: bool, default: false}
      source:
        description: Whether the certificate comes from the cluster's authority, from files, or from ACME.
        type: str
        choices: [authority, files, acme]
        default: authority
      certificate: {description: 'With C(source=files), path of the certificate chain.', type: path}
      key: {description: 'With C(source=files), path of the private key.', type: path}
      renew: {description: Renew the certificate even if it is still valid., type: bool, default: false}
  scope:
    description: Names and networks for which the authority of the cluster may issue certificates.
    type: dict
    required: true
    suboptions:
      names: {description: DNS names and their subdomains., type: list, elements: str, required: true}
      networks: {description: Networks in CIDR form., type: list, elements: str, required: true}
  life_seconds: {description: Validity of new certificates in seconds., type: int, required: true}
  unattended_seconds: {description: How far ahead successors are signed., type: int, default: 0}
  look: {description: Only read the certificates. Set by the action plugin., type: bool, default: false}
  install:
    description: Certificates to install. Set by the action plugin.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: Name of the directory of the certificate., type: str, required: true}
      certificate: {description: 'The certificate chain as PEM, or empty to keep it.', type: str, required: true}
      successors: {description: 'Their chains, by the Unix time of first use.', type: dict, default: {}}
      until: {description: The Unix time at which the last successor expires., type: int, default: 0}
      key: {description: 'The private key, if it was not created on the node.', type: str}
  authority: {description: The certificate of the authority. Set by the action plugin., type: str, default: ''}
notes:
  - The action plugin takes the name of the cluster and the path of its secrets from the host variables
    C(cluster_name) and C(cluster_secrets).
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Install the certificate of a load balancer
  cluster.core.certificates:
    wanted:
      - {name: edge-secure, names: [shop.internal], addresses: [10.0.0.100], combined: true}
    scope: {names: [shop.internal], networks: [10.0.0.0/24]}
    life_seconds: 7776000
"""

# The action plugin returns these values.
RETURN = r"""
issued:
  description: The certificates that were issued, or would be in check mode, with the reason.
  type: dict
  returned: always
"""

FOLDER = "/etc/cluster/certificates"
AUTHORITY = os.path.join(FOLDER, "ca.pem")
FRESH_KEY = "/run/cluster-%s.key"  # written by the module `signing_requests`; /run is in memory
# `scope`, `life_seconds` and most of the options below are read only by the action plugin.
OPTIONS = {
    "name": {"type": "str", "required": True},
    "names": {"type": "list", "elements": "str", "default": []},
    "addresses": {"type": "list", "elements": "str", "default": []},
    "usage": {"type": "str", "choices": ["server", "client", "both"], "default": "server"},
    "group": {"type": "str", "default": "root"},
    "combined": {"type": "bool", "default": False},
    "source": {"type": "str", "choices": ["authority", "files", "acme"], "default": "authority"},
    "certificate": {"type": "path"},
    "key": {"type": "path", "no_log": False},
    "renew": {"type": "bool", "default": False},
}
SCOPE = {
    "names": {"type": "list", "elements": "str", "required": True},
    "networks": {"type": "list", "elements": "str", "required": True},
}
INSTALL = {
    "name": {"type": "str", "required": True},
    "certificate": {"type": "str", "required": True},
    "key": {"type": "str", "no_log": True},
    "successors": {"type": "dict", "default": {}},
    "until": {"type": "int", "default": 0},
}


def read(path: str) -> str:
    """Return the text of a file, or an empty string if it does not exist."""
    try:
        with open(path, encoding="utf-8", errors="replace") as handle:
            return handle.read()
    except FileNotFoundError:
        return ""


def public_key_of(private_key: str) -> str:
    """Return the public key of a private key as PEM; empty if the key or python3-cryptography is missing."""
    try:
        from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat, load_pem_private_key

        key = load_pem_private_key(private_key.encode(), password=None)
    except (ImportError, ValueError, TypeError):
        return ""
    return key.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo).decode()


def certificate_public_key(certificate: str) -> str:
    """Return the public key of the first certificate in a chain as PEM."""
    from cryptography import x509
    from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

    public = x509.load_pem_x509_certificate(certificate.encode()).public_key()
    return public.public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo).decode()


def group_id(module: AnsibleModule, name: str) -> int:
    """Return the ID of a group. Fail if it does not exist."""
    try:
        return grp.getgrnam(name).gr_gid
    except KeyError:
        return module.fail_json(
            msg=f"group {name} does not exist on this node. Is the package of its service installed?"
        )


def key_file_mode(item: Mapping[str, Any]) -> int:
    """Return the mode of the files that contain the private key."""
    return 0o600 if item["group"] == "root" else 0o640


def has_correct_permissions(item: Mapping[str, Any], path: str) -> bool:
    """Return whether a file with a private key has the right owner, group and mode."""
    try:
        info = os.stat(path)
        group = grp.getgrnam(item["group"]).gr_gid
    except (FileNotFoundError, KeyError):
        return False
    return (stat.S_IMODE(info.st_mode), info.st_uid, info.st_gid) == (key_file_mode(item), 0, group)


def installed_state(item: Mapping[str, Any]) -> dict[str, Any]:
    """Return the installed certificate, the public key of key.pem, and whether the key files are correct."""
    folder = os.path.join(FOLDER, item["name"])
    certificate, key = (read(os.path.join(folder, name)) for name in ("cert.pem", "key.pem"))
    combined = os.path.join(folder, "combined.pem")
    key_files = ["key.pem"] + (["combined.pem"] if item["combined"] else [])
    return {
        "certificate": certificate,
        "public": public_key_of(key),
        "successors": successors.following(item["name"], certificate),
        "is_ordered": successors.is_ordered(item["name"], certificate),
        "access_is_right": all(has_correct_permissions(item, os.path.join(folder, name)) for name in key_files),
        "combined_is_current": read(combined) == (certificate + key if item["combined"] else ""),
    }


def write_temp_file(path: str, text: str, mode: int, group: int) -> str:
    """Write a file with its final owner and mode under a temporary name, and return that name."""
    handle = os.open(path + ".new", os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_NOFOLLOW, 0o600)
    with os.fdopen(handle, "w", encoding="utf-8") as file:
        os.fchown(handle, 0, group)
        os.fchmod(handle, mode)
        file.write(text)
        file.flush()
        os.fsync(handle)
    return path + ".new"


def matching_key(module: AnsibleModule, name: str, certificate: str, key: str = "") -> str:
    """Return the private key of a new certificate. Fail if the certificate does not match the key."""
    key = key or read(FRESH_KEY % name)
    if public_key_of(key) != certificate_public_key(certificate):
        module.fail_json(msg=f"no certificate was changed: certificate {name} does not belong to its key")
    return key


def successor_texts(module: AnsibleModule, entry: Mapping[str, Any]) -> dict[str, str]:
    """Return the key and the chain of each successor of a certificate, by the time of its first use."""
    chains = entry["successors"].items()
    return {start: matching_key(module, f"{entry['name']}@{start}", chain) + chain for start, chain in chains}


def install_all(module: AnsibleModule, wanted: Mapping[str, Any]) -> None:
    """Install the new certificates and successors. Check all of them before any file is replaced."""
    entries = {entry["name"]: entry for entry in module.params["install"]}
    new = {name: entry for name, entry in entries.items() if entry["certificate"]}
    keys = {name: matching_key(module, name, entry["certificate"], entry["key"]) for name, entry in new.items()}
    groups = {name: group_id(module, wanted[name]["group"]) for name in new}
    following = {name: successor_texts(module, entry) for name, entry in entries.items()}
    for name, entry in entries.items():
        if name in new:
            successors.replace(name, {})  # after an interruption, the node must not install an old successor
            install(wanted[name], entry["certificate"], keys[name], groups[name])
        replace_successors(name, following[name], entry["until"])
        for key_name in (name, *(f"{name}@{start}" for start in following[name])):
            if os.path.exists(FRESH_KEY % key_name):
                os.unlink(FRESH_KEY % key_name)


def replace_successors(name: str, texts: Mapping[str, str], until: int) -> None:
    """Store the successors of a certificate behind the installed one, and publish when the last one expires."""
    installed = "".join(read(os.path.join(FOLDER, name, file)) for file in ("key.pem", "cert.pem"))
    successors.replace(name, {"0": installed, **texts} if texts else {})
    path = os.path.join(FOLDER, f"{name}.until")
    if texts:
        ledger.record_file(path)
        os.rename(write_temp_file(path, f"{until}\n", 0o644, 0), path)
    elif os.path.exists(path):
        os.unlink(path)


def install(item: Mapping[str, Any], certificate: str, key: str, group: int) -> None:
    """Replace all files of a certificate. `group` is the ID of the group that may read the key."""
    folder = os.path.join(FOLDER, item["name"])
    folders.create(folder)
    texts = {"key.pem": key, "cert.pem": certificate}
    texts |= {"combined.pem": certificate + key} if item["combined"] else {}
    staged = []
    for name, text in texts.items():
        mode = 0o644 if name == "cert.pem" else key_file_mode(item)
        staged.append((write_temp_file(os.path.join(folder, name), text, mode, group), os.path.join(folder, name)))
    for temp_path, path in staged:
        ledger.record_file(path)
        os.rename(temp_path, path)
    if "combined.pem" not in texts and os.path.exists(os.path.join(folder, "combined.pem")):
        os.unlink(os.path.join(folder, "combined.pem"))


def install_authority(text: str) -> None:
    """Install the certificate of the authority. Do not rewrite an unchanged file, which would restart etcd."""
    if read(AUTHORITY) == text:
        return
    folders.create(FOLDER)
    temp_path = write_temp_file(AUTHORITY, text, 0o644, 0)
    ledger.record_file(AUTHORITY)
    os.rename(temp_path, AUTHORITY)


def main() -> None:
    umask.reset()
    module = AnsibleModule(
        argument_spec={
            "wanted": {"type": "list", "elements": "dict", "required": True, "options": OPTIONS},
            "scope": {"type": "dict", "required": True, "options": SCOPE},
            "life_seconds": {"type": "int", "required": True},
            "unattended_seconds": {"type": "int", "default": 0},
            "look": {"type": "bool", "default": False},
            "install": {"type": "list", "elements": "dict", "default": [], "options": INSTALL},
            "authority": {"type": "str", "default": ""},
        },
        supports_check_mode=True,
    )
    wanted = {item["name"]: item for item in module.params["wanted"]}
    if module.params["look"] or module.check_mode:
        if not module.check_mode:
            for item in wanted.values():
                group_id(module, item["group"])  # fail before a key is created
        present = {name: installed_state(item) for name, item in wanted.items()}
        unwanted = successors.unwanted(wanted)
        module.exit_json(changed=False, present=present, authority=read(AUTHORITY), unwanted=unwanted)
    install_all(module, wanted)
    for name in successors.unwanted(wanted):
        replace_successors(name, {}, 0)
    if module.params["authority"]:
        install_authority(module.params["authority"])
    module.exit_json(changed=True)


if __name__ == "__main__":
    main()

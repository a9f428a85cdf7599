"""Order a certificate with acme-tiny. The load balancers answer its challenges without a file."""

from collections.abc import Mapping, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory

from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import write_atomically
from cluster_node.certificates.files import CHAIN_START, SUCCESSORS, Pair

ORDER_SECONDS = "300"
NEW_KEY = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes")


def order(name: str, names: Sequence[str], service: Mapping[str, str]) -> Pair:
    """Return a new key and its certificate. Raises RefusedError if the service issues none.

    A copy of the chain tells `cluster up` that this node has ordered it.

    Args:
        service: The `directory`, the path of the `account` key, and that of the service's `authority` or "".
    """
    with TemporaryDirectory(dir="/run") as folder:
        key, request = f"{folder}/key.pem", f"{folder}/request.pem"
        extension = "subjectAltName=critical," + ",".join(f"DNS:{host}" for host in names)
        run(
            "openssl", "req", "-new", *NEW_KEY, "-subj", "/", "-addext", extension, "-keyout", key, "-out", request
        )
        trust = [f"SSL_CERT_FILE={service['authority']}"] if service["authority"] else []
        client = ["acme-tiny", "--quiet", "--disable-check", "--directory-url", service["directory"]]
        files = ["--account-key", service["account"], "--csr", request, "--acme-dir", folder]
        try:
            chain = run("env", *trust, "timeout", ORDER_SECONDS, *client, *files)
        except RefusedError as error:
            raise RefusedError(f"{service['directory']} issued none: {str(error).partition(': ')[2]}") from None
        pair = Pair(Path(key).read_text("ascii"), chain.rstrip("\n") + "\n")
    if not pair.chain.startswith(CHAIN_START):
        raise RefusedError(f"{service['directory']} sent something other than a certificate")
    (SUCCESSORS / name).mkdir(mode=0o700, parents=True, exist_ok=True)
    write_atomically(SUCCESSORS / name / "ordered", pair.chain)
    return pair

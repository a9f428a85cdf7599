"""A client of exporters and Prometheus, with and without the node's certificate."""

from cluster_cli.nodes.collect import Program

# Prints the result of a request without a certificate. Arguments: ADDRESS PORT PATH ...
CLIENT = """
import ssl, sys, urllib.request
AUTHORITY, FOLDER = "/etc/cluster/certificates/ca.pem", "/etc/cluster/certificates/monitoring"
def get(path, with_certificate):
    context = ssl.create_default_context(cafile=AUTHORITY)
    if with_certificate:
        context.load_cert_chain(FOLDER + "/cert.pem", FOLDER + "/key.pem")
    handlers = urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context)
    url = f"https://{sys.argv[1]}:{sys.argv[2]}{path}"
    return urllib.request.build_opener(*handlers).open(url, timeout=20).read().decode()
try:
    get("/metrics", False)
    print("answered")
except OSError as error:
    print("silent" if isinstance(getattr(error, "reason", error), TimeoutError) else "refused")
"""
# Like CLIENT, and then prints the page at each path, requested with the node's certificate.
FETCH_PAGES = f"""{CLIENT}
for path in sys.argv[3:]:
    print(get(path, True))
"""


def question(prefix: str, *paths: str):  # noqa: ANN201
    """Return a question for COLLECT (see conftest.py) that requests pages from a service on the node itself.

    `prefix` is the name of the role. The requests go to the service's network address, which is in the variables
    PREFIX_address and PREFIX_port.
    """
    return lambda node: Program(FETCH_PAGES, arguments(node, prefix, *paths))


def arguments(node, prefix: str, *paths: str) -> tuple[str, ...]:  # noqa: ANN001
    """Return the address and port of a role's program, and the paths to request."""
    return node.vars[f"{prefix}_address"], str(node.vars[f"{prefix}_port"]), *paths


def anonymous_result(outcome) -> str:  # noqa: ANN001
    """Return the result of the request without a certificate: answered, refused, or silent after a timeout."""
    return outcome.stdout.split("\n", 1)[0]


def lines(outcome) -> list[str]:  # noqa: ANN001
    """Return the lines of all pages that the request with a certificate returned."""
    assert outcome.rc == 0, outcome.stderr
    return outcome.stdout.split("\n")[1:]


def values(outcome, metric: str) -> dict[str, float]:  # noqa: ANN001
    """Return the values of a metric by its labels."""
    rows = (row.rsplit(" ", 1) for row in lines(outcome) if row.startswith(metric))
    return {
        labels.removeprefix(metric): float(value) for labels, value in rows if labels[len(metric) :][:1] in "{"
    }

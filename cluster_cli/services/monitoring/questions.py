"""Build the commands that run on a monitoring node and query the HTTP API of Prometheus or Alertmanager."""

import shlex
from collections.abc import Sequence

from cluster_cli.contract.host import Host

PROGRAM = """
import ssl, sys, urllib.request
program, seconds, address, port, folder, authority, *paths = sys.argv[1:]
context = ssl.create_default_context(cafile=authority)
context.load_cert_chain(folder + "/cert.pem", folder + "/key.pem")
handlers = urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context)
opener = urllib.request.build_opener(*handlers)
try:
    for path in paths:
        print(opener.open(f"https://{address}:{port}{path}", timeout=int(seconds)).read().decode().strip())
except OSError as error:
    sys.exit(f"its {program} does not answer: {error}")
"""


def api_command(host: Host, program: str, paths: Sequence[str], seconds: int = 5) -> str:
    """Return the command that requests each path from a program on a monitoring node.

    The command prints one line for each response. `seconds` is the timeout of each request.
    """
    names = ("address", "port", "certificate", "authority")
    args = [program.capitalize(), str(seconds), *(str(host.vars[f"{program}_{name}"]) for name in names), *paths]
    return f"python3 -I -c {shlex.quote(PROGRAM)} {' '.join(map(shlex.quote, args))}"

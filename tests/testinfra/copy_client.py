"""A client of the services that send files and database backups to the backup nodes."""

from cluster_cli.nodes.collect import Program

# Sends one request without the node's certificate and one with it. Prints one result for each request: the HTTP
# status, "refused", or "silent" (if the request timed out).
REQUESTS = """
import http.client, json, ssl, sys
settings = json.load(open(sys.argv[1]))
def request(with_certificate):
    context = ssl.create_default_context(cafile=settings["authority"])
    if with_certificate:
        context.load_cert_chain(settings["certificate"] + "/cert.pem", settings["certificate"] + "/key.pem")
    connection = http.client.HTTPSConnection(settings["address"], settings["port"], timeout=20, context=context)
    try:
        connection.request("GET", sys.argv[2])
        return connection.getresponse().status
    except TimeoutError:
        return "silent"
    except OSError:
        return "refused"
print(request(False), request(True))
"""


def question(settings: str, path: str) -> Program:
    """Return a program for COLLECT that requests `path` from the server whose settings file is `settings`."""
    return Program(REQUESTS, (settings, path))

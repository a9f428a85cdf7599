"""Tests of the settings of applications: they are private and current, and their servers answer on this node."""

import hashlib
import json
from dataclasses import asdict
from pathlib import Path

import client
import tls
from client_on_node import Request

from cluster_cli.nodes.collect import Program, collect
from cluster_cli.security.secrets.application_settings import FOLDER, as_json, settings_document
from cluster_cli.security.secrets.store import Secrets


def read_as_each_account(node):
    """Return a command that prints, for each application, the digest of what its account and `nobody` read."""
    return "; ".join(
        f"runuser -u {account} -- cat {FOLDER}/{row['name']}/settings.json | sha256sum"
        for row in node.vars["application_settings_list"]
        for account in (row["user"], "nobody")
    )


def client_errors(node):
    """Connect from the node to each server in its settings, and return the errors. Certificates are checked."""
    requests = {
        f"{used['name']} at {request.address}:{request.port}": Program(
            client.SOURCE, (json.dumps(asdict(request)),)
        )
        for row in node.vars["application_settings_list"]
        for used in row["connections"]
        for request in requests_to(node, used)
    }
    outcomes = collect(node, requests) if requests else {}
    return {server: outcome.stderr.strip() for server, outcome in outcomes.items() if outcome.rc != 0}


def requests_to(node, used):
    """Yield a request for each server of a database or a cache. Reads also work while a database is fenced."""
    settings = used["settings"]
    chain = (
        tls.root_certificate(node.vars["cluster_secrets"], node.vars["cluster_name"])
        if settings.get("tls")
        else ""
    )
    servers = [f"{host}:{settings.get('read_port', settings['port'])}" for host in settings.get("hosts", ())]
    for server in servers or settings.get("sentinels", ()):
        host, _, port = server.rpartition(":")
        if ":" not in host:  # nodes reach each other by IPv4
            is_database = used["section"] == "databases"
            yield Request(host, int(port), seconds=client.HANDSHAKE_WAIT, chain=chain, mysql=is_database)


COLLECT = {"digests": read_as_each_account}
ASK = {"errors": client_errors}


def test_only_the_account_of_the_application_reads_the_current_settings(node, observed):
    secrets = Secrets.open(Path(node.vars["cluster_secrets"]), node.vars["cluster_name"])
    digests = iter(observed["digests"].stdout.split()[::2])
    for row in node.vars["application_settings_list"]:
        current = hashlib.sha256(as_json(settings_document(row, secrets.get)).encode()).hexdigest()
        is_readable, is_public = next(digests) == current, next(digests) == current
        assert is_readable, f"{row['user']} cannot read the current settings of {row['name']}"
        assert not is_public or row["user"] == "nobody", f"every account can read the settings of {row['name']}"


def test_the_servers_in_the_settings_answer_with_a_valid_certificate(asked):
    assert not asked["errors"], "; ".join(f"{server}: {error}" for server, error in asked["errors"].items())

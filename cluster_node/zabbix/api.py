"""Call Zabbix's API through the makers' library, which the role `zabbix_server` installs with the program."""

import os
import ssl
from collections.abc import Iterator
from contextlib import contextmanager
from http.client import HTTPException
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json

PROGRAM = "/usr/local/lib/cluster/zabbix"
COMMAND, SETTINGS = f"python3 -IB {PROGRAM}", "/etc/cluster/zabbix.json"
OWNER_TAG = "managed-by-cluster"  # marks the hosts of a cluster; its value is the cluster's name
OLDEST_VERSION = 7.0

Row = dict[str, Any]


@contextmanager
def connect(url: str, token: str, authority: str = "", seconds: int = 120) -> Iterator[Any]:
    """Provide a `ZabbixAPI`. All its errors become RefusedError, without the request, which can hold keys."""
    from zabbix_utils import APIRequestError, ModuleBaseException, ZabbixAPI

    try:
        context = ssl.create_default_context(cafile=authority or None)
        api = ZabbixAPI(url, ssl_context=context, timeout=seconds, skip_version_check=True)
        if api.version < OLDEST_VERSION:
            raise RefusedError(
                f"Zabbix at {url} has version {api.version}, but {OLDEST_VERSION} or later is needed"
            )
        api.login(token=token.strip())
        yield api
    except APIRequestError as error:
        raise RefusedError(f"Zabbix at {url} refused {error.body['method']}: {error.data}") from None
    except (ModuleBaseException, OSError, HTTPException) as error:
        raise RefusedError(f"the API of Zabbix at {url} does not answer: {error}") from None


@contextmanager
def local_api(seconds: int = 120) -> Iterator[Any]:
    """Provide the API of this node's front end."""
    settings, os.environ["no_proxy"] = read_json(SETTINGS), "*"
    with connect(settings["url"], settings["token"], settings["authority"], seconds) as api:
        yield api


def owned_by(cluster: str) -> list[Row]:
    """Return the parameter `tags` that selects the hosts of a cluster."""
    return [{"tag": OWNER_TAG, "value": cluster, "operator": 1}]  # 1 is "equals"

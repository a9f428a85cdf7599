"""The test client of Zabbix in `cluster drill`."""

import sys
import time
from collections.abc import Sequence
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.base.waiting import wait_for
from cluster_node.drill.entries import Store
from cluster_node.zabbix.api import PROGRAM, local_api

KEY, TRAPPER, CHARACTERS, SECONDS = "cluster.drill", 2, 1, 5


class Entries(Store):
    """Values of a trapper item, which Zabbix deletes after a day.

    A server confirms a value that is only in its memory. So a write counts only when the database has it.
    """

    writers, pause, back_off = 1, 0.5, 0.5

    def item(self, api: Any) -> str:
        """Return the ID of the item. The first drill creates it."""
        host = self.settings["host"]
        if found := api.item.get(output=["itemid"], host=host, filter={"key_": KEY}):
            return str(found[0]["itemid"])
        if not (hosts := api.host.get(output=["hostid"], filter={"host": host})):
            raise RefusedError(f"Zabbix has no host {host}")
        fields = {"name": "Values of cluster drill", "type": TRAPPER, "value_type": CHARACTERS, "history": "1d"}
        return str(api.item.create(hostid=hosts[0]["hostid"], key_=KEY, **fields)["itemids"][0])

    def push(self, value: str) -> str:
        """Hand the active server a value, and return the ID of its item. Like an agent, try more than once."""
        deadline = time.monotonic() + SECONDS
        while True:
            try:
                with local_api(SECONDS) as api:
                    item = self.item(api)
                    if error := api.history.push([{"itemid": item, "value": value}])["data"][0].get("error"):
                        raise RefusedError(error)
            except RefusedError:
                if time.monotonic() > deadline:
                    raise
                time.sleep(1)
            else:
                return item

    def write(self, number: int) -> None:
        """Send a value, and wait until it is stored."""
        value = f"{self.settings['mark']}-{number}"
        query = {"itemids": self.push(value), "history": CHARACTERS, "search": {"value": value}}
        with local_api(SECONDS) as api:
            wait_for(lambda: api.history.get(**query), SECONDS, "the value was not stored", period=0.5)

    def read(self, _numbers: Sequence[int]) -> list[int]:
        """Return the stored values of this drill."""
        own = f"{self.settings['mark']}-"
        with local_api() as api:
            rows = api.history.get(
                itemids=self.item(api), history=CHARACTERS, search={"value": own}, startSearch=True
            )
        return [int(row["value"].removeprefix(own)) for row in rows]


sys.path.append(PROGRAM)  # this module is sent to the node without the makers' library

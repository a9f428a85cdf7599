"""Zabbix under its own clients: a browser, a problem, losses of power, changes of nodes, and agents alone."""

# Needs: podman

import re
import ssl
import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from zabbix_utils import ModuleBaseException, ZabbixAPI

from cluster_cli.security.secrets.store import Secrets
from cluster_cli.topology.templates import render_template
from tests.figures import report

from .conftest import Stack
from .support.alert_receiver import Receiver, alerting_lab
from .support.browser_form import browser_tab
from .support.command import Done, cluster, wait_for
from .support.data_tier import only_in_drills
from .support.drills import assert_drills_passed, drill

pytestmark = only_in_drills

SUBNET = "10.89.187.0/24"
NET = SUBNET.removesuffix(".0/24")
URL, WEB1 = f"https://{NET}.100:8443/", "web1.zabbix.internal"
OWN = re.compile(r"(?m)^  server: .*\n")
RECEIVERS = f'receivers: {{pager: {{webhook: {{url: "http://{NET}.1:PORT/", token: hook_token}}}}}}'
EXISTING = f"""\
  existing: {{url: "https://{NET}.11:10443", token: zabbix_token, addresses: [{NET}.11], authority: ca.pem}}
firewall: {{open: [{{port: 10443, nodes: [zbx1]}}, {{port: 10051, nodes: [zbx1]}}]}}
"""
# Copies the server and the front end to units and files that the cluster knows nothing of.
USERS_ZABBIX = r"""
set -e
cp -rL /etc/cluster/certificates /etc/zabbix/user-tls
cd /etc/systemd/system
sed 's#/etc/cluster/certificates#/etc/zabbix/user-tls#' /etc/zabbix/cluster-nginx.conf >/etc/zabbix/user-nginx.conf
sed 's/cluster-nginx/user-nginx/; /^#/d' cluster-zabbix-web.service >user-web.service
sed '/^#/d' cluster-zabbix-php.service >user-php.service
cp /usr/lib/systemd/system/zabbix-server.service user-server.service
sed -i 's#/etc/cluster/certificates#/etc/zabbix/user-tls#' /etc/zabbix/zabbix*.php /etc/zabbix/*server.conf
systemctl disable --now zabbix-server cluster-zabbix-web cluster-zabbix-php
systemctl daemon-reload
systemctl start user-php user-web user-server
"""


@dataclass
class Watched:
    """The lab, and the makers' library as its administrator."""

    stack: Stack
    url: str = URL

    def run(self, *args: str, code: int = 0) -> Done:
        done = cluster(*args, "-C", self.stack.folder, timeout=1200)
        print(f"cluster {' '.join(args)}: exit {done.code} after {done.seconds:.0f} s", flush=True)
        assert done.code == code, done
        return done

    def edit(self, old: str, new: str) -> None:
        path = self.stack.folder / "topology.yml"
        assert old in path.read_text()
        path.write_text(path.read_text().replace(old, new, 1))

    @property
    def secrets(self) -> Secrets:
        return Secrets.open(self.stack.workspace.paths.secrets, "zabbix")

    @property
    def password(self) -> str:
        return self.secrets.entry("zabbix_admin_password").value

    def login(self, password: str = "") -> Any:
        context = ssl.create_default_context(cafile=self.stack.folder / "ca.pem")
        return ZabbixAPI(
            self.url, user="Admin", password=password or self.password, ssl_context=context, timeout=15
        )

    def alerts(self) -> list[str]:
        return [row["summary"] for row in cluster("alerts", self.stack.folder, "-o", "json").json["alerts"]]

    def wait_for_values(self, api: Any, nodes: list[str], since: float, key: str = "system.") -> float:
        """Wait until each node has a value that was measured after `since`. Return the time of the first one."""
        clocks: dict[str, list[int]] = {}

        def has_values() -> bool:
            with suppress(ModuleBaseException, OSError):
                for node in set(nodes) - {name for name, found in clocks.items() if found}:
                    items = api.item.get(host=f"{node}.zabbix.internal", search={"key_": key}, startSearch=True)
                    query = {"itemids": [row["itemid"] for row in items], "time_from": int(since) + 1}
                    rows = (
                        [row for kind in (0, 3) for row in api.history.get(history=kind, **query)] if items else []
                    )
                    clocks[node] = [int(row["clock"]) for row in rows]
            return all(clocks.get(node) for node in nodes)

        wait_for(f"new values of {key} from {nodes}", has_values, 400, every=3)
        return min(map(min, clocks.values()))


def host_of(api: Any, name: str) -> dict[str, Any]:
    selected = dict.fromkeys(("selectHostGroups", "selectParentTemplates", "selectMacros", "selectTags"), "extend")
    (host,) = api.host.get(filter={"host": name}, selectInterfaces=["ip", "port"], **selected)
    return dict(host)


def names(rows: list[dict[str, str]]) -> set[str]:
    return {row["name"] for row in rows}


@pytest.fixture(scope="module")
def zabbix(tmp_path_factory: pytest.TempPathFactory, receiver: Receiver) -> Iterator[Watched]:
    text = re.sub(r"10\.89\.\d+(?=\.)", NET, render_template("zabbix", "zabbix"))
    text = text.replace("failover_delay: 10s}", f"failover_delay: 10s, {RECEIVERS}}}")
    with (
        alerting_lab(receiver, tmp_path_factory.mktemp("zabbix"), text) as stack,
        pytest.MonkeyPatch.context() as patch,
    ):
        patch.setenv("no_proxy", "*")
        (stack.folder / "ca.pem").write_text(stack.on("db1", "cat /etc/cluster/certificates/ca.pem"))
        yield Watched(stack)


def test_a_second_up_changes_nothing(zabbix: Watched) -> None:
    assert zabbix.run("up", "--full", "-o", "json").json["changed"] == 0
    zabbix.run("plan")


def test_the_login_works_in_a_browser_but_not_with_the_default_password(zabbix: Watched, tmp_path: Path) -> None:
    with browser_tab(tmp_path, zabbix.stack.folder / "ca.pem", f"{NET}.100") as tab:
        tab.open(URL, "Sign in")
        tab.submit("enter", name="Admin", password="zabbix")
        tab.wait_for_text("Incorrect user name or password")
        tab.submit("enter", name="Admin", password=zabbix.password)
        tab.wait_for_text("Global view")
        tab.open(f"{URL}zabbix.php?action=host.view", WEB1)


def test_hosts_groups_and_templates_follow_from_the_topology(zabbix: Watched) -> None:
    api = zabbix.login()
    web = host_of(api, WEB1)
    assert {"zabbix", "zabbix/web server web"} <= names(web["hostgroups"])
    assert (web["tls_connect"], web["tls_accept"]) == ("2", "2")
    for nodes, key in (
        (["web1"], "nginx.requests"),
        (["db1", "db2"], "mysql.uptime"),
        (["zbx1"], "systemd.service"),
    ):
        zabbix.wait_for_values(api, nodes, time.time() - 120, key)


def test_a_stopped_web_server_becomes_a_problem_and_resolves(zabbix: Watched, receiver: Receiver) -> None:
    def notifications() -> list[str]:
        return [text for text in receiver.summaries if text.startswith(WEB1) and "nginx" in text.lower()]

    def about_nginx() -> list[str]:
        return [text for text in zabbix.alerts() if text.startswith("web1: ") and "nginx" in text.lower()]

    zabbix.wait_for_values(zabbix.login(), ["web1"], time.time() - 120, "systemd.service")
    assert not about_nginx()
    zabbix.stack.on("web1", "systemctl stop nginx")
    began = time.monotonic()
    try:
        wait_for("the problem", about_nginx, 240, every=5)
        report("Zabbix: a stopped web server becomes a problem", time.monotonic() - began, "s")
        print(zabbix.run("alerts", code=1).out)
        wait_for("a notification", notifications, 60)
    finally:
        zabbix.stack.on("web1", "systemctl start nginx")
    wait_for("the end of the problem", lambda: not about_nginx(), 240, every=5)
    wait_for("the notification of its end", lambda: notifications().count(notifications()[0]) > 1, 60)


def test_values_arrive_after_the_active_server_and_then_the_writer_lose_power(zabbix: Watched) -> None:
    zabbix.stack.settle(300)
    api, status = zabbix.login(), zabbix.stack.status()
    nodes = list(status["nodes"])
    victims = {
        "active server": status["zabbix"]["active"],
        "database's writer": status["databases"]["main"]["primary"],
    }
    for duty, victim in victims.items():
        zabbix.stack.lab.kill(victim)
        nodes.remove(victim)
        began = time.time()
        zabbix.wait_for_values(api, ["web1"], began + 5)
        report(f"Zabbix's {duty} loses power: time until a new value can be read", time.time() - began, "s")
        zabbix.wait_for_values(api, nodes, time.time())
    assert zabbix.stack.status()["zabbix"]["active"] in nodes
    zabbix.run("up", "--no-verify")
    zabbix.stack.settle(400)
    assert zabbix.run("up", "--full", "--no-verify", "-o", "json").json["changed"] == 0


@pytest.mark.parametrize("fault", ["node-killed", "process-killed"])
def test_a_drill_passes(zabbix: Watched, fault: str) -> None:
    zabbix.stack.settle(400)
    assert_drills_passed(drill(zabbix.stack, f"zabbix/servers/{fault}", "--seconds", "45"))


def test_a_removed_node_is_disabled_and_keeps_its_history(zabbix: Watched) -> None:
    """The node has Debian 12 and Apache. It first loses the web server, as an existing machine does."""
    api, name, web = zabbix.login(), "old1.zabbix.internal", "  old: {nodes: [old1], engine: apache}\n"

    def apache_items() -> list[dict[str, str]]:
        return list(api.item.get(host=name, search={"key_": "apache."}, startSearch=True))

    zabbix.edit("  bak1: {}\n", "  bak1: {}\n  old1: {release: bookworm}\n")
    zabbix.edit("\nweb:\n", f"\nweb:\n{web}")
    zabbix.run("up", "--no-verify")
    zabbix.wait_for_values(api, ["old1"], 0, "apache.requests")
    zabbix.edit(web, "")
    zabbix.run("up", "--no-verify")
    assert {row["status"] for row in apache_items()} == {"1"}
    assert names(host_of(api, name)["hostgroups"]) == {"zabbix"}
    zabbix.run("node", "remove", "old1", "--yes")
    assert host_of(api, name)["status"] == "1"
    assert api.history.get(itemids=[row["itemid"] for row in apache_items()], history=3)
    assert not [text for text in zabbix.alerts() if "old1" in text]


def test_agents_alone_join_the_users_zabbix_and_leave_their_objects_alone(zabbix: Watched) -> None:
    """This test comes last, because it turns the cluster's Zabbix into one that the user runs on zbx1."""
    api = zabbix.login()
    group = {"groupid": api.hostgroup.create(name="zabbix/important")["groupids"][0]}
    web, (ping,) = host_of(api, WEB1), api.template.get(filter={"host": "ICMP Ping"}, output=["templateid"])
    api.host.massadd(
        hosts=[{"hostid": web["hostid"]}],
        groups=[group],
        templates=[ping],
        macros=[{"macro": "{$MINE}", "value": "1"}],
    )
    api.host.update(hostid=host_of(api, "zbx2.zabbix.internal")["hostid"], status=1)
    api.host.delete(host_of(api, "db2.zabbix.internal")["hostid"])
    taken = api.host.create(host="db2.zabbix.internal", groups=[group])["hostids"][0]
    (token,) = api.token.generate(api.token.create(name="for the cluster")["tokenids"])
    zabbix.secrets.ensure_all({"zabbix_token": lambda: token["token"]})
    zabbix.stack.on("zbx2", "systemctl stop zabbix-server", 120)
    zabbix.stack.on("zbx1", USERS_ZABBIX, 180)
    (server,) = OWN.findall((zabbix.stack.folder / "topology.yml").read_text())
    zabbix.edit(server, "  macros: {CPU.UTIL.CRIT: 99}\n" + EXISTING)
    up = ("up", "--accept-loss", "zabbix.server")
    assert "already has the host db2.zabbix.internal" in zabbix.run(*up, code=1).err

    zabbix.url = f"https://{NET}.11:10443"
    api = zabbix.login()
    api.host.update(hostid=taken, host="printer")
    printer = host_of(api, "printer")
    zabbix.run("plan", code=3)
    assert not api.host.get(filter={"host": "db2.zabbix.internal"})
    zabbix.run(*up)
    zabbix.wait_for_values(api, ["db2", "web1"], time.time())
    after = host_of(api, WEB1)
    assert names(after["hostgroups"]) == {*names(web["hostgroups"]), "zabbix/important"}
    assert names(after["parentTemplates"]) == {*names(web["parentTemplates"]), "ICMP Ping"}
    assert {("{$MINE}", "1"), ("{$CPU.UTIL.CRIT}", "99")} <= {
        (row["macro"], row["value"]) for row in after["macros"]
    }
    assert (host_of(api, "printer"), host_of(api, "zbx2.zabbix.internal")["status"]) == (printer, "1")
    assert zabbix.run("up", "--full", "--no-verify", "-o", "json").json["changed"] == 0
    zabbix.stack.on("web1", "systemctl stop nginx")
    wait_for("the problem", lambda: "web1: Systemd: nginx" in str(zabbix.alerts()), 240, every=5)
    api.token.update(tokenid=token["tokenid"], status=1)
    assert "refused host.get" in zabbix.run("alerts", code=4).err
    api.token.update(tokenid=token["tokenid"], status=0)
    assert "Disabled 4 hosts" in zabbix.run("down", "--yes").err  # the user has disabled the fifth

"""The example inventories/shop runs Debian's MediaWiki, and keeps every edit through faults and a restore."""

import shutil
import urllib.request

import pytest

from .conftest import lab_folder, running_lab
from .support.client import get
from .support.command import CHECKOUT, cluster, wait_for
from .support.data_tier import only_in_drills
from .support.wiki import Editor, Wiki

pytestmark = only_in_drills

EXAMPLE = CHECKOUT / "inventories/shop"
SUBNET = "10.89.53.0/24"
NETWORK = SUBNET.removesuffix("0/24")
ADDRESS = f"{NETWORK}100"
PICTURE = (CHECKOUT / "docs/pictures/drill-report.png").read_bytes()
CLIENT = "mariadb --no-defaults --skip-ssl -BN"


@pytest.fixture(scope="module")
def shop(tmp_path_factory):
    folder = lab_folder(tmp_path_factory.mktemp("shop"))
    shutil.copytree(EXAMPLE / "mediawiki", folder / "mediawiki", dirs_exist_ok=True)
    text = (EXAMPLE / "topology.yml").read_text().replace("name: shop", "name: e2e-shop")
    with running_lab(folder, text.replace("10.89.49.", NETWORK)) as stack:
        yield stack


@pytest.fixture
def wiki(shop):
    shop.settle(120)
    return Wiki(ADDRESS, run(shop, "settings", "-o", "json").json["secrets"]["admin_password"])


def run(shop, *words):
    done = cluster(*words, "-C", shop.folder, timeout=1200)
    assert done.code == 0, done
    return done


def test_a_second_run_changes_nothing(shop):
    assert run(shop, "up", "-o", "json").json["changed"] == 0


def test_both_web_servers_share_the_session_and_the_uploads(wiki):
    servers = set()
    url = wiki.upload("Report.png", PICTURE)
    for _ in range(4):
        assert wiki.call(action="query", meta="userinfo")["query"]["userinfo"]["name"] == "Admin"
    for _ in range(4):
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=30) as response:
            assert response.read() == PICTURE
            servers.add(response.headers["X-Served-By"])
    assert servers == {"web1", "web2"}


@pytest.mark.usefixtures("shop")
@pytest.mark.parametrize("path", ["/LocalSettings.php", "/mw-config/index.php", "/maintenance/update.php"])
def test_other_scripts_are_neither_run_nor_shown(path):
    assert get(ADDRESS, path)[0] == 404


@pytest.mark.parametrize("secret", ["database_main.shop", "cache_sessions.shop"])
def test_a_password_is_rotated_without_a_failed_edit(shop, wiki, secret):
    old = run(shop, "secrets", "show", secret).out.strip()
    with Editor(wiki, f"Rotation of {secret.partition('_')[0]}") as editor:
        run(shop, "secrets", "rotate", secret)
        editor.wait_for_edits()
    assert (editor.failures, editor.lost()) == ([], [])
    on_node = shop.on("web1", "cat /etc/cluster/applications/wiki/settings.env")
    assert old not in on_node
    assert on_node == run(shop, "settings").out


def test_no_edit_is_lost_with_the_writer_and_a_web_server(shop, wiki):
    with Editor(wiki, "Failure") as editor:
        for node in (shop.status()["databases"]["main"]["primary"], "web2"):
            shop.lab.kill(node)
            editor.wait_for_edits()
        assert editor.lost() == []
        run(shop, "up")
        editor.wait_for_edits()
    assert editor.lost() == []


def test_a_dropped_table_is_restored_with_every_edit(shop, wiki):
    run(shop, "backup", "run")
    with Editor(wiki, "Mistake") as editor:
        shop.on(shop.status()["databases"]["main"]["primary"], f"{CLIENT} -e 'DROP TABLE shop.page'")
        wait_for("edits to fail", lambda: editor.failures, 60)
        before = len(editor.acknowledged)
        done = run(shop, "restore", "main", "--to", "cluster", "--before-query", "drop table.*page", "--yes")
        editor.wait_for_edits()
    print(f"the restore took {done.seconds:.0f} s, and had to bring back {before} edits")
    assert editor.lost() == []
    shop.settle(120)

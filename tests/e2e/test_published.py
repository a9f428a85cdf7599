"""nginx and Apache publish only what was meant."""

import shutil
import urllib.error
import urllib.parse
import urllib.request

import pytest

from .conftest import lab_folder, running_lab
from .support.command import cluster

SERVERS = {"web1": "10.89.130.11", "web2": "10.89.130.12"}
TOPOLOGY = """\
name: e2e-published
provider: podman
network: {subnet: 10.89.130.0/24}
hardening: {enabled: false}
nodes: {web1: {}, web2: {}}
web:
  pages-nginx: &pages {nodes: [web1], site: site, health_path: /.alive}
  pages-apache: {<<: *pages, nodes: [web2], engine: apache}
  php-nginx: &php
    nodes: [web1]
    port: 81
    site: scripts
    php:
      writable_scripts: ["admin/*.php"]
      settings: {auto_prepend_file: /srv/first.php, open_basedir: /srv}
  php-apache: {<<: *php, nodes: [web2], engine: apache}
"""
HIDDEN = (".env", ".git/config", "docs/.htpasswd", ".well-known/.key")
PUBLIC = ("index.html", "old.html", "docs/größe 1.txt", "becomes", ".well-known/security.txt")
UPLOAD = """cd /srv/www/php-* && printf '<?php echo "first ";' >/srv/first.php && chmod 644 /srv/first.php
install -d -o www-data uploads admin admin/deep && for name in uploads/a uploads/b admin/c admin/deep/d; do
  printf '<?php echo "ran";' >$name.php && chown www-data $name.php && chmod 644 $name.php; done
chmod 444 uploads/b.php"""


def write(path, text="text"):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


@pytest.fixture(scope="module")
def lab(tmp_path_factory):
    folder = lab_folder(tmp_path_factory.mktemp("published"))
    for name in (*HIDDEN, *PUBLIC):
        write(folder / "site" / name)
    (folder / "site/shared").symlink_to("/srv/only-on-nodes")
    write(folder / "scripts/index.php", '<?php echo "index";')
    with running_lab(folder, TOPOLOGY, "--no-verify") as stack:
        for node in SERVERS:
            stack.on(node, UPLOAD)
        yield stack


def get(path, port=80):
    """Return the answer on which both servers agree: the text, or else the status."""
    answers = set()
    for address in SERVERS.values():
        try:
            with urllib.request.urlopen(f"http://{address}:{port}/{urllib.parse.quote(path)}", timeout=30) as page:
                answers.add(page.read().decode())
        except urllib.error.HTTPError as error:
            answers.add(error.code)
    assert len(answers) == 1, answers
    return answers.pop()


def up(lab, *options, code=0):
    done = cluster("up", lab.folder, "--no-verify", "--only", "web", *options)
    assert done.code == code, done
    return " ".join((done.out + done.err).split())


def test_dot_files_are_hidden(lab):
    assert {name: get(name) for name in HIDDEN} == dict.fromkeys(HIDDEN, 404)
    assert {name: get(name) for name in PUBLIC} == dict.fromkeys(PUBLIC, "text")
    assert lab.on("web1", "find /srv/www -name .git") == ""


def test_a_link_to_a_directory_of_the_nodes_stays_a_link(lab):
    for node in SERVERS:
        lab.on(node, "install -D -m 644 /etc/debian_version /srv/only-on-nodes/version")
    assert get("shared/version") == lab.on("web1", "cat /etc/debian_version")


@pytest.mark.usefixtures("lab")
def test_php_runs_no_script_that_it_can_write_unless_that_is_named():
    assert (get("", 81), get("cart/7", 81), get("admin/c.php", 81)) == ("first index", "first index", "first ran")
    for path in ("uploads/a.php", "uploads/b.php", "uploads/a.php/x", "admin/deep/d.php"):
        assert get(path, 81) == 403, path
    assert get("admin/../uploads/a.php", 81) == 403


def test_deleted_files_go_offline_and_other_files_stay(lab):
    for node in SERVERS:
        lab.on(node, "cd /srv/www/pages-* && echo own >own.txt && chmod 644 own.txt && echo edited >old.html")
    for name in ("old.html", "becomes"):
        (lab.folder / "site" / name).unlink()
    shutil.rmtree(lab.folder / "site/docs")
    write(lab.folder / "site/becomes/folder.txt")
    write(lab.folder / "site/docs", "a file")
    assert "-pages-nginx/old.html" in cluster("plan", lab.folder, "--only", "web", "--diff").out
    assert get("old.html") == "edited\n"
    up(lab)
    assert (get("old.html"), get("docs/größe 1.txt"), get("own.txt")) == (404, 404, "own\n")
    assert (get("becomes/folder.txt"), get("docs")) == ("text", "a file")
    assert lab.on("web1", "cd /var/lib/cluster-web/*.removed && grep -r .") == "old.html:edited\n"


def test_what_was_served_without_limits_goes_offline_only_with_consent(lab):
    for node in SERVERS:
        lab.on(node, "rm /var/lib/cluster-web/*.json; sed -i /auto_prepend_file/d /etc/cluster/php-fpm.conf")
    message = up(lab, code=6)
    assert "will be set aside: own.txt" in message
    assert "no longer run: admin/deep/d.php, uploads/a.php, uploads/b.php" in message
    assert get("own.txt") == "own\n"
    up(lab, "--accept-loss", "web")
    assert (get("own.txt"), get("index.html"), get("admin/c.php", 81)) == (404, "text", "first ran")
    assert cluster("up", lab.folder, "--full", "-o", "json").json["changed"] == 0


def test_the_project_is_never_published(lab):
    (lab.folder / "site/project").symlink_to("..")
    assert "would publish the cluster's own files" in up(lab, code=1)
    (lab.folder / "site/project").unlink()
    assert get("project/topology.yml") == 404
    path = lab.folder / "topology.yml"
    path.write_text(TOPOLOGY.replace("site: site", "site: ."))
    assert "contains the topology" in up(lab, code=2)
    path.write_text(TOPOLOGY.replace(" site: site,", ""))
    up(lab)
    assert get("docs") == get("shared/version") == 404
    lab.on("web1", "test -f /srv/only-on-nodes/version")

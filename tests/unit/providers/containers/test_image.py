"""Tests for the container image of lab nodes: its recipe, the commands that build it, and build errors."""

import os
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.providers.containers import image
from cluster_cli.providers.containers.image import build_error, progress_line, with_mariadb
from cluster_cli.providers.containers.recipe import Recipe, mmdebstrap_command

RECIPE = Recipe(sources=("deb http://mirror.example/debian bookworm main",))


def test_the_tag_of_an_image_depends_on_its_recipe():
    assert RECIPE.reference == replace(RECIPE).reference
    others = [
        replace(RECIPE, packages=("systemd-sysv",)),
        replace(RECIPE, suite="trixie"),
        replace(RECIPE, sources=()),
        with_mariadb(RECIPE),
    ]
    references = {
        RECIPE.reference,
        Recipe(base="debian:12").reference,
        *(other.reference for other in others),
    }
    assert len(references) == 6
    assert all(reference.startswith("localhost/cluster-node:") for reference in references)


def test_mmdebstrap_uses_the_hosts_mirror_and_keeps_its_index():
    argv = mmdebstrap_command(replace(RECIPE, apt_options={"Acquire::Check-Date": "false"}), Path("/t"))
    assert argv[-3:] == ["bookworm", "/t", "deb http://mirror.example/debian bookworm main"]
    assert "--skip=cleanup/apt" in argv
    assert '--aptopt=Acquire::Check-Date "false"' in argv


def test_the_image_with_mariadb_does_not_replace_the_plain_one():
    other = with_mariadb(RECIPE)
    assert (RECIPE.kind, other.kind) == ("debian:bookworm", "debian:bookworm+mariadb")
    assert "mariadb.service" not in RECIPE.finish_script
    assert other.finish_script.startswith(RECIPE.finish_script)
    assert "rm -rf /var/lib/mysql" in other.finish_script


def test_the_image_of_the_tests_is_used_only_on_request_and_for_its_own_recipe(monkeypatch):
    extended, other = f"{RECIPE.reference}-0123", with_mariadb(RECIPE)
    stored = {RECIPE.reference, other.reference, extended}
    engine = SimpleNamespace(has_image=stored.__contains__)
    monkeypatch.delenv(image.TEST_IMAGE_VARIABLE, raising=False)
    assert image.ensure_image(engine, RECIPE, print) == RECIPE.reference
    monkeypatch.setenv(image.TEST_IMAGE_VARIABLE, extended)
    assert image.ensure_image(engine, RECIPE, print) == extended
    assert image.ensure_image(engine, other, print) == other.reference
    stored.remove(extended)
    assert image.ensure_image(engine, RECIPE, print) == RECIPE.reference


def test_containerfile_builds_on_the_stock_image():
    text = Recipe(base="debian:12", packages=("a", "b")).containerfile
    assert text.startswith("FROM debian:12\n")
    assert "--no-install-recommends a b" in text


@pytest.mark.parametrize(
    ("output", "remedy"),
    [
        ("E: x\ntar: y: No space left on device", "free some disk"),
        ("Err:1 http://m.example bookworm\nE: Failed to fetch http://m.example", "mirror does not answer"),
        ("W: GPG error: NO_PUBKEY 0E98404D386FA1D9", "debian-archive-keyring"),
        (
            "Error: initializing source docker://x: pinging container registry x: dial tcp",
            "remove lab.image",
        ),
        ("boom", "run the same command again"),
    ],
)
def test_a_failed_build_names_the_remedy(output, remedy):
    error = build_error(25, output)
    assert remedy in error.hint
    assert error.why


def test_unimportant_output_is_not_shown_as_progress():
    assert progress_line("I: extracting archives...\n") == "extracting archives"
    assert progress_line("STEP 2/5: RUN x\n") == "STEP 2/5: RUN x"
    assert progress_line("I: running --customize-hook in shell: sh -c 'chroot\n") == ""
    assert progress_line("Get:1 http://m.example bookworm\n") == ""


def test_an_interrupted_build_leaves_no_process(tmp_path):
    def interrupt(_text):
        raise KeyboardInterrupt

    script = f"sleep 30 & echo $$ > {tmp_path}/pid; trap 'wait; exit' TERM; echo 'I: unpacking'; wait"
    with pytest.raises(KeyboardInterrupt):
        image._run_builder(["sh", "-c", script], interrupt)
    with pytest.raises(ProcessLookupError):
        os.kill(int((tmp_path / "pid").read_text()), 0)


def test_a_build_that_takes_too_long_is_stopped(monkeypatch):
    monkeypatch.setattr(image, "BUILD_SECONDS", 0.1)
    with pytest.raises(ClusterError) as raised:
        image._run_builder(["sh", "-c", "sleep 600; true"], print)
    assert raised.value.why == "not finished after 0.1 s"

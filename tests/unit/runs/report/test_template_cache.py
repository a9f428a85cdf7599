"""The cache of compiled templates never prevents a report."""

import pytest

from cluster_cli.runs.report.html import environment

NAME = "report.html.j2"


@pytest.fixture
def cache(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    return tmp_path / "cluster"


@pytest.mark.usefixtures("cache")
def test_a_template_is_compiled_once():
    environment().get_template(NAME)
    second = environment()
    second.compile = None
    assert second.get_template(NAME).name == NAME


@pytest.mark.parametrize("length", [0, 20, 500])
def test_a_truncated_file_is_replaced(cache, length):
    environment().get_template(NAME)
    (file,) = cache.iterdir()
    file.write_bytes(file.read_bytes()[:length])
    environment().get_template(NAME)
    assert file.stat().st_size > length


def test_the_cache_directory_is_optional(cache):
    cache.write_text("not a directory")
    assert environment().get_template(NAME).name == NAME

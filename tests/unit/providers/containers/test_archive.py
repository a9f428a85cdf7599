"""Tests for the tar archives with which files are copied into a lab's containers."""

import io
import tarfile

from cluster_cli.providers.containers.archive import tar_archive


def test_an_archive_has_files_and_links_but_no_directories() -> None:
    """Directories are left out, because a directory entry would change the mode of that directory on the node."""
    text = tar_archive({"/var/lib/rules": "drop\n"}, {"/etc/link": "/var/lib/rules"})
    with tarfile.open(fileobj=io.BytesIO(text.encode())) as tar:
        file, link = tar.getmembers()
        content = tar.extractfile(file)
        assert content
        assert (file.name, file.uid, file.mode, content.read()) == ("var/lib/rules", 0, 0o644, b"drop\n")
        assert (link.name, link.issym(), link.linkname) == ("etc/link", True, "/var/lib/rules")

"""Keep the compiled templates of reports in the cache directory, so that not every run compiles them again."""

from contextlib import suppress
from pickle import UnpicklingError

import jinja2
from jinja2.bccache import Bucket

from cluster_cli import __version__
from cluster_cli.base.paths import cache_dir


class TemplateCache(jinja2.BytecodeCache):
    """A cache that is skipped if its directory or a file in it cannot be used. Jinja notices changed templates."""

    def load_bytecode(self, bucket: Bucket) -> None:
        """Read the code of a template, if it is stored."""
        with suppress(OSError, EOFError, UnpicklingError):
            files().load_bytecode(bucket)

    def dump_bytecode(self, bucket: Bucket) -> None:
        """Store the code of a template."""
        with suppress(OSError):
            files().dump_bytecode(bucket)


def files() -> jinja2.FileSystemBytecodeCache:
    """Return the files for these versions of the program and of Jinja."""
    return jinja2.FileSystemBytecodeCache(str(cache_dir()), f"template-{__version__}-{jinja2.__version__}-%s")

"""Keep compiled templates with the package's other caches, which have a checksum."""

from importlib.util import cache_from_source
from pathlib import Path

import jinja2
from jinja2.bccache import Bucket

from pcmklog import __version__
from pcmklog.common import packaged


def name_template(bucket: Bucket) -> str:
    """Return the name under which a wheel has a compiled template."""
    return packaged.name_precompiled(bucket.checksum.encode(), jinja2.__version__.encode())


class TemplateCache(jinja2.BytecodeCache):
    """A Jinja bytecode cache that is stored through `packaged`; Jinja itself detects a changed template."""

    def get_cache_key(self, name: str, filename: str | None = None) -> str:
        return str(Path(cache_from_source(filename or name)).with_suffix(".template"))

    def load_bytecode(self, bucket: Bucket) -> None:
        if compiled := packaged.read_precompiled(name_template(bucket)):
            bucket.bytecode_from_string(compiled)  # Jinja drops the code of another Python
        if bucket.code is None and (
            compiled := packaged.read_cached(Path(bucket.key), (__version__, jinja2.__version__))
        ):
            bucket.bytecode_from_string(compiled)

    def dump_bytecode(self, bucket: Bucket) -> None:
        packaged.write_cached(Path(bucket.key), (__version__, jinja2.__version__), bucket.bytecode_to_string())

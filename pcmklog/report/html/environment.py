"""The options, filters and cache with which the page's templates are compiled.

Building a wheel compiles them too, so this module imports neither DuckDB nor NumPy.
"""

import re
from collections.abc import Mapping
from importlib.util import cache_from_source
from pathlib import Path
from typing import Any

import jinja2
from jinja2 import Environment, PackageLoader, StrictUndefined
from jinja2.bccache import Bucket
from markupsafe import Markup

from pcmklog import __version__
from pcmklog.common import packaged
from pcmklog.report import wording
from pcmklog.report.html.prose import format_command, format_file_name, format_inline_code, format_path, format_prose


def make_environment() -> Environment:
    """Return a Jinja environment that autoescapes, rejects undefined names and escapes invisible characters."""
    env = Environment(
        loader=PackageLoader("pcmklog.report.html", "templates"),
        bytecode_cache=TemplateCache(),
        autoescape=True,
        undefined=StrictUndefined,
        finalize=_printed,
        trim_blocks=True,
        lstrip_blocks=True,
        keep_trailing_newline=True,
    )
    env.filters |= {
        "anchor": make_anchor,
        "coded": format_inline_code,
        "command": format_command,
        "file": format_file_name,
        "path": format_path,
        "prose": format_prose,
    }
    env.filters |= {"stamp": wording.format_timestamp, "duration": wording.format_exact_duration}
    return env


def make_anchor(finding: Mapping[str, Any]) -> str:
    """Return a URL-safe HTML id for a finding, from its stable key or else from its id."""
    key = finding.get("key") or f"finding-{finding.get('id')}"
    return re.sub(r"[^A-Za-z0-9-]", lambda char: f"_{ord(char[0]):x}_", str(key))


def _printed(value: Any) -> Any:
    """Print None as the dash of tables, and text without what hides in it."""
    if type(value) is str:
        return value if value.isascii() and value.isprintable() else wording.escape_controls(value)
    if value is None:
        return wording.UNKNOWN
    return value if isinstance(value, Markup) or not isinstance(value, str) else wording.escape_controls(value)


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

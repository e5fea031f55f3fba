"""Collect the header formats, and tell at a glance whether a text has log lines."""

import importlib
import pkgutil
import re
from functools import cache
from typing import Protocol

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers import logs
from pcmklog.parsers.plugins import load_plugins
from pcmklog.parsers.sampling import ANY_TIME, has_cluster_hint

INI_SECTION = compile_lazily(rb"\n\[[A-Za-z][a-z]{1,5}\](?=\r?\n)")  # resembles a subsystem of Corosync


class Format(Protocol):
    """The interface of a log header format; the package `logs` documents the attributes."""

    NAME: str
    HEADER: re.Pattern[bytes]
    STAMP: str
    ORDER: int


@cache
def formats() -> tuple[Format, ...]:
    """Return all header formats, in the order in which they are tried on a line."""
    found = pkgutil.walk_packages(logs.__path__, f"{logs.__name__}.")
    own = (importlib.import_module(module.name) for module in found if not module.ispkg)
    return tuple(sorted((*own, *load_plugins().formats), key=lambda form: (form.ORDER, form.NAME)))


def may_have_records(text: bytes) -> bool:
    r"""Return whether a text is worth a closer look for log lines: most files that collectors copy have no time.

    >>> may_have_records(b"Nov 22 07:00:00 erpdb2 sshd: x\n"), may_have_records(b"MemTotal: 16331208 kB\n")
    (True, False)
    >>> may_have_records(b"[TOTEM ] A processor failed\n"), may_have_records(b"[Unit]\nDescription=Shop\n")
    (True, False)
    """
    return ANY_TIME.search(text) is not None or may_have_untimed_records(text)


def may_have_untimed_records(text: bytes) -> bool:
    """Return whether a text has a word of a cluster's logs, or a header that needs no time."""
    lines = b"\n" + text
    return has_cluster_hint(INI_SECTION.sub(b"", lines)) or any(
        header.search(lines) for header in _compile_untimed_headers()
    )


@cache
def _compile_untimed_headers() -> tuple[re.Pattern[bytes], ...]:
    """Compile each behind a line feed, which is found far more quickly than `^`."""
    headers = (form.HEADER.pattern for form in formats() if form.STAMP == "none")
    return tuple(re.compile(b"\n(?:%s)" % header, re.MULTILINE) for header in headers)

"""Words that stay when names are replaced: those of the messages that we know, of daemons, and common names."""

from __future__ import annotations

import re
from functools import cache

from pcmklog import packaged
from pcmklog.ingest.catalog import HOLE, Catalog
from pcmklog.parsers import daemons

PART, WHOLE = re.compile(r"[A-Za-z0-9]+"), re.compile(r"[\w.-]+")


@cache
def _lists() -> dict[str, frozenset[str]]:
    data = packaged.table("pcmklog.report.privacy", "ordinary.toml")
    return {name: frozenset(text.split()) for name, text in data.items()}


@cache
def _of_messages() -> frozenset[str]:
    texts = [HOLE.sub(" ", template.text) for template in Catalog.load().templates]
    known = [*texts, *filter(daemons.is_needed, daemons.names())]
    return frozenset(
        word.lower().strip("._-") for text in known for form in (PART, WHOLE) for word in form.findall(text)
    )


def is_ordinary(name: str) -> bool:
    """Whether a name cannot be told from the words of log lines.

    >>> [is_ordinary(name) for name in ("cluster", "start", "pacemaker-based", "db1")]
    [True, True, True, False]
    """
    if len(name) == 1:  # as much as any digit of a ring id
        return True
    return name.lower() in _lists()["words"] or name.lower() in _of_messages()


def is_system_user(name: str) -> bool:
    """Whether a user is on every machine, or no name at all."""
    return name.lower() in _lists()["users"] or is_ordinary(name)

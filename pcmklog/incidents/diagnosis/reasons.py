"""Classify the line of a cause, and read from it the path, port or host that a fix needs."""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import cache
from typing import NamedTuple

from pcmklog import packaged

ARGUMENTS = {
    "path": re.compile(r"(?<![\w./\]-])(/[\w.+-]+(?:/+[\w.+-]+)*)"),
    "port": re.compile(r"(?:\bport |(?:\d{1,3}\.\d{1,3}|\]|\*|::):)(\d{1,5})\b"),
    "host": re.compile(r"""(?:host ?name|host|address|upstream|resolve)\W{1,3}(?<=["'])([A-Za-z][\w.-]*)"""),
}


class Reason(NamedTuple):
    """A class of reasons; `fixes` has advice by the argument that it needs, under "" for none."""

    name: str
    pattern: re.Pattern[str]
    fixes: Mapping[str, str]
    brought_about_by: re.Pattern[str] | None


def classify_reason(message: str) -> Reason | None:
    """Return the class of the reason that a message gives."""
    return next((reason for reason in _load_reasons() if reason.pattern.search(message)), None)


def extract_arguments(message: str) -> dict[str, str]:
    """Return the first path, port and host that a message names.

    >>> extract_arguments("cannot open '/srv/my-data/a.db'."), extract_arguments("bind() to [::]:443 failed")
    ({'path': '/srv/my-data/a.db'}, {'port': '443'})
    """
    found = ((name, pattern.search(message)) for name, pattern in ARGUMENTS.items())
    return {name: match[1].rstrip(".") for name, match in found if match}


@cache
def _load_reasons() -> list[Reason]:
    return [
        Reason(
            entry["name"],
            re.compile(entry["pattern"], re.IGNORECASE),
            {key[4:]: text for key, text in entry.items() if key.startswith("fix")},
            re.compile(entry["brought_about_by"]) if "brought_about_by" in entry else None,
        )
        for entry in packaged.table("pcmklog.incidents.diagnosis", "reasons.toml")["reason"]
    ]

"""One edit of the CIB, whichever source shows it."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field

Element = tuple[str, Mapping[str, str]]

SEGMENT = re.compile(r"/([\w-]+)(?:\[@(?:id|uname)='([^']*)'\])?")
"""One step of a path: the tag, and the id if it has one."""


@dataclass(frozen=True)
class Edit:
    """What was done to one element: added, set, unset or removed; `inside` are the elements that came with it."""

    how: str
    path: str
    values: Mapping[str, str] = field(default_factory=dict)
    inside: tuple[Element, ...] = ()


def list_ids(edit: Edit) -> list[str]:
    """Return the ids of the elements that an edit added or set."""
    if edit.how not in ("added", "set"):
        return []
    own = [name for _, name in SEGMENT.findall(edit.path)[-1:]]
    return [name for name in (*own, *(values.get("id") for _, values in edit.inside)) if name]

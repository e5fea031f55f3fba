"""A kept database as it stands, for questions: nothing that reads and judges a bundle has to be loaded for it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from pcmklog.clock import display
from pcmklog.database import saved
from pcmklog.findings.kept import kept
from pcmklog.model import Bundle, Finding
from pcmklog.store import Store

SAME_FINDINGS = frozenset(("given", "jobs", "progress", "redact", "say", "secrets", "steps"))
"""Options that change nothing about what was found; `given` is compared with what was said before."""


class Known(NamedTuple):
    """The part of an analysis that questions need."""

    store: Store
    bundle: Bundle
    findings: list[Finding]


def reopened(paths: Sequence[Path], options: Mapping[str, Any], *, worded: bool = True) -> Known | None:
    """What a kept database knows; None where there is anything to derive, to look for or to word anew.

    Texts of findings name times in UTC: who shows none of them can do without `worded`, and has another zone at once.
    """
    if len(paths) != 1 or not saved.is_kept(Path(paths[0])):
        return None
    same = SAME_FINDINGS if worded else SAME_FINDINGS | {"display_tz"}
    if any(wish for name, wish in options.items() if name not in same):
        return None
    store = Store(bare=True)
    old = saved.attach(store, Path(paths[0]), (), options.get("given"))
    findings = kept(store) if old.use is saved.Use.ALL else None
    if findings is None:
        return None
    store.zone = display.chosen(store, options.get("display_tz"))
    return Known(store, old.bundle, findings)

"""Run the rules on a store."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from pcmklog.findings import further_lines, single_lines
from pcmklog.findings.snapshots import findings as from_status
from pcmklog.model import Finding, Note, interrupted
from pcmklog.rule import Rule, bounded
from pcmklog.store import Store

RULE = "rule "  # what notes about rules have in place of a path


def detect_findings(store: Store, checks: Sequence[Rule], step: Callable[[], None]) -> list[Finding]:
    """Return the findings of the rules; a rule that raises loses its own findings and leaves a note."""
    found: list[Finding] = []
    for check in checks:
        step()
        try:
            found.extend(bounded([*check.findings(store)]))
        except Exception as error:
            if interrupted(error):
                raise
            store.add_notes([Note("", f"{RULE}{check.code}", f"It failed: {type(error).__name__}: {error}".strip())])
    found += from_status(store, checks, found)
    return [*further_lines.added(store, [*found, *single_lines.findings(store, checks, found)])]

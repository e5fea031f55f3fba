"""The key `checks`: the traps in the configuration, for one line of the summary.  `pcmklog check` has the rest."""

from __future__ import annotations

from collections.abc import Iterable

from pcmklog.model import Section
from pcmklog.store import Store
from pcmklog.words import listing

MAX_TRAPS = 20  # of one check


def summarize_checks(stores: Iterable[Store]) -> Section:
    """Return the failed checks of all clusters; what is a finding already is left out."""
    failed: list[Section] = []
    labels = []
    for store in stores:
        if store.has("setting:cib.xml", "setting:scheduler input", "setting:corosync.conf"):
            from pcmklog.rules.checks.run import run_checks  # noqa: PLC0415 - logs alone do not need them
            from pcmklog.rules.checks.setup import Setup  # noqa: PLC0415
            from pcmklog.state.placement.reasons import drop_made_up  # noqa: PLC0415

            for result in (result for result in run_checks(Setup(store)) if result.traps):
                failed += (
                    {"name": result.name, "text": trap.text, "ids": drop_made_up(trap.ids)}
                    for trap in result.traps[:MAX_TRAPS]
                )
                labels.append(result.entry["label"])
    return {
        "summary": listing(labels),
        "failed": failed,
    }

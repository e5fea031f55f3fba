"""The key `checks`: the traps in the configuration, for one line of the summary.  `pcmklog check` has the rest."""

from collections.abc import Iterable
from copy import deepcopy

from pcmklog.database.once import once_per_bundle
from pcmklog.model import Section
from pcmklog.store import Store
from pcmklog.words import listing

MAX_TRAPS = 20  # of one check


def summarize_checks(stores: Iterable[Store]) -> Section:
    """Return the failed checks of all clusters; what is a finding already is left out."""
    checks = [check for store in stores for check in _list_failed_checks(store)]
    return {
        "summary": listing(label for label, _ in checks),
        "failed": [deepcopy(trap) for _, traps in checks for trap in traps],
    }


@once_per_bundle
def _list_failed_checks(store: Store) -> list[tuple[str, list[Section]]]:
    """Return the label and the traps of each check that fails."""
    if not store.has("setting:cib.xml", "setting:scheduler input", "setting:corosync.conf", "setting:cluster.conf"):
        return []
    from pcmklog.rules.checks.run import run_checks  # noqa: PLC0415 - logs alone do not need them
    from pcmklog.rules.checks.setup import Setup  # noqa: PLC0415
    from pcmklog.state.placement.reasons import drop_made_up  # noqa: PLC0415

    failed: list[tuple[str, list[Section]]] = []
    for result in (result for result in run_checks(Setup(store)) if result.traps):
        traps = result.traps[:MAX_TRAPS]
        rows = [{"name": result.name, "text": trap.text, "ids": drop_made_up(trap.ids)} for trap in traps]
        failed.append((result.entry["label"], rows))
    return failed

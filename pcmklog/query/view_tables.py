"""Make the tables behind the SQL views of a cached bundle, each only when a query needs it."""

from pcmklog.incidents.findings.saved import INCIDENTS
from pcmklog.query.quick_open import SavedAnalysis

DIAGNOSED_VIEWS = frozenset({"causes", "changes", "incidents", "outages", "service_outages", "timeline"})
"""The views for which `Examined.write_tables` has to run.  The cache has the tables of all others but `findings`."""


def make_view_tables(cached: SavedAnalysis, view: str) -> None:
    """Add the tables of a view to the store, unless it has them."""
    store = cached.store
    if view == "findings" and "finding" not in store.relations:
        from pcmklog.query.result_tables import write_finding_table  # noqa: PLC0415 - only this view needs it

        write_finding_table(store, cached.findings, store.results[INCIDENTS])
    elif view in DIAGNOSED_VIEWS and "outage_owner" not in store.relations:  # that table is written last
        from pcmklog.query.examined import Examined  # noqa: PLC0415 - it loads the diagnosis

        Examined(store, cached.bundle, [], cached.findings, incidents=store.results[INCIDENTS]).write_tables()

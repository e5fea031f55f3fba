"""Collect the content of the tabs Cluster, Nodes and Services.  If that fails, they are left empty, with a warning."""

from collections.abc import Sequence

from pcmklog.database.internal_errors import contain_errors
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.query.examined import Examined
from pcmklog.report.data.tabs.build import build_tabs
from pcmklog.report.data.tabs.types import Tabs
from pcmklog.store import Store


def collect_tabs(done: Examined, reports: Sequence[IncidentReport]) -> Tabs | None:
    """Return the key `tabs` for the time range of the report; unmasked."""
    stores: dict[str | None, Store] = {part.name: part.store for part in done.parts} or {None: done.store}
    with contain_errors(done.store, "the tabs Cluster, Nodes and Services"):
        return build_tabs(stores, reports, done.window)
    return None

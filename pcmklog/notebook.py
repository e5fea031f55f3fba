"""An analysed bundle in a notebook: its tables as pandas data frames, its timeline as a plotly figure.

    from pcmklog.notebook import Analysis

    case = Analysis("customer.tar.bz2")
    case.findings[["code", "node", "at", "title"]]
    case.events.query("daemon == 'corosync'")
    case.frame("select node, count(*) as lines from event group by node")
    case.figure().show()

docs/reference/sql.md describes the views and the tables.
"""

from functools import cached_property
from typing import Unpack

import pandas as pd
import plotly.graph_objects as go

from pcmklog.analyze import Options, Report, answer_sequences, examine, report_with_options
from pcmklog.common.input_paths import Paths, list_paths
from pcmklog.query.sql.store_views import StoreViews
from pcmklog.report.narrative.prose import spell
from pcmklog.report.parts.step_table import name_column
from pcmklog.report.picture import figure

SECONDS = {
    "event": ("ts", "logged"),
    "life": ("began", "ready", "stopping", "ended", "last"),
    "sequence": ("began", "ended"),
    "state": ("since", "until"),
}
"""Table -> its columns that are seconds since 1970; a data frame has them as moments in UTC."""


class Analysis:
    """A bundle, analysed on construction, with its tables as data frames and its timeline as a figure.

    `bundles` are what `pcmklog analyze` takes, a kept database too.  Raises PcmklogError as `analyze.analyze` does.
    """

    def __init__(self, *bundles: Paths, **options: Unpack[Options]) -> None:
        self._done = examine([path for bundle in bundles for path in list_paths(bundle)], **options)
        self._options = options

    @cached_property
    def report(self) -> Report:
        """The report, in the shape of the JSON report."""
        return report_with_options(self._done, self._options)

    @cached_property
    def _views(self) -> StoreViews:
        return StoreViews(self._done.store)

    def frame(self, query: str, *values: object) -> pd.DataFrame:
        """Return the rows of a query on the views of `pcmklog sql` and on the tables.

        If a view and a table have the same name, the name means the view, and the table is `main.NAME`.
        """
        with self._views.prefer_views(query):
            return self._done.store.frame(query, *values)

    @property
    def events(self) -> pd.DataFrame:
        """One row an event, in order of time: `ts` on the cluster's clock, `logged` as the node wrote it, both UTC."""
        return self._table("event", "ts nulls first, source, line")

    @property
    def lives(self) -> pd.DataFrame:
        """One row an incarnation of a daemon."""
        return self._table("life", "node, began nulls first, id")

    @property
    def sequences(self) -> pd.DataFrame:
        """One row a start or stop of a node."""
        return self._table("sequence", "began nulls first, id")

    def step_table(self, sequence: str | None = None, *, in_seconds: bool = False) -> pd.DataFrame:
        """Return the step table of a sequence such as `s3`, or else the first table that `pcmklog sequences` prints.

        The cells are texts, or with `in_seconds` the time since the first row.  A bundle without sequences has no rows.
        """
        answer = answer_sequences(self._done, sequence and sequence.upper(), self._options)
        if not answer["tables"]:
            return pd.DataFrame()
        table = answer["tables"][0]
        rows = [
            [cell["seconds"] if in_seconds else spell(cell["text"]) for cell in row["cells"]] for row in table["rows"]
        ]
        index = pd.Index([spell(row["title"]) for row in table["rows"]], name="step")
        heads = [name_column(table, column) for column in table["columns"]]
        return pd.DataFrame(rows, index, heads, dtype="Int64" if in_seconds else "str")

    @property
    def findings(self) -> pd.DataFrame:
        """One row a finding, as in the report; `at` and `until` are moments in UTC, None where not known."""
        found = pd.DataFrame(self.report["findings"])
        for name in ("at", "until"):
            if name in found:
                found[name] = pd.to_datetime(found[name], utc=True, format="ISO8601")
        return found

    def figure(self) -> go.Figure:
        """The timeline of the report, as far as it fits into a figure."""
        return figure.plot_timeline(self.report)

    def _table(self, table: str, order: str) -> pd.DataFrame:
        rows = self._done.store.frame(f"from {table} order by {order}")
        for name in SECONDS[table]:
            # Seconds since 1970 in a float are exact to the microsecond only.
            rows[name] = pd.to_datetime(rows[name], unit="s", utc=True).dt.round("us")
        return rows

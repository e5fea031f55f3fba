"""Write daemon runs and sequences into the tables of `sql/sequences.sql`."""

from collections.abc import Iterable, Sequence
from dataclasses import fields
from itertools import count

from pcmklog.model import Event
from pcmklog.state.sequences.daemon_run import DaemonRun, DaemonRunRow
from pcmklog.state.sequences.draft import SequenceDraft
from pcmklog.store import Store

RUN_COLUMNS = [field.name for field in fields(DaemonRun) if field.name in DaemonRunRow._fields]


class TableWriter:
    """Collects the rows of tables column by column; `finish` writes them to the store."""

    def __init__(self, store: Store) -> None:
        self.store = store
        self.columns: dict[str, dict[str, list[object]]] = {}
        self.numbers = count(1)
        store.script("sequences")

    def add_row(self, table: str, **values: object) -> None:
        """Add one row."""
        columns = self.columns.setdefault(table, {})
        for name, value in values.items():
            columns.setdefault(name, []).append(value)

    def add_runs(self, runs: Iterable[DaemonRun], stack_of: dict[int, str | None]) -> None:
        """Add the runs on a node, each of the messaging layer with its stack."""
        for run in runs:
            named = {
                f"{name}_event": run.events.get(name)
                for name in ("began", "ready", "stopping", "ended", "refused", "adopted")
            }
            plain = {name: getattr(run, name) for name in RUN_COLUMNS}
            plain["end_sign"] = run.end_sign and run.end_sign.value
            self.add_row("life", **plain, **named, stack=stack_of.get(run.id))

    def add_boots(self, node: str, boots: Iterable[tuple[Event, float | None, int | None]]) -> None:
        """Add the boots in the middle of a node's log, each with the last line before it."""
        for event, last, last_event in boots:
            self.add_row("boot", node=node, ts=event.ts, event=event.id, last=last, last_event=last_event)

    def add_sequences(self, found: Sequence[SequenceDraft]) -> None:
        """Add startups and shutdowns with their steps and deviations."""
        for sequence in found:
            number = next(self.numbers)
            self.add_row(
                "sequence",
                id=number,
                node=sequence.node,
                kind=sequence.kind,
                stack=sequence.stack,
                began=sequence.began,
                ended=sequence.ended,
                outcome=sequence.outcome,
                layers="+".join(sequence.layers),
                version=sequence.version,
                messaging=next((run.id for run in sequence.runs if run.role == "messaging"), None),
                mcp=next((run.id for run in sequence.runs if run.role == "mcp"), None),
            )
            for n, step in enumerate(sequence.steps):
                self.add_row("step", sequence=number, n=n, **vars(step))
            for n, deviation in enumerate(sequence.deviations):
                self.add_row("deviation", sequence=number, n=n, **deviation._asdict())

    def finish(self) -> None:
        """Write all rows."""
        for table, columns in self.columns.items():
            self.store.insert(table, columns)

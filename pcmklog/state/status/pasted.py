"""Status output that somebody pasted beside a few log lines, often without its time."""

from collections.abc import Iterable, Iterator

from pcmklog.ingest.files.excerpts import is_paste
from pcmklog.state.host.logs.records import LogLine
from pcmklog.state.status.status_facts import list_status_facts
from pcmklog.store import Store, once


@once
def map_pasted_states(store: Store) -> dict[str, str]:
    """Return what the last undated status of a paste says of each resource, in its own words."""
    facts = list_status_facts(store) if is_paste(store) else []
    undated = [fact for fact in facts if fact.subject == "resource" and fact.taken is None]
    states: dict[str, list[str]] = {}
    for fact in undated:
        if fact.snapshot == undated[-1].snapshot:
            states.setdefault(fact.name, []).append(fact.describe_state())
    return {name: ", ".join(dict.fromkeys(own)) for name, own in states.items()}


def drop_status_lines(store: Store, lines: Iterable[LogLine]) -> Iterator[LogLine]:
    """Yield the lines without status output, which only seems to continue the log line above it."""
    stated = {fact.proof for fact in list_status_facts(store)}
    starts = {(row.source, row.line) for row in store.table("snapshot")}
    is_status = False
    for line in lines:
        is_status = line.continues and (is_status or line.proof in stated or line.proof in starts)
        if not is_status:
            yield line

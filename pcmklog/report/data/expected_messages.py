"""The key `expected` of the post-mortem: alarming messages that a planned shutdown or a startup explains."""

from bisect import bisect_left, bisect_right
from collections.abc import Callable, Iterator, Mapping, Sequence
from itertools import islice
from math import inf
from typing import NamedTuple

from pcmklog.common import packaged
from pcmklog.common.windows import MEMBERSHIP_LINES_S, SAME_MOMENT_S
from pcmklog.database.near import has_time_between
from pcmklog.database.rows import group_rows
from pcmklog.incidents.findings.evidence import build_evidence_row
from pcmklog.incidents.window import Window
from pcmklog.model import Event, Finding
from pcmklog.report.data.postmortem.types import Entry, make_entry
from pcmklog.state.nodes.absences import Absence, read_absences
from pcmklog.store import Store
from pcmklog.words import NOBODY, clock, fill_placeholders, format_iso, listing, natural

MAX_ENTRIES = 3  # for each message
CLUSTER_FORMING_S = 300.0  # in which the other nodes of a starting cluster join
EXPECTED_REPEAT_S = 120.0  # in which the same message on the same node is a repetition
NEAR_FAULT_S = 60.0  # a message that is this close to a fault is never called expected
QUIET_LEVELS = ("info", "debug", "trace")

Values = dict[str, str]


class ExpectedMessage(NamedTuple):
    """An entry of `expected_messages.toml`, which describes the fields."""

    kinds: Sequence[str]
    when: str
    text: str


class _History:
    """When the nodes were away, and when they gained quorum."""

    def __init__(self, store: Store) -> None:
        self._absences = group_rows(sorted(read_absences(store), key=lambda own: own.left), "node")
        self._gains: dict[str | None, list[float]] = {}
        for event in store.events("quorum.gained"):
            if event.ts is not None:
                self._gains.setdefault(event.node, []).append(event.ts)

    def _find_last_absence(self, node: str, until: float) -> Absence | None:
        absences = self._absences.get(node, [])
        count = bisect_right(absences, until, key=lambda own: own.left)
        return absences[count - 1] if count else None

    def match_others_shut_down(self, event: Event, at: float) -> Values | None:
        """Match if another node has just left, and all nodes that are away were shut down cleanly."""
        latest = (self._find_last_absence(node, at + SAME_MOMENT_S) for node in self._absences if node != event.node)
        away = [own for own in latest if own and (own.rejoined or inf) > at]
        if not all(own.is_planned for own in away) or not any(at - own.left <= MEMBERSHIP_LINES_S for own in away):
            return None
        return {"others": listing(sorted((own.node for own in away), key=natural))}

    def match_target_shut_down(self, event: Event, at: float) -> Values | None:
        """Match if the node that the message is about was shut down cleanly at that time."""
        absence = self._find_last_absence(event.fields.get("target", ""), at + MEMBERSHIP_LINES_S)
        if absence and absence.is_planned and at - absence.left <= MEMBERSHIP_LINES_S:
            return {"target": absence.node}
        return None

    def match_quorum_followed(self, event: Event, at: float) -> Values | None:
        """Match if the node gained quorum soon afterwards."""
        gains = self._gains.get(event.node, [])
        place = bisect_left(gains, at)
        return (
            {"gained": clock(gains[place])} if place < len(gains) and gains[place] - at <= CLUSTER_FORMING_S else None
        )


CIRCUMSTANCES: Mapping[str, Callable[[_History, Event, float], Values | None]] = {
    "others-shut-down": _History.match_others_shut_down,
    "target-shut-down": _History.match_target_shut_down,
    "quorum-followed": _History.match_quorum_followed,
}


def list_expected_messages(store: Store, findings: Sequence[Finding], window: Window | None = None) -> list[Entry]:
    """Return the first occurrences of each expected message, in order of time."""
    messages = [ExpectedMessage(**own) for own in packaged.table(__package__, "expected_messages.toml").values()]
    messages = [message for message in messages if store.has(*message.kinds)]
    if not messages:
        return []
    history, window = _History(store), window or Window(-inf, inf)
    faults = sorted(finding.at for finding in findings if finding.at is not None and finding.severity != "info")
    found = [
        entry for own in messages for entry in islice(_explain_events(store, own, history, faults, window), MAX_ENTRIES)
    ]
    return sorted(found, key=lambda entry: entry["at"] or "")


def _explain_events(
    store: Store, message: ExpectedMessage, history: _History, faults: Sequence[float], window: Window
) -> Iterator[Entry]:
    explained: dict[str, float] = {}
    for event in store.events(*message.kinds):
        at, node = event.ts, event.node
        if at is None or node is None or node == NOBODY or event.level in QUIET_LEVELS:
            continue
        if not window.since <= at <= window.until or at - explained.get(node, -inf) <= EXPECTED_REPEAT_S:
            continue
        values = CIRCUMSTANCES[message.when](history, event, at)
        if values is not None and not has_time_between(faults, at - NEAR_FAULT_S, at + NEAR_FAULT_S):
            explained[node] = at
            text = fill_placeholders(message.text, {"node": node, "time": clock(at), **values})
            lines = map(build_evidence_row, store.evidence(event.id)[:1])
            yield make_entry(text, lines, at=format_iso(at), basis="inferred")

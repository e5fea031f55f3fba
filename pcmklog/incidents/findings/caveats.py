"""What weakens a finding: holes in logs, nodes and daemons without lines, clocks without proof; and so how sure it is.

It is the same for all rules: a rule tells what it found, and nothing here knows what it looks for.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from pcmklog.model import Finding, Section
from pcmklog.rules.engine.causes import is_about_bundle
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.gaps import describe_gap
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, duration, listing

CAVEAT_MARGIN_S = 60.0  # around a finding, in which a gap or an unexplained line may concern the finding
AT_LOG_END_S = 5.0  # a finding this close to a node's last line is at the end of the log
MOST = 5
LEAST, SUREST = 0.2, 0.98  # of confidence: logs never prove more, and what was found never is nothing
LOST = Query(
    requires="syslog.rate_limited | journal.suppressed | log.dropped | corosync.log_lost",
    sql="""
select node, ts, daemon from event
where kind in ('syslog.rate_limited', 'journal.suppressed', 'log.dropped', 'corosync.log_lost') and ts is not null
order by node, ts, id
""",
)
STRANGE = Query(
    requires="log.unexplained",
    sql="""
select node, list(ts order by ts) as ts from event
where kind = 'log.unexplained' and level <> 'warning' and ts is not null and node is not null
group by node order by node
""",
)


class Caveat(NamedTuple):
    """Why a finding may be wrong, in a sentence, and how much of its confidence that costs."""

    text: str
    cost: float


class Caveats:
    """What of the bundle can weaken a finding, looked up once."""

    def __init__(self, store: Store, missed: Sequence[Section]) -> None:
        self.nodes = {row.name: row for row in store.table("node")}
        self.proved_clocks = {row.node for row in store.table("clock") if row.anchors or row.given}
        self.covered = find_coverage(store)
        self.lost: dict[str, list[Row]] = {}
        for row in store.rows(LOST):
            self.lost.setdefault(row.node, []).append(row)
        self.strange: dict[str, list[float]] = {row.node: row.ts for row in store.rows(STRANGE)}
        self.missed: dict[tuple[str, str], str] = {
            (row["code"], row["node"]): row["reason"] for row in missed if row["node"]
        }

    def of(self, finding: Finding, evidence: Sequence[Mapping[str, Any]]) -> list[Caveat]:
        """What weakens the finding, the weightiest first; nothing where nothing in the bundle does."""
        if is_about_bundle(finding):
            return []  # they say themselves what is missing
        nodes = list(dict.fromkeys(node for node in (finding.node, *finding.nodes) if node))
        said = [
            *self._silent(nodes),
            *self._gaps(finding, nodes),
            *self._unread(finding, nodes),
            *self._clocks(finding, nodes),
            *self._ends(finding),
            *_single(evidence),
            *self._unexplained(finding, nodes),
        ]
        return said[:MOST]

    def _silent(self, nodes: Sequence[str]) -> Iterator[Caveat]:
        mute = [node for node in nodes if node in self.nodes and not self.nodes[node].has_logs]
        if mute:
            yield Caveat(
                f"The bundle has no logs of {listing(mute)}: only other nodes report what happened there.", 0.08
            )

    def _gaps(self, finding: Finding, nodes: Sequence[str]) -> Iterator[Caveat]:
        if finding.at is None:
            return
        first, last = finding.at - CAVEAT_MARGIN_S, (finding.until or finding.at) + CAVEAT_MARGIN_S
        for node in nodes:
            for gap in self.covered.list_gaps(node, first, last)[:1]:
                lack = describe_gap(gap.began, gap.until)
                yield Caveat(f"The logs of {node} {lack}: a line that says otherwise may be lost.", 0.1)
        for node in nodes:
            lost = self.lost.get(node, [])
            place = bisect_left(lost, first, key=lambda row: row.ts)
            if place < len(lost) and lost[place].ts <= last:
                at = clock(lost[place].ts)
                yield Caveat(f"{lost[place].daemon} on {node} dropped log lines at {at}: some may be missing.", 0.05)
                return

    def _unread(self, finding: Finding, nodes: Sequence[str]) -> Iterator[Caveat]:
        for node in nodes:
            reason = self.missed.get((finding.code, node))
            if reason and self.nodes[node].has_logs:
                yield Caveat(f"{node} itself logged nothing about it: {reason}.", 0.03)

    def _clocks(self, finding: Finding, nodes: Sequence[str]) -> Iterator[Caveat]:
        if len(nodes) < 2 or not any(isinstance(proof, int) for proof in finding.evidence):
            return
        loose = [node for node in nodes if self._loose(node)]
        if loose and len(self.nodes) > 1:
            yield Caveat(
                f"Nothing proves that the clock of {listing(loose)} was right: the order of lines from different nodes "
                "is uncertain.",
                0.05,
            )

    def _loose(self, node: str) -> bool:
        row: Row | None = self.nodes.get(node)
        return row is not None and row.has_logs and node not in self.proved_clocks

    def _ends(self, finding: Finding) -> Iterator[Caveat]:
        if finding.node is None or finding.at is None:
            return
        after = self.covered.measure_after(finding.until or finding.at, finding.node)
        if after is not None and -AT_LOG_END_S < after < AT_LOG_END_S:
            left = f"{duration(after)} later" if after >= 0.05 else "at the same time"
            yield Caveat(f"The logs of {finding.node} end {left}: what happened next is not in the bundle.", 0.05)

    def _unexplained(self, finding: Finding, nodes: Sequence[str]) -> Iterator[Caveat]:
        if finding.at is None:
            return
        first, last = finding.at - CAVEAT_MARGIN_S, (finding.until or finding.at) + CAVEAT_MARGIN_S
        stamps = [self.strange[node] for node in nodes if node in self.strange]
        near = sum(bisect_right(each, last) - bisect_left(each, first) for each in stamps)
        if near:
            lines = (
                "1 error that was not recognised was" if near == 1 else f"{near} errors that were not recognised were"
            )
            yield Caveat(f"{lines} logged within a minute of it: there may be another cause.", 0.02)


def _single(evidence: Sequence[Mapping[str, Any]]) -> Iterator[Caveat]:
    if len(evidence) == 1:
        yield Caveat("It rests on a single log line.", 0.03)


def compute_confidence(finding: Finding, evidence: Sequence[Mapping[str, Any]], found: Sequence[Caveat]) -> float:
    """Return the rule's confidence, lowered by caveats and raised where several nodes report it."""
    sure = finding.confidence
    if len({line["node"] for line in evidence if line["node"]}) > 1:
        sure = 1 - (1 - sure) / 2
    for caveat in found:
        sure *= 1 - caveat.cost
    return round(min(max(sure, LEAST), SUREST), 2)

"""The most telling moments of a bundle: what a ticket has room for of the timeline."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.report import config_changes, facts, wording
from pcmklog.report.facts import Report, Row
from pcmklog.report.sequences.timing import build_timed_sequence, format_gap, has_whole_second

LINES = 20
APART = 0.05
"""Seconds between a node's clock and the cluster's from which both are shown."""

WEIGHTS = {
    "root": 100, "critical": 90, "fencing": 85, "error": 80, "bad end": 75, "loss": 70, "change": 65, "bad begin": 60,
    "warning": 50, "end": 45, "begin": 40, "ring": 35, "info": 10,
}  # fmt: skip
WAVE = 120
"""Seconds between two starts, or two stops, that belong together."""

FIRST = ("begin", "loss", "ring")
AGAIN = 6
"""What each further moment of one sort weighs less: twenty of one sort tell less than some of each."""


class KeyEvent(NamedTuple):
    """An event in a ticket's timeline; `at` is cluster time, `own` the time that the node logged, if any."""

    at: str
    own: str | None
    node: str
    what: str
    proof: Row | None
    sort: str


def select_key_events(report: Report, most: int = LINES) -> tuple[list[KeyEvent], int]:
    """Return the most important events in chronological order, and the number of those left out."""
    every = [*_findings(report), *_fencing(report), *_sequences(report), *_memberships(report), *_changes(report)]
    seen: Counter[str] = Counter()
    ranked = []
    for moment in sorted(every, key=lambda moment: moment.at):
        ranked.append((AGAIN * seen[moment.sort] - WEIGHTS[moment.sort.partition(":")[0]], moment))
        seen[moment.sort] += 1
    chosen = [moment for _, moment in sorted(ranked, key=lambda pair: pair[0])[:most]]
    return sorted(chosen, key=_order), len(every) - len(chosen)


def format_local_times(report: Report, told: list[KeyEvent]) -> list[str]:
    """Return each event's time on its node's own clock; an empty list if all clocks agree and are in UTC."""
    clocks = {node.get("name"): facts.get_section(node, "clock") for node in facts.get_rows(report, "nodes")}
    zones = {name: _zone(str(clock.get("timezone") or "")) for name, clock in clocks.items()}
    apart = any(zones.values())
    shown = []
    for moment in told:
        whose = (moment.proof or {}).get("node") or moment.node
        ahead = (clocks.get(whose) or {}).get("offset_s")
        own = moment.own or (wording.add_seconds(moment.at, ahead) if ahead is not None else None)
        apart |= abs(wording.measure_seconds(moment.at, own) or 0) > APART
        known = whose in clocks and own
        shown.append(wording.format_timestamp(wording.add_seconds(str(own), zones[whose]), moment.at) if known else "")
    return shown if apart else []


def do_clocks_agree_in_utc(report: Report) -> bool:
    """Return whether all clocks were measured to agree and to be in UTC."""
    clocks = [facts.get_section(node, "clock") for node in facts.get_rows(report, "nodes")]
    right = [clock.get("offset_s") is not None and abs(clock["offset_s"]) <= APART for clock in clocks]
    return all(right) and {clock.get("timezone") for clock in clocks} == {"UTC"}


def _order(moment: KeyEvent) -> tuple[str, int]:
    """Of one moment, what begins is told before what came of it."""
    sort = moment.sort.partition(":")[0].split()[-1]
    return moment.at, FIRST.index(sort) if sort in FIRST else len(FIRST) + (sort == "end")


def _findings(report: Report) -> Iterator[KeyEvent]:
    roots = {str(root) for root in facts.get_section(report, "verdict").get("root_causes") or ()}
    for finding in facts.get_rows(report, "findings"):
        sort = "root" if str(finding.get("id")) in roots else facts.get_severity(finding)
        if finding.get("at"):
            what = f"{finding.get('code')} {finding.get('title') or ''}".rstrip(".")
            where = facts.format_finding_nodes(finding)
            yield KeyEvent(
                finding["at"], None, where, what, facts.get_first_evidence(finding), f"{sort}:{finding.get('code')}"
            )


def _fencing(report: Report) -> Iterator[KeyEvent]:
    for row in facts.get_rows(report, "fencing"):
        at = row.get("ended") or row.get("tried") or row.get("wanted")
        if at:
            by = f" by {row['executor']}" if row.get("executor") else ""
            how = f" ({row['action']})" if row.get("action") else ""
            what = f"fencing of {row.get('target')}{how}{by}: {row.get('outcome')}"
            proof = facts.get_first_evidence(row)
            yield KeyEvent(at, None, str((proof or {}).get("node") or "cluster"), what, proof, "fencing:")


def _changes(report: Report) -> Iterator[KeyEvent]:
    for row in config_changes.list_manual_changes(report):
        what = f"configuration {config_changes.describe_author(row)}: {config_changes.describe_edits(row)}"
        yield KeyEvent(row["at"], None, str(row.get("node") or "cluster"), what, row.get("evidence"), "change:")


def _sequences(report: Report) -> Iterator[KeyEvent]:
    """Give the first and the last step of each; those that went well on several nodes at about one time as one."""
    wave: list[Row] = []
    for sequence in sorted(facts.get_rows(report, "sequences"), key=lambda row: str(row.get("began") or "")):
        if not sequence.get("steps"):
            continue
        if build_timed_sequence(sequence).well:
            if wave and not _joins(sequence, wave):
                yield from _ends(wave)
                wave = []
            wave.append(sequence)
        else:
            yield from _ends([sequence])
    if wave:
        yield from _ends(wave)


def _joins(sequence: Row, wave: list[Row]) -> bool:
    apart = wording.measure_seconds(wave[-1].get("began"), sequence.get("began"))
    alike = sequence.get("kind") == wave[0].get("kind") and sequence.get("node") not in {row["node"] for row in wave}
    return alike and apart is not None and apart < WAVE


def _ends(wave: list[Row]) -> Iterator[KeyEvent]:
    said = build_timed_sequence(wave[0])
    kind = str(wave[0].get("kind") or "sequence")
    bad = "" if said.well else "bad "
    nodes = facts.join_names(str(row.get("node") or "cluster") for row in wave)
    steps = [step for row in wave for step in row["steps"]]
    begin = wave[0]["steps"][0]
    end = max((row["steps"][-1] for row in wave), key=lambda step: str(step.get("at") or ""))
    yield _step(nodes, begin, f"{kind} begins: {begin.get('step')}", f"{bad}begin:{kind}")
    if len(steps) > len(wave):
        seconds = wording.measure_seconds(begin.get("at"), end.get("at"))
        took = wording.UNKNOWN if seconds is None else format_gap(seconds, is_coarse=has_whole_second(begin, end))
        yield _step(nodes, end, f"{kind} {said.outcome} after {took}: {end.get('step')}", f"{bad}end:{kind}")


def _step(node: str, step: Row, what: str, sort: str) -> KeyEvent:
    return KeyEvent(str(step.get("at") or ""), step.get("logged_at"), node, what, step.get("evidence"), sort)


def _memberships(report: Report) -> Iterator[KeyEvent]:
    last: dict[str, set[str]] = {}
    for row in facts.get_rows(report, "memberships"):
        if not row.get("at"):
            continue
        members = [str(member) for member in row.get("members") or ()]
        before: set[str] = set().union(*(last.get(member, set()) for member in members))
        gone = sorted(before - {*members}) if row.get("left") else []
        last |= {member: {*members} for member in members}
        left = f", without {facts.join_names(gone)}" if gone else ""
        ring = f" {row['ring']}" if row.get("ring") else ""
        what = f"membership{ring}: {facts.join_names(members)}{left}"
        proof = row.get("evidence")
        where = str((proof or {}).get("node") or "cluster")
        yield KeyEvent(row["at"], row.get("logged_at"), where, what, proof, "loss:" if gone else "ring:")


def _zone(name: str) -> float:
    """Give the seconds east of Greenwich of `UTC+02:00`."""
    sign, _, rest = name.removeprefix("UTC").partition(":")
    try:
        hours = int(sign or 0)
    except ValueError:
        return 0.0
    minutes = int(rest) if rest.isdigit() else 0
    return 3600.0 * hours + (-60.0 if sign.startswith("-") else 60.0) * minutes

"""The timeline as CSV, JSON and Markdown: the same entries, uncut, with both stamps."""

from typing import Any

from pcmklog.model import DatedFinding, Finding
from pcmklog.query.data_formats import format_csv, format_json
from pcmklog.query.timeline.entries import Timeline, TimelineEntry, get_row_time
from pcmklog.report.wording import flatten_text
from pcmklog.words import Zone, format_iso, local

HEADS = (
    "at", "until", "logged_at", "node", "daemon", "subsystem", "pid", "level", "kind", "count", "findings", "file",
    "line", "text",
)  # fmt: skip


def render_csv(timeline: Timeline) -> str:
    """Render a timeline as CSV, with an apostrophe before anything that a spreadsheet would take for a formula."""
    rows = (_row(entry) | {"findings": " ".join(entry.findings)} for entry in timeline.entries)
    return format_csv([HEADS, *([row[name] for name in HEADS] for row in rows)])


def render_json(timeline: Timeline) -> str:
    """Render a timeline as one JSON object: time range, clocks, entries, findings and node states."""
    whole = {
        "schema": "pcmklog.timeline/1",
        "bundle": timeline.bundle,
        "nodes": list(timeline.nodes),
        "since": format_iso(timeline.since),
        "until": format_iso(timeline.until),
        "clocks": [row._asdict() for row in timeline.clocks],
        "entries": [_row(entry) for entry in timeline.entries],
        "findings": [_finding(finding) for finding in timeline.findings],
        "states": {
            node: [{"since": format_iso(one.since), "condition": one.condition, "dc": one.dc} for one in changes]
            for node, changes in timeline.states.items()
        },
        "left_out": {"of_less_severity": timeline.left_out, "without_time": timeline.timeless},
    }
    return format_json(whole)


def render_markdown(timeline: Timeline) -> str:
    """Render a timeline as a Markdown table with a column for each node."""
    head = [f"time ({timeline.zone.name})", *(_md(node) for node in timeline.nodes)]
    lines = [f"# {_md(timeline.bundle)}", "", _md_row(head), _md_row(["---"] * len(head))]
    every: list[TimelineEntry | DatedFinding] = [*timeline.findings, *timeline.entries]
    for row in sorted(every, key=get_row_time):
        said = _md_finding(row) if isinstance(row, Finding) else _md_entry(row, timeline.zone)
        column = timeline.nodes.index(row.node) if row.node in timeline.nodes else 0
        cells = [said if n == column else "" for n in range(len(timeline.nodes))]
        is_coarse = timeline.is_coarse_at(get_row_time(row)) if isinstance(row, Finding) else row.is_coarse
        lines.append(_md_row([_stamp(get_row_time(row), timeline.zone, is_coarse=is_coarse), *cells]))
    return "\n".join(lines) + "\n"


def _row(entry: TimelineEntry) -> dict[str, Any]:
    return {
        "at": format_iso(entry.ts),
        "until": format_iso(entry.until) if entry.times > 1 else None,
        "logged_at": format_iso(entry.logged),
        "node": entry.node,
        "daemon": entry.daemon,
        "subsystem": entry.subsystem or None,
        "pid": entry.pid,
        "level": entry.level,
        "kind": entry.kind,
        "count": entry.times,
        "findings": list(entry.findings),
        "file": entry.file,
        "line": entry.line,
        "text": entry.text,
        "is_coarse": entry.is_coarse,
    }


def _finding(finding: Finding) -> dict[str, Any]:
    return {
        "id": finding.id,
        "at": format_iso(finding.at),
        "until": format_iso(finding.until),
        "code": finding.code,
        "severity": finding.severity,
        "node": finding.node,
        "title": finding.title,
        "caused_by": list(finding.caused_by),
    }


def _stamp(ts: float, zone: Zone, *, is_coarse: bool) -> str:
    if is_coarse:
        return f"{local(ts, zone):%Y-%m-%d %H:%M:%S}"
    return local(round(ts, 3), zone).isoformat(" ", "milliseconds")[:23]


def _md_entry(entry: TimelineEntry, zone: Zone) -> str:
    shown, logged = (_stamp(ts, zone, is_coarse=entry.is_coarse) for ts in (entry.ts, entry.logged))
    own = "" if shown == logged or abs(entry.logged - entry.ts) < 0.0015 else f"[logged {logged}] "
    several = f"{entry.times}× " if entry.times > 1 else ""  # noqa: RUF001 - the sign is meant
    told = f" ({', '.join(entry.findings)})" if entry.findings else ""
    return f"{own}{several}{_md(entry.daemon)} {entry.level}: {_md(entry.text)}{told}"


def _md_finding(finding: Finding) -> str:
    return f"**{finding.id} {finding.severity} {finding.code}** {_md(finding.title)}"


def _md(text: str) -> str:
    """Text that is no markup in a table of Markdown."""
    return "".join(f"\\{char}" if char in "\\`*_{}[]<>#|~!&" else char for char in flatten_text(text))


def _md_row(cells: list[str]) -> str:
    return f"| {' | '.join(cells)} |"

"""The report for a ticket: Markdown that fits into one, says the same each time, and in which no log text is markup.

The post-mortem stands first.  In the details what repeats is told once, and of every proof there are a few lines and
pointers to the rest.  The whole is never longer than what the fields of common trackers take.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from pcmklog.report import actions, facts, order, status_output, wording
from pcmklog.report.document.postmortem import build_postmortem
from pcmklog.report.excerpts import truncate_line
from pcmklog.report.facts import Report, Row
from pcmklog.report.markdown.document import list_blocks
from pcmklog.report.markdown.markup import (
    escape_and_shorten,
    escape_markdown,
    format_code_block,
    format_code_span,
    format_prose,
    format_table,
)
from pcmklog.report.markdown.node_clocks import describe_node_clocks
from pcmklog.report.narrative.keys.types import PasteLine
from pcmklog.report.order import LinkedFinding
from pcmklog.report.sequences.timing import TimedSequence, list_timed_sequences
from pcmklog.words import join_first, times

LONGEST = 30_000
"""Characters: a field of Jira takes 32,767, a comment on GitHub 65,536."""

DETAILED = (10, 3, 1, 0)
"""How many incidents get a section of their own; the first number with which the analysis fits applies."""

EVIDENCE, LINE, PLACES, PATH = 3, 240, 4, 160
"""Lines that prove a finding, characters of each, pointers to further lines, and characters of a pointer."""

NODES, SEVERAL, NOTED, CASES, SEQUENCES, TEXTS, LEFT_OUT = 16, 4, 12, 6, 8, 6, 10
"""How many of each a ticket bears; the JSON report has all."""

TITLE = 2000
"""Characters of a title; only one that quotes a runaway log line is longer."""

REST = "The HTML and the JSON report have all of it; `pcmklog rules show CODE` explains a finding."


def render(report: Report) -> str:
    """Render the report as Markdown (CommonMark with tables) of at most `LONGEST` characters."""
    blocks = [*_head(report), describe_node_clocks(report)]
    tail = [*_status(report), *_doings(report), *_sequences(report), *_left_out(report), f"*{REST}*"]
    blocks += _fitting(list(_findings(report)), LONGEST - _length(blocks) - _length(tail))
    return "\n\n".join(block for block in (*blocks, *tail) if block) + "\n"


# ---------------------------------------------------------------------- the head


def _write_analysis(report: Report, room: int) -> list[str]:
    """Return the post-mortem for an engineer within `room` characters.  The details of later incidents go first."""
    blocks: list[str] = []
    for detailed in DETAILED if report["postmortem"]["overview"] else DETAILED[:1]:
        blocks = list_blocks(build_postmortem(report, "engineer", detailed))
        if _length(blocks) <= room:
            return blocks
    if "paste" in report["postmortem"]:
        blocks = list_blocks(build_postmortem(_shorten_excerpt(report), "engineer", detailed))
        if _length(blocks) <= room:
            return blocks
    kept = []
    for block in blocks:
        if len(block) > room:  # the first rows of a table or list are complete without the others
            kept += [block[:room].rpartition("\n")[0]] if block.startswith(("| ", "- ")) and "```" not in block else []
            break
        kept.append(block)
        room -= len(block) + 2
    return [*kept, "*The HTML report has the rest of this analysis.*"]


def _shorten_excerpt(report: Report) -> Report:
    """Return a report in which only the most severe line of a log excerpt has its full length."""

    def shorten_row(row: PasteLine) -> PasteLine:
        line = {**row["evidence"], "text": wording.shorten(row["evidence"]["text"] or "", LINE)}
        return row if row["is_gravest"] else {**row, "evidence": line}

    postmortem = report["postmortem"]
    paste = postmortem["paste"].copy()
    paste["quoted"] = [*map(shorten_row, paste["quoted"])]
    shortened = postmortem.copy()
    shortened["paste"] = paste
    return {**report, "postmortem": shortened}


def _head(report: Report) -> Iterator[str]:
    yield from _write_analysis(report, LONGEST * 2 // 3)
    yield "# Details"
    bundle = facts.get_section(report, "bundle")
    yield (
        f"- Bundle: {escape_markdown(bundle.get('kind') or wording.UNKNOWN)}\n"
        f"- Stack: {escape_markdown(facts.format_cluster_stack(report))}"
        + (f"\n- Findings: {facts.format_severity_counts(report)}" if facts.format_severity_counts(report) else "")
    )
    yield from _clusters(report)
    yield from _nodes(report)


def _clusters(report: Report) -> Iterator[str]:
    """Tell the clusters apart where the bundle has several."""
    several = facts.get_rows(report, "clusters")
    if several:
        rows = (
            (one.get("name"), facts.join_names(one.get("nodes") or []), len(one.get("findings") or ()))
            for one in several
        )
        yield format_table(
            ("Cluster", "Nodes", "Findings"), ((escape_and_shorten(cell, 200) for cell in row) for row in rows)
        )


def _nodes(report: Report) -> Iterator[str]:
    nodes = facts.get_rows(report, "nodes")
    if nodes:
        yield format_table(
            ("Node", "Versions", "Startups", "Shutdowns", "Last", "Clock"),
            (_node(report, node) for node in nodes[:NODES]),
        )
        yield from _more(len(nodes) - NODES, "node")


def _node(report: Report, node: Row) -> Iterator[str]:
    lives = facts.count_starts_and_stops(report, node.get("name"))
    version = ", ".join(
        f"{name} {value}" for name, value in facts.get_versions(node).items() if name != "feature_set" and value
    )
    cells = (node.get("name"), version, lives.starts, lives.stops, lives.last, facts.format_clock_offset(node))
    return (escape_and_shorten(cell or wording.UNKNOWN, 80) for cell in cells)


# ---------------------------------------------------------------------- findings


def _findings(report: Report) -> Iterator[str]:
    """Tell the first faults, then what is grave or a warning by code, then what is worth a line."""
    told = [(story.rank, entry) for story in order.list_causal_chains(report) for entry in story.entries]
    roots = [pair for pair in told if pair[0] and not pair[1].depth]
    others = [pair for pair in told if pair not in roots]
    noted = _by_code([pair for pair in others if facts.get_severity(pair[1].finding) == "info"])
    grave = [pair for pair in others if facts.get_severity(pair[1].finding) != "info"]
    for head, pairs in (("First faults", roots), ("Consequences and other findings" if roots else "Findings", grave)):
        for number, group in enumerate(_by_code(pairs)):
            yield (f"## {head}\n\n" if number == 0 else "") + _group(group, whole=pairs is roots)
    if noted:
        yield "## Also noted\n\n" + "\n".join(f"- {_noted(group)}" for group in noted[:NOTED])
        yield from _more(len(noted) - NOTED, "finding code")


def _by_code(pairs: list[tuple[int, LinkedFinding]]) -> list[list[tuple[int, LinkedFinding]]]:
    groups: dict[str, list[tuple[int, LinkedFinding]]] = {}
    for pair in pairs:
        groups.setdefault(str(pair[1].finding.get("code")), []).append(pair)
    return [*groups.values()]


def _group(group: list[tuple[int, LinkedFinding]], *, whole: bool) -> str:
    """Tell the findings of one code: the first with its proof, each further one on a line."""
    _, entry = group[0]
    first, again = entry.finding, [later.finding for _, later in group[1:]]
    often = f" ({len(group)} of them)" if again else ""
    title = escape_and_shorten(first.get("title") or "", TITLE)
    parts = [f"### {escape_markdown(first.get('id'))} {escape_markdown(first.get('code'))}{often}: {title}"]
    parts.append(_meta(first, entry.causes))
    if again:
        lines = [f"- again: {_one(row)}" for row in again[:SEVERAL]]
        more = [f"- and {len(again) - SEVERAL} more like it"] if len(again) > SEVERAL else []
        parts.append("\n".join((*lines, *more)))
    if whole:
        parts += [format_prose(first.get("explanation")), *_advice(first)]
    return "\n\n".join(part for part in (*parts, *_proof(first)) if part)


def _advice(finding: Row) -> Iterator[str]:
    """Tell what to do; steps begin on a line of their own, for a list is none behind other words."""
    steps = format_prose(facts.get_advice(finding))
    if steps:
        yield f"**What to do**\n\n{steps}"


def _meta(finding: Row, causes: tuple[Row, ...]) -> str:
    stretch = wording.format_time_range(finding.get("at"), finding.get("until") or finding.get("at"))
    because = (
        f"; caused by {', '.join(escape_markdown(cause.get('code')) for cause in causes[:SEVERAL])}" if causes else ""
    )
    where = escape_and_shorten(facts.format_finding_nodes(finding), 120)
    when = f", {escape_markdown(stretch)}" if finding.get("at") else ""
    return f"**{facts.get_severity(finding)}** on {where}{when}{because}"


def _one(finding: Row) -> str:
    """Tell a finding on one line, with its first proof."""
    proof = facts.get_first_evidence(finding)
    place = f" ({_at(proof)})" if proof else ""
    name = f"{escape_markdown(finding.get('id'))} {escape_markdown(finding.get('code'))}"
    return f"{name} {_time(finding)}: {escape_and_shorten(finding.get('title') or '', TITLE)}{place}"


def _noted(group: list[tuple[int, LinkedFinding]]) -> str:
    """Tell findings of one code on one line."""
    first, *again = [entry.finding for _, entry in group]
    others = [
        f"{escape_markdown(row.get('id'))} {_time(row, first)} "
        f"on {escape_and_shorten(facts.format_finding_nodes(row), 60)}"
        for row in again[:SEVERAL]
    ]
    more = f" and {len(again) - SEVERAL} more" if len(again) > SEVERAL else ""
    return _one(first) + (f"; again {', '.join(others)}{more}" if again else "")


def _time(finding: Row, after: Row | None = None) -> str:
    return escape_markdown(wording.format_timestamp(finding.get("at"), (after or {}).get("at")).split(".")[0])


def _proof(finding: Row) -> Iterator[str]:
    """Give the strongest lines, by file, and where the rest stands."""
    rows = list(finding.get("evidence") or ())
    files: dict[str, list[Row]] = {}
    for row in rows[:EVIDENCE]:
        files.setdefault(str(row.get("file")), []).append(row)
    lines = []
    for file, found in files.items():
        lines.append(file)
        lines += [_line(row) for row in sorted(found, key=lambda row: row.get("line") or 0)]
    if lines:
        yield format_code_block(lines)
    rest = rows[EVIDENCE:]
    if rest:
        yield f"Also {join_first([*map(_at, rest)], PLACES)}."


def _line(row: Row) -> str:
    return f"{row.get('line') or '':>6}: {wording.shorten(truncate_line(str(row.get('text') or '')), LINE)}"


def _at(row: Row) -> str:
    """Give `file:line` as code; of a path without measure its end."""
    place = facts.format_location(row)
    return format_code_span(place if len(place) <= PATH else f"…{place[-PATH:]}")


# ---------------------------------------------------------------------- the rest


def _status(report: Report) -> Iterator[str]:
    """Tell what status commands showed, a line each."""
    taken = status_output.list_snapshots(report)
    if taken:
        yield f"## {status_output.TITLE}"
        yield "\n".join(
            f"- {escape_and_shorten(f'{status_output.format_title(one)}: {status_output.summarize_snapshot(one)}')}"
            for one in taken[:CASES]
        )
        yield from _more(len(taken) - CASES, "status output")


def _doings(report: Report) -> Iterator[str]:
    """Tell what the cluster did, a line each: upstream's questions with their answers, fencing, broken invariants."""
    cases, fenced = facts.get_rows(report, "questions"), facts.get_rows(report, "fencing")
    broken = [breach for check in actions.list_invariant_checks(report) for breach in check.breaches]
    if cases or fenced or broken:
        yield "## What the cluster did"
    yield "\n".join(f"- {escape_and_shorten(actions.summarize_case(case))}" for case in cases[:CASES])
    yield from _more(len(cases) - CASES + (report.get("questions_left_out") or 0), "case")
    yield "\n".join(
        f"- {escape_and_shorten(actions.describe_fencing(row), 400)} ({_place(row)})" for row in fenced[:CASES]
    )
    yield from _more(len(fenced) - CASES, "request")
    yield "\n".join(
        f"- **violated:** {escape_and_shorten(row.get('text') or '')} ({_place(row)})" for row in broken[:CASES]
    )
    yield from _more(len(broken) - CASES, "violation")
    if actions.summarize_invariants(report):
        yield f"Consistency checks: {escape_markdown(actions.summarize_invariants(report))}."


def _place(row: Row) -> str:
    proof = facts.get_first_evidence(row)
    return _at(proof) if proof else "no line"


def _sequences(report: Report) -> Iterator[str]:
    bad = [each for each in list_timed_sequences(report) if not each.well]
    if bad:
        yield "## Startups and shutdowns that went wrong"
        yield "\n".join(f"- {_sequence(each)}" for each in bad[:SEQUENCES])
        yield from _more(len(bad) - SEQUENCES, "sequence")


def _sequence(walk: TimedSequence) -> str:
    began = escape_markdown(wording.format_timestamp(walk.sequence.get("began")).split(".")[0])
    notes = [f"{stride.step} ({note})" for stride in walk.strides for note in stride.notes] + [*walk.loose]
    told = f": {escape_and_shorten('; '.join(notes[:SEVERAL]))}" if notes else ""
    more = f" and {len(notes) - SEVERAL} more" if len(notes) > SEVERAL else ""
    return f"{escape_and_shorten(walk.title, 80)} at {began}, {escape_markdown(walk.outcome)}{told}{more}"


def _left_out(report: Report) -> Iterator[str]:
    texts = facts.get_rows(report, "unexplained")
    if texts:
        yield "## Errors that are not recognised"
        yield "\n".join(f"- {_text(row)}" for row in texts[:TEXTS])
        yield from _more(len(texts) - TEXTS, "text")
    unread, missed = facts.get_rows(report, "unread"), facts.get_rows(report, "not_checked")
    lines = [
        f"- {format_code_span(row.get('path') or '?')}: {escape_and_shorten(row.get('text') or row.get('code') or '')}"
        for row in unread
    ]
    more = len(lines) - LEFT_OUT
    reasons: dict[tuple[str, str], list[str]] = {}
    for row in missed:
        reasons.setdefault((row.get("reason") or "", row.get("node") or ""), []).append(
            escape_markdown(row.get("code"))
        )
    where = [
        f"- {facts.join_names(sorted(set(codes)))}{f' on {escape_and_shorten(node, 80)}' if node else ''}: "
        f"{escape_and_shorten(reason)}"
        for (reason, node), codes in reasons.items()
    ]
    if lines or where:
        yield "## Not read, and rules skipped"
        yield "\n".join((*lines[:LEFT_OUT], *where[:LEFT_OUT]))
        yield from _more(max(more, 0) + max(len(where) - LEFT_OUT, 0), "item")


def _text(row: Row) -> str:
    place = _at(row.get("evidence") or {})
    kind = f"{row.get('daemon') or wording.UNKNOWN} {row.get('level') or ''}".strip()
    who = f"{kind}, {times(int(row.get('count') or 1))}"
    return f"{escape_markdown(who)}: {format_code_span(wording.shorten(str(row.get('text') or ''), LINE))} ({place})"


def _fitting(parts: list[str], room: int) -> list[str]:
    """Give as many parts as there is room for, and say how many are lacking."""
    for kept in range(len(parts), 0, -1):
        if _length(parts[:kept]) <= room - 100 * (kept < len(parts)):
            return parts[:kept] + list(_more(len(parts) - kept, "finding code"))
    return []


def _cell(span: str) -> str:
    """Escape the bars of a code span, which would end a cell even there."""
    return span.replace("|", "\\|")


def _length(parts: Iterable[str]) -> int:
    return sum(len(part) + 2 for part in parts)


def _more(left: int, what: str) -> Iterator[str]:
    if left > 0:
        yield f"*… and {wording.format_count(left, f'more {what}')}.*"

"""The view for a terminal: what was down, from when to when, and what to do, on one screen whatever was found."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from textwrap import wrap
from typing import Any, NamedTuple

from pcmklog.report import facts, order, wording
from pcmklog.report.cells import fitting, padded, taken
from pcmklog.report.commands import collect_steps, pasted
from pcmklog.report.facts import Report, Row
from pcmklog.report.told_incidents import Told, has_incidents, remarks, told_incidents
from pcmklog.words import COMMAND

HEIGHT = 39
"""A terminal of 40 lines keeps one for the prompt."""

MOST = 17
"""Incidents that have a line of their own."""

NARROWEST, WIDTH = 20, 80
SENTENCE, STEP, CHAIN, NAME = 2, 6, 8, 24
MOSTLY = 0.7
"""Lines for a sentence and for what to do next, findings of the first incident, letters of a node's name."""

REMARKS = 5  # the rank of their blocks
DIAGNOSIS_INDENT = " " * 12
QUOTE_LINES = 8  # of a log line; only one of more than 500 characters is cut

PRODUCTS, APART = ("corosync", "cman", "pacemaker"), 0.05
STYLES = {
    "critical": "1;31", "error": "31", "warning": "33", "info": "36",
    "faulty": "1;31", "warned": "1;33", "healthy": "1;32", "head": "1", "quiet": "2",
}  # fmt: skip
"""Style -> parameters of the ANSI sequence (SGR)."""


class Piece(NamedTuple):
    """Some text of a line and how it looks."""

    text: str
    style: str = ""


Line = tuple[Piece, ...]


class Block(NamedTuple):
    """Lines that are shown together or not at all; the screen takes those of the lowest rank first."""

    rank: int
    lines: tuple[Line, ...]


def render(report: Report, colour: bool = False, width: int = WIDTH) -> str:  # noqa: FBT001, FBT002 - the views' common face
    """Give at most 39 lines, none wider than `width` cells but long commands; ANSI sequences only with `colour`."""
    width = max(width, NARROWEST)
    for uncut in (CHAIN, CHAIN // 2, 0):
        blocks = [*_blocks(report, width, uncut)]
        if sum(len(block.lines) for block in blocks if block.rank < REMARKS) <= HEIGHT:  # remarks go first
            break
    lines = [line for block in _fitting(blocks) for line in block.lines]
    return "".join(f"{_printed(line, width, colour=colour)}\n" for line in lines)


def _blocks(report: Report, width: int, uncut: int) -> Iterator[Block]:
    """Yield all that may be said; behind the first `uncut` findings, a title gets only one line."""
    yield Block(0, tuple(_head(report, width)))
    told = told_incidents(report, MOST)
    if told:
        yield from _incidents(report, told, width)
    elif facts.rows(report, "open_lines"):
        yield from _open_lines(report)
    else:
        yield Block(1, ((), (Piece("What was checked", "head"),)))
        yield from (Block(1, ((Piece(f"- {sentence}"),),)) for sentence in facts.checked(report))
    yield from _next(report, width)
    if told:
        yield from _chain(report, told, width, uncut)
    yield from _remarks(report, width, SENTENCE if uncut == CHAIN else 1)
    yield from (*_send(report, width), *_notes(report, width, errors=bool(told)))


def _fitting(blocks: Sequence[Block]) -> list[Block]:
    """The blocks that one screen takes, in their order; what stands behind one that is left out goes too."""
    room, chosen, full = HEIGHT, set(), set()
    for at in sorted(range(len(blocks)), key=lambda at: blocks[at].rank):
        rank, lines = blocks[at].rank, len(blocks[at].lines)
        if lines > room:
            full.add(rank)
        elif rank == 0 or rank not in full:
            room -= lines
            chosen.add(at)
    return [block for at, block in enumerate(blocks) if at in chosen]


def _head(report: Report, width: int) -> Iterator[Line]:
    """Whose logs these are, from when to when, and the verdict in a few words."""
    bundle = facts.inner(report, "bundle")
    first, last = bundle.get("span") or (None, None)
    span = f", {wording.brief(first, last)} {wording.zone()}" if first and last else ""
    yield (Piece(str(bundle.get("name") or "bundle"), "head"), Piece(span, "quiet"))
    alike = _releases(report)
    runs = f"{alike.pop()}; " if len(alike) == 1 else ""
    yield (Piece(f"{runs}{facts.stack(report)}", "quiet"),)
    if several := facts.rows(report, "clusters"):
        named = (f"{one.get('name')} ({wording.count(len(one.get('findings') or ()), 'finding')})" for one in several)
        yield (Piece(f"{len(several)} clusters: {', '.join(named)}", "quiet"),)
    if zones := wording.other_zones(report):
        yield (Piece(f"Local time of the nodes: {zones}", "quiet"),)
    if window := facts.window(report):
        yield (Piece(window, "head"),)
    yield (Piece(facts.headline(report), facts.mood(report)),)
    if not facts.rows(report, "findings"):
        account = facts.account(report)
        if account.rstrip(".") != facts.headline(report):
            yield from (
                (Piece(line),) for line in wrap(account, width, max_lines=4, placeholder=" …", break_on_hyphens=False)
            )


def _releases(report: Report) -> set[str]:
    """Give what nodes run, in words; one for all when they are alike."""
    return {_runs(node) for node in facts.rows(report, "nodes")} - {""}


def _runs(node: Row) -> str:
    known = facts.versions(node)
    runs = ", ".join(f"{facts.product(name)} {known[name]}" for name in PRODUCTS if known.get(name))
    return runs.replace(facts.ESTIMATED, " (estimated)")


def _incidents(report: Report, told: Sequence[Told], width: int) -> Iterator[Block]:
    """Each incident with what was down and why."""
    known = has_incidents(report)
    yield Block(0, ((), (Piece(_counted(told) if known else "Findings", "head"),)))
    for at, incident in enumerate(told):
        rank = 0 if at == 0 else {"critical": 0, "error": 1}.get(incident.severity, 2)
        yield Block(rank, tuple(_title(incident, width, SENTENCE + (len(told) == 1) if len(told) < HEIGHT // 4 else 1)))
        for sentence in incident.impact:
            said = phrases(f"   {wording.one_line(sentence)}", width, SENTENCE + (at == 0))
            yield Block(1 if at == 0 else 4, tuple((Piece(line),) for line in said))
        yield from _diagnosis(incident, width, is_first=at == 0)


def _diagnosis(incident: Told, width: int, *, is_first: bool) -> Iterator[Block]:
    """Yield the statements on an incident, uncut; the fix of the first one follows as the next step."""
    labels: set[str] = set()
    for row in incident.diagnosis:
        is_cause = row.label == "Cause" and row.evidence is not None and row.label not in labels
        if is_first or is_cause or row.label == "Trigger":
            lines = [*_labelled("" if row.label in labels else row.label, row.text, width)]
            if is_cause and row.evidence:
                lines.append(
                    (Piece(f"{DIAGNOSIS_INDENT}{_place(row.evidence, width - len(DIAGNOSIS_INDENT))}", "quiet"),)
                )
            yield Block((1 if is_cause else 2) + (not is_first), tuple(lines))
        labels.add(row.label)
    if incident.fix and not is_first:
        text, *rest = wording.tame(incident.fix).split("\n")
        yield Block(4, (*_labelled("Fix", text, width), *_step_lines(rest, width, DIAGNOSIS_INDENT)))


def _labelled(label: str, text: str, width: int) -> Iterator[Line]:
    start = f"   {label}".ljust(len(DIAGNOSIS_INDENT))
    first, *rest = phrases(f"{start}{wording.one_line(text)}", width, QUOTE_LINES, DIAGNOSIS_INDENT)
    yield (Piece(start, "head"), Piece(first[len(start) :]))
    yield from ((Piece(line),) for line in rest)


def _remarks(report: Report, width: int, lines: int) -> Iterator[Block]:
    """The findings that belong to no incident: their number, and those that there is room for."""
    day, noted = wording.only_day(report), remarks(report) if has_incidents(report) else []
    if noted:
        yield Block(REMARKS, ((), (Piece(f"Also noted: {wording.count(len(noted), 'finding')}", "head"),)))
    yield from (Block(REMARKS, tuple(_finding(finding, "", day, width, lines))) for finding in noted)


def _finding(finding: Row, indent: str, day: str, width: int, lines: int) -> Iterator[Line]:
    """A finding: its number, time, severity, code and title."""
    when = wording.stamp(finding["at"], f"{day}T00:00" if day else None).split(".")[0] if finding.get("at") else ""
    severity, title = facts.severity(finding), re.sub(rf"(?:, found)? at {when[-8:]}", "", _sentence(finding), count=1)
    number = " ".join(filter(None, (str(finding.get("id")), when)))
    start = f"{indent}{number} {severity}"
    said, *rest = phrases(f"{start} {finding.get('code')} {title}", width, lines, f"{indent}   ")
    yield (Piece(f"{indent}{number} ", "quiet"), Piece(severity, severity), Piece(said.removeprefix(start)))
    yield from ((Piece(line),) for line in rest)


def _counted(told: Sequence[Told]) -> str:
    number = sum(len(incident.numbers) for incident in told)
    return "What happened" if number == 1 else f"{number} incidents, the most severe and latest first"


def _title(incident: Told, width: int, lines: int) -> Iterator[Line]:
    start = f"{incident.label}. {incident.severity}:"
    title = wording.one_line(incident.title)
    if incident.local:
        title = f"{title.rstrip('.')} ({incident.local} local time)."
    said, *rest = phrases(f"{start} {title}", width, lines)
    yield (
        Piece(f"{incident.label}. "),
        Piece(f"{incident.severity}:", incident.severity),
        Piece(said.removeprefix(start)),
    )
    yield from ((Piece(line),) for line in rest)


def _chain(report: Report, told: Sequence[Told], width: int, uncut: int) -> Iterator[Block]:
    """How the first incident developed: its findings by their numbers, and the line that proves the first."""
    incident, day = told[0], wording.only_day(report)
    entries = [
        entry
        for story in order.stories(report)
        for entry in story.entries
        if entry.finding.get("id") in incident.findings
    ]
    shown = [entry for entry in entries if facts.severity(entry.finding) != "info"][:CHAIN]
    for at, entry in enumerate(shown):
        finding, lines = entry.finding, SENTENCE if at < uncut else 1
        title = tuple(_finding(finding, "   " + "  " * min(entry.depth, 3), day, width, lines))
        if at == 0 and finding.get("id") == incident.headline:  # whose title stands above
            title = ((Piece(f"   {finding.get('id')} {finding.get('code')}", "quiet"),),)
        if at == 0:
            title = ((), (Piece("Evidence" if len(told) == 1 else "Evidence of incident 1", "head"),), *title)
        yield Block(3 - (at == 0), title)
        if at == 0 and (proof := facts.proof(finding)):
            text = wording.one_line(str(proof.get("text") or ""))
            said = phrases(f"      {text}", width, SENTENCE, "      ")
            yield Block(2, ((Piece(f"      {_place(proof, width - 6)}", "quiet"),), *((Piece(part),) for part in said)))
    if left := len(incident.findings) - len(shown):
        yield Block(3, ((Piece(f"   ... and {wording.count(left, 'more finding')}, see the report", "quiet"),),))


def _place(evidence: Row, width: int) -> str:
    """The file and the number of a line; of a long path its end."""
    place = wording.one_line(facts.place(evidence))
    return place if len(place) <= width else f"…{place[1 - width :]}"


def _sentence(finding: Row) -> str:
    """Give the title, and the node where the title does not name it."""
    title, where = wording.one_line(str(finding.get("title") or "")), wording.one_line(facts.whereabouts(finding))
    named = any(str(node) in title for node in (finding.get("node"), *(finding.get("nodes") or ())) if node)
    return (
        title
        if named or not (finding.get("node") or finding.get("nodes"))
        else f"{wording.shorten(where, 2 * NAME)}: {title}"
    )


def _next(report: Report, width: int) -> Iterator[Block]:
    """Give what to do next; a command stands on a line of its own."""
    step = facts.next_step(report)
    if not step:
        return
    text, *commands = wording.tame(step).split("\n")
    first, *rest = phrases(f"Next: {wording.one_line(text)}", width, STEP, "")
    lines: list[Line] = [(), (Piece("Next:", "head"), Piece(first.removeprefix("Next:")))]
    lines += [(Piece(line),) for line in rest]
    yield Block(0, (*lines, *_step_lines(commands, width, "")))


def _step_lines(lines: Sequence[str], width: int, indent: str) -> Iterator[Line]:
    """Yield the commands of a step, and the sentences between them."""
    for line in lines:
        if COMMAND.fullmatch(line.strip()):
            yield from ((Piece(part, "command"),) for part in pasted(line.strip().strip("`"), width, f"{indent}    "))
        else:
            yield from ((Piece(part),) for part in phrases(f"{indent}{line}", width, STEP, indent))


def _send(report: Report, width: int) -> Iterator[Block]:
    """Give what the customer still has to send, and the command that collects it."""
    lacking, steps = facts.rows(report, "lacks"), collect_steps(report)
    if not lacking or not steps:
        return
    named = "; ".join(str(row.get("what")) for row in lacking)
    said = phrases(f"Still needed: {wording.one_line(named)}", width, SENTENCE)
    head = (Piece("Still needed:", "head"), Piece(said[0].removeprefix("Still needed:")))
    lines: list[Line] = [(), head, *((Piece(line),) for line in said[1:])]
    for at, (sentence, commands) in enumerate(steps):
        lines += [(Piece(line),) for line in phrases(wording.one_line(sentence), width, SENTENCE, "")]
        lines += [(Piece(line, "command"),) for command in commands for line in pasted(command, width)]
        yield Block(0 if at == 0 else 3, tuple(lines))
        lines = []


def _notes(report: Report, width: int, *, errors: bool) -> Iterator[Block]:
    """Nodes that need a word, errors that no finding has, and files that were not read."""
    notes: list[tuple[Line, ...]] = [(line,) for line in _nodes(report)]
    open_lines = facts.rows(report, "open_lines")
    if errors and open_lines:
        first, number = open_lines[0], sum(int(row.get("count") or 1) for row in open_lines)
        more = f" (and {number - 1:,} more)" if number > 1 else ""
        text = f"Error not explained by these findings{more}: {first.get('daemon')}: {first.get('text')}"
        place = (Piece(f"   {_place(facts.inner(first, 'evidence'), width - 3)}", "quiet"),)
        notes.append((*_warning_lines(text, width, SENTENCE + 1), place))
    if unread := facts.rows(report, "unread"):
        said = f"{wording.count(len(unread), 'item')} of the bundle not fully read, see the report"
        if len(unread) == 1:
            said = f"{unread[0].get('path')}: {unread[0].get('text')}"
        notes.append(_warning_lines(said, width, SENTENCE))
    yield from (Block(4, note) if at else Block(3, ((), *note)) for at, note in enumerate(notes))


def _warning_lines(text: str, width: int, lines: int) -> tuple[Line, ...]:
    return tuple((Piece(line, "warning"),) for line in phrases(wording.one_line(text), width, lines))


def _nodes(report: Report) -> Iterator[Line]:
    """Give a line for each node whose last startup or shutdown failed, whose clock was off, or that differs."""
    nodes, alike = facts.rows(report, "nodes"), len(_releases(report)) < 2
    mixed = len({node.get("stack") for node in nodes}) > 1
    found: list[tuple[str, Row, str]] = []
    for node in nodes:
        lives = facts.lives(report, node.get("name"))
        clock = facts.inner(node, "clock").get("offset_s")
        adrift = clock is None and len(nodes) > 1 and facts.inner(node, "clock").get("reference")
        parts = [_runs(node)] if _runs(node) and not alike else []
        if lives.last != wording.UNKNOWN and not lives.well:
            parts.append(f"last {lives.last}{', but not without problems' * lives.last.endswith(' complete')}")
        parts += [f"clock {clock:+.1f} s"] if clock and abs(clock) >= APART else []
        parts += ["clock offset not known"] if adrift else []
        parts += [f"stack {node['stack']}"] if mixed and node.get("stack") else []
        if parts:
            name = wording.shorten(wording.one_line(str(node.get("name") or "?")), NAME)
            found.append((name, node, "; ".join(parts)))
    wide = max((taken(name) for name, _, _ in found), default=0)
    for name, node, said in found:
        mine = {"findings": [row for row in facts.rows(report, "findings") if row.get("node") == node.get("name")]}
        yield (Piece(padded(name, wide), facts.mood(mine)), Piece(f"  {said}"))


def _open_lines(report: Report) -> Iterator[Block]:
    """Give the errors that no finding explains, the gravest first."""
    yield Block(1, ((), (Piece("Errors that are not recognised", "head"),)))
    for row in facts.rows(report, "open_lines"):
        where = facts.place(facts.inner(row, "evidence"))
        often = f" ({row.get('count')} times)" if (row.get("count") or 1) > 1 else ""
        yield Block(2, ((Piece(f"{where}{often} ", "quiet"), Piece(f"{row.get('daemon')}: {row.get('text')}")),))


def phrases(text: str, width: int, lines: int, indent: str = "   ") -> list[str]:
    """Text in so many lines; where it is too long it ends behind a whole phrase, if that does not cost much."""
    if lines == 1:  # is cut where it is printed, even inside a word
        return [text]
    hanging: dict[str, Any] = {"subsequent_indent": indent, "break_on_hyphens": False}
    whole = wrap(text, width, **hanging) or [text]
    if len(whole) <= lines:
        return whole
    cut = wrap(text, width, max_lines=lines, placeholder=" …", **hanging)
    parts = re.split(r"(?<=[;,]) ", text)
    for kept in range(len(parts) - 1, 0, -1):
        said = wrap(f"{' '.join(parts[:kept]).rstrip(',;')} …", width, **hanging)
        if len(said) <= lines:
            return said if len("".join(said)) > MOSTLY * len("".join(cut)) else cut
    return cut


def _printed(line: Line, width: int, *, colour: bool) -> str:
    """Print a line in so many cells; an ellipsis says that something had to go, but a command stays whole."""
    clean = [Piece(re.sub(r"[\n\t]", " ", wording.tame(piece.text)), piece.style) for piece in line]
    whole = sum(taken(piece.text) for piece in clean) <= width or any(piece.style == "command" for piece in clean)
    left, printed = width - 1, ""
    for piece in clean:
        shown = piece.text if whole else fitting(piece.text, left)
        left -= taken(shown)
        style = STYLES.get(piece.style)
        printed += f"\x1b[{style}m{shown}\x1b[0m" if colour and style and shown else shown
        if shown != piece.text:
            break
    return printed if whole else printed + "…"

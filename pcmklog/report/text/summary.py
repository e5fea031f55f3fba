"""The post-mortem for a terminal: what was down, why, and what to do, on one screen whatever was found.

No sentence is cut.  What has no room is left out whole, the least important first, and the last line says so.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from pcmklog.database.rows import group_rows
from pcmklog.report import facts, wording
from pcmklog.report.code_blocks import split_code
from pcmklog.report.facts import Report, Row
from pcmklog.report.postmortem.scope import list_log_limits, list_usual_limits
from pcmklog.report.postmortem.types import (
    LINES_HEADING,
    Entry,
    Incident,
    Note,
    Part,
    Postmortem,
    has_code,
    is_concluded,
    name_basis,
    select_entries,
)
from pcmklog.report.text.cells import measure_width, pad_to_width, wrap_words
from pcmklog.report.text.commands import wrap_shell_command
from pcmklog.report.text.overview import format_overview_lines
from pcmklog.words import COMMAND, full_stop, join_first

HEIGHT = 39
"""A terminal of 40 lines keeps one for the prompt."""

BESIDE_OVERVIEW, MAX_HEIGHT = 32, 54
"""A long overview makes the summary longer; with the names of the report files, it stays within 60 lines."""

NARROWEST, WIDTH = 20, 80
INDENT, LABEL_WIDTH = "   ", 9
MAX_NODE_NAME = 24  # cells to which the names of nodes are padded

ALWAYS, FIRST, SECOND, THIRD, FOURTH, LAST = range(6)
"""The ranks of blocks: the order in which they get room."""

PARTS: tuple[tuple[Part, str, int, int, int | None], ...] = (
    ("impact", "Impact", FIRST, FIRST, SECOND),
    ("trigger", "Trigger", FIRST, FIRST, THIRD),
    ("failure", "Failure", FIRST, SECOND, THIRD),
    ("cause", "Cause", FIRST, FIRST, FIRST),
    ("grounds", "Grounds", FIRST, SECOND, FOURTH),
    ("suspects", "Suspects", FIRST, FIRST, SECOND),
    ("evidence", "Evidence", FIRST, FOURTH, None),
    ("nearby", "Nearby", FIRST, SECOND, THIRD),
    ("worse", "Worse", FIRST, SECOND, FOURTH),
    ("ruled_out", "Checked", THIRD, FOURTH, None),
    ("state", "At end", SECOND, THIRD, FOURTH),
    ("done", "Actions", THIRD, THIRD, FOURTH),
    ("remarks", "Remarks", THIRD, THIRD, FOURTH),
)
"""Parts of an incident with their labels, and their ranks in a lone incident, the first of several, and the rest."""

QUOTING = ("failure", "cause", "nearby")  # the parts that cite a line
INFERRED = " (inferred)"  # no line states that a cause led to the harm
MAX_TOLD = 4
LEFT_OUT = "(The report has more.)"
REQUEST_LEFT_OUT = f"{LEFT_OUT} It has the command that collects what is still needed."
ALL_WELL = f"If a service failed all the same, see `pcmklog evidence`. {LEFT_OUT}"
BLANK = re.compile(r" (?![A-Z]+\d+\]|s\b)")  # where a line may break: not within [f1 ORD101] or 14 s
PRODUCTS, APART = ("corosync", "cman", "pacemaker"), 0.05
CODE = "code"  # the style that keeps tabs
STYLES = {
    "critical": "1;31", "error": "31", "warning": "33", "info": "36",
    "faulty": "1;31", "warned": "1;33", "healthy": "1;32", "head": "1", "quiet": "2",
}  # fmt: skip
"""Style -> parameters of the ANSI sequence (SGR)."""


class StyledText(NamedTuple):
    """A part of a terminal line and its style."""

    text: str
    style: str = ""


Line = tuple[StyledText, ...]


@dataclass(frozen=True, eq=False)
class LineBlock:
    """Lines that are printed together or not at all, and only with the block that they continue.

    A block that has a `leader` comes whenever that does, and the leader only if there is room for both.
    """

    rank: int
    lines: Sequence[Line]
    continues: LineBlock | None = None
    leader: LineBlock | None = None
    is_step: bool = False


def render(report: Report, colour: bool = False, width: int = WIDTH) -> str:  # noqa: FBT001, FBT002 - the views' common face
    """Return the summary in lines of `width` cells, but for long commands; ANSI sequences only with `colour`.

    It has at most 39 lines, or 54 with a long overview, unless the heading, the first title and step alone need more.
    """
    screen = _Screen(report, max(width, NARROWEST))
    chosen = _choose([*screen.write_brief_blocks()], HEIGHT) if _is_planned_work(report) else _choose_full(screen)
    return "".join(f"{_paint(line, colour=colour)}\n" for block in chosen for line in block.lines)


def _is_planned_work(report: Report) -> bool:
    """Return whether the logs show planned interruptions, and nothing to act on or to doubt."""
    told: Postmortem = report["postmortem"]
    has_more = told["incidents"] or told["summary"] or told.get("other_stops") or facts.get_section(report, "window")
    return told["mood"] == "healthy" and bool(told["planned"]) and not (has_more or facts.is_excerpt(report))


def _is_first_urgent(report: Report) -> bool:
    """Return whether the first incident lasts, while all others are over, not critical, and took no service down."""
    rows = facts.get_rows(report, "incidents")
    has_rival = any(one.get("open") or one.get("services") or one.get("severity") == "critical" for one in rows[1:])
    return bool(rows and rows[0].get("open")) and not has_rival


def _select_told(report: Report) -> list[Incident]:
    """Return the incidents to tell as far as there is room: of many, the first, the open ones and those with notes."""
    rows = facts.get_rows(report, "incidents")
    ids = {row["id"] for at, row in enumerate(rows) if not at or row.get("open") or len(rows) <= MAX_TOLD}
    return [one for one in report["postmortem"]["incidents"] if one["id"] in ids or "attribution" in one]


def _choose_full(screen: _Screen) -> list[LineBlock]:
    blocks = [*screen.write_blocks()]
    chosen = _choose(blocks, screen.height)
    return chosen if len(chosen) == len(blocks) else _shorten(screen, blocks)


def _shorten(screen: _Screen, blocks: Sequence[LineBlock]) -> list[LineBlock]:
    """Return the blocks of a full screen.  What is still needed has its command, or the last line points to it."""
    request, end = screen.first_request, LineBlock(ALWAYS, screen.wrap(LEFT_OUT, style="quiet"))
    chosen = _choose([*blocks, end], screen.height)
    if request is None or request in chosen or request.continues not in chosen:
        return chosen
    if request in (chosen := _choose([*blocks, end], screen.height, steps_first=True)):
        return chosen
    return _choose([*blocks, LineBlock(ALWAYS, screen.wrap(REQUEST_LEFT_OUT, style="quiet"))], screen.height)


def _choose(blocks: Sequence[LineBlock], room: int, *, steps_first: bool = False) -> list[LineBlock]:
    """Return the blocks that have room, in their order; `steps_first` applies within each rank."""
    chosen: set[LineBlock] = set()
    followers = group_rows(blocks, "leader")
    for block in sorted(followers[None], key=lambda block: (_effective_rank(block), steps_first and not block.is_step)):
        size = sum(len(one.lines) for one in (block, *followers[block]))
        if block.rank == ALWAYS or (size <= room and (block.continues is None or block.continues in chosen)):
            room -= size
            chosen.update((block, *followers[block]))
    return [block for block in blocks if block in chosen]


def _effective_rank(block: LineBlock) -> int:
    return max(block.rank, _effective_rank(block.continues)) if block.continues else block.rank


def _chain(rank: int, paragraphs: Iterable[Sequence[Line]], heading: Sequence[Line] = ()) -> Iterator[LineBlock]:
    """Yield a block for each paragraph, the first with the heading; none is shown without those before it."""
    before = None
    for lines in paragraphs:
        yield (before := LineBlock(rank, [*(() if before else heading), *lines], before))


class _Screen:
    """Writes the blocks of one report for one width."""

    def __init__(self, report: Report, width: int) -> None:
        self.report, self.width = report, width
        self.postmortem: Postmortem = report["postmortem"]
        self.by_id = {finding.get("id"): finding for finding in facts.get_rows(report, "findings")}
        self.first_request: LineBlock | None = None
        self.told = _select_told(report)
        self.overview = [*self._write_overview()]
        self.height = min(max(HEIGHT, len(self.overview) + BESIDE_OVERVIEW), MAX_HEIGHT)
        self.is_first_urgent = _is_first_urgent(report)
        self.below_label = INDENT + " " * LABEL_WIDTH * (width >= 2 * NARROWEST)

    def write_blocks(self) -> Iterator[LineBlock]:
        """Yield all that may be said."""
        incidents, notes = self.postmortem["incidents"], self.postmortem["notes"]
        yield LineBlock(ALWAYS, [*self._write_head()])
        yield from self._write_statements()
        yield LineBlock(ALWAYS, self.overview)
        findings = [] if incidents else [note for note in notes if note["severity"] != "info"]
        yield from self._write_incidents()
        yield from _chain(FIRST, map(self._write_note, findings), _heading("Findings"))
        yield from self._write_lines(SECOND if incidents else FIRST)
        if not incidents:
            yield from self._write_planned(SECOND)
            checked = (self.wrap(text, StyledText("- "), indent="  ") for text in self.postmortem["checked"])
            yield from _chain(THIRD, checked, _heading("What was checked"))
            yield from self._write_not_covered(FIRST)
            yield from self._write_actions(self.postmortem["actions"])
        else:
            yield from self._write_related(incidents[0]["related"])
        yield from self._write_needed()
        if incidents:
            yield from self._write_planned(LAST)
        yield from _chain(LAST, map(self._write_note, notes[len(findings) :]), _heading("Also noted"))
        if checks := self._write_checks():
            yield LineBlock(THIRD, [(), *checks])
        yield from _chain(FOURTH, self._write_nodes(), [()])
        if incidents:
            yield from self._write_not_covered(FOURTH)

    def write_brief_blocks(self) -> Iterator[LineBlock]:
        """Yield what may be said of planned work that went well; what holds for every bundle is left to the report."""
        yield LineBlock(ALWAYS, [*self._write_head()])
        yield from self._write_statements()
        yield from self._write_planned(SECOND)
        yield from self._write_not_covered(FIRST, without=list_usual_limits(self.report))
        if any(row["kind"] != "clock" for row in facts.get_rows(self.report, "lacks")):  # no faults are to be ordered
            yield from self._write_needed()
        yield LineBlock(ALWAYS, [*(self._write_checks() or [()]), *self.wrap(ALL_WELL, indent="", style="quiet")])

    def _write_statements(self) -> Iterator[LineBlock]:
        """Yield what notes say beside the incidents."""
        for statement in self.postmortem.get("statements", ()):
            head = [
                (),
                *self.wrap(statement["title"], style="head"),
                *self._write_attribution(statement["attribution"]),
            ]
            paragraphs = [
                self._write_log_line(entry["lines"][0], INDENT)
                if entry["lines"]
                else self._write_step(StyledText(INDENT), entry["text"], INDENT)
                if has_code(entry)
                else self.wrap(entry["text"], StyledText(INDENT))
                for entry in statement["entries"]
            ]
            paragraphs += (self._write_step(StyledText(INDENT), step, INDENT) for step in statement["steps"])
            yield from _chain(FIRST, paragraphs, head)

    def _write_attribution(self, text: str) -> list[Line]:
        return self.wrap(text, StyledText(INDENT), style="quiet") if text else []

    def _write_checks(self) -> list[Line]:
        checks = self.postmortem["configuration"]
        return self.wrap(f"{checks}; see `pcmklog check`.", StyledText("Configuration: ", "head")) if checks else []

    def wrap(self, text: str, *start: StyledText, indent: str = INDENT, style: str = "") -> list[Line]:
        """Return text in lines; the first begins with `start`, the others with `indent`."""
        lead = "".join(piece.text for piece in start)
        first, *rest = wrap_words(
            BLANK.split(wording.flatten_text(text)), self.width - measure_width(lead), self.width - len(indent)
        )
        return [(*start, StyledText(first, style)), *((StyledText(indent + line, style),) for line in rest)]

    def _write_head(self) -> Iterator[Line]:
        """Yield whose logs these are, from when to when, and the result in a few words."""
        bundle = facts.get_section(self.report, "bundle")
        first, last = bundle.get("span") or (None, None)
        span = f", {wording.format_short_range(first, last)} {wording.get_zone_name()}" if first and last else ""
        span = span or (f", {date}" if (date := wording.find_single_date(self.report)) else "")
        yield from self.wrap(f"{bundle.get('name') or 'bundle'}{span}", indent="", style="head")
        if unread := self.postmortem.get("unread"):
            yield from self.wrap(unread, indent="", style="warning")
        alike = _list_releases(self.report)
        runs = f"{alike.pop()}; " if len(alike) == 1 else ""
        yield from self.wrap(f"{runs}{facts.format_cluster_stack(self.report)}", style="quiet")
        if several := facts.get_rows(self.report, "clusters"):
            named = (f"{one.get('name')} ({wording.format_count(len(one['findings']), 'finding')})" for one in several)
            yield from self.wrap(f"{len(several)} clusters: {facts.join_names(named)}", style="quiet")
        if zones := wording.format_other_zones(self.report):
            yield from self.wrap(f"Local time of the nodes: {zones}", style="quiet")
        if assumed := self.postmortem["assumed"]:
            yield from self.wrap(assumed, style="quiet")
        if incomplete := self.postmortem.get("incomplete"):
            yield from self.wrap(incomplete, style="warning")
        if window := facts.describe_time_range(self.report):
            yield from self.wrap(window, style="head")
        yield from self.wrap(self.postmortem["result"], style=self.postmortem["mood"])
        for entry in self.postmortem["summary"]:
            yield from self.wrap(entry["text"], indent="")

    def _write_overview(self) -> Iterator[Line]:
        if not (rows := self.postmortem["overview"]):
            return
        count = len(facts.get_rows(self.report, "incidents"))
        yield from ((), *self.wrap(f"{count} incidents in order of time; --incident ID shows one", style="head"))
        for row, text in format_overview_lines(rows, self.width, has_dates=not wording.find_single_date(self.report)):
            name, _, rest = text.partition(" ")
            count -= len(row["ids"])
            yield StyledText(name, row["severity"]), StyledText(f" {rest}")
        if count:
            yield from self.wrap(f"and {count:,} more; choose with --around TIME or --service NAME", style="quiet")

    def _write_incidents(self) -> Iterator[LineBlock]:
        rows, window = facts.get_rows(self.report, "incidents"), facts.get_section(self.report, "window")
        heading = "What happened" if len(rows) == 1 or window else "The most urgent"
        title = None
        for incident in self.told:
            is_first = title is None
            date = (
                f"{incident['date']}: " if incident["date"] not in ("", wording.find_single_date(self.report)) else ""
            )
            text = date + self._refer(_add_local_time(incident["title"]), incident["title"]["finding"])
            lines = self._write_title(incident["id"], incident["severity"], text)
            lines += self._write_attribution(incident.get("attribution", ""))
            title = (
                LineBlock(ALWAYS, [(), *self.wrap(heading, style="head"), *lines])
                if is_first
                else LineBlock(FIRST, lines, title)
            )
            yield title
            yield from self._write_parts(_drop_told(incident, self.told), title, is_first=is_first)
        for note in self.postmortem["further_incidents"] if len(rows) <= MAX_TOLD else ():
            text = self._refer(note["text"], note["finding"])
            lines = self._write_title(
                rows[note["incident"] - 1]["id"] if note["incident"] else None, note["severity"], text
            )
            yield (title := LineBlock(FIRST if note["severity"] in ("critical", "error") else SECOND, lines, title))

    def _write_title(self, name: str | None, severity: str, text: str) -> list[Line]:
        if name is None:
            return self.wrap(text, StyledText(INDENT))
        return self.wrap(text, StyledText(f"{name} "), StyledText(f"{severity}: ", severity))

    def _write_parts(self, incident: Incident, title: LineBlock, *, is_first: bool) -> Iterator[LineBlock]:
        is_alone = len(self.told) == 1
        for part, label, *ranks in PARTS:
            if (rank := ranks[0 if is_alone else 1 if is_first else 2]) is None:
                continue
            if self.is_first_urgent and not is_alone:
                rank = max(rank, THIRD) if not is_first else FIRST if part == "state" else rank
            entries, before = select_entries(incident, part), title
            if part in ("state", "ruled_out") and entries and not any(map(has_code, entries)):  # one paragraph
                entries = [{**entries[0], "text": " ".join(entry["text"] for entry in entries)}]
            if part == "failure":  # the title has the reference to its own finding
                entries = [
                    one | {"finding": None} if one["finding"] == incident["title"]["finding"] else one
                    for one in entries
                ]
            if part == "suspects":
                yield from self._write_suspects(entries, title, rank)
                continue
            quoted = next((one for one in entries if part in QUOTING and one["lines"] and not one["finding"]), None)
            # How many entries have the rank of their part: the first outages, and the cause up to its first line.
            main = {
                "impact": 1 + is_alone,
                "failure": entries.index(quoted) + 1 if quoted else len(entries),
                "cause": len(entries)
                if (is_first and not is_concluded(incident)) or not quoted
                else entries.index(quoted) + 1,
            }
            for at, entry in enumerate(entries):
                remark = INFERRED * (part == "cause" and not at and name_basis(incident, part) == "inferred")
                lines = self._write_entry("" if at else label, entry, remark, has_place=entry is quoted)
                later = THIRD if is_first else FOURTH
                is_main = at < main.get(part, len(entries))
                leader = title if is_main and part == "cause" and not (is_first or self.is_first_urgent) else None
                yield (before := LineBlock(rank if is_main else later, lines, before, leader))
                if is_first and part in QUOTING and entry["finding"]:
                    yield from (LineBlock(THIRD, self._write_log_line(line), before) for line in entry["lines"])
        yield from self._write_steps(incident, title, is_first=is_first)

    def _write_suspects(self, entries: Sequence[Entry], title: LineBlock, rank: int) -> Iterator[LineBlock]:
        """Yield each suspect with its place, and what would decide; later ones give way to the steps."""
        before = title
        for at, entry in enumerate(entries):
            numbered: Entry = {**entry, "text": f"{at + 1}. " * (len(entries) > 1) + entry["text"]}
            lines = self._write_entry("" if at else "Suspects", numbered, "", has_place=bool(entry["lines"]))
            yield (before := LineBlock(max(rank, SECOND) if at else rank, lines, before))
            if test := entry.get("test"):
                yield LineBlock(
                    THIRD if at else SECOND, self._write_step(self._label(""), test, self.below_label), before
                )

    def _write_steps(self, incident: Incident, title: LineBlock, *, is_first: bool) -> Iterator[LineBlock]:
        """Yield Now, Fix and Prevent; an incident comes with its first step, unless it yields to an urgent one."""
        leader = title if is_first or not self.is_first_urgent else None
        for label, steps in (("Now", incident["now"]), ("Fix", incident["fix"])):
            before = title
            for at, step in enumerate(steps):
                lines = self._write_step(self._label("Also" if at else label), step, self.below_label)
                yields_to_fix = at > 1 and label == "Now" and incident["fix"]
                rank = ALWAYS if leader else FOURTH if not is_first else THIRD if yields_to_fix else SECOND
                if is_first and self.is_first_urgent and (label, at) == ("Now", 1):
                    rank = FIRST
                yield (before := LineBlock(rank, lines, before, leader, is_step=True))
                leader = None
        for text in incident["prevention"][:1]:
            start, indent = self._label("Prevent"), self.below_label
            is_ours = text in incident.get("automatic", incident)["prevention"]
            lines = self.wrap(text, start, indent=indent) if is_ours else self._write_step(start, text, indent)
            yield LineBlock(THIRD if is_first else LAST, lines, title)

    def _label(self, label: str) -> StyledText:
        return StyledText(f"{INDENT}{label} ".ljust(len(self.below_label)), "head")

    def _write_entry(self, label: str, entry: Entry, remark: str, *, has_place: bool) -> list[Line]:
        if has_code(entry) and not entry["lines"]:
            return self._write_step(self._label(label), entry["text"], self.below_label)
        if not entry["text"] and not entry["quote"]:  # the evidence of the title
            line, indent = entry["lines"][0], self.below_label
            place = self.wrap(facts.format_location(line), self._label(label), indent=indent, style="quiet")
            return [*place, *self.wrap(wording.format_log_line(line["text"]), StyledText(indent), indent=indent)]
        text = (
            f"{entry['text']} {wording.format_log_line(entry['quote'])}" if entry["quote"] else _add_local_time(entry)
        )
        text = self._refer(text, entry["finding"]) + remark * (not has_place)
        lines = self.wrap(text, self._label(label), indent=self.below_label)
        return [*lines, *(self._write_place(entry["lines"][0], remark=remark) if has_place else ())]

    def _write_place(self, line: Row, indent: str | None = None, remark: str = "") -> list[Line]:
        indent = self.below_label if indent is None else indent
        return self.wrap(facts.format_location(line) + remark, StyledText(indent), indent=indent, style="quiet")

    def _write_log_line(self, line: Row, indent: str | None = None) -> list[Line]:
        indent = self.below_label if indent is None else indent
        return [
            *self._write_place(line, indent),
            *self.wrap(wording.format_log_line(line["text"]), StyledText(indent), indent=indent),
        ]

    def _refer(self, text: str, finding: str | None) -> str:
        """Return a sentence with the id and code of its finding, by which other commands are asked about it."""
        return f"{text} [{finding} {self.by_id[finding].get('code')}]" if finding in self.by_id else text

    def _write_related(self, entries: Sequence[Entry]) -> Iterator[LineBlock]:
        """Yield the other findings of the first incident in order of time; critical ones get room first."""
        title = f"Related events of {self.postmortem['incidents'][0]['id']}" if self.overview else "Related events"
        first = None
        for entry in entries:
            lines = self.wrap(self._refer(entry["text"], entry["finding"]), StyledText("- "), indent="  ")
            if first is None:
                yield (first := LineBlock(THIRD, [(), *self.wrap(title, style="head"), *lines]))
            else:
                is_critical = self.by_id.get(entry["finding"], {}).get("severity") == "critical"
                yield LineBlock(THIRD if is_critical else FOURTH, lines, first)

    def _write_lines(self, rank: int) -> Iterator[LineBlock]:
        """Yield what the warnings and errors mean, unless all are part of what was told; quotations come last."""
        entries, before = self.postmortem.get("lines", []), None
        for entry in entries if any(entry["lines"] for entry in entries) else ():
            lines = self.wrap(entry["text"], StyledText("- "), indent="  ")
            yield (before := LineBlock(rank, [*(() if before else _heading(LINES_HEADING)), *lines], before))
            for at, line in enumerate(entry["lines"]):
                quote = self.wrap(wording.format_log_line(line["text"]), StyledText("  "), indent="  ", style="quiet")
                yield LineBlock(FOURTH if at else rank + 1, quote, before)

    def _write_planned(self, rank: int) -> Iterator[LineBlock]:
        planned, others = self.postmortem["planned"], self.postmortem.get("other_stops", [])
        for title, own in (("Planned interruptions", planned), ("Other stops", others)):
            entries = (self.wrap(entry["text"], StyledText("- "), indent="  ") for entry in own)
            yield from _chain(rank, entries, _heading(title))

    def _write_note(self, note: Note) -> list[Line]:
        start = StyledText("- "), StyledText(f"{note['severity']}: ", note["severity"])
        return self.wrap(self._refer(note["text"], note["finding"]), *start, indent="  ")

    def _write_actions(self, steps: Sequence[str]) -> Iterator[LineBlock]:
        if steps:
            yield (before := LineBlock(ALWAYS, [(), *self._write_step(StyledText("Next: ", "head"), steps[0], "")]))
            for step in steps[1:]:
                lines = self._write_step(StyledText("Also: ", "head"), step, "")
                yield (before := LineBlock(SECOND, lines, before, is_step=True))

    def _write_step(self, label: StyledText, step: str, indent: str) -> list[Line]:
        """Return a step.  Code of several lines is not indented, because that would change a here-document."""
        (first, _), *pieces = split_code(wording.escape_controls(step))
        text, *rest = first.split("\n")
        lines = [*self.wrap(text, label, indent=indent), *self._write_prose(rest, indent)]
        for piece, is_code in pieces:
            own = piece.split("\n")
            margin = f"{indent}    " * (len(own) == 1)
            lines += [(StyledText(margin + line, CODE),) for line in own] if is_code else self._write_prose(own, indent)
        return lines

    def _write_prose(self, texts: Iterable[str], indent: str) -> list[Line]:
        """Return lines of a step; a command stands on a line of its own."""
        lines: list[Line] = []
        for line in texts:
            if COMMAND.fullmatch(line.strip()):
                lines += self._write_command(line.strip().strip("`"), indent)
            else:
                lines += self.wrap(line, StyledText(indent), indent=indent)
        return lines

    def _write_command(self, command: str, indent: str = "") -> list[Line]:
        if command.startswith("pcmklog "):  # only the reader of the terminal has the bundle by this name
            command = command.replace("<bundle>", facts.quote_inputs(self.report), 1)
        return [(StyledText(part),) for part in wrap_shell_command(command, self.width, f"{indent}    ")]

    def _write_needed(self) -> Iterator[LineBlock]:
        """Yield what the customer still has to send, and the commands that collect it."""
        needed, requests = self.postmortem["needed"], self.postmortem["requests"]
        if not needed:
            return
        text = full_stop(join_first(needed, 2, "; "))
        yield (before := LineBlock(SECOND, [(), *self.wrap(text, StyledText("Still needed: ", "head"))], is_step=True))
        for at, request in enumerate(requests):
            commands = (line for command in request["commands"] for line in self._write_command(command))
            lines = [*self.wrap(request["text"], indent=""), *commands]
            yield (before := LineBlock(THIRD if at else SECOND, lines, before, is_step=True))
            self.first_request = self.first_request or before

    def _write_not_covered(self, rank: int, without: Sequence[str] = ()) -> Iterator[LineBlock]:
        before: LineBlock | None = None
        urgent = len(list_log_limits(self.report))  # these come first: they say why a cause may be missing
        for number, entry in enumerate(one for one in self.postmortem["not_covered"] if one["text"] not in without):
            lines = self.wrap(entry["text"], StyledText("- "), indent="  ", style="warning" if entry["lines"] else "")
            lines += self._write_log_line(entry["lines"][0], "  ") if entry["lines"] else ()
            own_rank = min(rank, SECOND) if number < urgent else rank
            yield (before := LineBlock(own_rank, [*(() if before else _heading("Not covered")), *lines], before))
            yield from (LineBlock(rank + 1, self._write_log_line(line, "  "), before) for line in entry["lines"][1:])

    def _write_nodes(self) -> Iterator[list[Line]]:
        """Yield a line for each node whose last startup or shutdown failed, whose clock was off, or that differs."""
        nodes = facts.get_rows(self.report, "nodes")
        remarks = [(node, said) for node in nodes if (said := _remark_on(self.report, node))]
        widest = min(max((measure_width(str(node.get("name"))) for node, _ in remarks), default=0), MAX_NODE_NAME)
        for node, said in remarks:
            name = wording.flatten_text(str(node.get("name") or "?"))
            if measure_width(name) > min(widest, self.width // 2):
                yield self.wrap(f"{name}: {said}")
            else:
                yield self.wrap(said, StyledText(f"{pad_to_width(name, min(widest, self.width // 2))}  ", "head"))


def _drop_told(incident: Incident, incidents: Sequence[Incident]) -> Incident:
    """Return an incident with a reference in place of its cause and fix, if an earlier one has the same."""

    def list_quotes(one: Incident) -> list[str]:
        return [entry["quote"] for entry in one["cause"] if entry["quote"] and not one.get("not_established")]

    quotes = list_quotes(incident)
    first = next(one for one in incidents if list_quotes(one) == quotes and {*incident["fix"]} <= {*one["fix"]})
    if first is incident or not (quotes and select_entries(incident, "cause")):
        return incident
    text = f"The same as in {first['id']}."
    entry: Entry = {**select_entries(incident, "cause")[0], "text": text, "quote": "", "lines": [], "finding": None}
    failure = [told for told in incident.get("failure", []) if not told["quote"]]
    short: Incident = {**incident, "cause": [entry], "failure": failure, "grounds": [], "suspects": []}
    return {**short, "fix": [], "prevention": []}


def _add_local_time(entry: Entry) -> str:
    return f"{entry['text']} Local time: {entry['local_time']}." if "local_time" in entry else entry["text"]


def _heading(text: str) -> list[Line]:
    return [(), (StyledText(text, "head"),)]


def _list_releases(report: Report) -> set[str]:
    """Return what the nodes run, in words; one for all when they are alike."""
    return {_name_releases(node) for node in facts.get_rows(report, "nodes")} - {""}


def _name_releases(node: Row) -> str:
    known = facts.get_versions(node, " (estimated)")
    return ", ".join(f"{facts.format_product_name(name)} {known[name]}" for name in PRODUCTS if known.get(name))


def _remark_on(report: Report, node: Row) -> str:
    nodes, lives, clock = (
        facts.get_rows(report, "nodes"),
        facts.count_starts_and_stops(report, node.get("name")),
        facts.get_section(node, "clock"),
    )
    offset = clock.get("offset_s")
    parts = [_name_releases(node)] if len(_list_releases(report)) > 1 else []
    if lives.last != wording.UNKNOWN and not lives.well:
        parts.append(f"last {lives.last}{', but not without problems' * lives.is_complete}")
    parts += [f"clock {offset:+.1f} s"] if offset and abs(offset) >= APART else []
    is_missed = not facts.is_excerpt(report) or any(row["kind"] == "clock" for row in facts.get_rows(report, "lacks"))
    is_adrift = offset is None and len(nodes) > 1 and clock.get("reference")
    parts += ["clock offset not known"] if is_adrift and is_missed else []
    is_mixed = len({one["stack"] for one in nodes if one.get("stack")}) > 1
    parts += [f"stack {node['stack']}"] if is_mixed and node.get("stack") else []
    return "; ".join(filter(None, parts))


def _paint(line: Line, *, colour: bool) -> str:
    texts = (
        re.sub(r"\n" if piece.style == CODE else r"[\n\t]", " ", wording.escape_controls(piece.text)) for piece in line
    )
    return "".join(
        f"\x1b[{STYLES[piece.style]}m{text}\x1b[0m" if colour and text and piece.style in STYLES else text
        for piece, text in zip(line, texts, strict=True)
    )

"""The post-mortem for a terminal: what was down, why, and what to do, on one screen whatever was found.

No sentence is cut.  What has no room is left out whole, the least important first; the last line counts such steps.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from math import ceil

from pcmklog.report import facts, wording
from pcmklog.report.facts import Report, Row
from pcmklog.report.postmortem.build import suggest_reading
from pcmklog.report.postmortem.scope import list_log_limits, list_usual_limits
from pcmklog.report.postmortem.types import (
    REACTIONS_HEADING,
    Entry,
    Incident,
    Note,
    Postmortem,
    WorkEntry,
    has_code,
    list_stop_sections,
    make_entry,
    select_entries,
)
from pcmklog.report.quotations import describe_command_zone
from pcmklog.report.text.blocks import (
    ALWAYS,
    FIRST,
    FOURTH,
    LAST,
    SECOND,
    THIRD,
    Line,
    LineBlock,
    StyledText,
    chain_blocks,
    choose_blocks,
    paint_line,
    write_heading,
)
from pcmklog.report.text.cells import measure_width, pad_to_width
from pcmklog.report.text.incident import IncidentWriter, Position
from pcmklog.report.text.overview import write_overview
from pcmklog.report.text.paragraphs import INDENT, ParagraphWriter
from pcmklog.report.text.paste import drop_explained, measure_paste, write_lines, write_opening
from pcmklog.words import full_stop, join_first

ACCOUNT, LONG_PLAN = 16, 18  # lines; beside a plan that overflows the screen anyway, the account keeps so many
ONE_FAULT, HEIGHT = 25, 39
"""The lines for a single incident, and for anything else: a terminal of 40 lines keeps one for the prompt."""

NARROWEST, WIDTH = 20, 80
MAX_NODE_NAME = 24  # cells to which the names of nodes are padded
MAX_TOLD = 4
MAX_WORK, MAX_BRIEF_WORK = 8, 2
TRY_TOOLS = "Try `pcmklog evidence` or `ask`."
FIND_CAUSE = "For the cause, try `pcmklog evidence` or `ask`."
ALL_WELL = "If a service failed anyway, see `pcmklog evidence`."
PRODUCTS, APART = ("corosync", "cman", "pacemaker"), 0.05


def render(report: Report, colour: bool = False, width: int = WIDTH, *, details: bool = False) -> str:  # noqa: FBT001, FBT002 - the views' common face
    """Return the summary in lines of `width` cells, but for long commands; ANSI sequences only with `colour`.

    A single fault has at most 25 lines, unless its impact, cause, proof, state and required steps alone need more;
    the table of a broken startup or shutdown, and the lines that stand for an open cause, come on top.
    `details` is for readers without the page: they also get related events, the prevention and what was not covered.
    """
    screen = _Screen(report, max(width, NARROWEST), details=details)
    chosen = choose_blocks([*screen.write_brief_blocks()], HEIGHT) if _is_planned_work(report) else _choose_full(screen)
    return "".join(f"{paint_line(line, colour=colour)}\n" for block in chosen for line in block.lines)


def render_uncut(report: Report) -> str:
    """Return the summary as it would be on a screen without an end, for `tools/trace.py`."""
    blocks = _Screen(report, WIDTH, details=False).write_blocks()
    return "".join(f"{paint_line(line, colour=False)}\n" for block in blocks for line in block.lines)


def _is_planned_work(report: Report) -> bool:
    """Return whether the logs show planned interruptions, and nothing to act on or to doubt."""
    told: Postmortem = report["postmortem"]
    work = told.get("planned_work", [])
    is_open = any(entry["outcome"] == "unfinished" for entry in work)
    is_open |= not all(entry.get("is_of_work") for entry in told.get("other_stops", ()))
    has_more = told["incidents"] or told["summary"] or is_open or facts.get_section(report, "window")
    return told["mood"] == "healthy" and bool(told["planned"] or work) and not (has_more or facts.is_excerpt(report))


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
    """Return the blocks that have room, and the footer if that has something to say."""
    blocks, request = [*screen.write_blocks()], screen.first_request
    chosen = choose_blocks(blocks, screen.height)
    if not _write_footer(screen, blocks, chosen):
        return chosen
    room = screen.height - ceil(WIDTH / screen.width)
    chosen = choose_blocks(blocks, room)
    if request and request not in chosen and request.continues in chosen:
        other = choose_blocks(blocks, room, steps_first=True)
        keeps_settings = all(block in other for block in screen.settings if block in chosen)
        chosen = other if request in other and keeps_settings else chosen
    return [*chosen, LineBlock(ALWAYS, screen.write_remark(_write_footer(screen, blocks, chosen), ""))]


def _write_footer(screen: _Screen, blocks: Sequence[LineBlock], chosen: Sequence[LineBlock]) -> str:
    """Return where to look for an open cause, and which steps had no room, within 80 cells."""
    steps, request = sum(block.steps for block in blocks if block not in chosen), screen.first_request
    left_out = wording.format_count(steps, "more step") if steps else ""
    hint = FIND_CAUSE
    if request and request not in chosen and request.continues in chosen:
        left_out, hint = f"{left_out}, and what to send" if steps else "the command that collects data", TRY_TOOLS
    elif screen.details and len(chosen) < len(blocks):  # its reader has no page
        left_out = f"{left_out}, and more details" if steps else "more details"
    sentences = [hint] if screen.lacks_cause else []
    return " ".join([*sentences, f"The report has {left_out}."] if left_out else sentences)


class _Screen(ParagraphWriter):
    """Writes the blocks of one report for one width."""

    def __init__(self, report: Report, width: int, *, details: bool) -> None:
        super().__init__(report, width)
        self.postmortem: Postmortem = report["postmortem"]
        self.details = details
        self.first_request: LineBlock | None = None
        self.told = _select_told(report)
        is_first_look = not (details or "case_notes" in report or "paste" in self.postmortem)  # for `evidence`
        self.lacks_cause = is_first_look and any(incident.get("not_established") for incident in self.told[:1])
        self.settings = [*self._write_reactions(SECOND)] if self.told and not details else []
        self.overview = [*write_overview(self)]
        # Somebody chose each line of a paste, so each gets its answer.
        self.related = self.told[0]["related"] if self.told and (details or facts.is_excerpt(report)) else []
        has_more = self.overview or self.related or "statements" in self.postmortem or any(write_lines(self, FIRST))
        is_one_fault = self.told and not (details or has_more)
        self.height = ONE_FAULT if is_one_fault else max(HEIGHT, len(self.overview) + ONE_FAULT)
        self.is_one_fault = bool(is_one_fault)
        if self.told and self.told[0].get("precautions"):  # they take no room from the account
            safeguards = *self.told[0]["precautions"], *self.told[0]["closing_steps"]
            self.height += sum(len(self.write_step(StyledText(INDENT * 2), step, INDENT * 2)) for step in safeguards)
        elif self.told:
            required = self.told[0]["actions"][: self.told[0].get("required_steps", 1)]
            lines = sum(len(self.write_step(StyledText(INDENT * 2), step, INDENT * 2)) for step in required)
            self.height = max(self.height, lines + ACCOUNT) if lines > LONG_PLAN else self.height
        self.height += measure_paste(self)

    def write_blocks(self) -> Iterator[LineBlock]:
        """Yield all that may be said."""
        yield from self._write_head()
        yield from self._write_statements()
        if not self.told:
            yield from self._write_review()
            return
        yield from self._write_work_briefly() if not self.details else ()
        yield LineBlock(ALWAYS, self.overview)
        yield from self._write_incidents()
        yield from self.settings
        yield from write_lines(self, SECOND)
        yield from self._write_related(drop_explained(self, self.related))
        if self.details:
            yield from self._write_needed()
            yield from self._write_planned(LAST)
            yield from self._write_background(self.postmortem["notes"])
            yield from self._write_not_covered(FOURTH)
            return
        is_open = any(one.get("grade") != "cause" for one in self.told)
        if (
            is_open
            or "paste" in self.postmortem
            or any(row["kind"] == "logs" for row in facts.get_rows(self.report, "lacks"))
        ):
            yield from self._write_needed(SECOND if is_open else FOURTH)
        gaps = {name for name, row in self.by_id.items() if facts.is_log_gap(row)}
        warnings = (note for note in self.postmortem["notes"] if note["severity"] != "info" or note["finding"] in gaps)
        yield from chain_blocks(FIRST if gaps else LAST, map(self._write_note, warnings), write_heading("Also noted"))
        limits = (self.wrap(text, StyledText("- "), indent="  ") for text in list_log_limits(self.report))
        yield from chain_blocks(SECOND, limits, write_heading("Not covered"))
        yield from self._write_other_downtime()

    def _write_review(self) -> Iterator[LineBlock]:
        """Yield what is said of logs without an incident."""
        notes = self.postmortem["notes"]
        findings = [note for note in notes if note["severity"] != "info"]
        yield from chain_blocks(FIRST, map(self._write_note, findings), write_heading("Findings"))
        yield from write_lines(self, FIRST)
        yield from self._write_planned(SECOND)
        if "paste" in self.postmortem and not self.details:  # it has its own limits, and no more lines to read
            yield from self._write_not_covered(FIRST, without=list_usual_limits(self.report))
            yield from self._write_actions(
                [one for one in self.postmortem["actions"] if one != suggest_reading(self.report)]
            )
            yield from self._write_needed()
            yield from self._write_background(notes[len(findings) :])
            return
        checked = (self.wrap(text, StyledText("- "), indent="  ") for text in self.postmortem["checked"])
        yield from chain_blocks(THIRD, checked, write_heading("What was checked"))
        yield from self._write_not_covered(FIRST)
        yield from self._write_actions(self.postmortem["actions"])
        yield from self._write_needed(SECOND if self.postmortem["actions"] else ALWAYS)
        yield from self._write_background(notes[len(findings) :])

    def _write_background(self, notes: Sequence[Note]) -> Iterator[LineBlock]:
        yield from chain_blocks(LAST, map(self._write_note, notes), write_heading("Also noted"))
        if checks := self._write_checks():
            yield LineBlock(THIRD, [(), *checks])
        yield from chain_blocks(FOURTH, self._write_nodes(), [()])

    def write_brief_blocks(self) -> Iterator[LineBlock]:
        """Yield what may be said of planned work that went well; what holds for every bundle is left to the report."""
        yield from self._write_head()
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
                *self.write_remark(statement["attribution"]),
            ]
            paragraphs = [
                self.write_log_line(entry["lines"][0], INDENT)
                if entry["lines"]
                else self.write_step(StyledText(INDENT), entry["text"], INDENT)
                if has_code(entry)
                else self.wrap(entry["text"], StyledText(INDENT))
                for entry in statement["entries"]
            ]
            paragraphs += (self.write_step(StyledText(INDENT), step, INDENT) for step in statement["steps"])
            yield from chain_blocks(FIRST, paragraphs, head)

    def _write_checks(self) -> list[Line]:
        checks = self.postmortem["configuration"]
        return self.wrap(f"{checks}; see `pcmklog check`.", StyledText("Configuration: ", "head")) if checks else []

    def _write_head(self) -> Iterator[LineBlock]:
        """Yield whose logs these are, from when to when, and the result in a few words."""
        bundle = facts.get_section(self.report, "bundle")
        first, last = bundle.get("span") or (None, None)
        span = f", {wording.format_short_range(first, last)} {wording.get_zone_name()}" if first and last else ""
        span = span or (f", {date}" if (date := wording.find_single_date(self.report)) else "")
        if not (first and last) and wording.format_other_zones(self.report):  # status output shows other times
            span += f", times in {wording.get_zone_name()}"
        name = self.wrap(f"{bundle.get('name') or 'bundle'}{span}", indent="", style="head")
        unread = self.postmortem.get("unread")
        yield LineBlock(ALWAYS, [*name, *(self.wrap(unread, indent="", style="warning") if unread else ())])
        alike = _list_releases(self.report)
        runs = f"{alike.pop()}; " if len(alike) == 1 else ""
        software = self.wrap(f"{runs}{facts.format_cluster_stack(self.report)}", style="quiet")
        yield LineBlock(THIRD if self.is_one_fault else ALWAYS, software)
        yield LineBlock(ALWAYS, [*self._write_result()])

    def _write_clock(self) -> list[Line]:
        """Return why the cited lines of a node have other times than an incident."""
        wrong = next(filter(facts.is_clock_correction, self.by_id.values()), None) if self.told else None
        return self.wrap(f"{wrong['title']} Its lines can show other times.", style="quiet") if wrong else []

    def _write_result(self) -> Iterator[Line]:
        if several := facts.get_rows(self.report, "clusters"):
            named = (f"{one.get('name')} ({wording.format_count(len(one['findings']), 'finding')})" for one in several)
            yield from self.wrap(f"{len(several)} clusters: {facts.join_names(named)}", style="quiet")
        if self.details and (zones := wording.format_other_zones(self.report)):
            yield from self.wrap(f"Local time of the nodes: {zones}", style="quiet")
        if assumed := self.postmortem["assumed"]:
            yield from self.wrap(assumed, style="quiet")
        yield from self._write_clock()
        if incomplete := self.postmortem.get("incomplete"):
            yield from self.wrap(incomplete, style="warning")
        if window := facts.describe_time_range(self.report, is_brief=True):
            yield from self.wrap(window, style="head")
        yield from write_opening(self)
        if self.details or not self.told or self.postmortem["mood"] != "faulty":  # else the incidents say it
            yield from self.wrap(self.postmortem["result"], style=self.postmortem["mood"])
        for entry in self.postmortem["summary"]:
            yield from self.wrap(entry["text"], indent="")
        if not (self.told or facts.get_section(self.report, "window")) and facts.get_rows(self.report, "sequences"):
            from pcmklog.report.sequences.timing import describe_good_sequences  # noqa: PLC0415 - few need it

            if good := describe_good_sequences(self.report, self.width):
                yield from self.wrap(good, indent="")

    def _write_incidents(self) -> Iterator[LineBlock]:
        rows = facts.get_rows(self.report, "incidents")
        heading = write_heading("The most urgent") if self.overview else []
        if not heading:  # a sentence on stopped services takes the empty line, and nothing of the account
            yield LineBlock(LAST if self.postmortem["summary"] else FIRST, [()])
        later: Position = "minor" if _is_first_urgent(self.report) else "later"
        title = None
        series = () if self.details or not self.overview else self.told[0].get("series", ())
        repeats = {row["id"] for row in rows[1:] if row["root"] in series and not (row["open"] or row["services"])}
        for incident in (incident for incident in self.told if incident["id"] not in repeats):
            is_first = title is None
            date = (
                f"{incident['date']}: " if incident["date"] not in ("", wording.find_single_date(self.report)) else ""
            )
            text = date + self.refer(self._add_local_time(incident["title"]), incident["title"]["finding"])
            lines = self._write_title(incident["id"], incident["severity"], text)
            lines += self.write_remark(incident.get("attribution", ""))
            title = LineBlock(ALWAYS, [*heading, *lines]) if is_first else LineBlock(FIRST, lines, title)
            yield title
            own, position = _drop_told(incident, self.told), "first" if is_first else later
            own = own if is_first else _refer_to_steps(own, self.told[0])
            yield from IncidentWriter(self, own, title, position, details=self.details).write_blocks()
        for note in self.postmortem["further_incidents"] if len(rows) <= MAX_TOLD else ():
            text = self.refer(note["text"], note["finding"])
            lines = self._write_title(
                rows[note["incident"] - 1]["id"] if note["incident"] else None, note["severity"], text
            )
            yield (title := LineBlock(FIRST if note["severity"] in ("critical", "error") else SECOND, lines, title))

    def _add_local_time(self, title: Entry) -> str:
        """Return a headline; without logs with its local time, which the quoted status output has."""
        at, span = wording.parse_display_time(title["at"]), facts.get_section(self.report, "bundle").get("span")
        if at is None or "local_time" not in title or any(span or ()):
            return title["text"]
        return f"{title['text']} {at:%H:%M:%S} {wording.get_zone_name()} is {title['local_time']} local time."

    def _write_title(self, name: str | None, severity: str, text: str) -> list[Line]:
        if name is None:
            return self.wrap(text, StyledText(INDENT))
        return self.wrap(text, StyledText(f"{name} "), StyledText(f"{severity}: ", severity))

    def _write_related(self, entries: Sequence[Entry]) -> Iterator[LineBlock]:
        """Yield the other findings of the first incident in order of time; critical ones get room first."""
        title = f"Related events of {self.postmortem['incidents'][0]['id']}" if self.overview else "Related events"
        first = None
        for entry in entries:
            lines = self.wrap(self.refer(entry["text"], entry["finding"]), StyledText("- "), indent="  ")
            if first is None:
                yield (first := LineBlock(THIRD, [(), *self.wrap(title, style="head"), *lines]))
            else:
                is_critical = self.by_id.get(entry["finding"], {}).get("severity") == "critical"
                yield LineBlock(THIRD if is_critical else FOURTH, lines, first)

    def _write_work_briefly(self) -> Iterator[LineBlock]:
        """Yield the work that bears on the incidents."""
        work = [entry for entry in self.postmortem.get("planned_work", ()) if not entry["is_minor"]]
        for entry in work[-MAX_BRIEF_WORK:]:
            text = wording.date_work(self.report, entry, "brief")
            rank = ALWAYS if entry["deviations"] else FIRST
            yield LineBlock(rank, self.wrap(text, StyledText("Planned work: ", "head"), indent="  "))

    def _write_other_downtime(self) -> Iterator[LineBlock]:
        """Yield the work with the longest downtime apart from the incidents: the customer may mean that one."""
        work = (entry for entry in self.postmortem.get("planned_work", ()) if entry["is_minor"] and entry["downtime_s"])
        if apart := [entry for entry in work if not entry["incidents"]]:
            text = wording.date_work(self.report, max(apart, key=lambda entry: entry["downtime_s"]))
            label = f"Planned downtime, the longest of {len(apart)}: " if apart[1:] else "Planned downtime: "
            yield LineBlock(LAST, self.wrap(label + text, indent="  "))

    def _write_work(self, rank: int, work: Sequence[WorkEntry]) -> Iterator[LineBlock]:
        """Yield the entries in order of time; of many, those that did not go well and then the latest."""
        shown = sorted(work, key=lambda entry: entry["outcome"] != "finished")[-MAX_WORK:]
        texts = [wording.date_work(self.report, entry) for entry in work if entry in shown]
        texts += [f"The report has {len(work) - MAX_WORK} more."] if work[MAX_WORK:] else []
        lines = (self.wrap(text, StyledText("- "), indent="  ") for text in texts)
        yield from chain_blocks(rank, lines, write_heading("Planned work"))

    def _write_planned(self, rank: int) -> Iterator[LineBlock]:
        yield from self._write_work(rank, self.postmortem.get("planned_work", []))
        for title, own in list_stop_sections(self.postmortem):
            entries = (self.wrap(entry["text"], StyledText("- "), indent="  ") for entry in own)
            yield from chain_blocks(rank, entries, write_heading(title))
        yield from self._write_reactions(rank)

    def _write_reactions(self, rank: int) -> Iterator[LineBlock]:
        """Yield the settings behind what the cluster did outside of the incidents."""
        entries = [one for one in self.postmortem.get("reactions", ()) if one["brief"]]
        dates = (f"{wording.format_short_time(self.report, one['at'])}: " if one["at"] else "" for one in entries)
        texts = (date + one["brief"] for date, one in zip(dates, entries, strict=True))
        lines = (self.wrap(text, StyledText("- "), indent="  ") for text in texts)
        yield from chain_blocks(rank, lines, write_heading(REACTIONS_HEADING))

    def _write_note(self, note: Note) -> list[Line]:
        start = StyledText("- "), StyledText(f"{note['severity']}: ", note["severity"])
        return self.wrap(self.refer(note["text"], note["finding"]), *start, indent="  ")

    def _write_actions(self, steps: Sequence[str]) -> Iterator[LineBlock]:
        if steps:
            yield (before := LineBlock(ALWAYS, [(), *self.write_step(StyledText("Next: ", "head"), steps[0], "")]))
            for step in steps[1:]:
                lines = self.write_step(StyledText("Also: ", "head"), step, "")
                yield (before := LineBlock(SECOND, lines, before, steps=1))

    def _write_needed(self, rank: int = SECOND) -> Iterator[LineBlock]:
        """Yield what the customer still has to send, and the commands that collect it."""
        needed, requests = self.postmortem["needed"], self.postmortem["requests"]
        if not needed:
            return
        text = full_stop(join_first(needed, 2, "; "))
        yield (before := LineBlock(rank, [(), *self.wrap(text, StyledText("Still needed: ", "head"))], is_request=True))
        for at, request in enumerate(requests):
            commands = (line for command in request["commands"] for line in self.write_command(command))
            lines = [*self.wrap(request["text"], indent=""), *commands]
            lines += self.write_remark(describe_command_zone(self.report, request["commands"]), "")
            yield (before := LineBlock(rank + bool(at), lines, before, is_request=True))
            self.first_request = self.first_request or before

    def _write_not_covered(self, rank: int, without: Sequence[str] = ()) -> Iterator[LineBlock]:
        before: LineBlock | None = None
        urgent = len(list_log_limits(self.report))  # these come first: they say why a cause may be missing
        for number, entry in enumerate(one for one in self.postmortem["not_covered"] if one["text"] not in without):
            lines = self.wrap(entry["text"], StyledText("- "), indent="  ", style="warning" if entry["lines"] else "")
            lines += self.write_log_line(entry["lines"][0], "  ") if entry["lines"] else ()
            own_rank = min(rank, SECOND) if number < urgent else rank
            yield (before := LineBlock(own_rank, [*(() if before else write_heading("Not covered")), *lines], before))
            yield from (LineBlock(rank + 1, self.write_log_line(line, "  "), before) for line in entry["lines"][1:])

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


def _refer_to_steps(incident: Incident, first: Incident) -> Incident:
    """Return a later incident with a reference in place of the steps that the first has shown; notes have their own."""
    if incident.get("same_steps_as") != first["id"] or "automatic" in incident or "automatic" in first:
        return _refer_to_precautions(incident, first)
    shown = incident["actions"][: incident["required_steps"]]
    now, fix = ([step for step in steps if step not in shown] for steps in (incident["now"], incident["fix"]))
    if len(shown) < 2 or (now, fix) == (incident["now"], incident["fix"]):  # one step is read faster than looked up
        return _refer_to_precautions(incident, first)
    return {
        **incident,
        "now": [f"Take the steps of {first['id']}.", *now],
        "fix": fix,
        "precautions": [],
        "required_steps": 1,
    }


def _refer_to_precautions(incident: Incident, first: Incident) -> Incident:
    """Return a later incident with a reference in place of the precautions, if the first has shown the same."""
    precautions = incident.get("precautions")
    if not precautions or precautions != first.get("precautions"):
        return incident
    shown = first["actions"][: first["required_steps"]]
    if any(step not in shown for step in precautions):
        return incident
    now, fix = ([step for step in steps if step not in shown] for steps in (incident["now"], incident["fix"]))
    if steps := now or fix:
        last = shown.index(precautions[-1]) + 1
        earlier = "step 1" if last == 1 else f"steps 1 to {last}"
        steps[0] = f"First take {earlier} of {first['id']}. {steps[0]}"
    else:
        now = [f"Take the steps of {first['id']}."]
    return {**incident, "now": now, "fix": fix, "precautions": []}


def _drop_told(incident: Incident, incidents: Sequence[Incident]) -> Incident:
    """Return an incident with a reference in place of its cause and fix, if an earlier one has the same."""

    def list_quotes(one: Incident) -> list[str]:
        return [entry["quote"] for entry in one["cause"] if entry["quote"] and not one.get("not_established")]

    quotes = list_quotes(incident)
    first = next(one for one in incidents if list_quotes(one) == quotes and {*incident["fix"]} <= {*one["fix"]})
    if first is incident or not (quotes and select_entries(incident, "cause")):
        return incident
    entry = make_entry(f"The same as in {first['id']}.") | {"grade": "cause"}
    failure = [told for told in incident.get("failure", []) if not told["quote"]]
    short: Incident = {**incident, "cause": [entry], "failure": failure, "grounds": [], "suspects": []}
    return {**short, "fix": [], "prevention": []}


def _list_releases(report: Report) -> set[str]:
    """Return what the nodes run, in words; one for all when they are alike."""
    return {_name_releases(node) for node in facts.list_members(report)} - {""}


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

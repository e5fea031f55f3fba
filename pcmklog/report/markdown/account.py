"""All that is said of a bundle as Markdown, for an engineer: the beginning of `--format md`."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from textwrap import indent

from pcmklog.report import facts, wording
from pcmklog.report.facts import Report
from pcmklog.report.markdown.markup import (
    escape_markdown,
    format_code_block,
    format_code_span,
    format_prose,
    format_table,
)
from pcmklog.report.markdown.paste import write_paste
from pcmklog.report.markdown.timeline import write_timeline_blocks
from pcmklog.report.postmortem.plan_parts import PREVENT, RESTORE
from pcmklog.report.postmortem.tables import describe_overview, format_overview, select_urgent
from pcmklog.report.postmortem.types import (
    LABELS,
    LINES_HEADING,
    NOTES,
    REACTIONS_HEADING,
    Entry,
    Incident,
    KnownProblemRow,
    Note,
    Postmortem,
    has_code,
    list_stop_sections,
    name_basis,
    select_entries,
)

LONGEST = 30_000
"""Characters: a field of Jira takes 32,767, a comment on GitHub 65,536."""
MAX_ROWS = 30
MAX_DETAILED_WORK = 8
IN_THE_PAGE = "*The HTML report has this incident in full.*"
TIMELINE_IN_THE_PAGE = "*The HTML report has the timeline of this incident.*"
OVERVIEW_HEADS = ("Incident", "When", "What", "Downtime", "Cause", "State")


def write_blocks(report: Report, room: int) -> list[str]:
    """Return the post-mortem's Markdown blocks; beyond `room` characters later timelines go first, then incidents."""
    postmortem = report["postmortem"]
    opening, closing = [*_write_opening(report, postmortem)], [*_write_work(report), *_write_closing(postmortem)]
    if paste := postmortem.get("paste"):
        closing = [*write_paste(report, paste, room * 2 // 3), *closing]
    room -= _measure(*opening, *closing)
    sections = []
    for incident in postmortem["incidents"]:
        heading, parts = _write_heading(incident, is_alone=not postmortem["overview"]), [*_write_incident(incident)]
        if incident["number"] == 1:
            parts += _write_timeline(incident)
        elif _measure(heading, *parts) > room and "attribution" not in incident:
            parts = [IN_THE_PAGE]
        sections.append([heading, *parts])
        room -= _measure(heading, *parts)
    for incident, section in zip(postmortem["incidents"][1:], sections[1:], strict=True):
        if IN_THE_PAGE not in section and (parts := _write_timeline(incident)):
            parts = parts if _measure(*parts) <= room else [TIMELINE_IN_THE_PAGE]
            section.extend(parts)
            room -= _measure(*parts)
    return [part for section in (opening, *sections, closing) for part in section if part]


def _measure(*blocks: str) -> int:
    return sum(len(block) + 2 for block in blocks)


def write_unread(postmortem: Postmortem) -> str:
    """Return the paragraph on logs that could not be read; nothing if there are none."""
    return f"**{escape_markdown(unread)}**" if (unread := postmortem.get("unread")) else ""


def _write_opening(report: Report, postmortem: Postmortem) -> Iterator[str]:
    bundle = facts.get_section(report, "bundle")
    first, last = bundle.get("span") or (None, None)
    yield f"# {escape_markdown(postmortem['title'])}"
    span = f", logs of {wording.format_short_range(first, last)}" if first and last else ""
    software = f" {facts.format_releases(report)}." if facts.format_releases(report) != "not known" else ""
    zone = f" All times are {wording.get_zone_name()}." if span or wording.format_other_zones(report) else ""
    yield f"From {format_code_span(bundle.get('name') or 'bundle')}{escape_markdown(f'{span}.{zone}{software}')}"
    yield write_unread(postmortem)
    yield escape_markdown(postmortem["assumed"])
    yield escape_markdown(facts.describe_time_range(report))
    for statement in postmortem.get("statements", ()):
        yield from (f"## {write_text(statement['title'])}", f"*{write_text(statement['attribution'])}*")
        yield from (*_write_entries(statement["entries"]), *map(format_prose, statement["steps"]))
    if not postmortem["incidents"]:
        yield "## What pcmklog found" * bool(postmortem.get("statements"))
        yield f"**{escape_markdown(postmortem['result'])}.**"
    yield from _write_entries(postmortem["summary"])
    if rows := select_urgent(postmortem["overview"], MAX_ROWS):
        count = len(facts.get_rows(report, "incidents"))
        cells = (
            (
                one.ids,
                one.when,
                f"{one.row['severity'].capitalize()}: {one.what}",
                one.downtime,
                one.cause,
                one.state,
            )
            for one in format_overview(rows, wording.find_single_date(report))
        )
        yield f"## {wording.format_count(count, 'incident')}"
        yield format_table(OVERVIEW_HEADS, (map(escape_markdown, row) for row in cells))
        yield describe_overview(rows, count)


def _write_heading(incident: Incident, *, is_alone: bool) -> str:
    number = "" if is_alone else f"Incident {incident['id']} ({incident['severity']}, {incident['date']}): "
    cluster = f" (cluster {incident['cluster']})" if incident["cluster"] else ""
    return f"## {number.replace(', )', ')')}{write_text(incident['title']['text'].rstrip('.') + cluster)}"


def _write_incident(incident: Incident) -> Iterator[str]:
    if attribution := incident.get("attribution"):
        yield f"*{write_text(attribution)}*"
    for part, label in LABELS.items():
        if (entries := select_entries(incident, part)) and not (part == "related" and incident["timeline"]):
            yield f"### {label}{f' ({basis})' if (basis := name_basis(incident, part)) else ''}"
            is_list = len(entries) > 1 and not any(
                entry["lines"] or entry.get("test") or has_code(entry) for entry in entries
            )
            yield from [write_list(entry["text"] for entry in entries)] if is_list else _write_entries(entries)
    yield from write_steps(f"### {RESTORE}", incident["now"])
    yield from write_steps(f"### {PREVENT}", [*incident["fix"], *incident["prevention"]])


def _write_timeline(incident: Incident) -> list[str]:
    table = incident["timeline"], incident["timeline_left_out"], incident["date"]
    return ["### Timeline", *write_timeline_blocks(*table)] if incident["timeline"] else []


def _write_work(report: Report) -> Iterator[str]:
    """Yield the planned work; where there is no incident, with the steps of the latest."""
    work = report["postmortem"].get("planned_work", [])
    detailed = [] if report["postmortem"]["incidents"] else work[-MAX_DETAILED_WORK:]
    yield "## Planned work" if work else ""
    for entry in work:
        yield escape_markdown(wording.date_work(report, entry))
        yield write_list(step["text"] for step in entry["steps"][:MAX_ROWS]) if entry in detailed else ""


def _write_closing(postmortem: Postmortem) -> Iterator[str]:
    if "paste" not in postmortem and (lines := postmortem.get("lines")):
        yield from (f"## {LINES_HEADING}", *_write_entries(lines))
    if problems := postmortem.get("known_problems"):
        yield from ("## Matching known problems", "\n".join(map(_write_problem, problems)))
    for heading, entries in list_stop_sections(postmortem):
        yield from (f"## {heading}", *_write_entries(entries))
    if reactions := postmortem.get("reactions"):
        yield from (f"## {REACTIONS_HEADING}", *_write_entries(reactions))
    notes = [note for note in postmortem["notes"] if note["severity"] != "info"]
    has_incidents = bool(postmortem["incidents"])
    yield from _write_notes("## Also noted" if has_incidents else "## Findings", notes)
    if postmortem["traps"]:
        yield from ("## Risks in the configuration", write_list(postmortem["traps"]))
    yield from write_steps("## What to do now", postmortem["actions"])
    if postmortem["needed"]:
        yield from ("## Still needed", write_list(map(facts.capitalize_sentence, postmortem["needed"])))
        yield from (
            f"{escape_markdown(one['text'])}\n\n{format_code_block(one['commands'], 'sh')}"
            for one in postmortem["requests"]
        )
    yield from ("## What was checked", write_list(postmortem["checked"]))
    if postmortem["not_covered"]:
        yield "## Not covered"
        yield from _write_entries([entry for entry in postmortem["not_covered"] if entry["lines"]])
        yield write_list(entry["text"] for entry in postmortem["not_covered"] if not entry["lines"])


def _write_problem(row: KnownProblemRow) -> str:
    releases = f" ({row['releases']})" if row["releases"] else ""
    text = write_text(f"{row['title']}{releases}. {row['what']}")
    return " ".join((f"- {format_code_span(row['id'])}: {text}", *map(format_code_span, row["sources"])))


def _write_entries(entries: Iterable[Entry]) -> Iterator[str]:
    for entry in entries:
        yield format_prose(entry["text"]) if entry.get("basis") == NOTES else write_text(entry["text"])
        for line in entry["lines"]:
            yield format_code_block(
                [facts.format_location(line), wording.format_log_line(entry["quote"] or line.get("text"))]
            )
        if test := entry.get("test"):
            yield format_prose(test)


def _write_notes(heading: str, notes: Sequence[Note]) -> Iterator[str]:
    if notes:
        yield from (heading, write_list(f"{note['severity'].capitalize()}: {note['text']}" for note in notes))


def write_steps(heading: str, steps: Sequence[str]) -> Iterator[str]:
    """Yield steps below a heading; several are numbered."""
    if steps:
        yield heading
    if len(steps) == 1:
        yield format_prose(steps[0])
    else:
        for at, step in enumerate(steps, 1):
            margin = " " * len(f"{at}. ")
            yield f"{at}. " + indent(format_prose(step), margin, lambda line: line != "\n").lstrip()


def write_list(texts: Iterable[str]) -> str:
    """Return sentences as a list."""
    return "\n".join(f"- {write_text(text)}" for text in texts)


def write_text(text: str) -> str:
    """Return a sentence in which nothing is markup; a number at its beginning starts no list."""
    written = escape_markdown(text)
    number, dot, rest = written.partition(". ")
    return f"{number}\\. {rest}" if dot and number.isdigit() else written

"""The post-mortem for the customer, `--format postmortem`: one incident in full, and the others in short.

It quotes messages without their timestamps, which may be of another time zone.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import islice, pairwise
from operator import itemgetter
from pathlib import PurePosixPath

from pcmklog.report import facts, wording
from pcmklog.report.customer_steps import adapt_report
from pcmklog.report.facts import Report, Row
from pcmklog.report.markdown.account import LONGEST, write_blocks, write_list, write_steps, write_text, write_unread
from pcmklog.report.markdown.markup import (
    escape_markdown,
    format_code_block,
    format_code_span,
    format_prose,
    format_table,
)
from pcmklog.report.markdown.open_cause import find_first_failure, list_effects, quote_key_lines, restate_headline
from pcmklog.report.postmortem.plan_parts import PREVENT, RESTORE
from pcmklog.report.postmortem.tables import TimelineCells, format_timeline
from pcmklog.report.postmortem.types import (
    CHANGES_SINCE,
    LABELS,
    NOTES,
    Entry,
    Incident,
    Postmortem,
    TimelineEntry,
    has_own_steps,
    is_concluded,
    list_closing_checks,
    make_entry,
    select_entries,
)
from pcmklog.report.quotations import describe_command_zone, format_quote
from pcmklog.words import COMMAND, full_stop, listing

MAX_ROWS = 14
MAX_OPEN, MAX_RESPONSES, MAX_FAILURES, MAX_QUOTES = 3, 2, 4, 2
CODE = re.compile(r"(?<= )`([^`]+)`(?=[ .,;:]|$)")
CHOICES = ("incident", "service", "around")  # keys of `window` that ask for one story
KINDS = (
    "noted",
    "down",
    "up",
    "repair",
    "cause",
    "trigger",
    "exposure",
    "left",
    "fault",
    "work",
    "start",
    "booted",
    "worse",
    "command",
    "consequence",
)
"""The rows that may belong to the story, the most important first."""


def render(report: Report) -> str:
    """Render the incidents that have notes, or else the first; a paste, or logs without any, get a review."""
    report = adapt_report(report)
    postmortem: Postmortem = report["postmortem"]
    told = _select_incidents(postmortem)
    if not (told or postmortem.get("statements")) or facts.is_excerpt(report):
        return "\n\n".join(write_blocks(report, LONGEST)) + "\n"
    if not told:
        title = escape_markdown(f"Post-mortem: {facts.format_cluster_name(report)}")
        blocks = [
            f"# {title}",
            write_unread(postmortem),
            escape_markdown(f"All times are {wording.get_zone_name()}."),
            *_write_closing(report, ()),
        ]
        return "\n\n".join(filter(None, blocks)) + "\n"
    told.sort(key=lambda one: one["title"]["at"] or "")
    blocks = [*(block for one in told for block in _write_story(report, one)), *_write_closing(report, told)]
    return "\n\n".join(filter(None, blocks)) + "\n"


def _select_incidents(postmortem: Postmortem) -> list[Incident]:
    return [one for one in postmortem["incidents"] if "attribution" in one] or postmortem["incidents"][:1]


def _write_story(report: Report, incident: Incident) -> Iterator[str]:
    subject = ", ".join(filter(None, (incident["cluster"] or facts.format_cluster_name(report), incident["date"])))
    yield f"# Post-mortem: {escape_markdown(subject)}"
    yield f"**{escape_markdown(full_stop(_get_text(incident['title'])))}**"
    yield write_unread(report["postmortem"])
    yield from _write_entries(report["postmortem"]["summary"])
    if len(facts.get_rows(report, "incidents")) > 1 and not _is_one_story(report) and "attribution" not in incident:
        yield _point_to_others(report, incident)
    yield escape_markdown(f"All times are {wording.get_zone_name()}. {report['postmortem']['assumed']}")
    yield from _write_part("Impact", _write_entries(entry | {"lines": []} for entry in incident["impact"]))
    yield from _write_part(
        "Cause", [*_write_cause(report, incident), *_write_suspects(incident), *_write_key_lines(incident)]
    )
    if section := incident.get("changes_since"):
        changes = "\n".join(f"- {text}" for text in _write_entries(section["changes"]) if text)
        opening, closing = _write_paragraph("", section["opening"]), _write_paragraph("", section["closing"])
        yield from (f"### {CHANGES_SINCE}", opening, changes, closing)
    yield from _write_part("Timeline", _write_timeline(incident))
    yield from _write_part("State at the end of the logs", [write_text(" ".join(map(_get_text, incident["state"])))])
    checks = list_closing_checks(incident)
    restoring = [*incident["now"], *(() if incident["fix"] else checks)]
    preventing = [*incident["fix"], *(checks if incident["fix"] else ()), *incident["prevention"]]
    yield "## What to do" if restoring or preventing else ""
    yield from write_steps(f"### {RESTORE}", restoring)
    yield from write_steps(f"### {PREVENT}", preventing)
    yield _write_steps_remark(incident)
    yield describe_command_zone(report, COMMAND.findall("".join((*incident["actions"], *checks))))
    yield from _write_part("Actions", _write_entries(incident.get("done", ())))
    yield from _write_part("Remarks", _write_entries(incident.get("remarks", ())))


def _point_to_others(report: Report, incident: Incident) -> str:
    """Return that there are other incidents; a single one is named if a service was down in it, or it is open."""
    postmortem: Postmortem = report["postmortem"]
    grave = {row["id"] for row in facts.get_rows(report, "incidents") if row.get("open") or row.get("services")}
    others = [one for one in (*postmortem["incidents"], *postmortem.get("other_incidents", ())) if one is not incident]
    if len(others) == 1 and others[0]["id"] in grave:
        title = escape_markdown(full_stop(_get_text(others[0]["title"])))
        return f"There was a second incident: **{title}** Its details and steps are under *Other incidents* below."
    return "The logs show more than this incident; see *Other incidents* below."


def _is_one_story(report: Report) -> bool:
    return any(map(facts.get_section(report, "window").get, CHOICES))


def _get_text(entry: Entry) -> str:
    return entry.get("for_customer", entry["text"])


def _write_part(heading: str, blocks: Iterable[str]) -> list[str]:
    return [f"## {heading}", *own] if (own := [*filter(None, blocks)]) else []


def _write_cause(report: Report, incident: Incident, label: str = "") -> Iterator[str]:
    """Yield the cause with its grounds, or what is known without one.  A headline may be the cause itself."""
    causes = [_add_proof(one, incident) for one in select_entries(incident, "cause")]
    acted = min((one["at"] or "" for one in causes if one.get("is_origin")), default=None)  # an act comes first
    effects = [one for one in causes if _is_effect(one, acted)]
    cited = [one for one in incident["evidence"] if one["basis"] == NOTES]
    reactions = _write_paragraph(LABELS["reactions"], [one | {"lines": []} for one in incident.get("reactions", ())])
    if is_concluded(incident):
        yield from _write_entries([*causes, *cited])
        yield reactions if incident.get("automatic", {}).get("not_established") else ""  # else they rest on our cause
        return
    failures = _select_failures(incident, effects)
    if incident.get("not_established") and not label:
        yield from _write_open_cause(report, incident, failures)
        yield from _write_entries(cited)
    else:
        causes = _limit_quotes([one for one in causes if one not in effects], MAX_QUOTES)
        if not causes and all(entry.get("is_omitted") for entry in incident.get("reactions", ())):
            causes = [entry for entry in restate_headline(report, incident) if entry["lines"]]
        yield _write_paragraph(label, [*causes, *select_entries(incident, "grounds")])
        yield from _write_entries(cited)
        yield _write_paragraph("Trigger", select_entries(incident, "trigger"))
        yield _write_paragraph("What happened" if causes else label, failures)
    yield reactions
    yield _write_paragraph(LABELS["exposure"], select_entries(incident, "exposure"))
    yield _write_paragraph(LABELS["worse"], incident["worse"])


def _add_proof(cause: Entry, incident: Incident) -> Entry:
    """Give a cause the line that the summary shows apart from it, as the proof of the headline."""
    if cause["lines"] or not cause.get("needs_proof"):
        return cause
    sources = {row["source"] for row in incident["timeline"] if cause["finding"] in row["findings"]}
    lines = (line for one in incident["evidence"] for line in one["lines"])
    return {**cause, "lines": [line for line in lines if facts.format_location(line) in sources]}


def _select_failures(incident: Incident, effects: Iterable[Entry] = ()) -> list[Entry]:
    failures = [one for one in (*effects, *incident.get("failure", ())) if not one.get("is_omitted")]
    return _sort_by_time(_limit_quotes(failures, 1))[:MAX_FAILURES]


def _write_open_cause(report: Report, incident: Incident, failures: Sequence[Entry]) -> Iterator[str]:
    """Yield the first failure and what it led to, and only then that its own cause is open."""
    known, question = [*failures], "The underlying reason"
    if first := find_first_failure(report, incident):
        known = [first, *(entry for entry in failures if entry["finding"] != first["finding"])]
        if effects := list_effects(report, incident, first):
            known.insert(1, make_entry(f"As a result: {' '.join(effects)}", finding=first["finding"]))
            question = "Why that first failure happened"
    yield _write_paragraph("Trigger", select_entries(incident, "trigger"))
    yield _write_paragraph("What is established", known)
    yield _write_paragraph(question, [*select_entries(incident, "cause"), *select_entries(incident, "grounds")])


def _write_key_lines(incident: Incident) -> Iterator[str]:
    entries = quote_key_lines(incident, [*_select_failures(incident), *incident["trigger"], *incident["suspects"]])
    if entries and incident.get("not_established"):
        yield "**Log lines of that time** (not all need be related):"
        yield "\n".join(
            f"- {format_code_span(entry['quote'])} ({_name_source(entry['lines'][0], is_quoted=True)})"
            for entry in entries
        )


def _limit_quotes(entries: Iterable[Entry], most: int) -> list[Entry]:
    """Return the entries with so many messages of programs at most, and none that repeats another; commands stay."""
    kept: list[Entry] = []
    quotes: list[str] = []
    for entry in entries:
        if (quote := entry["quote"]) and not entry.get("is_origin"):
            if len(quotes) == most or any(quote in earlier or earlier in quote for earlier in quotes):
                continue
            quotes.append(quote)
        kept.append(entry)
    return kept


def _write_suspects(incident: Incident) -> Iterator[str]:
    is_open = incident.get("not_established") or all(one["finding"] for one in select_entries(incident, "cause"))
    is_open = is_open or any(
        one["basis"] == "not in the logs" for one in (*incident.get("grounds", ()), *incident["trigger"])
    )
    if incident["suspects"] and is_open and not is_concluded(incident):
        yield "The following may have led to the incident, but the logs do not prove this."
        yield from _write_entries(incident["suspects"])


def _sort_by_time(entries: Iterable[Entry]) -> list[Entry]:
    """Sort entries; one without a time, such as the second line of a quotation, stays behind the one before it."""
    at, dated = "", []
    for entry in entries:
        at = entry["at"] or at
        dated.append((at, entry))
    return [entry for _, entry in sorted(dated, key=itemgetter(0))]


def _is_effect(entry: Entry, acted: str | None) -> bool:
    is_finding = entry["finding"] and not entry.get("is_origin")
    return bool(is_finding and acted is not None and (entry["at"] is None or acted < entry["at"]))


def _write_paragraph(label: str, entries: Iterable[Entry]) -> str:
    """Return entries as one paragraph; a line that two in a row rest on is cited behind the second."""
    entries = [*entries]
    for place, (entry, following) in enumerate(pairwise(entries)):
        if entry["lines"] == following["lines"] and not entry["quote"]:
            entries[place] = entry | {"lines": []}
    text = " ".join(dict.fromkeys(filter(None, _write_entries(entries))))
    return f"**{label}:** {text}" if label and text else text


def _write_entries(entries: Iterable[Entry]) -> Iterator[str]:
    for entry in entries:
        text = format_prose(entry["text"]) if entry.get("basis") == NOTES else _write_sentence(entry)
        message = format_quote(entry["quote"] or entry.get("message", ""))
        source = f"({_name_source(entry['lines'][0], is_quoted=bool(message))})" if entry["lines"] else ""
        if entry.get("basis") == NOTES and message:
            yield f"- {format_code_span(message)} {source} {text}".rstrip()
        elif source:
            text = text or "The log also has:"
            yield " ".join(filter(None, (text.removesuffix("."), format_code_span(message), f"{source}.")))
        else:
            yield " ".join(filter(None, (text, format_code_span(message))))
        yield format_prose(entry.get("test"))


def _write_sentence(entry: Entry) -> str:
    """Return the words of an entry; backticks mark code, unless they may come from a log."""
    text = _get_text(entry)
    if entry["finding"] or not CODE.search(text) or any("`" in (line["text"] or "") for line in entry["lines"]):
        return write_text(text)
    opening, *pieces = CODE.split(text)
    written = write_text(opening)
    for code, words in zip(pieces[::2], pieces[1::2], strict=True):
        gap = " " if words.startswith(" ") else ""
        written += f" {format_code_span(code)}{gap}{escape_markdown(words)}"
    return written


def _name_source(line: Row, *, is_quoted: bool) -> str:
    """Return the place of a line as its reader finds it on the node; the page has the path in the bundle."""
    name = PurePosixPath(line["file"] or "").name
    is_binary = name.endswith((".journal", ".journal~"))
    if is_binary or name.startswith("journalctl"):
        name = "journal"
    is_whole_file = is_binary or (line["line"] == 1 and not is_quoted)
    number = "" if is_whole_file else f", line {line['line']}"
    return escape_markdown(f"{name}{f' of {node}' if (node := line.get('node')) else ''}{number}")


def _write_timeline(incident: Incident) -> Iterator[str]:
    if len(rows := _select_rows(incident)) > 1:
        cells = (
            (one.time, one.entry["node"] or "", _describe_row(one)) for one in format_timeline(rows, incident["date"])
        )
        yield format_table(("Time", "Node", "What happened"), (map(escape_markdown, row) for row in cells))


def _describe_row(row: TimelineCells) -> str:
    return f"{row.kind}: {row.text}" if row.entry["kind"] == "repair" else row.text


def _select_rows(incident: Incident) -> list[TimelineEntry]:
    own = [row for row in incident["timeline"] if row["at"] and row["kind"] in KINDS]
    has_repair = any(row["kind"] == "repair" for row in own)
    responses = [row for row in own if row.get("is_response") and not has_repair][-MAX_RESPONSES:]
    own = [row for row in own if (row["linked"] and not row.get("is_detail")) or row in responses]
    if len(own) == 1:
        own = _add_effects(own[0], incident)
    kept = sorted(own, key=lambda row: KINDS.index(row["kind"]))[
        : MAX_ROWS + sum(row["kind"] == "noted" for row in own)
    ]
    return [row | {"text": row.get("for_customer", row["text"])} for row in own if row in kept]


def _add_effects(fault: TimelineEntry, incident: Incident) -> list[TimelineEntry]:
    """Return the only row of a story, and the minor findings that followed on its node."""
    later = (row for row in incident["timeline"] if row["at"] and row["number"] > fault["number"])
    effects = (row for row in later if row["findings"] and row["node"] == fault["node"] and row["kind"] in KINDS)
    return [fault, *(row for row in effects if incident["title"]["finding"] not in row["findings"])]


def _write_closing(report: Report, told: Sequence[Incident]) -> Iterator[str]:
    postmortem: Postmortem = report["postmortem"]
    for statement in postmortem.get("statements", ()):
        own = (*_write_entries(statement["entries"]), *map(format_prose, statement["steps"]))
        yield from _write_part(write_text(statement["title"]), own)
    yield from _write_part("Planned work", _write_work(report, told))
    if postmortem["needed"] and any(one.get("not_established") and not has_own_steps(one) for one in told):
        yield from ("## Still needed", write_list(map(facts.capitalize_sentence, postmortem["needed"])))
        for request in postmortem["requests"]:
            yield from (escape_markdown(request["text"]), format_code_block(request["commands"], "sh"))
    ids = [one["id"] for one in told]
    others = [row for row in facts.get_rows(report, "incidents") if row["id"] not in ids]
    if _is_one_story(report):
        lasting, left_out = [facts.get_incident_title(report, row) for row in others if row.get("open")], len(others)
        yield from _write_part("Other incidents that are still open", [write_list(lasting[:MAX_OPEN])])
    else:
        left_out = 0
        yield from _write_part("Other incidents", _write_others(report, others))
    yield from ("---", f"*{escape_markdown(' '.join(_describe_basis(report, told, left_out)))}*")


def _write_work(report: Report, told: Sequence[Incident]) -> Iterator[str]:
    """Yield the work that left its procedure, and how to finish it unless an author or a risk to data decides that."""
    ids, incidents = {one["id"] for one in told}, report["postmortem"]["incidents"]
    work = [one for one in report["postmortem"].get("planned_work", ()) if one["deviations"] and not one["is_minor"]]
    work = [one for one in work if not _is_one_story(report) or ids.intersection(one["incidents"])][-MAX_OPEN:]
    yield from (escape_markdown(wording.date_work(report, one)) for one in work)
    if not any(one.get("precautions") or has_own_steps(one) for one in incidents):
        advised = {command for one in incidents for step in one["actions"] for command in COMMAND.findall(step)}
        steps = [step for one in work for step in one["actions"] if advised.isdisjoint(COMMAND.findall(step))]
        yield from write_steps("**To finish it, after the steps above:**", steps)


def _write_others(report: Report, rows: Sequence[Row]) -> Iterator[str]:
    """Yield a short section for each incident, in order of time."""
    postmortem: Postmortem = report["postmortem"]
    written = {one["id"]: one for one in (*postmortem["incidents"], *postmortem.get("other_incidents", ()))}
    for row in sorted(rows, key=lambda row: row["began"] or ""):
        began = row["began"] and wording.format_timestamp(row["began"]).partition(".")[0]
        yield f"### Incident {', '.join(filter(None, (row['id'], began, row.get('open') and 'still open')))}"
        if (one := written.get(row["id"])) is None:
            yield write_text(facts.get_incident_title(report, row))
            continue
        yield f"**{escape_markdown(full_stop(_get_text(one['title'])))}**"
        yield _write_paragraph("Impact", one["impact"])
        yield from _write_cause(report, one, "Cause")
        yield _write_paragraph("State at the end of the logs", one["state"])
        yield from write_steps(f"**{RESTORE}:**", one["now"])
        yield from write_steps(f"**{PREVENT}:**", [*one["fix"], *one["prevention"]])
        yield _write_steps_remark(one)
        yield describe_command_zone(report, COMMAND.findall("".join(one["actions"])))


def _write_steps_remark(incident: Incident) -> str:
    is_due = incident["actions"] and not has_own_steps(incident)
    return write_text(incident.get("steps_remark", "")) if is_due else ""


def _describe_basis(report: Report, told: Sequence[Incident], others: int) -> Iterator[str]:
    """Yield which logs it rests on, and whose conclusions it has."""
    bundle = facts.get_section(report, "bundle")
    first, last = bundle.get("span") or (None, None)
    span = f", with logs of {wording.format_short_range(first, last)}" if first and last else ""
    about = f"Incident {listing(one['id'] for one in told)} in" if told else "From"
    yield f"{about} {bundle.get('name') or 'the bundle'}{span}."
    if unlogged := [node["name"] for node in facts.list_members(report) if not any(node.get("span") or ())]:
        yield f"There are no logs from {listing(unlogged)}."
    yield from islice(_describe_gaps(report, told), MAX_OPEN)
    if others := others + facts.get_section(facts.get_section(report, "window"), "outside").get("incidents", 0):
        yield f"The logs also show {wording.format_count(others, 'other incident')}, outside the scope of this report."
    if notes := facts.get_section(report, "case_notes"):
        yield f"With the conclusions of {notes['author'] or 'the case notes'}."


def _describe_gaps(report: Report, told: Sequence[Incident]) -> Iterator[str]:
    """Yield what the logs lack of the time of the story."""
    times = [at for one in told for row in (one["title"], *_select_rows(one)) if (at := row["at"])]
    for row in facts.get_rows(report, "findings") if times else ():
        is_gap = facts.is_log_gap(row) and row["at"] and not row["caused_by"] and row["severity"] != "info"
        if is_gap and row["at"] <= max(times) and min(times) <= (row["until"] or row["at"]):
            yield row["title"]

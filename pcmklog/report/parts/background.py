"""The sections that are not about one incident: planned work, other findings, and what was and was not covered."""

from collections.abc import Iterator, Sequence

from pcmklog.report import facts, wording
from pcmklog.report.blocks.model import (
    Block,
    Piece,
    Text,
    end_sentence,
    join_texts,
    list_texts,
    make_list,
    make_paragraphs,
    make_section,
    plain,
)
from pcmklog.report.blocks.quotations import describe_command_zone
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.postmortem.scope import list_log_limits, list_usual_limits
from pcmklog.report.data.postmortem.types import (
    LINES_HEADING,
    Entry,
    KnownProblemRow,
    Note,
    WorkEntry,
    list_stop_sections,
    make_entry,
)
from pcmklog.report.narrative import headings
from pcmklog.report.notes import authored
from pcmklog.report.notes.restatements import omit_restatements
from pcmklog.state.procedures.model import load_procedures

MAX_WORK, MAX_WORK_STEPS = 8, 30


def write_work(writer: Writer, work: Sequence[WorkEntry], *, has_steps: bool = False) -> list[Block]:
    """Return planned work in order of time; of much, what did not go well and then the latest."""
    work = omit_concluded_work(writer, work)
    shown = sorted(work, key=lambda entry: entry["outcome"] != "finished")[-MAX_WORK:]
    items = []
    for entry in (entry for entry in work if entry in shown):
        steps = (writer.mark(step["text"]) for step in entry["steps"][:MAX_WORK_STEPS]) if has_steps else ()
        kept = omit_restatements([writer.mark(wording.date_work(writer.report, entry))], writer.edited_entries)
        items.append([*make_paragraphs(*kept), *list_texts(steps)])
    more = f"The HTML report has {len(work) - MAX_WORK} more." if work[MAX_WORK:] else ""
    return make_section(headings.PLANNED_WORK, [*make_list(items), *make_paragraphs(plain(more))])


def omit_concluded_work(writer: Writer, work: Sequence[WorkEntry]) -> list[WorkEntry]:
    """Return planned work without the entries that give our view of events which an author has explained."""
    if authored.explains_case(writer):
        return []
    incidents = () if writer.is_by_model else writer.postmortem["incidents"]
    concluded = {incident["id"] for incident in incidents if "cause" in incident.get("noted", {})}
    return [entry for entry in work if concluded.isdisjoint(entry["incidents"])]


def select_unfinished(work: Sequence[WorkEntry]) -> list[WorkEntry]:
    """Return the planned work that is unfinished, or that deviated from its procedure and ended in an incident."""
    relevant = (entry for entry in work if not entry["is_minor"])
    return [
        entry for entry in relevant if entry["outcome"] == "unfinished" or (entry["deviations"] and entry["incidents"])
    ]


def write_stops(writer: Writer) -> Iterator[Block]:
    """Yield the stops that are neither an incident nor part of planned work."""
    for heading, entries in list_stop_sections(writer.postmortem):
        yield from make_section(heading, make_list(map(writer.write_entry, entries)))


def write_expected(writer: Writer) -> list[Block]:
    """Return the alarming messages that belong to planned work."""
    return make_section("Expected messages", make_list(map(writer.write_entry, writer.postmortem.get("expected", ()))))


def list_responses(writer: Writer) -> list[Text]:
    """Return the settings behind what the cluster did outside the incidents."""
    texts = []
    for entry in writer.postmortem.get("reactions", ()):
        if entry.get("brief"):
            time = f"{wording.format_short_time(writer.report, entry['at'])}:" if entry["at"] else ""
            names = [setting["name"] for setting in entry.get("settings", ())]
            texts.append(writer.cite(join_texts(plain(time), writer.mark(entry["brief"], names)), entry["lines"]))
    return texts


def write_responses(writer: Writer) -> list[Block]:
    """Return the same as a section."""
    return make_section("Cluster response", list_texts(list_responses(writer)))


def write_notes(writer: Writer, heading: str, notes: Sequence[Note]) -> list[Block]:
    """Return findings that belong to no incident."""
    texts = (
        writer.refer([Piece(f"{note['severity'].capitalize()}: "), *writer.mark(note["text"])], note["finding"])
        for note in notes
    )
    return make_section(heading, list_texts(texts))


def select_warnings(writer: Writer, notes: Sequence[Note]) -> list[Note]:
    """Return the notes that are more than information, and those on gaps in the logs."""
    gaps = {key for key, finding in writer.findings.items() if facts.is_log_gap(finding)}
    return [note for note in notes if note["severity"] != "info" or note["finding"] in gaps]


def write_line_meanings(writer: Writer) -> list[Block]:
    """Return what the warnings and errors of the input mean."""
    entries = writer.postmortem.get("lines", [])
    if "paste" in writer.postmortem or not any(entry["lines"] for entry in entries):
        return []
    return make_section(LINES_HEADING, make_list(writer.write_entry(entry, quotes_lines=True) for entry in entries))


def write_known_problems(writer: Writer) -> list[Block]:
    """Return the known problems that match a line."""
    rows = writer.postmortem.get("known_problems", ())
    return make_section("Matching known problems", list_texts(_describe_problem(writer, row) for row in rows))


def _describe_problem(writer: Writer, row: KnownProblemRow) -> Text:
    versions = f" ({row['releases']})" if row["releases"] else ""
    sources = ([Piece(source, "name")] for source in row["sources"])
    return join_texts(
        [Piece(row["id"], "name"), Piece(":")], writer.mark(f"{row['title']}{versions}. {row['what']}"), *sources
    )


def write_risks(writer: Writer) -> list[Block]:
    """Return the configuration checks that failed."""
    return make_section("Risks in the configuration", list_texts(map(writer.mark, writer.postmortem["traps"])))


def mention_risks(writer: Writer) -> list[Block]:
    """Return the same in one sentence."""
    if not (risks := writer.postmortem["configuration"]):
        return []
    return make_paragraphs(writer.read_markup(f"Configuration risks: {risks}. For details, run `pcmklog check`."))


def write_needed(writer: Writer) -> list[Block]:
    """Return the section on what the customer still has to send."""
    return make_section(headings.STILL_NEEDED, list_needed(writer))


def list_needed(writer: Writer, introduction: str = "") -> list[Block]:
    """Return what the customer still has to send, and the commands that collect it."""
    needed = writer.postmortem["needed"]
    blocks = make_paragraphs(plain(introduction if needed else ""))
    blocks += list_texts(end_sentence(writer.mark(facts.capitalize_sentence(what))) for what in needed)
    requests = writer.postmortem["requests"] if needed else []
    is_excerpt = "paste" in writer.postmortem  # its summary ends with the command for all logs, which is the first
    for request in reversed(requests) if is_excerpt else requests:
        commands = [*make_paragraphs(writer.mark(request["text"])), writer.write_commands(request["commands"])]
        zone = make_paragraphs(plain(describe_command_zone(writer.report, request["commands"])), tone="quiet")
        blocks += [*zone, *commands] if is_excerpt else [*commands, *zone]
    return blocks


def write_checked(writer: Writer) -> list[Block]:
    """Return what was read and checked."""
    return make_section("What was checked", list_texts(map(writer.mark, writer.postmortem["checked"])))


def write_limits(writer: Writer, entries: Sequence[Entry]) -> list[Block]:
    """Return what the logs and the analysis do not cover."""
    items = []
    for entry in entries:
        lines = list_texts(writer.cite([writer.quote_line(line)], [line]) for line in entry["lines"])
        items.append([*make_paragraphs(writer.mark(entry["text"])), *lines])
    return make_section(headings.NOT_COVERED, make_list(items))


def write_log_limits(writer: Writer) -> list[Block]:
    """Return only what the logs do not cover."""
    return write_limits(writer, [*map(make_entry, list_log_limits(writer.report))])


def select_changes(work: Sequence[WorkEntry]) -> list[WorkEntry]:
    """Return the planned work that changed the cluster, or that deviated from its procedure."""
    changes = {procedure.name for procedure in load_procedures() if procedure.is_change}
    return [entry for entry in work if entry["deviations"] or entry["procedure"] in changes]


def select_unusual_limits(writer: Writer) -> list[Entry]:
    """Return what the logs do not cover, without the limits that apply to every bundle."""
    usual = list_usual_limits(writer.report)
    return [entry for entry in writer.postmortem["not_covered"] if entry["text"] not in usual]

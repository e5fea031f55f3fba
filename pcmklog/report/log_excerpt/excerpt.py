"""The sections that explain a short log excerpt line by line."""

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
from pcmklog.report.data.postmortem.types import LineAccount, Note, find_line_account
from pcmklog.report.log_excerpt import paste_wording
from pcmklog.report.narrative import headings
from pcmklog.report.narrative.lengths import spell_duration
from pcmklog.report.notes.authored import is_replaced

REQUESTS_HEADING = "What to ask for"


def describe_events(writer: Writer) -> Text:
    """Return the sentence on what the events of an excerpt show, unless it has an incident."""
    paste = writer.postmortem.get("paste")
    if not (paste and paste["shows"]) or writer.postmortem["incidents"]:
        return []
    return writer.mark(f"In these lines, {'; '.join(paste['shows'])}.")


def is_pasted(writer: Writer) -> bool:
    """Return whether the report has the account of an excerpt."""
    return "paste" in writer.postmortem


def has_account(writer: Writer) -> bool:
    """Return whether the summary accounts for every line of the input."""
    return find_line_account(writer.postmortem) is not None


def is_listed_excerpt(writer: Writer) -> bool:
    """Return whether the account has so few lines that it replaces the timeline and the list of warnings."""
    return has_account(writer) and facts.is_excerpt(writer.report)


def ends_with_requests(writer: Writer) -> bool:
    """Return whether the summary ends with what to ask for, which then includes the data that is still needed."""
    if is_pasted(writer):
        return True
    if not (has_account(writer) and writer.postmortem["incidents"]):
        return False
    return not (_is_concluded(writer) or paste_wording.asks_for_logs(writer.report))


def write_short_log(writer: Writer, needed: Sequence[Block]) -> list[Block]:
    """Return the account of a short input that is no excerpt, and the command for more logs if none is given."""
    account = writer.postmortem.get("line_account")
    if account is None:
        return []
    blocks = _write_lines(writer, account)
    if ends_with_requests(writer):
        blocks += make_section(REQUESTS_HEADING, [*needed, *_write_collection(writer, account)])
    return blocks


def write_excerpt(writer: Writer) -> Iterator[Block]:
    """Yield the account of the lines, and what to ask for."""
    yield from write_account(writer)
    yield from write_requests(writer)


def write_account(writer: Writer) -> Iterator[Block]:
    """Yield the explained lines, and what they cannot show."""
    if (paste := writer.postmortem.get("paste")) is None:
        return
    yield from _write_lines(writer, paste)
    yield from make_section("Next step", make_paragraphs(writer.read_markup(paste["step"])))
    if not _is_concluded(writer):
        limits = (_write_item(writer, text) for text in paste["cannot_show"])
        yield from make_section("What these lines cannot show", list_texts(limits))


def write_requests(writer: Writer, needed: Sequence[Block] = ()) -> list[Block]:
    """Return one section with what to ask for and what is still `needed`.  It ends with the command for the logs."""
    paste = writer.postmortem.get("paste")
    if paste is None or _is_concluded(writer):
        return make_section(headings.STILL_NEEDED, [*needed])
    blocks = list_texts(_write_item(writer, text) for text in paste_wording.list_requests(writer.report, paste))
    if paste_wording.asks_for_logs(writer.report):
        return make_section(REQUESTS_HEADING, [*blocks, *needed])
    return make_section(REQUESTS_HEADING, [*needed, *blocks, *_write_collection(writer, paste)])


def _write_collection(writer: Writer, account: LineAccount) -> list[Block]:
    if (request := account["collect"]) is None:
        return []
    zone = describe_command_zone(writer.report, request["commands"])
    introduction = make_paragraphs(join_texts(plain(zone), writer.mark(request["text"])))
    return [*introduction, writer.write_commands(request["commands"])]


def state_unexplained_failure(writer: Writer) -> list[Block]:
    """Return the result if it is a failure, although the incident in the title is only a warning."""
    paste = writer.postmortem.get("paste")
    if paste is None or paste["outcome"]["kind"] == "finding" or writer.postmortem["mood"] != "faulty":
        return []
    return make_paragraphs(writer.mark(f"{writer.postmortem['result']}."), tone="faulty")


def select_new_notes(writer: Writer, notes: Sequence[Note]) -> list[Note]:
    """Return the findings without those that the headline or the account of an excerpt already states."""
    paste = writer.postmortem.get("paste")
    if paste is None:
        return [*notes]
    failures = {facts.format_location(row["evidence"]) for row in paste["quoted"] if row["is_gravest"]}
    if paste["outcome"]["kind"] in ("none", "harmless"):
        failures = set()

    def is_stated(note: Note) -> bool:
        finding = writer.findings.get(note["finding"], {})
        if not writer.postmortem["incidents"] and note["text"] == f"{writer.postmortem['result']}.":
            return True
        places = {facts.format_location(line) for line in facts.get_rows(finding, "evidence")}
        is_minor = note["severity"] == "info" and bool(places) and places <= failures
        return is_minor or (bool(failures) and facts.is_only_quoted(finding))

    return [note for note in notes if not is_stated(note)]


def _is_concluded(writer: Writer) -> bool:
    """Return whether the notes of an author have settled what the excerpt left open."""
    return is_replaced(writer, "doubts") or (is_replaced(writer, "cause") and not writer.postmortem["needed"])


def _write_item(writer: Writer, text: str) -> Text:
    return end_sentence(writer.read_markup(facts.capitalize_sentence(text)))


def _write_lines(writer: Writer, account: LineAccount) -> list[Block]:
    return make_section(paste_wording.format_title(account), make_list(_explain_lines(writer, account)))


def _explain_lines(writer: Writer, account: LineAccount) -> Iterator[list[Block]]:
    explained = {""}
    has_several_files = len({row["evidence"]["file"] for row in account["quoted"]}) > 1
    no_lines = "This file has no lines" if has_several_files else "There are no lines"
    file = None
    for row in account["quoted"]:
        if has_several_files and row["evidence"]["file"] != file:
            file = row["evidence"]["file"]
            yield make_paragraphs([Piece("From "), Piece(wording.flatten_text(file), "name"), Piece(":")], tone="quiet")
        elif row["pause_s"]:
            yield make_paragraphs(plain(f"{no_lines} for {spell_duration(row['pause_s'])}."), tone="quiet")
        meaning = [] if row["meaning"] in explained else writer.read_markup(row["meaning"])
        explained.add(row["meaning"])
        labels = plain(paste_wording.format_repeats(row)), plain(paste_wording.format_marks(row))
        quoted = join_texts([Piece(paste_wording.format_line(row), "quote")], *labels)
        yield [*make_paragraphs(quoted, tone="strong" if row["is_gravest"] else ""), *make_paragraphs(meaning)]

"""Format the answer of `pcmklog sequences` as text, Markdown, CSV or JSON.  `compare` shares its step tables."""

from collections.abc import Iterator, Sequence
from itertools import groupby

from pcmklog.common.text_fit import measure_width, pad_to_width, shorten_to_width
from pcmklog.query.answer_writer import AnswerWriter, render_blocks
from pcmklog.query.data_formats import format_csv
from pcmklog.report import facts, json_view, use_report_zone, wording
from pcmklog.report.blocks.model import Block, Document, Paragraph, Section, plain
from pcmklog.report.blocks.quotations import format_message
from pcmklog.report.facts import Row
from pcmklog.report.markdown.document import list_blocks
from pcmklog.report.markdown.markup import escape_markdown, format_table
from pcmklog.report.parts.step_table import write_table
from pcmklog.report.sequences.process_tree import ProcessBranch, build_process_trees
from pcmklog.report.sequences.timing import format_offset, format_seconds
from pcmklog.report.text.lines import paint_line, style_text, wrap_line

LIST_COLUMNS = (
    "id", "node", "kind", "began", "ended", "seconds", "outcome", "problem", "stack", "corosync", "pacemaker",
    "asked_by",
)  # fmt: skip
STEP_COLUMNS = ("step", "at", "seconds", "state", "remark", "good_at", "good_seconds", "file", "line", "text")
MARKS = {"done": "", "wrong": "✗", "unknown": "?"}
NARROWEST, SHORTEST_QUOTE = 40, 20
NOTHING = "The selected logs have no startup or shutdown of a node."

Cells = list[str]

MIN_TURNS = 3
MAX_RANGES = 3
COMPARED = ("outcome", "problem", "stack", "corosync", "pacemaker")

MORE_TABLES = "Further sequences went wrong. To see their tables, give an ID, a node or a time range."


def render_sequences(answer: Row, fmt: str = "text", width: int = 100) -> str:
    """Return the list, or the steps of one sequence, in the format `text`, `md`, `csv` or `json`."""
    if fmt == "json":
        return json_view.render(answer)
    if fmt == "csv":
        return _write_csv(answer)
    with use_report_zone(answer):
        if fmt == "md":
            return "\n\n".join(_write_markdown(answer)) + "\n"
        write = _write_steps if "steps" in answer else _write_list
        return "\n".join(write(answer, max(width, NARROWEST))) + "\n"


def describe_software(entry: Row) -> str:
    """Return the stack and the releases of a sequence."""
    releases = (f"{facts.format_product_name(key)} {entry[key]}" for key in ("corosync", "pacemaker") if entry[key])
    return ", ".join(filter(None, (entry["stack"] and f"stack {entry['stack']}", *releases)))


def describe_outcome(entry: Row) -> str:
    """Return the outcome with the steps that went wrong."""
    outcome = facts.name_outcome(entry["outcome"], entry["findings"])
    return f"{outcome} ({entry['problem']})" if entry["problem"] else outcome


def _format_clock(at: str, after: str | None = None) -> str:
    return wording.format_timestamp(at, after).partition(".")[0]


def _align(rows: Sequence[Cells]) -> list[str]:
    """Return a line for each row; a column that has only its head is left out."""
    columns = [wording.flatten_texts(column) for column in zip(*rows, strict=True) if any(column[1:])]
    widths = [max(map(measure_width, column)) for column in columns]
    return ["  ".join(map(pad_to_width, row, widths, strict=False)).rstrip() for row in zip(*columns, strict=True)]


def _wrap(text: str, width: int) -> list[str]:
    """Return lines of which all but the first are indented."""

    def wrap(words: str, room: int) -> list[str]:
        return [paint_line(line, colour=False) for line in wrap_line(style_text(plain(words), has_marks=False), room)]

    text = " ".join(wording.flatten_text(text).split())
    first = wrap(text, width)[0]
    return [first, *(f"  {line}" for line in wrap(text.removeprefix(first), width - 2) if line)]


def _tabulate_list(answer: Row) -> tuple[list[str], list[Cells]]:
    """Return sentences on what all entries share, and the table of the rest."""
    entries, notes = answer["sequences"], [*filter(None, [answer["unread"]])]
    if not entries:
        return [*notes, NOTHING], []
    values = {key: {entry[key] for entry in entries if entry[key]} for key in ("stack", "corosync", "pacemaker")}
    differing = [key for key, own in values.items() if len(own) > 1]
    shared = describe_software(
        {key: None if key in differing else min(own, default=None) for key, own in values.items()}
    )
    days = {_format_clock(entry["began"]).partition(" ")[0] for entry in entries}
    day = min(days) if len(days) == 1 else ""
    rows = [["", "id", "node", "kind", "began", "took", *differing, "asked by", "outcome"]]
    rows += (
        [
            "✗" if entry["is_faulty"] else "",
            _format_ids([entry, *repeats]),
            entry["node"],
            entry["kind"],
            _format_clock(entry["began"], entry["began"] if day else None),
            "" if entry["seconds"] is None else format_seconds(entry["seconds"]),
            *(entry[key] or "" for key in differing),
            entry["asked_by"] or "",
            describe_outcome(entry) + _describe_repeats(entry, repeats) + _cite_findings(entry),
        ]
        for entry, *repeats in _group_repeats(entries)
    )
    when = f"{day}, times in {answer['timezone']}" if day else f"Times in {answer['timezone']}"
    return [f"{when}; {shared}" if shared else when, *notes], rows


def _cite_findings(entry: Row) -> str:
    return f" [{', '.join(dict.fromkeys(entry['findings']))}]" if entry["findings"] else ""


def _describe_repeats(first: Row, repeats: Sequence[Row]) -> str:
    if not repeats:
        return ""
    return f", {len(repeats) + 1} times until {_format_clock(repeats[-1]['began'], first['began'])}"


def _write_list(answer: Row, width: int) -> Iterator[str]:
    notes, rows = _tabulate_list(answer)
    yield from (line for note in notes for line in _wrap(note, width))
    yield from _align(rows)
    yield from format_tables_as_text(answer, width)
    columns = (table["columns"][table["main_column"]] for table in answer.get("tables", ()))
    names = [*(name for column in columns for name in column["sequences"]), *(one["id"] for one in answer["sequences"])]
    if first := next(filter(None, names), None):
        yield from ("", *_wrap(f"For every step and the process tree, run: pcmklog sequences BUNDLE {first}", width))


def _write_title(entry: Row) -> str:
    return f"{entry['kind'].capitalize()} of {entry['node']} ({entry['id']})"


def _list_facts(answer: Row) -> Iterator[str]:
    own, wait = answer["sequence"], answer["longest_wait"]
    yield from filter(None, [answer["unread"]])
    yield f"Time: {wording.format_short_range(own['began'], own['ended'])} {answer['timezone']}"
    yield f"Outcome: {facts.name_outcome(own['outcome'], own['findings'])}"
    yield f"Software: {describe_software(own) or 'not in the logs'}"
    place = f" ({facts.format_location(own['request'])})" if own["request"] else ""
    yield f"Asked by: {own['asked_by'] or 'not in the logs'}{place}"
    if wait:
        length = f"{'' if wait['is_over'] else 'at least '}{format_seconds(wait['seconds'])}"
        yield f'Longest wait: {length} for "{wait["step"]}", after "{wait["after"]}"'
    yield from (f"Finding: {row['title']} [{row['id']} {row['code']}]" for row in answer["findings"])
    quoted = (line for table in answer["tables"] for line in table["lines"])
    if answer["divergence"] not in quoted and (line := describe_divergence(answer)):
        yield f"Diverged at: {line}"


def describe_divergence(answer: Row) -> str:
    """Return the line at which a sequence diverged, with its place."""
    line = answer["divergence"]
    return f"{format_message(line['text'])} ({facts.format_location(line)})" if line else ""


def _list_logged_steps(answer: Row) -> list[Row]:
    return [step for step in answer["steps"] if step["at"]]


def _tabulate_steps(answer: Row) -> list[Cells]:
    began, rows = answer["sequence"]["began"], [["", "step", "time", "after", "remark"]]
    for step in _list_logged_steps(answer):
        offset = format_offset(step["seconds"], is_coarse=step["is_coarse"])
        rows.append([MARKS[step["state"]], step["step"], _format_clock(step["at"], began), offset, step["remark"]])
    return rows


def _write_steps(answer: Row, width: int) -> Iterator[str]:
    yield from (
        line for text in (_write_title(answer["sequence"]), *_list_facts(answer)) for line in _wrap(text, width)
    )
    yield from format_tables_as_text(answer, width)
    if _list_logged_steps(answer):
        yield from ("", "Every logged step", *_write_logged_steps(answer, width))
    if forks := _list_forks(answer):
        yield from ("", "Who forked whom")
        yield from (f"{'  ' * (depth + 1)}{wording.flatten_text(text)}" for depth, text in forks)


def _write_logged_steps(answer: Row, width: int) -> Iterator[str]:
    """Yield a row for each step with as much of its line as fits, and then the files."""
    steps, (head, *rows) = _list_logged_steps(answer), _tabulate_steps(answer)
    proofs = [step["evidence"] for step in steps]
    files = [*dict.fromkeys(proof["file"] for proof in proofs if proof)]
    places = [f"[{files.index(proof['file']) + 1}]:{proof['line']}" if proof else "" for proof in proofs]
    title, *lines = _align([[*row[:-1], place] for row, place in zip((head, *rows), ("line", *places), strict=True)])
    used = max(map(measure_width, lines)) + 2
    yield title
    for line, step, proof in zip(lines, steps, proofs, strict=True):
        quote = wording.flatten_text(format_message(proof["text"])) if proof and width - used >= SHORTEST_QUOTE else ""
        end = wording.flatten_text(step["remark"]) or shorten_to_width(quote, max(width - used, 0))
        yield (pad_to_width(line, used) + end).rstrip()
    yield ""
    yield from (f"[{number}] {wording.flatten_text(file)}" for number, file in enumerate(files, 1))


def _list_forks(answer: Row) -> list[tuple[int, str]]:
    trees = build_process_trees(answer, most=len(answer["processes"]))
    rows = (row for tree in trees for top in tree.branches for row in top.walk())
    return [(depth, _describe_branch(branch)) for depth, branch in rows]


def _describe_branch(branch: ProcessBranch) -> str:
    pid, adopted = branch.process["pid"], " (adopted)" if branch.process["adopted"] else ""
    return f"{branch.process['daemon']}{'' if pid is None else f'[{pid}]'}{adopted}: {branch.end}"


def _write_markdown(answer: Row) -> Iterator[str]:
    if "steps" not in answer:
        notes, rows = _tabulate_list(answer)
        yield from ("# Startups and shutdowns", *map(escape_markdown, notes), *_format_table(rows))
        yield from format_tables_as_markdown(answer)
        return
    yield f"# {escape_markdown(_write_title(answer['sequence']))}"
    yield "\n".join(f"- {escape_markdown(text)}" for text in _list_facts(answer))
    yield from format_tables_as_markdown(answer)
    yield from ["## Every logged step"] if _list_logged_steps(answer) else ()
    proofs = (step["evidence"] for step in _list_logged_steps(answer))
    lines = (f"{facts.format_location(proof)}: {format_message(proof['text'])}" if proof else "" for proof in proofs)
    yield from _format_table(
        [[*row, line] for row, line in zip(_tabulate_steps(answer), ("line", *lines), strict=True)]
    )
    if forks := _list_forks(answer):
        yield "## Who forked whom"
        yield "\n".join(f"{'  ' * depth}- {escape_markdown(text)}" for depth, text in forks)


def _format_table(rows: Sequence[Cells]) -> Iterator[str]:
    if rows[1:]:
        yield format_table(rows[0], ([escape_markdown(cell) if cell else "" for cell in row] for row in rows[1:]))


def _write_csv(answer: Row) -> str:
    columns: Sequence[str] = STEP_COLUMNS if "steps" in answer else LIST_COLUMNS
    rows = map(_flatten_step, answer["steps"]) if "steps" in answer else answer["sequences"]
    return format_csv([columns, *(map(row.get, columns) for row in rows)])


def _flatten_step(step: Row) -> Row:
    return {**step, **(step["evidence"] or {}), **{f"good_{key}": value for key, value in (step["good"] or {}).items()}}


def _group_repeats(entries: Sequence[Row]) -> list[list[Row]]:
    """Return the entries of each row, in order.  Faulty ones of a node and kind share one while they end alike."""
    places: dict[tuple[str, str], list[int]] = {}
    for place, entry in enumerate(entries):
        places.setdefault((entry["node"], entry["kind"]), []).append(place)
    rows: list[list[int]] = []
    for own in places.values():
        for _, (*turns,) in groupby(own, key=lambda place: [entries[place][key] for key in COMPARED]):
            first = entries[turns[0]]
            if len(turns) >= MIN_TURNS and first["is_faulty"] and first["id"]:
                rows.append(turns)
            else:
                rows += ([place] for place in turns)
    return [[entries[place] for place in row] for row in sorted(rows)]


def _format_ids(entries: Sequence[Row]) -> str:
    """Return the ids of a row; a missing shutdown has none.

    >>> _format_ids([{"id": f"s{number}"} for number in (2, 3, 4, 7)])
    's2-s4,s7'
    """
    ids = [entry["id"] for entry in entries if entry["id"]]
    ranges = []
    for _, (first, *rest) in groupby(enumerate(ids), key=lambda pair: int(pair[1][1:]) - pair[0]):
        ranges.append(f"{first[1]}-{rest[-1][1]}" if rest else first[1])
    if len(ranges) > MAX_RANGES:
        ranges[MAX_RANGES - 1 : -1] = ["..."]
    return ",".join(ranges) or "-"


def _write_tables(answer: Row) -> Iterator[Section]:
    writer = AnswerWriter((), answer.get("short_paths", ()), "engineer")
    tables = answer.get("tables", ())
    for table in tables:
        blocks: list[Block] = write_table(writer, table)
        if table is tables[-1] and answer.get("has_more_tables"):
            blocks.append(Paragraph(plain(MORE_TABLES)))
        yield Section(plain(table["caption"]), blocks)


def format_tables_as_text(answer: Row, width: int) -> Iterator[str]:
    """Yield the lines of the tables, with an empty line before each table."""
    for section in _write_tables(answer):
        yield from ("", *render_blocks([section], width, colour=False).splitlines())


def format_tables_as_markdown(answer: Row) -> Iterator[str]:
    """Yield the blocks of the tables."""
    for section in _write_tables(answer):
        yield from list_blocks(Document(section.heading, section.blocks), level=2)

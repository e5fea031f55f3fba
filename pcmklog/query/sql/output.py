"""Answers as a table, CSV or JSON; what people wrote stays text in each of them.

The table is not `rich.table`, which needs all rows before it prints one and shares out the width otherwise.  Here a
million rows stream into a pager, and the widest columns give way first.
"""

import json
from collections.abc import Iterator, Sequence
from datetime import date, datetime, timedelta
from decimal import Decimal
from itertools import chain, islice
from typing import Any

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.text_fit import measure_width, pad_to_width, shorten_to_width
from pcmklog.query.data_formats import format_csv
from pcmklog.query.sql.questions import QueryResult
from pcmklog.report.wording import escape_json_controls, flatten_text, flatten_texts, format_count
from pcmklog.words import duration

SAMPLE = 1000  # rows that the widths of columns are taken from
LEAST = 12  # cells that a column wants at least, if it has as much to say
GAP = "  "
NUMBERS = compile_lazily(r"(?:U?(?:TINY|SMALL|BIG|HUGE)?INT(?:EGER)?|DOUBLE|FLOAT|DECIMAL.*)")


def format_result(answer: QueryResult, fmt: str, width: int | None = None) -> Iterator[str]:
    """Yield a query result in pieces, as a table, CSV or JSON; `width` limits a table unless it is None."""
    return {"table": _table, "csv": _csv, "json": _json}[fmt](answer, width)


def _csv(answer: QueryResult, _: int | None) -> Iterator[str]:
    yield format_csv([answer.names])
    for batch in answer.batches:
        yield format_csv(map(_plain, row) for row in batch)


def _json(answer: QueryResult, _: int | None) -> Iterator[str]:
    """A list with an object for each row, one a line."""
    before = "[\n"
    names = [name if name not in answer.names[:n] else f"{name}_{n}" for n, name in enumerate(answer.names)]
    documents = [kind == "JSON" for kind in answer.types]
    for batch in answer.batches:
        lines = []
        for row in batch:
            values = (
                json.loads(value) if is_document and value else value
                for value, is_document in zip(row, documents, strict=True)
            )
            told = json.dumps(dict(zip(names, values, strict=True)), ensure_ascii=False, default=_for_json)
            lines.append(escape_json_controls(told))
        yield before + ",\n".join(lines)
        before = ",\n"
    yield "\n]\n" if before == ",\n" else "[]\n"


def _table(answer: QueryResult, width: int | None) -> Iterator[str]:
    """Columns side by side; where they do not fit, each row as a list of its values."""
    if not answer.names:
        yield "Done.\n"
        return
    heads = [flatten_text(name) for name in answer.names]
    rows = chain.from_iterable(map(_cells, answer.batches))
    first = list(islice(rows, SAMPLE))
    widths = [max(map(measure_width, column)) for column in zip(heads, *first, strict=True)]
    narrow = width and sum(min(cells, LEAST) + len(GAP) for cells in widths) > width
    if not narrow:
        right = [NUMBERS.fullmatch(kind) is not None for kind in answer.types]
        widths = _fitted(widths, width) if width else widths
        yield _lines([heads, ["-" * cells for cells in widths]], widths, right)
    number, shortened = 0, False
    rest = chain(first, rows)
    while some := list(islice(rest, SAMPLE)):
        if narrow:
            yield "".join(_record(number + n, heads, row) for n, row in enumerate(some, 1))
        else:
            texts = [tuple(map(shorten_to_width, row, widths, strict=False)) for row in some] if width else some
            shortened = shortened or texts != some
            yield _lines(texts, widths, right)
        number += len(some)
    times = f", times in {answer.zone.name}" if any(kind.startswith("TIMESTAMP") for kind in answer.types) else ""
    whole = "; --format csv has the whole texts" if shortened else ""
    yield f"({format_count(number, 'row')}{times}{whole})\n"


def _record(number: int, heads: Sequence[str], row: Sequence[str]) -> str:
    room = max(map(measure_width, heads))
    lines = [f"{pad_to_width(head, room)}{GAP}{text}\n" for head, text in zip(heads, row, strict=True) if text]
    return f"-- {number} --\n{''.join(lines)}"


def _cells(batch: Sequence[tuple[Any, ...]]) -> Iterator[tuple[str, ...]]:
    """The rows as texts; made column by column, whose values are all of one kind."""
    columns = []
    for column in zip(*batch, strict=True):
        if all(value is None or isinstance(value, datetime) for value in column):
            faces = {at: _face(at) if at else "" for at in {*column}}  # many lines are logged in one moment
            columns.append([faces[at] for at in column])
        else:
            columns.append(
                flatten_texts(
                    [value if isinstance(value, str) else str(_plain(value, seconds=True)) for value in column]
                )
            )
    return zip(*columns, strict=True)


def _lines(rows: Sequence[Sequence[str]], widths: Sequence[int], right: Sequence[bool]) -> str:
    """The rows side by side; made column by column too, as the same few texts come again and again."""
    columns = []
    for place, (column, room, to_right) in enumerate(zip(zip(*rows, strict=True), widths, right, strict=True), 1):
        if to_right:
            columns.append([" " * (room - measure_width(text)) + text for text in column])
        elif place < len(widths):
            filled = {text: pad_to_width(text, room) for text in {*column}}
            columns.append([filled[text] for text in column])
        else:  # behind it nothing has to be filled up
            columns.append([*column])
    return "".join([f"{GAP.join(row).rstrip()}\n" for row in zip(*columns, strict=True)])


def _fitted(widths: Sequence[int], width: int) -> list[int]:
    """The widths of columns on a line: the widest give way."""
    room = width - len(GAP) * (len(widths) - 1)
    fitted = list(widths)
    while (over := sum(fitted) - room) > 0:
        widest = max(fitted)
        next_widest = max((cells for cells in fitted if cells < widest), default=0)
        several = fitted.count(widest)
        less = max(min(widest - next_widest, -(-over // several)), 1)
        fitted = [cells - less if cells == widest else cells for cells in fitted]
    return fitted


def _face(at: datetime) -> str:
    return at.replace(tzinfo=None).isoformat(" ", "milliseconds")


def _plain(value: Any, *, seconds: bool = False) -> Any:
    """A value as people read it: `seconds` for times with milliseconds and no zone, which the last line names."""
    if isinstance(value, str):
        return value
    if isinstance(value, datetime):
        return _face(value) if seconds else value.isoformat(timespec="milliseconds").replace("+00:00", "Z")
    if isinstance(value, timedelta):
        return duration(value.total_seconds()) if seconds else value.total_seconds()
    if isinstance(value, (list, tuple)):
        return ", ".join(str(_plain(each, seconds=seconds)) for each in value)
    if isinstance(value, dict):
        return json.dumps(value, ensure_ascii=False, default=_for_json)
    return "" if value is None else value.hex() if isinstance(value, bytes) else value


def _for_json(value: Any) -> Any:
    if isinstance(value, Decimal):
        return float(value)
    if isinstance(value, (datetime, timedelta, bytes)):
        return _plain(value)
    return value.isoformat() if isinstance(value, date) else str(value)

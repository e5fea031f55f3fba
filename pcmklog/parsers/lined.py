"""Texts whose records all stand on one line: a saved web page, the answer of a log store, a log in a string of JSON.

Each record gets a line of its own before anything else is done, so that it has a number by which it is found.  So do
the lines of panes that a terminal showed side by side.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from itertools import pairwise
from typing import IO, Any, NamedTuple

from pcmklog.parsers import panes, shared, status
from pcmklog.parsers.columns import find, select_cluster_rows
from pcmklog.parsers.flattened import TOLD as FLATTENED
from pcmklog.parsers.flattened import unflattened
from pcmklog.parsers.json_records import LOOKED_AT, START, rows
from pcmklog.parsers.objects import parsed
from pcmklog.parsers.page import BLOCK_END, PAGE, in_lines
from pcmklog.parsers.records import Finder
from pcmklog.parsers.sampling import HINT, find_cluster_record, is_hinted
from pcmklog.parsers.xml_text import OFFICE, TextTooLongError, is_xml, lines, objects

LONGEST = 128 << 20  # bytes of one text
SHORTEST = 300  # bytes of a line that holds several records
MANY = 3  # records on one line
PASTE = 50  # lines
SHORT = 100  # bytes of a line in so few that holds two records
PASTED = 1 << 16  # bytes that are read at first: a longer text goes on
FEW = 5  # paragraphs on one line
XML = "It is XML: the lines in it were read."
TOLD = "Some of its lines had several records; each is shown as a line."
BETWEEN = re.compile(rb"(?:[ \t]|<br ?/?>|[|;,])+$")  # two records
STRING = re.compile(rb"[ \t]*b?(?P<quote>[\"'])(?P<text>.*)(?P=quote)[ \t,;]*\r?")
ANSWER = re.compile(r"(?m)^[^\n{]{1,200}=> (?=\{)")  # `ok: [alpha] => {"stdout": "...` of Ansible
RECORD = re.compile(
    rb"(?<!\n)(?:[\"'], ?u?[\"'])?"
    rb"(?=(?:<\d{1,3}>)?(?:[A-Z][a-z]{2} {1,2}\d{1,2} \d\d:\d\d:\d\d|(?<!\d)\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d)"
    rb"[^\s<\"\\]{0,16} (?:[^\s:\[\]<\"]+ )?[^\s:\[\]<\"]+(?:\[\d+\])?: )"
)


class Lines(NamedTuple):
    """The text as far as it was read, with a line for each record, and what was done, in a sentence or nothing."""

    text: bytes
    told: str
    limit: str = ""  # a sentence, if the text was cut


def lined(head: bytes, rest: IO[bytes]) -> Lines | None:
    """The text with a line for each record, where many stand on one; None where nothing was read of the rest."""
    if is_hinted(head) and panes.shown(head):
        return Lines(panes.apart(head + rest.read(LONGEST - len(head))), panes.TOLD)
    if b"=> {" in head and is_hinted(head) and ANSWER.search(head.decode("utf-8", "replace")):
        return Lines(_answers(head + rest.read(LONGEST - len(head))), TOLD)
    if (text := unflattened(head)) is not None:
        return Lines(text + rest.read(LONGEST - len(head)), FLATTENED)
    if is_xml(head):
        return _xml_lines(head + rest.read(LONGEST - len(head)))
    return _few_lines(head) or _crowded_lines(head, rest) or _cells(head)


def _few_lines(head: bytes) -> Lines | None:
    """The same for a short text, in which two records on a line are enough, and their headers may be any."""
    if head.count(b"\n") >= PASTE or len(head) >= PASTED or PAGE.match(head) or START.match(head):
        return None
    long = any(len(text) >= SHORT for text in head.split(b"\n"))
    text = _divided(head) if long and is_hinted(head) else None
    return Lines(text, TOLD) if text is not None else None


def _cells(head: bytes) -> Lines | None:
    """The same for a short table with several messages in a cell."""
    text = shared.apart(head) if len(head) < PASTED else None
    return Lines(text, shared.TOLD) if text is not None else None


def _crowded_lines(head: bytes, rest: IO[bytes]) -> Lines | None:
    """The same for records that follow each other on a line."""
    long = [text for text in head.split(b"\n") if len(text) >= SHORTEST]
    if not long or not (is_hinted(head) or PAGE.match(head) or (START.match(head) and len(head) >= PASTED)):
        return None
    page = PAGE.match(head) is not None
    document = START.match(head) is not None and parsed(head.lstrip().split(b"\n", 1)[0]) is None
    if page:
        head += rest.read(LONGEST - len(head))  # its beginning may be style sheets only
        return _page(head)
    crowded = _crowded(long)
    if not document and not crowded and not (START.match(head) and head.strip().count(b"\n") == 0):
        return None
    data = head + rest.read(LONGEST - len(head))
    wanted = START.match(head) and (is_hinted(head) or find_cluster_record(data) is not None)
    if text := _objects(parsed(data), data.count(b"\n")) if wanted else None:
        return Lines(text, TOLD)
    if not crowded:
        return Lines(data, "")
    return Lines(RECORD.sub(b"\n", data), TOLD)


def _page(data: bytes) -> Lines:
    """A web page, with a line for each paragraph where several log lines stand on one."""
    hints = [text for text in data.split(b"\n") if len(text) >= SHORTEST and HINT.search(text)]
    crowded = any(len(BLOCK_END.findall(text)) >= MANY and len(HINT.findall(text)) >= MANY for text in hints)
    if not crowded and any(len(BLOCK_END.findall(text)) > FEW for text in data.split(b"\n") if len(text) >= SHORTEST):
        whole = in_lines(data)
        crowded = not status.is_status(data) and status.is_status(whole)
    return Lines(in_lines(data), TOLD) if crowded else Lines(data, "")


def _divided(text: bytes) -> bytes | None:
    """A short text with a line for each record; None where each has one."""
    finder = Finder()
    lines: list[bytes] = []
    for line in text.split(b"\n"):
        parts = _unescaped(line) if b"\\n" in line else [line]
        parts = parts if sum(bool(finder.starts(part)) for part in parts) > 1 else [line]
        for part in parts:
            starts = finder.starts(part)[1:] if len(part) >= SHORT else []
            lines += [BETWEEN.sub(b"", part[at:end]) for at, end in pairwise([0, *starts])]
            lines.append(part[starts[-1] if starts else 0 :])
    return b"\n".join(lines) if len(lines) > text.count(b"\n") + 1 else None


def _unescaped(text: bytes) -> list[bytes]:
    """The lines of a string as programs write it; what stands around it is no part of them."""
    found = STRING.fullmatch(text)
    return (found["text"] if found else text).replace(b"\\t", b"\t").split(b"\\n")


def _crowded(lines: list[bytes]) -> bool:
    """Whether most records share their line with others."""
    found = [sum(1 for _ in RECORD.finditer(text)) for text in lines]
    crowded = sum(count for count in found if count >= MANY)
    return crowded * 2 > sum(found) > 0


def _xml_lines(data: bytes) -> Lines:
    """The paragraphs of a document, or the records of an export; other XML stays as it is."""
    try:
        text = lines(data) if data.startswith(OFFICE) or HINT.search(data) else ""
    except TextTooLongError as error:
        return Lines(b"", "", str(error))
    if text:
        return Lines(text.encode("utf-8", "replace"), XML)
    found = _objects(objects(data)) if HINT.search(data) else None
    return Lines(found, XML) if found else Lines(data, "")


def _objects(document: Any, most: int | None = None) -> bytes | None:
    """What a document holds: an object a line, unless it has `most` lines, or the lines of its strings."""
    if document is None:
        return None
    strings = _texts(document)
    logs = sum(_holds_a_log(text) for text in strings) * 2 > len(strings)
    records = [] if logs else list(rows(document))
    if len(records) > 1 and (find(records[:LOOKED_AT]) or find(select_cluster_rows(records))):
        if most is not None and most >= len(records):
            return None
        texts = ({name: value.decode("utf-8", "replace") for name, value in record.items()} for record in records)
        return b"".join(json.dumps(text, ensure_ascii=False).encode("utf-8", "replace") + b"\n" for text in texts)
    return "".join(text + "\n" for text in strings).encode("utf-8", "replace") or None


def _answers(data: bytes) -> bytes:
    """The same text with the lines that stand in strings of its documents, instead of the documents."""
    text = data.decode("utf-8", "surrogateescape")
    parts, at = [], 0
    decoder = json.JSONDecoder(strict=False)
    for found in ANSWER.finditer(text):
        if found.start() < at:
            continue
        try:
            document, end = decoder.raw_decode(text, found.end())
        except (ValueError, RecursionError):
            break
        if strings := _texts(document):
            parts += [text[at : found.end()], "\n", "\n".join(strings)]
            at = end
    return "".join([*parts, text[at:]]).encode("utf-8", "surrogateescape")


def _texts(document: Any) -> list[str]:
    """The strings in a document that have several lines and may tell of the cluster, with line feeds only."""
    found = (text for text in _strings(document) if "\n" in text and HINT.search(text.encode("utf-8", "replace")))
    # Ansible has a text once more as a list of its lines.
    return list(dict.fromkeys("\n".join(text.strip("\r\n").splitlines()) for text in found))


def _holds_a_log(text: str) -> bool:
    """Whether several log lines stand in a string, each with its own time."""
    return len(RECORD.findall(("\r" + text.replace("\n", "\r")).encode("utf-8", "replace"))) > 1


def _strings(value: Any) -> Iterator[str]:
    """The strings in a document; it is no deeper than what could be read."""
    if isinstance(value, str):
        yield value
    elif isinstance(value, list) and value and all(isinstance(one, str) for one in value):
        yield "\n".join(value)
    elif isinstance(value, (list, dict)):
        for one in value.values() if isinstance(value, dict) else value:
            yield from _strings(one)

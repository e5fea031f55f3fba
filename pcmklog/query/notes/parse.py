"""Read notes as people save them and language models print them.  What is not understood is kept, with its line."""

from __future__ import annotations

import re
import sys
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from pcmklog.bundle.encodings import MARKS
from pcmklog.model import PcmklogError
from pcmklog.parsers.cleanup.terminal import strip_terminal_codes
from pcmklog.words import WESTERN

MAX_BYTES, MAX_FIELDS = 200_000, 500
UNKNOWN = "unknown"
LABELS = {
    "author": "author", "summary": "summary", "cause": "cause", "root cause": "cause", "evidence": "evidence",
    "now": "now", "fix": "fix", "action": "actions", "actions": "actions", "prevent": "prevention",
    "prevention": "prevention", "timeline": "timeline", "reject": "rejected", "rejected": "rejected",
    "remark": "remarks", "remarks": "remarks", "note": "remarks",
}  # fmt: skip
ONE_LINE = ("author", "evidence", "timeline")
BULLET = re.compile(r"(?:[-*+•]|\d{1,3}[.)])\s+")
LABEL = re.compile(r"(?P<bold>[*_]{0,3})(?P<name>[A-Za-z]{2,20}(?: [A-Za-z]{2,20})?)(?P<closed>[*_]{0,3}) ?:(?!//)")
HEADING = re.compile(r"(#{1,6})(?:\s+|(?=[fi]\d))(.*)")
FENCE = re.compile(r"(?:`{3,}|~{3,}) ?([\w-]*)")
RULER = re.compile(r"[-*_=]{3,}")
INVISIBLE = dict.fromkeys(map(ord, "\ufeff\u200b\x1a"))


@dataclass
class Field:
    """A value with its label and its first line; a command in it stands in backticks, on a line of its own."""

    label: str
    line: int
    text: str


@dataclass
class Section:
    """The fields below a heading; those before the first have an empty one."""

    heading: str = ""
    line: int = 1
    fields: list[Field] = field(default_factory=list)

    def select(self, label: str) -> list[Field]:
        """Return the fields with a label that are filled in."""
        return [own for own in self.fields if own.label == label and own.text]


def read_notes(path: Path) -> str:
    """Return the text of a file, or of standard input for `-`; raise PcmklogError if it is none, or too long."""
    try:
        if str(path) == "-":
            data = sys.stdin.buffer.read(MAX_BYTES + 1)
        else:
            with path.open("rb") as file:
                data = file.read(MAX_BYTES + 1)
    except OSError as error:
        raise PcmklogError(f"The notes {path} cannot be read: {error.strerror}.") from error
    if len(data) > MAX_BYTES:
        raise PcmklogError(f"The notes {path} are longer than {MAX_BYTES:,} bytes.")
    text = data.decode(next((name for mark, name in MARKS if data.startswith(mark)), "utf-8"), WESTERN)
    if "\0" in text or text.startswith("{\\rtf"):
        raise PcmklogError(f"The notes {path} are not plain text; save them as text or Markdown.")
    return text


def parse_notes(text: str) -> list[Section]:
    """Return the sections; the first is about the whole case.  Raise PcmklogError past the limits."""
    if len(text) > MAX_BYTES:
        raise PcmklogError(f"The notes are longer than {MAX_BYTES:,} characters.")
    parser = _Parser()
    lines = (line.encode(errors="replace") for line in re.split(r"\r*\n|\r", text.translate(INVISIBLE)))
    for number, line, is_code in _mark_code([strip_terminal_codes(line).decode(errors="replace") for line in lines]):
        (parser.add_code if is_code else parser.add_line)(number, line)
    if sum(len(section.fields) + 1 for section in parser.sections) > MAX_FIELDS:
        raise PcmklogError(f"The notes have more than {MAX_FIELDS} headings and entries.")
    return parser.sections


def _mark_code(lines: Sequence[str]) -> Iterator[tuple[int, str, bool]]:
    """Yield number, text and whether it is code, for each line but fences and comments; the notes may be fenced."""
    fences = [place for place, line in enumerate(lines) if FENCE.fullmatch(line.strip())]
    is_code = is_wrapped = has_label = False
    for place, line in enumerate(lines):
        bare = line.strip()
        if not FENCE.fullmatch(bare):
            has_label = has_label or _split_label(bare)[0] in LABELS
            if is_code or not (bare.startswith("<!--") and bare.find("-->") == len(bare) - len("-->")):
                yield place + 1, line, is_code
        elif not has_label:
            is_wrapped = not is_wrapped
        elif is_code or not (is_wrapped and place == fences[-1]):
            is_code = not is_code and place != fences[-1]  # one that is never closed must not swallow the rest
        else:
            yield place + 1, "", False


def _split_label(line: str) -> tuple[str, str]:
    """Return the word before a colon in lower case, and the rest without the end of its emphasis."""
    line = line[bullet.end() :] if (bullet := BULLET.match(line)) else line
    if not (found := LABEL.match(line)):
        return "", line
    rest, open_mark = line[found.end() :], "" if found["closed"] else found["bold"]
    rest = rest.removeprefix(open_mark) if rest.startswith(open_mark) else rest.removesuffix(open_mark)
    return found["name"].lower(), rest.strip()


class _Parser:
    """Adds lines to the last field, until a label, a heading or a new paragraph ends that."""

    def __init__(self) -> None:
        self.sections = [Section()]
        self._after_blank = False

    def add_line(self, number: int, line: str) -> None:
        bare = line.strip()
        after_blank, self._after_blank = self._after_blank, not bare or bool(RULER.fullmatch(bare))
        if self._after_blank:
            return
        heading = HEADING.fullmatch(bare)
        label, rest = _split_label(f"{heading[2]}{':' * (':' not in bare)}" if heading else bare)
        if label in LABELS:
            self._open(LABELS[label], number, rest)
        elif heading:
            self.sections.append(Section(heading[2].strip("#*_` "), number))
        else:
            is_apart = not line[0].isspace() and (after_blank or (bool(label) and bare.lstrip("*_")[0].isupper()))
            self._continue(number, bare, is_apart=is_apart)

    def add_code(self, number: int, line: str) -> None:
        last, bare = self._get_last(number), line.strip()
        self._after_blank = False
        if last.label in ONE_LINE and bare:
            self._continue(number, bare, is_apart=False)
        elif last.text.endswith("\\`") and "`" not in bare:
            last.text = f"{last.text[:-2].rstrip()} {bare}`"
        elif bare:
            last.text = f"{last.text}\n{bare if '`' in bare else f'`{bare}`'}".lstrip()

    def _continue(self, number: int, text: str, *, is_apart: bool) -> None:
        last, bullet = self._get_last(number), BULLET.match(text)
        text = text[bullet.end() :] if bullet else text
        is_command = text[0] == text[-1] == "`" and text.count("`") == 2
        if not last.text:
            last.line, last.text = number, text
        elif last.label == "author" or (is_apart and not (bullet or is_command or last.text.endswith("`"))):
            self._open(UNKNOWN, number, text)
        elif bullet or (last.label in ONE_LINE and re.match(r"(?:\d{4}-\S+ )?\S*:\d", text)):
            self._open(last.label, number, text)
        else:
            last.text += ("\n" if is_command or last.text.endswith("`") else " ") + text

    def _get_last(self, number: int) -> Field:
        if not self.sections[-1].fields:
            self._open(UNKNOWN, number, "")
        return self.sections[-1].fields[-1]

    def _open(self, label: str, number: int, text: str) -> None:
        self.sections[-1].fields.append(Field(label, number, text))

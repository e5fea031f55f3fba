"""Extract log lines from XML: word processor documents, spreadsheets, exports of log stores and tickets.

<w:p><w:r><w:t>Nov 02 10:15:01 alpha corosync[2112]:   [QUORUM] Members[1]: 1</w:t></w:r></w:p>      a line each
<Row><Cell><Data ss:Type="String">alpha</Data></Cell><Cell>...</Cell></Row>                        its cells, by tabs
<result><field k='_raw'><v>Nov 02 10:15:01 alpha ...</v></field><field k='host'>...</field></result>     a record

<si><t>alpha</t></si> ... <c r="B2" t="s"><v>0</v></c>          cells of Excel name texts by their numbers

Configuration and status output are XML too, and have parsers of their own.
"""

from collections.abc import Iterator, Mapping
from typing import Any

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.config import _xml
from pcmklog.parsers.exports.embedded import convert_document
from pcmklog.parsers.pasted import cib
from pcmklog.parsers.sampling import HINT, PAGE
from pcmklog.parsers.transform import Context

BEGINS = compile_lazily(rb"\s*<(?:\?xml\b|[A-Za-z_][\w.:-]*[\s/>])")
OFFICE = b"<text>"
OWN = frozenset({"cib", "cluster", "crm_mon", "pacemaker-result", "transition_graph", "diff"})
PARAGRAPHS = frozenset({"p", "h", "li", "pre", "div"})
ROWS, CELLS = frozenset({"row", "tr", "table-row"}), frozenset({"cell", "c", "tc", "td", "th", "table-cell"})
BLANKS = {"tab": "\t", "br": "\n", "cr": "\n", "line-break": "\n", "noBreakHyphen": "-"}
MAX_COLUMN_LETTERS = 3  # of a column
MAX_CELLS = 200  # cells
NAMED_BY = ("name", "Name", "k", "key")
# Cells can name one long string again and again.
MAX_TEXT_FACTOR = 10
MAX_TEXT_FROM_BYTES = 16 << 20


class TextTooLongError(Exception):
    """The cells of a spreadsheet hold far more text than its file; the message is a sentence for the user."""


def detect(head: bytes) -> bool:
    """Return whether a text begins as XML that may hold a log."""
    if BEGINS.match(head) is None or PAGE.match(head) is not None or _xml.find_root_tag(head) in OWN:
        return False
    return not (cib.begins_in(head) or cib.has_part(head))


def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
    """Yield the paragraphs of a document or the records of an export; other XML stays as it is."""
    data = b"".join(blocks)
    if not data.startswith(OFFICE) and not HINT.search(data):
        yield data
        return
    try:
        text = extract_lines(data).encode("utf-8", "replace")
    except TextTooLongError as error:
        context.limits.append(str(error))
    else:
        yield text or (HINT.search(data) and convert_document(parse_tree(data))) or data


def extract_lines(data: bytes) -> str:
    """Return the paragraphs and rows of a document, each as a line.

    Empty where none may tell of the cluster, unless it is what `bundle/containers/office.py` made of an Office file.
    """
    document = _Document(max(MAX_TEXT_FROM_BYTES, MAX_TEXT_FACTOR * len(data)))
    _xml.read(data, document.start_element, document.end_element, document.add_text)
    text = "".join(document.lines)
    wanted = data.startswith(OFFICE) or HINT.search(text.encode("utf-8", "replace"))
    return text + document.take_text() if wanted else ""


def parse_tree(data: bytes) -> Any:
    """Parse the elements into values shaped like JSON."""
    tree = _Tree()
    _xml.read(data, tree.start_element, tree.end_element, tree.add_text)
    return tree.root()


def _strip_prefix(tag: str) -> str:
    return tag.rpartition(":")[2]


def _parse_count(attributes: Mapping[str, str], name: str) -> int:
    """Parse an attribute that says how often something is repeated."""
    text = attributes.get(name, "")[:4]
    return min(int(text), MAX_CELLS) if text.isdecimal() else 1


class _Document:
    """The lines of a document; text between elements only sets them apart."""

    def __init__(self, room: int) -> None:
        self.room = room  # characters that cells may still hold
        self.lines: list[str] = []
        self.rows = 0
        self.cells: list[str] = []
        self.text: list[str] = []
        self.strings: list[str] = []  # that cells name by their numbers
        self.cell: dict[str, str] = {}

    def start_element(self, tag: str, attributes: dict[str, str], _line: int) -> None:
        """A paragraph in a cell begins a line of it, and some elements stand for blanks."""
        name = _strip_prefix(tag)
        if name.casefold() in ROWS:
            self.rows += 1
        elif name.casefold() in CELLS:
            self.cell = attributes
        elif name == "s" and ":" in tag:  # OpenDocument counts blanks
            self.text.append(" " * _parse_count(attributes, "text:c"))
        elif name in BLANKS:
            self.text.append(BLANKS[name])

    def add_text(self, text: str) -> None:
        """Text of an element."""
        if "\n" not in text or text.strip():
            self.text.append(text)

    def end_element(self, tag: str) -> None:
        """A row or paragraph ends a line."""
        name = _strip_prefix(tag).casefold()
        if name in CELLS and self.rows:
            self._add(self.take_text().strip("\n"))
        elif name == "si":
            self.strings.append(self.take_text())
        elif name in ROWS and self.rows:
            self.rows -= 1
            self.take_text()  # what stands in no cell
            apart = "\n" if any("\n" in cell for cell in self.cells) else "\t"
            self.lines.append(apart.join(self.cells) + "\n")
            self.cells = []
        elif name in PARAGRAPHS:
            self.text.append("\n")
            if not self.rows:
                self.lines.append(self.take_text())

    def _add(self, text: str) -> None:
        """A cell of a row; Excel leaves out empty ones, and tells the column."""
        if self.cell.get("t") == "s" and text.strip()[:9].isdecimal() and int(text[:9]) < len(self.strings):
            text = self.strings[int(text[:9])]
        column = 0
        for letter in self.cell.get("r", "").rstrip("0123456789")[:MAX_COLUMN_LETTERS]:
            column = column * 26 + ord(letter) - ord("A") + 1
        self.cells += [""] * (min(column, MAX_CELLS) - len(self.cells) - 1)
        repeats = _parse_count(self.cell, "table:number-columns-repeated")
        self.cells += [text] * repeats
        self.room -= len(text) * repeats
        if self.room < 0:
            raise TextTooLongError(
                f"Its rows repeat text to more than {MAX_TEXT_FROM_BYTES >> 20} MiB and {MAX_TEXT_FACTOR} times "
                "its XML, the limit for spreadsheets, and were not read: save it as CSV."
            )

    def take_text(self) -> str:
        """Return and clear the text since the last line or cell."""
        text, self.text = "".join(self.text), []
        return text


class _Tree:
    """Elements as objects: attributes and children by their names, several of one name as a list."""

    def __init__(self) -> None:
        self.stack: list[tuple[str, dict[str, Any], list[str]]] = [("", {}, [])]

    def start_element(self, tag: str, attributes: dict[str, str], _line: int) -> None:
        """An element begins with what its attributes say."""
        known = {name: value for name, value in attributes.items() if not name.startswith(("xml:", "xmlns"))}
        self.stack.append((_strip_prefix(tag), known, []))

    def add_text(self, text: str) -> None:
        """Text of an element."""
        self.stack[-1][2].append(text)

    def end_element(self, _tag: str) -> None:
        """The element becomes a value of the one around it."""
        name, held, texts = self.stack.pop()
        text = "".join(texts)
        called = next((held[by] for by in NAMED_BY if isinstance(held.get(by), str)), "")
        value: Any = text
        if called and len(held) <= 2:  # `<field k='host'><v>alpha</v></field>`
            inner = next((said for by, said in held.items() if by not in NAMED_BY), text)
            name, value = called, _find_innermost_text(inner)
        elif held:
            value = held | ({"text": text} if text.strip() else {})
        self._add(self.stack[-1][1], name, value)

    def _add(self, around: dict[str, Any], name: str, value: Any) -> None:
        if name not in around:
            around[name] = value
        elif isinstance(around[name], list):
            around[name].append(value)
        else:
            around[name] = [around[name], value]

    def root(self) -> dict[str, Any]:
        """The whole document, as far as it could be read."""
        while len(self.stack) > 1:
            self.end_element("")
        return self.stack[0][1]


def _find_innermost_text(value: Any) -> Any:
    """Return the text inside nested wrapper elements."""
    while isinstance(value, dict) and value:
        value = value.get("text") or next(iter(value.values()))
    return value

"""Parse the changes of the CIB that its daemon logs at level info, in the two forms that releases have.

Since Pacemaker 1.1.12 (xml_log_patchset):

    Diff: --- 0.5.7 2
    Diff: +++ 0.6.0 (null)
    +  /cib:  @epoch=6, @num_updates=0
    ++ /cib/configuration/resources:  <primitive id="vip" class="ocf" provider="pacemaker" type="Dummy"/>
    ++                                  <operations/>
    -- /cib/configuration/constraints/rsc_location[@id='cli-ban-vip-on-node1']
    Completed cib_apply_diff operation for section 'all': OK (rc=0, origin=node1/cibadmin/2, version=0.6.0)

Before (log_xml_diff), the elements that changed with all above them:

    cib:diff: - <cib admin_epoch="0" epoch="1" num_updates="1" />
    cib:diff: + <cib epoch="2" num_updates="1" admin_epoch="0" update-origin="node1" update-client="cibadmin" >
    cib:diff: +   <configuration >
    cib:diff: +         <nvpair id="x" name="stonith-enabled" value="false" __crm_diff_marker__="added:top" />
    Operation complete: op cib_modify for section crm_config (origin=local/crmd/9, version=0.1.1): ok (rc=0)

Pacemaker 1.1.5 writes `cib:diff+` and `cib:diff-` instead.
"""

import html
import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import partial
from itertools import islice

import numpy as np

from pcmklog.common.decoding import decode_part
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.markers import NEW_EDITS, OLD_EDITS, Marker, find_offsets
from pcmklog.ingest.time.raw_lines import ChunkLines, read_marked_parts
from pcmklog.model import Line
from pcmklog.state.config.updates.edit import Edit, Element, format_step
from pcmklog.store import Store

MARKS = ((NEW_EDITS, 3, b"Diff: +++ "), *(((mark,), 0, b"<cib ") for mark in OLD_EDITS))
"""What shows a change of the configuration in each form, the letters in which these differ, and what begins the new
version before it."""
MAX_CHANGE_BYTES = 1 << 16  # bytes within which the lines of a change stand
FINISHED = compile_lazily(  # a fixed beginning is found faster than one of two
    rb"cib_(?:(?<=Completed cib_)\w+ operation|(?<=Operation complete: op cib_))[^\n]*"
)
MAX_FINISHED = 3  # updates whose end may be logged before that of this one
MAX_DEPTH = 16  # of the elements inside an added one
HINTS = (b" /cib", b"Diff: +", b"++ ", b"cib:diff", b" cib_")  # one of them is in each interesting line
INTERESTING = compile_lazily(
    rb"Diff: \+\+\+ \d|[+-][+~ -]? +/cib|\+\+  +<|cib:diff:? ?[+-]"
    rb"|Completed cib_\w+ operation|Operation complete: op cib_"
)
VERSION = compile_lazily(r"Diff: \+\+\+ (\d+\.\d+\.\d+)")
PATH = compile_lazily(r"(\+\+|--|\+~|\+ )\s*(/cib(?:/[\w-]+(?:\[@[\w-]+='[^']*'\])?)*):?\s*(.*)")
CHILD = compile_lazily(r"\+\+\s+(<.*)")
OLD = compile_lazily(r"cib:diff:? ?([+-])[+-]?\s*(<.*)")
SET = compile_lazily(r"@([\w:.-]+)=(.*?)(?=, @[\w:.-]+=|$)")
UNSET = compile_lazily(r"@([\w:.-]+)")
TAG = compile_lazily(r"<(/?)([\w-]+)((?:\s+[\w:.-]+=\"[^\"]*\")*)\s*(/?)>?")
ATTRIBUTE = compile_lazily(r"([\w:.-]+)=\"([^\"]*)\"")
DONE = compile_lazily(
    r"(?:Completed|Operation complete: op) cib_\w+.*?origin=([^/,]*)/([^/,]+)/[^,]*, version=(\d+\.\d+\.\d+)\)"
)
MARKER = "__crm_diff_marker__"


@dataclass
class CibUpdate:
    """A new version of the CIB with what was edited; `origin` and `client` are who asked for it.

    If it is not logged, it was found in an input of the scheduler, and `ts` is when that ran.
    """

    version: str
    ts: float
    node: str | None
    source: int
    line: int
    edits: list[Edit] = field(default_factory=list)
    origin: str = ""
    client: str = ""
    user: str = ""
    is_logged: bool = True
    is_replacement: bool = False  # the client sent a whole section, and not a difference
    origin_line: int | None = None  # the line that names `origin`


def read_logged_updates(store: Store) -> Iterator[CibUpdate]:
    """Yield each update of the CIB, once for each node that logged it."""
    reader, source = _Reader(), None
    for lines in read_marked_parts(store, Marker.EDIT, _find_change_ranges):
        if lines.chunk.source != source:
            yield from reader.finished()
            reader, source = _Reader(), lines.chunk.source
        yield from reader.read(lines)
    yield from reader.finished()


def _find_change_ranges(text: bytes) -> Iterator[tuple[int, int]]:
    """Yield from where to where changes are logged: from the new version to the message that the update is done.

    Updates of the status are far more frequent, and are not looked through.
    """
    end = 0
    for marks, ahead, first in MARKS:
        for place in (at - ahead for at in find_offsets(text, marks[0][ahead:])):
            if place < end or not text.startswith(marks, place):
                continue
            begin = text.rfind(first, max(end, place - MAX_CHANGE_BYTES), place)
            begin = text.rfind(b"\n", 0, place if begin < 0 else begin) + 1
            done = [
                found.end() for found in islice(FINISHED.finditer(text, place, place + MAX_CHANGE_BYTES), MAX_FINISHED)
            ]
            end = done[-1] if done else min(place + MAX_CHANGE_BYTES, len(text))
            yield begin, end


def _find_hinted_lines(lines: ChunkLines) -> Iterator[int]:
    """Yield the numbers of the lines that may be interesting."""
    if len(lines.starts):
        begin, end = int(lines.starts[0]), int(lines.ends[-1])
        found = [at for hint in HINTS for at in find_offsets(lines.text, hint, begin, end)]
        yield from sorted(set(np.searchsorted(lines.ends, found).tolist()))


class _Reader:
    """Puts the lines of one log together; what one process logs of a change stands in one piece."""

    def __init__(self) -> None:
        self.now: CibUpdate | None = None
        self.waiting: list[CibUpdate] = []
        self.is_status = True
        self.open: list[str] = []  # the paths of the added elements whose end has not come yet
        self.stack: list[Element] = []  # of the older form
        self.removed: list[Edit] = []  # of the older form, which logs them before the new version

    def read(self, lines: ChunkLines) -> Iterator[CibUpdate]:
        for index in _find_hinted_lines(lines):
            line = lines.text[int(lines.starts[index]) : int(lines.ends[index])]
            found = INTERESTING.search(line)
            if found is None:
                continue
            known = len(self.now.edits) if self.now else 0
            text = decode_part(line[found.start() :]).rstrip()
            proof = Line(lines.chunk.source, lines.chunk.first_line + index)
            if done := DONE.match(text):
                yield from self.done(done, lines.chunk.node, proof)
            elif version := VERSION.match(text):
                self.begin(version[1], lines, index)
            elif old := OLD.match(text):
                self.old(old[1], old[2], lines, index)
            elif self.now and (path := PATH.match(text)):
                self.path(path[1], path[2], path[3], proof)
            elif self.now and not self.is_status and (child := CHILD.match(text)) and self.now.edits:
                self.add_children(self.now.edits[-1], child[1], proof)
            if self.now and not known and self.now.edits:
                self.now.line = lines.chunk.first_line + index  # the first difference is the proof

    def begin(self, version: str, lines: ChunkLines, index: int) -> None:
        chunk = lines.chunk
        self.now = CibUpdate(version, float(lines.ts[index]), chunk.node, chunk.source, chunk.first_line + index)
        self.waiting = [*self.waiting[-3:], self.now]
        self.is_status = True

    def done(self, line: re.Match[str], node: str | None, proof: Line) -> Iterator[CibUpdate]:
        """Yield the update that a line says is done, with who asked for it."""
        origin, client, version = line.groups()
        for change in self.waiting:
            if change.version == version and change.edits:
                # The attributes of the older form may still be those of the update before.
                change.user = change.user if client == change.client else ""
                change.origin, change.client = (node or "") if origin == "local" else origin, client
                change.is_replacement = " cib_replace " in line[0]
                change.origin_line = proof.line
                yield change
        self.waiting = [change for change in self.waiting if change.version != version]

    def finished(self) -> Iterator[CibUpdate]:
        yield from (change for change in self.waiting if change.edits)

    def path(self, how: str, path: str, rest: str, proof: Line) -> None:
        """Return a line of the newer form that names a place."""
        assert self.now is not None
        self.is_status = not path.startswith("/cib/configuration")
        if self.is_status or how == "+~":
            return
        make_edit = partial(Edit, line=proof.line, proof=proof)
        if how == "++":
            for tag, values in _parse_elements(rest)[:1]:
                place = f"{path}/{tag}[@id='{values.get('id', '')}']"
                self.now.edits.append(make_edit("added", place, values))
                self.open = []
        elif how == "--":
            names = dict.fromkeys(UNSET.findall(rest), "")
            edit = make_edit("unset", path, names) if rest.startswith("@") else make_edit("removed", path)
            self.now.edits.append(edit)
        elif rest:
            self.now.edits.append(make_edit("set", path, dict(SET.findall(rest))))

    def add_children(self, edit: Edit, text: str, proof: Line) -> None:
        """Take a line of the newer form with elements inside the one that was added."""
        for end, tag, attributes, closed in TAG.findall(text):
            if end:
                del self.open[-1:]
                continue
            values = _parse_attributes(attributes)
            path = (self.open[-1] if self.open else edit.path) + format_step(tag, values)
            edit.inside.append(Edit("added", path, values, proof=proof))
            if not closed and len(self.open) < MAX_DEPTH:
                self.open.append(path)

    def old(self, sign: str, text: str, lines: ChunkLines, index: int) -> None:
        """Return a line of the older form: an element of what was there, or of what is there now."""
        for end, tag, attributes, closed in TAG.findall(text):
            if end:
                self.stack = self.stack[:-1]
                continue
            values = _parse_attributes(attributes)
            if tag == "cib":
                self.stack = []
                if sign == "+":
                    numbers = (values.get(name, "0") for name in ("admin_epoch", "epoch", "num_updates"))
                    self.begin(".".join(numbers), lines, index)
                    assert self.now is not None
                    self.now.origin, self.now.client = values.get("update-origin", ""), values.get("update-client", "")
                    self.now.user = values.get("update-user", "")
                    self.now.origin_line = self.now.line
                    self.now.edits = self.removed
                self.removed = []
            marker = values.pop(MARKER, "")
            self._place(sign, tag, values, marker, Line(lines.chunk.source, lines.chunk.first_line + index))
            if not closed:
                self.stack.append((tag, values | ({MARKER: marker} if marker else {})))

    def _place(self, sign: str, tag: str, values: dict[str, str], marker: str, proof: Line) -> None:
        inside = any(MARKER in above for _, above in self.stack)
        edits = self.removed if sign == "-" else self.now.edits if self.now else None
        if edits is None or not any(name == "configuration" for name, _ in self.stack):
            return
        path = "".join(format_step(*element) for element in (*self.stack[-MAX_DEPTH:], (tag, values)))
        if inside and edits:
            edits[-1].inside.append(Edit(edits[-1].how, path, values, proof=proof))
        elif marker or (sign == "+" and len(values) > 1 and tag in ("nvpair", "op")):
            edits.append(Edit("removed" if sign == "-" else "added" if marker else "set", path, values, proof=proof))


def _parse_elements(text: str) -> list[Element]:
    return [(tag, _parse_attributes(attributes)) for end, tag, attributes, _ in TAG.findall(text) if not end]


def _parse_attributes(text: str) -> dict[str, str]:
    return {name: html.unescape(value) for name, value in ATTRIBUTE.findall(text)}

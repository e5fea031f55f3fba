"""Parsers of status output: what `pcs status`, `crm_mon`, `corosync-quorumtool` and their kin print.

A module parses the output of one tool, whose name is `TOOL`, and has a table in `marks.toml`. `BEGINS` is an expression
for the lines at the beginning of that output, and `read(lines)` returns a `Snapshot` or None; what the tools in `HOLDS`
print is part of it. Lines of `ALONE` begin an output where none has begun. Such output is found alone in a file, below
the prompt of a terminal, and between other lines; several outputs of one text are several snapshots.

    for snapshot in find(["Quorum information", "------------------", "Quorate:          No"]):
        ...
"""

import importlib
import re
from collections.abc import Iterator, Sequence
from functools import cache, partial
from operator import itemgetter
from typing import Any, NamedTuple, Protocol

from pcmklog.common import automata, packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.explained import has_only_examples
from pcmklog.parsers.pasted import status_lines
from pcmklog.parsers.pasted.carriers import strip_carrier
from pcmklog.parsers.status import answers
from pcmklog.parsers.status._snapshot import Fact, PrintedTime, Snapshot, TextLine, classify_fail_count, date_result

__all__ = [
    "Fact",
    "PrintedTime",
    "Snapshot",
    "TextLine",
    "begins_output",
    "classify_fail_count",
    "date_result",
    "find_snapshots",
    "is_status",
    "unwrap_output",
]

# What a mail, a chat or a ticket puts before each line.
QUOTED = compile_lazily(r"^(?:[>|] ?)+")
# A status may stand in a text that has this in lower case, although no line begins one.
WRAPPED = compile_lazily(
    rb"(?:cluster|node|quorum|link|corosync|pacemaker)(?:[ ]|&nbsp;|=20)|_status|(?:online|offline): \["
)
# `[root@db1 ~]# pcs status`, `admin@db1:~$ sudo crm_mon -1`, `db1:~ # crm status`, `# clustat`
PROMPT = compile_lazily(
    r"^\s*(?:\[?(?:[\w.-]+@)(?P<host>[\w.-]+)[^\]#$]{0,80}\]?\s*[#$]|(?P<suse>[A-Za-z][\w.-]*):\S* ?#|[#$])"
    r"\s+(?P<command>(?!No currently configured )[\w./-]+.*)$"
)
COMMENT = compile_lazily(r"^[ \t]*#(?: |$)")  # output that a script or a manual shows behind a command
# `crm_simulate` shows the cluster as it is, and then as it would be.
SIMULATED = compile_lazily(r"[\s>|*]*(?:Revised|Executing) [Cc]luster (?:[Ss]tatus|[Tt]ransition):")
REAL = compile_lazily(
    r"[\s>|*]*(?:Cluster name: |Cluster Summary:|Last updated: |Stack: \w|Current [Cc]luster [Ss]tatus:)"
)
CRMSH = compile_lazily(r"(?:sudo )?crm (?:status|resource|node)\b")
SHADOW = compile_lazily(r"\bpcs .*-f ")  # the configuration in a file, of which nothing runs
ENDS = compile_lazily(rb"[ \t]*\n(?:[>|] ?)*[ \t]*")
SMALL = 1 << 15  # bytes; what people wrap or quote is no longer
PIECE_BYTES, LONGEST_WORD = 1 << 18, 1 << 10  # a long text is searched in pieces, so that the hits take little memory
ADDRESS = compile_lazily(r"\d+(?:\.\d+){3}|[\da-f]*:[\da-f:.]+")
ELSEWHERE = compile_lazily(r"(?:sudo )?ssh (?:-\S+ )*(?:[\w.-]+@)?(?P<host>[\w.-]+) \S")


class StatusParser(Protocol):
    """The interface of a module that parses the status output of one tool."""

    TOOL: str
    HOLDS: tuple[str, ...]
    BEGINS: re.Pattern[str]

    def read(self, lines: Sequence[TextLine]) -> Snapshot | None: ...


class _Start(NamedTuple):
    """One way in which the output of a tool begins: by `BEGINS`, or `alone` by a single line."""

    module: str
    marks: tuple[bytes, ...]
    alone: bool

    def is_marked_in(self, text: bytes) -> bool:
        return any(mark in text for mark in self.marks)


@cache
def _list_starts() -> tuple[_Start, ...]:
    return tuple(
        _Start(module, tuple(mark.encode() for mark in marks), alone=key == "alone")
        for module, table in packaged.table(__name__, "marks.toml").items()
        for key, marks in table.items()
    )


def _load_parser(module: str) -> StatusParser:
    return importlib.import_module(f"{__name__}.{module}")


def _select_parsers(text: bytes) -> list[StatusParser]:
    """Import the parsers of which the text has a mark."""
    return [*map(_load_parser, dict.fromkeys(start.module for start in _list_starts() if start.is_marked_in(text)))]


def _get_alone(parser: StatusParser) -> re.Pattern[str] | None:
    return getattr(parser, "ALONE", None)


@cache
def _compile_start(start: _Start, template: str = "(?m)^(?:[>|] ?)*(?:{})") -> re.Pattern[bytes]:
    """Compile the expression of a start for bytes; by default it is found at the beginning of any line of a text."""
    parser = _load_parser(start.module)
    expression = (start.alone and _get_alone(parser)) or parser.BEGINS
    return re.compile(template.format(expression.pattern).encode())


def unwrap_output(text: bytes, *, by_hand: bool = True) -> bytes:
    """Remove what a web page, mail or list put around status output; the lines keep their numbers.

    `by_hand`: somebody copied them, and they may be wrapped or quoted.
    """
    short = by_hand and len(text) <= SMALL
    starts = (start for start in _list_starts() if short or not start.alone)
    text = strip_carrier(text, [(start.marks, partial(_compile_start, start, "{}")) for start in starts])
    if not short or not any(_has_words(ENDS.sub(between, text)) for between in (b" ", b"")):
        return text
    if has_only_examples(text.decode("utf-8", "replace")):
        return text
    lines = text.decode("utf-8", "surrogateescape").split("\n")
    found = (
        status_lines.extract_quotation(line, _recognises) for line in status_lines.join_wrapped(lines, _recognises)
    )
    return "\n".join(found).encode("utf-8", "surrogateescape")


@cache
def _words() -> tuple[Any, tuple[frozenset[_Start], ...]]:
    """Finds the marks of all parsers, each with what may begin there, and behind them the words of answers.

    The first type is that of a module without annotations.
    """
    marks: dict[bytes, set[_Start]] = {}
    for start in _list_starts():
        for mark in start.marks:
            marks.setdefault(mark, set()).add(start)
    return automata.BytesFinder([*marks, *answers.list_literals()]), tuple(map(frozenset, marks.values()))


def _has_words(text: bytes) -> bool:
    return bool(_words()[0].find_all(text))


def _recognises(line: str) -> bool:
    """Whether a line is status output by itself, or begins one."""
    return begins_output(line.encode("utf-8", "replace"))


def is_status(text: bytes, *, by_hand: bool = True) -> bool:
    r"""Return whether a line of a text begins status output; `by_hand` is as for `unwrap_output`.

    >>> is_status(b"$ pcs status\nCluster name: shop\nCurrent DC: node1\n"), is_status(b"Dear all,\n")
    (True, False)
    """
    wrapped = (by_hand and len(text) <= SMALL) or WRAPPED.search(text.lower()) is not None
    return begins_output(text) or (wrapped and begins_output(unwrap_output(text, by_hand=by_hand)))


def begins_output(text: bytes) -> bool:
    """Return whether a line begins status output as it stands; this is quick enough for long texts."""
    words, begins = _words()
    found: set[int] = set()
    for start in range(0, len(text), PIECE_BYTES):
        piece = text[start : start + PIECE_BYTES + LONGEST_WORD]
        found.update(map(itemgetter(0), words.find_all(piece)))
    if not found:
        return False
    marked = {begin for number in found if number < len(begins) for begin in begins[number]}
    return (max(found) >= len(begins) and answers.has_command_error(text)) or any(
        _compile_start(begin).search(text) for begin in _list_starts() if begin in marked
    )


def find_snapshots(lines: Sequence[str], first_line: int = 1) -> Iterator[Snapshot]:
    """Yield a snapshot for each output of a status command in the lines, in their order."""
    parsers = _select_parsers("\n".join(lines).encode("utf-8", "replace"))
    host = elsewhere = command = ""
    said: list[Snapshot] = []
    part: list[TextLine] = []
    parser: StatusParser | None = None
    opened: set[str] = set()
    shadow = commented = False
    for number, raw in enumerate(_real(lines), first_line):
        text = QUOTED.sub("", raw.rstrip())
        commented = COMMENT.match(text) is not None and (commented or _begins_in_comment(text, parsers))
        text = COMMENT.sub("", text) if commented else text
        if prompt := PROMPT.match(text):
            yield from _read(parser, part, elsewhere or host, command)
            yield from said
            host, part, parser, said = prompt["host"] or prompt["suse"] or host, [], None, []
            command = prompt["command"]
            shadow = SHADOW.search(prompt["command"]) is not None
            there = ELSEWHERE.match(prompt["command"])
            elsewhere = there["host"] if there else ""
            continue
        told = tuple(answers.read(number, text, command))
        told = () if told and _is_explained(lines) else told
        kept = (one for one in told if not shadow or one.fact.subject == "agent")  # which is looked for here
        whole = (one for one in kept if parser is None or not _is_part(one.fact))
        _answered(said, whole, elsewhere or host)
        first = next((one for one in parsers if one.BEGINS.match(text)), None)
        if first is None and parser is None and not shadow:
            first = next((one for one in parsers if (alone := _get_alone(one)) and alone.match(text)), None)
        if first is not None and parser is not None and first.TOOL in parser.HOLDS:
            first = None
        mark = text.strip().partition(":")[0]
        if first is not None and (first is not parser or mark in opened):
            yield from _read(parser, part, elsewhere or host, command)
            part, parser, opened = [], first, set()
        if first is not None:
            opened.add(mark)
        if parser is not None:
            part.append(TextLine(number, text))
    yield from _read(parser, part, elsewhere or host, command)
    yield from said


def _begins_in_comment(text: str, parsers: Sequence[StatusParser]) -> bool:
    """Whether output begins in a comment, or the heading of a report is an answer."""
    bare = COMMENT.sub("", text)
    return any(one.BEGINS.match(text) for one in parsers) or any(answers.read(0, bare))


def _is_explained(lines: Sequence[str]) -> bool:
    """Whether what commands answer is an example in a short text."""
    return sum(map(len, lines)) < SMALL and has_only_examples("\n".join(lines))


def _real(lines: Sequence[str]) -> Iterator[str]:
    """The lines, empty where they show what a simulation would do."""
    simulated = False
    for line in lines:
        ends = simulated and (REAL.match(line) or PROMPT.match(line))
        simulated = not ends and (simulated or SIMULATED.match(line) is not None)
        yield "" if simulated else line


def _is_part(fact: Fact) -> bool:
    """Whether a line says only a part of what the output has, which the parser of that output reads as a whole."""
    return fact.subject == "operation" or (fact.subject == "replica" and not fact.name)


def _answered(said: list[Snapshot], found: Iterator[answers.Answer], host: str) -> None:
    """Adds answers to the snapshots of the command that printed them, one for each node that it names."""
    for one in found:
        where = one.host or host
        mine = next((snapshot for snapshot in said if (snapshot.tool, snapshot.host) == (one.tool, where)), None)
        if mine is None:
            mine = Snapshot(one.tool, one.fact.line, where)
            said.append(mine)
        known = next((at for at, fact in enumerate(mine.facts) if fact[1:4] == one.fact[1:4]), None)
        if known is None:
            mine.facts.append(one.fact)
        elif not mine.facts[known].reason:  # `pcs` says that it failed, the command below it why
            mine.facts[known] = one.fact


def _is_member(host: str, snapshot: Snapshot) -> bool:
    """Whether the host of a prompt may be one of the nodes that are listed: clusters may call it otherwise."""
    nodes = [fact.name for fact in snapshot.facts if fact.subject == "node" and not fact.action]
    if not nodes or any(map(ADDRESS.fullmatch, nodes)):
        return True
    alike = {name for name in nodes if name.partition(".")[0] == host.partition(".")[0]}
    return host in alike or len(alike) == 1 or sum(name.startswith(f"{host}.") for name in alike) == 1


def _only_member(snapshot: Snapshot) -> str:
    """The one node that is online: only there the cluster answers."""
    online = [fact.name for fact in snapshot.facts if fact.subject == "node" and fact.state == "online"]
    return online[0] if len(online) == 1 else ""


def _read(parser: StatusParser | None, lines: list[TextLine], host: str, command: str) -> Iterator[Snapshot]:
    snapshot = parser.read(lines) if parser is not None and lines else None
    if snapshot is not None:
        if name_unit := getattr(parser, "name_unit", None):
            name_unit(snapshot, command)
        if host and ADDRESS.fullmatch(snapshot.host):
            mine = snapshot.host
            snapshot.facts = [fact._replace(node=host) if fact.node == mine else fact for fact in snapshot.facts]
            snapshot.host = ""
        snapshot.host = snapshot.host or (host if _is_member(host, snapshot) else _only_member(snapshot))
        snapshot.tool = "crm status" if CRMSH.match(command) and snapshot.tool == "crm_mon" else snapshot.tool
        yield snapshot

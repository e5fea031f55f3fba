"""What commands answer when they cannot do their work; `answers.toml` has the texts, and what they say of the cluster.

    Error: cluster is not currently running on this node
    birch: Job for corosync.service failed because a timeout was exceeded.
    When I try it I get "Unable to connect/login to fencing device".

One line says all, so they are found wherever a person quotes them, but not in the records of a log.
"""

import re
from collections.abc import Iterator, Mapping
from functools import cache
from typing import NamedTuple

from pcmklog.common import automata, packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.explained import has_only_examples
from pcmklog.parsers.status._snapshot import Fact

UNITS = (
    r"corosync|pacemaker|pacemaker_remote|sbd|corosync-qdevice|corosync-qnetd|dlm|lvmlockd|pcsd|hawk|pve-cluster|"
    r"pve-ha-crm|pve-ha-lrm|watchdog-mux|cman|rgmanager|heartbeat|drbd|drbd-reactor|linstor-satellite|"
    r"linstor-controller|booth(?:@[\w-]+)?"
)
HOLE = compile_lazily(r"<(?P<name>\w+)(?::(?P<kind>\w+)|=(?P<text>[^>]+))?>")
DAEMONS = (
    r"(?:the )?(?:CIB(?: API| manager)?|cluster|CRMd?|cib|attrd|pacemakerd|launcher|fencer|stonith|controller|executor)"
)
KINDS = {
    "word": r"(?!(?i:error|warning|info|notice|stderr|stdout):)[\w./@:-]*\w",
    "user": r"[\w.-]+",
    "unit": rf"(?:{UNITS}|pacemakerd)\b",
    "daemon": DAEMONS,
    "node": r"[1-9]\d*",
    "slot": r"\d+",
    "end": r"\s*$",
    None: r"[^\n]*?",
}
# What may stand before such a text: marks of mails and lists, programs, levels, stages of crmsh, and names of nodes.
LEAD = compile_lazily(
    r"(?:`-|[\s>|*#+\u2591\u25cf\u25cb\u00d7-]|\d{1,4}[.:)]? )*"
    r"(?:\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d+ )?(?:\(?[a-z]\w+\)?[ \t]+(?=(?:error|warning): ))?"
    r"(?:[A-Za-z][\w.-]*(?: \(rc=\d+\)|\[\d+\])?:[ \t]*|error |warning )*"
)
SAID = compile_lazily(
    r"(?:[\"'`\u201c\u201d\u2018\u2019\u00ab\u00bb>(]|[:,.] |\b(?:with|says?|said|gets?|got|see|saw|shows?|prints?) )$"
)
RECORD = compile_lazily(r"\[\d+\]: |\d\d:\d\d:\d\d\.?\d* \S+ ")  # the header of a log line
ADVISED = compile_lazily(r"(?i)\b(?:if|should|unless|in case|wenn|falls)\b")  # by a manual, for a trouble that may come
CODE = compile_lazily(  # which prints the text or looks for it
    r"\b(?:echo|printf|e?grep|awk|sed|logger|assert\w*)\b.*[\"'`/]$|(?:\w\(|[=!]=?[ \t]*)[bfru]{0,2}[\"'`]$"
)
OF_ALL = ("pcs", "systemctl start")  # `pcs cluster start --all` puts the name of each node before what it printed
SMALL = 1 << 16  # bytes of a text that may be a guide
LONGEST = 2000  # bytes; no command prints longer lines
NEXT = "<next>"  # as a name: the word behind the command
LAST = "<last>"  # as a name: the last operand of the command
CLOSING = {
    '"': '"',
    "'": "'",
    "`": "`",
    "\u201c": "\u201d",
    "\u2018": "\u2019",
    "\u00ab": "\u00bb",
}  # of quotation marks
FIELDS = ("subject", "name", "state", "node", "action", "reason")
NODE = compile_lazily(r"\s*(?!(?i:error|warning|info|notice|sudo|stderr|stdout):)(?P<name>[A-Za-z\d][\w.-]*):[ \t]")


class Template(NamedTuple):
    """A pattern for a command's error message, with the fact about the cluster that it implies."""

    text: str
    fact: Mapping[str, str]
    tool: str
    command: tuple[str, ...]

    @property
    def literal(self) -> str:
        """The longest piece without a hole."""
        return _longest(self.text)


@cache
def _longest(text: str) -> str:
    plain = HOLE.sub(lambda hole: hole["text"] or "\0", text)
    return max(re.split("\0| {2,}", plain), key=len).strip()[1:]  # releases differ in the case of the first letter


class Answer(NamedTuple):
    """A fact read from a command's error message, with the tool that printed it and the host if it is named."""

    fact: Fact
    tool: str
    host: str


@cache
def _load_templates() -> list[Template]:
    data = packaged.table("pcmklog.parsers.status", "answers.toml")
    return [
        Template(text, entry.get("fact", {}), entry.get("tool", ""), tuple(entry.get("command", ())))
        for entry in (*data["answer"], *data["harmless"])
        for text in entry["texts"]
    ]


@cache
def _build_literal_finder() -> automata.BytesFinder:
    return automata.BytesFinder(list_literals())


@cache
def _expression(text: str) -> re.Pattern[str]:
    """The text as an expression; any run of blanks is as good as another."""
    parts, at, named = [], 0, set()
    for hole in HOLE.finditer(text):
        parts.append(_literal(text[at : hole.start()]))
        inner = _literal(hole["text"]) if hole["text"] else KINDS[hole["kind"]]
        name = hole["name"]
        parts.append(f"(?P<{name}>{inner})" if name != "_" and name not in named else f"(?:{inner})")
        named.add(name)
        at = hole.end()
    parts.append(_literal(text[at:]))
    whole = "".join(parts)
    if text[0].isalpha():
        whole = f"(?i:{text[0]}){whole[1:]}"
    return re.compile(f"{whole}$" if text.endswith("<reason>") else whole)


def _literal(text: str) -> str:
    return r"[ \t]+".join(re.escape(piece) for piece in re.split(" +", text))


def list_literals() -> list[bytes]:
    """Return the literal text of each known error message of a command, for a quick search."""
    return [one.literal.encode() for one in _load_templates()]


def has_command_error(text: bytes) -> bool:
    """Return whether a line of a text is a known error message of a cluster command."""
    known = _load_templates()
    here: dict[str, bool] = {}  # whether the name of a command is in the text
    for number, begin, _ in _build_literal_finder().find_all(text):
        commands = known[number].command
        for word in commands:
            if word not in here:
                here[word] = word.encode() in text
        if commands and not any(here[word] for word in commands):
            continue
        near = max(0, begin - LONGEST)
        start, end = text.rfind(b"\n", near, begin) + 1, text.find(b"\n", begin, begin + LONGEST)
        if near and not start:
            continue
        line = text[start : end if end >= 0 else begin + LONGEST].decode("utf-8", "replace").rstrip()
        if _read(known[number], line) is not None:
            return len(text) > SMALL or not has_only_examples(text.decode("utf-8", "replace"))
    return False


def read(number: int, line: str, command: str = "") -> Iterator[Answer]:
    """Yield the facts that a line states if it is a known error message of `command`, typed at the prompt above."""
    line = line[:LONGEST]
    told: set[tuple[str, str]] = set()  # the first text of the table that fits says most
    settled: set[str] = set()  # texts whose meaning the command has decided
    for which in sorted({which for which, _, _ in _build_literal_finder().find_all(line.encode("utf-8", "replace"))}):
        one = _load_templates()[which]
        if not one.fact or (one.command and not any(word in command for word in one.command)):
            continue
        if one.text not in settled and (found := _read(one, line)) is not None:
            settled.update([one.text] if one.command else ())
            fields = {**one.fact, **{key: value for key, value in found.groupdict().items() if value}}
            named = NODE.match(line[: found.start()]) if one.tool in OF_ALL else None
            host = fields.pop("host", "") or (named["name"] if named else "")
            host = "" if host == fields.get("name") else host  # what one node says of another
            fields["name"] = _resolve_name(fields.get("name", ""), one, command)
            subject, name, state, node, action, reason = (fields.get(key, "") for key in FIELDS)
            fact = Fact(number, subject, name, state, line.strip(), node, action, reason.rstrip(". "))
            if (subject, name) not in told:
                told.add((subject, name))
                yield Answer(fact, one.tool, host)


def _resolve_name(name: str, template: Template, command: str) -> str:
    """Return what a fact is about. DRBD reports some errors for a minor number, while the command has the resource."""
    if name == NEXT:
        return next((word for which in template.command if (word := _behind(which, command))), "")
    is_minor = template.tool == "drbdadm" and name.isdecimal()
    operands = [word for word in re.split("[|;&>]|2>", command)[0].split() if not word.startswith("-")]
    last = operands[-1] if operands else ""
    if name == LAST or (is_minor and "drbdadm" in operands and last != "all"):
        return last
    return f"minor {name}" if is_minor else name


def _behind(which: str, command: str) -> str:
    """The word that follows an option or a subcommand."""
    return next(iter(command.partition(which)[2].split()), "") if which in command else ""


def _closed(line: str, begin: int) -> int:
    """Where the quotation ends that begins here, or -1; an apostrophe ends none."""
    mark = CLOSING.get(line[begin - 1], "\n")
    return line.rfind(mark, begin) if mark == "'" else line.find(mark, begin)


def _read(one: Template, line: str) -> re.Match[str] | None:
    """The text in a line where it may stand."""
    for found in _expression(one.text).finditer(line):
        before = line[: found.start()]
        quoted = SAID.search(before) and not any(other.search(before) for other in (RECORD, ADVISED, CODE))
        if quoted and (end := _closed(line, found.start())) >= 0:
            return _expression(one.text).match(line, found.start(), end)
        if quoted or LEAD.fullmatch(before):
            return found
    return None

"""Split the text of a log line into program, process id, level and message."""

import re
from functools import lru_cache
from typing import NamedTuple

from pcmklog.common.decoding import decode_part
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers import Format, daemons, formats, lead
from pcmklog.parsers.named_fields import split_fields
from pcmklog.parsers.timestamps.finder import Timestamp

LEVELS = {
    **{name: name for name in (*lead.PRIORITIES, "trace")},
    **dict.fromkeys(("critical", "fatal", "panic", "f"), "crit"),
    **dict.fromkeys(("err", "erro", "severe", "e"), "error"),
    **dict.fromkeys(("warn", "w"), "warning"),
    **dict.fromkeys(("log", "i"), "info"),
    "note": "notice",
    "d": "debug",
}
# Names that count in the logs of services only.
SERVICE_LEVELS = LEVELS | {"c": "crit", "ftl": "crit", "eror": "error", "wrn": "warning", "dbg": "debug"}
SERVICE_LEVELS |= dict.fromkeys(("inf", "information"), "info")
SERVICE_LEVELS |= {f"log{number}": name for number, name in enumerate(lead.PRIORITIES)}  # stunnel
TRANSLATED_LEVELS = {  # postgres 15: src/backend/po
    "crit": "panik panico fatale fatalt паника важно паніка фатально"
    " 손상 치명적오류 灾难性错误 致命错误 嚴重錯誤 致命錯誤",
    "error": "fehler erreur errore fel ошибка помилка 오류 错误 錯誤",
    "warning": "warnung attention attenzione varning предупреждение попередження 경고 警告",
    "info": "logg сообщение записування 로그 日志 日誌",
}
SERVICE_LEVELS |= {name: level for level, names in TRANSLATED_LEVELS.items() for name in names.split()}
LEVEL_WORD = "|".join(name for name in LEVELS if len(name) > 1)
# A word is a level if it has brackets or a colon, or capitals: "Error reading x" has none.
LEVEL = (
    rf"(?:[\[<](?:\w*:)?(?P<enclosed>(?i:{LEVEL_WORD})) *[\]>]:?|(?P<labelled>(?i:{LEVEL_WORD}))[:>](?=\s)"
    rf"|(?:level=|LEVEL: )(?P<assigned>(?i:{LEVEL_WORD}))\b|(?P<capitals>{LEVEL_WORD.upper()})(?=\s))"
)
PID = r"\[(?:pid )?(\d{1,7})(?::tid \d+|-\d+)?\]:?|\((\d{1,7})\) ?:|(\d{1,7})#\d+:|#(\d{1,7})\]|\t(\d{1,7})\t"
LEVEL_AFTER_HEADER = compile_lazily(rf"\s*(?:\[\s*\d+\.\d+\]\s*)?(?:{LEVEL}(?:\s+\(\d+\) :)?)?")
# What stands between a timestamp and the level: anything in brackets, a number, user@database, key=value.
FIELD = r"(?:\[[^\]]{0,80}\]:?|[\d#:\]-]{1,20}|[A-Z]\d+[A-Z]\d+|[^\s@=]{0,64}[@=]\S{0,128})"
LEVEL_AFTER_TIMESTAMP = compile_lazily(rf"(?:{FIELD}\s+){{0,5}}?{LEVEL}|(?P<letter>[diwef]) (?=\w+ +\S+\(\d+\) :)")
SERVICE_WORD = "|".join(name for name in SERVICE_LEVELS if len(name) > 1)
# Further into a header, a level needs a clear mark: brackets, or capitals or a colon if no word stands right before it.
MARKED_LEVEL = compile_lazily(
    rf"[\[<(] ?(?P<enclosed>(?i:{SERVICE_WORD})) *[\]>)]|(?<![A-Za-z] )(?<![\w./-])"
    rf"(?:(?P<capitals>{SERVICE_WORD.upper()})(?=[\s\[:|,])"
    rf"|(?P<labelled>(?i:{SERVICE_WORD}))(?= *:\s|/[A-Z]\w*: ))"
    r"|(?:^|(?<= ))(?P<letter>[DIWEFC])(?= \[|   | [A-Z]{3,} +\[|, \[)"
)
PROSE = compile_lazily(r"""(?<!\S)[A-Za-z]+ [a-z]+(?!\S)|["']""")  # where a header has ended at the latest
MAX_HEADER = 120  # characters
LEADING_PID = compile_lazily(rf"\s*(?:{PID})")
ANY_PID = compile_lazily(rf"{PID}|^(\d{{1,7}}):[A-Z] ")
REDIS_NOTICE = compile_lazily(r"\d{1,7}:[A-Z] [\w :.]{12,30} \* ")  # redis 8.0: serverLogRaw
AFTER_TIMESTAMP = compile_lazily(r"(?::\d+\)| ?>)?[\]:,|]*\s*")
SEPARATOR = compile_lazily(r"\s*(?:-- :|[-*#.:|](?=\s))?\s*")
CUT_HEADER = compile_lazily(rb"(?:\S+ +){0,4}(?P<prog>[A-Za-z][\w.()-]*)\[(?P<pid>\d+)\]:(?= )")
# A child of Pacemaker that cannot execute its agent has closed its files; its line for the detail log goes to syslog.
STRAY_HEADER = compile_lazily(
    rb"(?P<prog>pacemaker-\w+) *\[(?P<pid>\d+)\] \((?P<func>[^)]*)\) *#011(?P<sev>crit|error|warning|notice|info):"
)
FUNCTION = compile_lazily(r"\s*(?:\w+: *\t|[a-z]\w*_\w+: )")  # of Pacemaker 1.1; later it is part of the header
DETAIL = " | "  # Pacemaker's detail log has more behind it than syslog has


class Record(NamedTuple):
    """The fields of a `LogLine` that come from its text."""

    program: str
    pid: int | None
    level: str
    message: str
    detail: str = ""
    continues: bool = False

    def continue_with(self, text: str) -> Record:
        """Return the record of a line below this one that has no header."""
        return Record(self.program, self.pid, self.level, text.strip(), continues=True)


def split_known_header(line: bytes, likely: str | None = None) -> Record | None:
    """Return the record of a line in one of the formats of cluster and system logs; the `likely` one is tried first."""
    if b"#011" in line and (stray := STRAY_HEADER.search(line, 0, 2 * MAX_HEADER)):
        return split_message(line, stray, "")
    for form in _order_formats(likely):
        if header := form.HEADER.match(line):
            return split_message(line, header, getattr(form, "PROG", ""))
    return None


@lru_cache(maxsize=64)
def _order_formats(first: str | None) -> list[Format]:
    return sorted(formats(), key=lambda form: first != form.NAME)


def match_header(line: bytes) -> re.Match[bytes] | None:
    """Return the header of a line in one of the formats of cluster and system logs."""
    return next(filter(None, (form.HEADER.match(line) for form in formats())), None)


def find_host(line: bytes) -> str:
    """Return the host that the header of a line names; empty if it has none."""
    header = match_header(line)
    return (header.groupdict().get("host") or b"").decode(errors="replace") if header else ""


def split_cut_header(line: bytes) -> Record | None:
    """Return the record of a line whose start was lost when it was copied, if it still has `program[pid]:`."""
    header = CUT_HEADER.match(line)
    return split_message(line, header, "") if header else None


def split_message(line: bytes, header: re.Match[bytes], default_program: str) -> Record:
    """Return the record of a line whose header was matched."""
    groups = header.groupdict()
    program = (groups.get("prog") or b"").decode(errors="replace") or default_program
    pid = groups.get("pid") or groups.get("pid2") or b""
    level = lead.LEVELS.get(groups.get("sev") or b"", "")
    message, detail = decode_part(line[header.end() :]), ""
    if stated := LEVEL_AFTER_HEADER.match(message):
        level, message = _name_level(stated) or level, message[stated.end() :]
    if not level and (prefix := lead.LEAD.match(line, header.end())) and prefix["subsys"]:
        # The Pacemaker plugin states its level after Corosync's subsystem: `[pcmk  ] ERROR: ...`.
        level = lead.LEVELS.get(prefix["sev"] or b"", "")
    if _is_pacemaker(program):
        if not groups.get("func") and (function := FUNCTION.match(message)):
            message = message[function.end() :]
        if DETAIL in message and not message.rstrip().endswith("]"):  # else it is inside of an agent's output
            message, _, detail = message.rpartition(DETAIL)
    return Record(
        program, int(pid) if pid.isdigit() and len(pid) < 10 else None, level, message.strip(), detail.strip()
    )


def split_after_timestamp(line: str, stamp: Timestamp, program: str) -> Record:
    """Return the record of a line in any format, of which only the timestamp is known."""
    if fields := split_fields(line):
        return Record(program, fields.pid, SERVICE_LEVELS.get(fields.level.lower(), ""), fields.message)
    position = _skip(AFTER_TIMESTAMP, line, stamp.end)
    level = LEVEL_AFTER_TIMESTAMP.match(line, position)
    position = _skip(LEADING_PID, line, level.end() if level else position)
    pid = ANY_PID.search(line, 0, position)
    message = line[_skip(SEPARATOR, line, position) :].strip()
    level = level or _find_marked_level(line[: stamp.start]) or _find_marked_level(message)
    name = "notice" if REDIS_NOTICE.match(line) else _name_level(level)
    return Record(program, int(pid[pid.lastindex or 0]) if pid else None, name, message)


def _find_marked_level(text: str) -> re.Match[str] | None:
    """Return the first level among fields that are not known; they stay in the message."""
    prose = PROSE.search(text, 0, MAX_HEADER)
    found = MARKED_LEVEL.search(text, 0, prose.end() if prose else MAX_HEADER)
    return None if found and prose and found.start() > prose.start() else found


def _skip(pattern: re.Pattern[str], line: str, position: int) -> int:
    found = pattern.match(line, position)
    return found.end() if found else position


def _name_level(found: re.Match[str] | None) -> str:
    return SERVICE_LEVELS.get(found[found.lastgroup].lower(), "") if found and found.lastgroup else ""


@lru_cache(maxsize=256)
def _is_pacemaker(program: str) -> bool:
    return bool(daemons.get_role(program)) and daemons.get_family(program) == "pacemaker"

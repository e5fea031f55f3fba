"""Detect which column of an export holds the message, time, host and program, and format rows as log lines.

Columns are found by what is in them; their names decide between several that fit.
"""

import re
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from datetime import UTC, datetime, timedelta, timezone, tzinfo
from functools import lru_cache
from typing import NamedTuple
from zoneinfo import ZoneInfo

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers import daemons
from pcmklog.parsers.lead import join_lines
from pcmklog.parsers.records import LEVELS, NOBODY, SUBSYSTEM, UNDATED, Finder, format_priority, format_record
from pcmklog.parsers.sampling import HINT, find_cluster_record
from pcmklog.parsers.timestamps.spellings import PART_OF_TIME
from pcmklog.parsers.timestamps.stamps import ZONES
from pcmklog.parsers.timestamps.times import DAY_FIRST, Time, choose_order, parse_column_time, parse_time

Row = Mapping[str, bytes]
SAMPLED_ROWS = 100  # rows
CACHED_CELLS = 4096  # hosts, programs and levels repeat
WORDS = compile_lazily(rb"\S+\s+\S+\s+\S")
HOST = compile_lazily(rb"[A-Za-z0-9][\w.-]{0,252}")
# `alpha1` or `192.0.2.1`: where no name tells what a column is.
NAMED_HOST = compile_lazily(rb"[A-Za-z][\w.-]*\d[\w.-]*|\d+\.\d+\.\d+\.\d+")
SERIAL = compile_lazily(rb"[345]\d{4}[.,]\d{4,}")  # 45983.2916
SPREADSHEET = datetime(1899, 12, 30, tzinfo=UTC)
ADDRESS = compile_lazily(rb"\d+(?:\.\d+)*|[0-9a-f:]+:[0-9a-f:]*")
PROGRAM = compile_lazily(rb"(?P<prog>[A-Za-z_][\w./-]*(?:\([^)\s]+\))?)(?:\[(?P<pid>\d+)\])?:?")
PID_BEHIND = compile_lazily(rb"\[(?P<pid>\d+)\]:(?=[ \t])")  # cluster-glue's, which is no part of the program
UNIT = b".service"
AGENT = compile_lazily(rb"[A-Za-z][\w.-]*\((?!pam_)[\w.:-]+\)")
REMARK = compile_lazily(rb"[ \t]*\([^()]*\)$")  # of a person, behind the name of a node

# What columns are called in Splunk, Graylog, Elastic, Loki, CloudWatch, Azure, journald and rsyslog, the best first.
NAMES = {
    "message": r"_raw|event\.original|message|msg|syslogmessage|log|line|text|body|content|textpayload|event|value",
    "time": r"@timestamp|timestamp|_time|__realtime_timestamp|_source_realtime_timestamp|eventtime|timegenerated|time"
    r"|datetime|date|ts|timereported|tsns|zeit|uhrzeit|heure|hora|ora|время|时间|時間|時刻|日時",
    "host": r"host\.name|host\.hostname|hostname|fromhost|_hostname|syslog_hostname|host|computer|logsource|node"
    r"|nodename|node_name|agent\.hostname|source|instance|server|machine|vm"
    r"|rechner(?:name)?|knoten(?:name)?|serveur|h[ôo]te|noeud|nœud|servidor|equipo"
    r"|nodo|nó|узел|хост|сервер|主机名?|节点|節點|ホスト名?|サーバー|ノード",
    "program": r"syslog_identifier|process\.name|program|programname|syslog_program|processname|appname|app_name"
    r"|app-name|application_name|process|tag|syslogtag|ident|identifier|unit|_comm|container_name|service\.name|facility",
    "pid": r"process\.pid|syslog_pid|_pid|pid|procid|process_id|processid|proc_id",
    "level": r"log\.level|log\.syslog\.severity\.name|level|severity|severitylevel|severitytext|priority"
    r"|loglevel|syslog_severity",
}
ARRIVAL = compile_lazily(r"index|ingest|receiv|arriv|created|process", re.IGNORECASE)
MAX_NAME_CHARS = 200
OFFSET = r"(?P<sign>[+-])(?P<hours>\d\d?)(?::?(?P<minutes>[0-5]\d))?"
ABBREVIATION = "|".join(name.decode() for name in ZONES)
NAME_REMARK = compile_lazily(
    rf"\s*[\[(](?P<bracketed>.*)[\])]$"
    rf"|(?:[ _]|(?<=[a-z])(?=UTC|Utc))(?P<bare>(?i:UTC|GMT)(?: ?[+-][\d:]+)?|{ABBREVIATION}|[+-][\d:]+|\w+/[\w/-]+)$"
)
# The type of a field in Elastic, and in Azure's custom logs.
TYPE = compile_lazily(r"(?:\.keyword|\.raw|_[stdgb]|_CF)$")
FIXED_ZONE = compile_lazily(rf"(?P<name>{ABBREVIATION})? ?(?:{OFFSET})?")
AREAS = ("", "Europe/", "America/", "Asia/", "Australia/", "Africa/", "Pacific/")
AMERICAN_ZONE = compile_lazily(r"\b(Pacific|Mountain|Central|Eastern) (?:Standard )?Time\b(?! \((?!US))")


class Columns(NamedTuple):
    """The names of an export's columns by role, empty if missing; `day` is a date apart from the time.

    `order` is that of the numbers of its dates, and `zoned` the column whose name has the zone of its times.
    """

    message: str
    time: str = ""
    day: str = ""
    host: str = ""
    program: str = ""
    pid: str = ""
    level: str = ""
    order: str = DAY_FIRST
    zoned: str = ""

    def read(self) -> dict[str, str]:
        """The names of the columns that there are, by what they hold."""
        return {role: name for role, name in self._asdict().items() if name and role not in ("order", "zoned")}


def detect_columns(rows: Sequence[Row], when: float | None = None, *, alone: bool = False) -> Columns | None:
    """Detect the role of each column; return None if none has cluster messages, or nothing stands beside them.

    `when` is when the file was written, in seconds since 1970.  With `alone` messages need nothing beside them.
    """
    rows = rows[:: max(1, len(rows) // SAMPLED_ROWS)]
    names = list(dict.fromkeys(name for row in rows for name in row))
    cells = {name: [row.get(name, b"").strip() for row in rows] for name in names}
    finder = Finder()
    message = max(names, key=lambda name: _score_messages(name, cells[name], finder), default="")
    if not message or not any(HINT.search(cell) or AGENT.fullmatch(cell) for name in names for cell in cells[name]):
        return None
    if _score_messages(message, cells[message], finder) < 1:
        return None
    rest = {name: cells[name] for name in names if name != message}
    program = _choose_column(rest, "program", _score_programs)
    rest.pop(program, None)
    time = _choose_column(rest, "time", _score_times)
    day = "" if time else _choose_column(rest, "time", _score_days)
    clock = time or _choose_column(rest, "time", _score_clocks)
    if not (time or day or score_name("time", clock)):  # it may be how long something took
        clock = ""
    for name in (time, day, clock):
        rest.pop(name, None)
    said = b"\n".join(cells[message])
    host = _choose_column(rest, "host", lambda name, cells: _score_hosts(name, cells, said))
    rest.pop(host, None)
    numbers = [name for name in rest if _nearly_all(rest[name], bytes.isdigit)]
    pid = next((name for name in numbers if score_name("pid", name) or name == _name_next_column(program)), "")
    level = next((name for name in rest if score_name("level", name) and _nearly_all(rest[name], _is_level)), "")
    order, zoned = choose_order(parse_times(rows, clock, day), when), next(filter(_read_zone, (clock, day)), "")
    found = Columns(message, clock, day, host, program, pid, level, order, zoned)
    enough = alone or len(found.read()) > 1
    undated = found._replace(time="", day="")  # a time without a date is no header yet
    return found if enough and any(_is_cluster_line(format_row(row, undated, finder), finder) for row in rows) else None


def select_cluster_rows(rows: Sequence[Row]) -> Sequence[Row]:
    """Return a sample of rows that begins with the first record of a cluster daemon."""
    texts = (b"\t%s\t" % b"\t".join(row.values()) for row in rows)
    first = next((number for number, text in enumerate(texts) if find_cluster_record(text) is not None), len(rows))
    return rows[first : first + SAMPLED_ROWS]


def parse_times(rows: Sequence[Row], time: str, day: str) -> list[Time]:
    """Parse the times in one column, or in a date column and a time column."""
    cells = (row.get(day, b"").strip() + b" " * bool(day) + row.get(time, b"").strip() for row in rows)
    return [found for cell in cells if (found := parse_time(_convert_serial_date(cell)))]


def _convert_serial_date(cell: bytes) -> bytes:
    """Convert a spreadsheet's day number to a timestamp; leave any other cell as it is."""
    if not SERIAL.fullmatch(cell):
        return cell
    moment = SPREADSHEET + timedelta(seconds=round(float(cell.replace(b",", b".")) * 86400))
    return moment.strftime("%Y-%m-%d %H:%M:%S").encode()


def _is_cluster_line(text: bytes, finder: Finder) -> bool:
    """Return whether a cluster daemon wrote the line."""
    header = finder.exact(text)
    program = header.groupdict().get("prog") if header else None
    return program is not None and _get_family(program) not in ("", "system")


def _get_family(program: bytes) -> str:
    """Return the suite of a program; a resource agent logs with its resource, `SAPHana(hana)`."""
    agent = AGENT.fullmatch(program)
    return "agents" if agent else daemons.get_family(program.decode("utf-8", "replace"))


def _name_next_column(name: str) -> str:
    """Return the name of the next column, if columns are numbered."""
    return str(int(name) + 1) if name.isdigit() else ""


def format_row(row: Row, columns: Columns, finder: Finder) -> bytes:
    """Format a row as a log line; empty without a message. A header in the message overrides the columns."""
    message = join_lines(row.get(columns.message, b""))
    if not message:
        return b""
    time = _parse_row_time(row, columns)
    host = finder.host = _normalize_host(row.get(columns.host, b"")) or NOBODY
    if not PART_OF_TIME.search(message):
        header = finder.match_undated(message)
    elif (found := finder.find(message)) and (own := parse_column_time(found.text)):
        return _add_year(found.text, own, time, finder)
    else:
        header = UNDATED.match(message, found.start) if found else None
    # Without a date the day is that of the file: `respelled.py` reads such lines.
    when = b"" if time is None else time.text() if time.month else time.clock
    if header:
        pid = header["pid"] or header["pid2"] or b""
        return format_record(when, header["host"] or host, header["prog"], pid, message[header.end() :])
    message = message.lstrip()
    name, pid = _parse_program(row.get(columns.program, b""))
    pid = row.get(columns.pid, b"").strip() or pid
    if message[:1] == b"[":
        name = name if name is not None else b"corosync" if SUBSYSTEM.match(message) else None
        if behind := PID_BEHIND.match(message):
            pid, message = pid or behind["pid"], message[behind.end() :]
    priority = format_priority(_parse_level(row.get(columns.level, b""))) if time and time.month else b""
    return priority + format_record(when, host, b"-" if name is None else name, pid, b" " + message)


@lru_cache(CACHED_CELLS)
def _parse_program(cell: bytes) -> tuple[bytes | None, bytes]:
    """Return the name of a program, if the cell has one, and the number of its process."""
    program = PROGRAM.match(cell.strip().removesuffix(UNIT))
    return (program["prog"].rsplit(b"/", 1)[-1], program["pid"] or b"") if program else (None, b"")


def _add_year(text: bytes, own: Time, time: Time | None, finder: Finder) -> bytes:
    """Add the year of the time column to a line that has none."""
    if own.year or not time or not time.year:
        return text
    year = time.year + (time.month - own.month > 6) - (own.month - time.month > 6)
    dated = Time(year, *own[1:]).text() + text[own.end :]
    return dated if finder.exact(dated) else text


def _parse_row_time(row: Row, columns: Columns) -> Time | None:
    cell = _convert_serial_date(row.get(columns.time, b"").strip())
    time = parse_column_time(row.get(columns.day, b"").strip() + b" " + cell if columns.day else cell, columns.order)
    if columns.zoned and time and not time.zone:
        return time._replace(zone=_format_offset(columns.zoned, time.year, time.month, time.day, time.hour))
    return time


def _choose_column(
    cells: Mapping[str, Sequence[bytes]], role: str, score: Callable[[str, Sequence[bytes]], float]
) -> str:
    """Return the column that fits a role best, by content and then by name; empty if none does."""
    scores = {
        name: score(name, column) + score_name(role, name) for name, column in cells.items() if score(name, column)
    }
    return max(scores, key=lambda name: scores[name], default="")


def _nearly_all(cells: Sequence[bytes], fits: Callable[[bytes], object]) -> bool:
    """Return whether nine in ten non-empty cells pass a test."""
    filled = [cell for cell in cells if cell]
    return bool(filled) and sum(bool(fits(cell)) for cell in filled) * 10 >= len(filled) * 9


def _score_messages(name: str, cells: Sequence[bytes], finder: Finder) -> float:
    """Score a column by its share of log records and sentences."""
    sentences = sum(WORDS.search(cell) is not None and not _is_time(cell) for cell in cells)
    if sentences * 2 <= len(cells):
        return 0
    headers = sum(2 if parse_time(found.text) else 1 for cell in cells if (found := finder.find(cell)))
    return 2 * (headers + sentences) / len(cells) + score_name("message", name)


def _is_time(cell: bytes) -> bool:
    cell = _convert_serial_date(cell)
    time = parse_time(cell)
    return time is not None and time.month > 0 and time.end >= len(cell) - 6


def _score_times(_name: str, cells: Sequence[bytes]) -> float:
    return 1.0 if _nearly_all(cells, _is_time) else 0.0


def _score_days(_name: str, cells: Sequence[bytes]) -> float:
    return 1.0 if _nearly_all(cells, lambda cell: _is_time(cell + b" 00:00:00")) else 0.0


def _score_clocks(_name: str, cells: Sequence[bytes]) -> float:
    return 1.0 if _nearly_all(cells, lambda cell: (time := parse_time(cell)) and not time.month) else 0.0


def _score_programs(name: str, cells: Sequence[bytes]) -> float:
    """Score a column by its share of names of cluster daemons."""
    filled = [found for cell in cells if cell and (found := PROGRAM.fullmatch(cell.removesuffix(UNIT)))]
    families = [_get_family(found["prog"].rsplit(b"/", 1)[-1]) for found in filled]
    known = sum(family not in ("", "system") for family in families)
    if not filled or len(filled) * 10 < sum(map(bool, cells)) * 9:
        return 0.0
    return 1.0 if known * 2 >= len(filled) else 0.5 if known and score_name("program", name) else 0.0


def _score_hosts(name: str, cells: Sequence[bytes], said: bytes) -> float:
    """Score a column of single words by its name, and by whether the messages mention them."""
    cells = [REMARK.sub(b"", cell) for cell in cells]
    if not _nearly_all(cells, HOST.fullmatch) or _nearly_all(cells, _is_level) or _nearly_all(cells, bytes.isdigit):
        return 0.0
    names = (cell.decode("utf-8", "replace") for cell in cells)
    if any(
        daemons.get_family(one) and daemons.get_role(one) != "script" for one in names
    ):  # hosts are called `mysql` too
        return 0.0
    unnamed = name.isdigit() and _nearly_all(cells, NAMED_HOST.fullmatch)
    spoken_of = unnamed or any(
        re.search(rb"(?<![\w.-])" + re.escape(cell) + rb"(?![\w.-])", said) for cell in set(cells) if cell
    )
    called = score_name("host", name) > 0
    return (0.3 if _nearly_all(cells, ADDRESS.fullmatch) else 0.6) * (called + spoken_of)


def _is_level(cell: bytes) -> bool:
    return _parse_level(cell) is not None


@lru_cache(CACHED_CELLS)
def _parse_level(cell: bytes) -> int | None:
    word = cell.strip().lower()
    if len(word) == 1 and word in b"01234567":
        return int(word)
    return LEVELS.get({b"critical": b"crit", b"emergency": b"emerg", b"informational": b"info"}.get(word, word))


@lru_cache(CACHED_CELLS)
def _normalize_host(cell: bytes) -> bytes:
    """Return a host name as one word."""
    return re.sub(rb"[\s:\[\]]+", b"_", REMARK.sub(b"", cell.strip()))


# What the name of a column says: its role, and the zone of its times.
#
# EventTime [UTC]    time_utc    Time (GMT+05:30)    Zeit (Europe/Berlin)    Host Name    message.keyword    Computer_s


@lru_cache(1024)
def score_name(role: str, name: str) -> float:
    """Score how well the name of a column fits a role, below 1; of two times, one with a zone is better."""
    plain = TYPE.sub("", _split_remark(name)[0]).lower()
    words = plain.lstrip("@").split()
    spellings = {name.lower(), plain, "".join(words), "_".join(words)}
    for place, known in enumerate(names := NAMES[role].split("|")):
        if any(re.search(rf"(?:^|[._]){known}$", spelling) for spelling in spellings):
            bonus = 0.01 * bool(_read_zone(name)) - 0.5 * bool(ARRIVAL.search(name)) if role == "time" else 0.0
            return 0.9 - 0.8 * place / len(names) + bonus
    return 0.0


@lru_cache(1024)
def _read_zone(name: str) -> tzinfo | None:
    """Return the zone in the name of a column; None if it has none, or an unknown one."""
    remark = get_remark(name)
    fixed = FIXED_ZONE.fullmatch(remark.upper())
    if remark and fixed:
        east = timedelta(hours=int(fixed["hours"] or 0), minutes=int(fixed["minutes"] or 0))
        east = timedelta(hours=ZONES[(fixed["name"] or "Z").encode()]) + (-east if fixed["sign"] == "-" else east)
        return timezone(east) if abs(east) <= timedelta(hours=14) else None
    if american := AMERICAN_ZONE.search(remark):
        return _load_zone(f"US/{american[1]}")
    # The offset before a list of cities is that of their winter.
    places = re.sub(r"^\(.*?\)", "", remark).split(",")
    keys = (area + place.strip().replace(" ", "_") for place in places for area in AREAS)
    return next(filter(None, map(_load_zone, keys)), None) if remark else None


@lru_cache(4096)
def _format_offset(name: str, year: int, month: int, day: int, hour: int) -> bytes:
    """Return the offset that the zone of a column has at that hour, such as `+01:00`; empty if it is not known."""
    try:
        return datetime(year, month, day, hour, tzinfo=_read_zone(name)).isoformat()[19:25].encode()
    except ValueError:
        return b""


def get_remark(name: str) -> str:
    """Return what is added to the name of a column: the words in brackets, or a zone."""
    return _split_remark(name)[1]


def _split_remark(name: str) -> tuple[str, str]:
    name = name.strip()[:MAX_NAME_CHARS]
    found = NAME_REMARK.search(name)
    return (name[: found.start()], (found["bracketed"] or found["bare"] or "").strip()) if found else (name, "")


def _load_zone(key: str) -> ZoneInfo | None:
    """Return a zone of the tz database; `localtime` and the like would be that of this machine."""
    if re.fullmatch(r"[A-Z][\w+-]*(?:/[A-Z][\w+-]*){1,2}", key, re.ASCII):
        with suppress(KeyError, ValueError, OSError):
            return ZoneInfo(key)
    return None

"""What the name of a column says: its role, and the zone of its times.

EventTime [UTC]    time_utc    Time (GMT+05:30)    Zeit (Europe/Berlin)    Host Name    message.keyword    Computer_s
"""

import re
from contextlib import suppress
from datetime import datetime, timedelta, timezone, tzinfo
from functools import lru_cache
from zoneinfo import ZoneInfo

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.timestamps.stamps import ZONES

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
REMARK = compile_lazily(
    rf"\s*[\[(](?P<bracketed>.*)[\])]$"
    rf"|(?:[ _]|(?<=[a-z])(?=UTC|Utc))(?P<bare>(?i:UTC|GMT)(?: ?[+-][\d:]+)?|{ABBREVIATION}|[+-][\d:]+|\w+/[\w/-]+)$"
)
# The type of a field in Elastic, and in Azure's custom logs.
TYPE = compile_lazily(r"(?:\.keyword|\.raw|_[stdgb]|_CF)$")
FIXED_ZONE = compile_lazily(rf"(?P<name>{ABBREVIATION})? ?(?:{OFFSET})?")
AREAS = ("", "Europe/", "America/", "Asia/", "Australia/", "Africa/", "Pacific/")
AMERICAN_ZONE = compile_lazily(r"\b(Pacific|Mountain|Central|Eastern) (?:Standard )?Time\b(?! \((?!US))")


@lru_cache(1024)
def score_name(role: str, name: str) -> float:
    """Score how well the name of a column fits a role, below 1; of two times, one with a zone is better."""
    plain = TYPE.sub("", _split_remark(name)[0]).lower()
    words = plain.lstrip("@").split()
    spellings = {name.lower(), plain, "".join(words), "_".join(words)}
    for place, known in enumerate(names := NAMES[role].split("|")):
        if any(re.search(rf"(?:^|[._]){known}$", spelling) for spelling in spellings):
            bonus = 0.01 * bool(read_zone(name)) - 0.5 * bool(ARRIVAL.search(name)) if role == "time" else 0.0
            return 0.9 - 0.8 * place / len(names) + bonus
    return 0.0


@lru_cache(1024)
def read_zone(name: str) -> tzinfo | None:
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
def format_offset(name: str, year: int, month: int, day: int, hour: int) -> bytes:
    """Return the offset that the zone of a column has at that hour, such as `+01:00`; empty if it is not known."""
    try:
        return datetime(year, month, day, hour, tzinfo=read_zone(name)).isoformat()[19:25].encode()
    except ValueError:
        return b""


def get_remark(name: str) -> str:
    """Return what is added to the name of a column: the words in brackets, or a zone."""
    return _split_remark(name)[1]


def _split_remark(name: str) -> tuple[str, str]:
    name = name.strip()[:MAX_NAME_CHARS]
    found = REMARK.search(name)
    return (name[: found.start()], (found["bracketed"] or found["bare"] or "").strip()) if found else (name, "")


def _load_zone(key: str) -> ZoneInfo | None:
    """Return a zone of the tz database; `localtime` and the like would be that of this machine."""
    if re.fullmatch(r"[A-Z][\w+-]*(?:/[A-Z][\w+-]*){1,2}", key, re.ASCII):
        with suppress(KeyError, ValueError, OSError):
            return ZoneInfo(key)
    return None

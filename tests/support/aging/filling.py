"""Puts routine into the logs of a bundle, each in its own format, and rotates them."""

import re
from bisect import bisect_left
from collections import Counter
from functools import cache
from heapq import merge
from math import inf
from operator import itemgetter
from time import gmtime, strftime
from typing import NamedTuple

from tests.properties.stamps import MONTHS
from tests.support.aging.logs import SYSLOG_TAG, match_stamp, parse_line
from tests.support.aging.routine import Added
from tests.support.aging.stamps import AGE_S, DAY_S, FORMS, has_padded_days, read_face, read_offset

ALL = frozenset({"auth", "cron", "mail", "kern", "daemon"})
OWN_FILES = {
    "auth.log": "auth",
    "secure": "auth",
    "cron": "cron",
    "cron.log": "cron",
    "maillog": "mail",
    "mail.log": "mail",
    "kern.log": "kern",
    "daemon.log": "daemon",
    "dpkg.log": "dpkg",
}
SECTION = re.compile(r"(?m)^(?=#==\[ )")
"""supportconfig has several logs in one file."""
EXCERPT = re.compile(r"status|analysis|events|description|journal_|_-u_|--unit|--priority|warn$")
UPTIME = re.compile(r"kernel: \[ *(\d+\.\d+)\]")
IDLE = re.compile(r"(?P<header>.* (?:pacemaker-controld) +\[\d+\]) \(do_state_transition\).* -> (?P<state>S_\w+)")
RECHECK = " (crm_timer_popped) \tinfo: Cluster Recheck Timer just popped | input=I_PE_CALC time=900000ms"
WEEK_S = 7 * DAY_S
FIRST_SUNDAY_S = 3 * DAY_S


class Row(NamedTuple):
    at: float
    text: str
    is_added: bool = False


def fill_log(name, text, siblings, clock, routine, spans):
    """Return the rows of a shifted text with the routine that belongs into it.

    `clock` is the text's offset and the cut; `routine` has the lines of each host, and `spans` the times when it ran.
    """
    offset, cut = clock
    rows = []
    for section in filter(None, SECTION.split(text)):
        title = section.split("\n", 2)[1].split(" - ")[0] if section.startswith("#==[") else name
        own = _read_rows(section, cut, offset)
        parsed = [(row.text, parse_line(row.text, cut, offset)) for row in own]
        lines = [(row, line) for row, line in parsed if line and line.host in routine]
        base = title.rpartition("/")[2].removesuffix(".extract.txt")
        if base == "dpkg.log":
            added = _list_packages(name, offset, routine, spans)
        elif "pacemaker.log" in base:
            added = _list_rechecks(lines, cut, offset, spans)
        elif lines and not EXCERPT.search(base):
            own = _age_uptimes(own, cut)
            added = _list_syslog(base, lines, siblings, (offset, cut, has_padded_days(title, section)), routine, spans)
        else:
            added = []
        rows += merge(own, added, key=itemgetter(0))
    return rows


def _read_rows(text, cut, offset):
    """A row without a stamp has the time of the row before it, except for the mark of a boot."""
    rows, at = [], -inf
    for row in text.removesuffix("\n").split("\n"):
        if stamp := match_stamp(row):
            at = max(at, read_face(stamp, cut) - read_offset(stamp, offset))
            if rows and rows[-1].text.startswith(("-- Boot", "-- Reboot")):
                rows[-1] = rows[-1]._replace(at=at)
        rows.append(Row(at, row))
    return rows


def _age_uptimes(rows, cut):
    """The kernel of a node that ran through the cut has been up three weeks longer."""

    def age(row):
        found = UPTIME.search(row.text)
        if not found or row.at < cut or row.at - float(found[1]) >= cut:
            return row
        return row._replace(text=row.text.replace(found[0], f"kernel: [{float(found[1]) + AGE_S:.6f}]"))

    return list(map(age, rows))


def _choose_facilities(base, lines, siblings):
    if base in OWN_FILES:
        return {OWN_FILES[base]}
    programs = {line.program for _, line in lines if SYSLOG_TAG.match(line.message)}
    if base == "messages" and "syslog" in siblings:
        return {"kern"}
    if not re.search("syslog|messages|journal", base) and not ({"systemd", "kernel"} & programs and len(programs) > 4):
        return set()
    if "journal" in base:
        return ALL if programs & {"systemd-journald", "kernel", "sshd", "sudo", "CRON"} else set()
    elsewhere = {OWN_FILES[name] for name in ("cron", "maillog") if name in siblings}
    return ALL - elsewhere - (set() if programs & {"sshd", "sudo", "systemd-logind"} else {"auth"})


def _select(lines, facilities, spans):
    for first, last in spans:
        within = lines[bisect_left(lines, (first,)) : bisect_left(lines, (last,))]
        yield from (line for line in within if line.facility in facilities)


def _list_syslog(base, lines, siblings, clock, routine, spans):
    offset, cut, is_padded = clock
    host, count = Counter(line.host for _, line in lines).most_common(1)[0]
    if count < 0.8 * len(lines):
        return []
    times = [line.at for _, line in lines]
    # The journal of one boot gets the routine of that boot.
    own_spans = [
        (first, last)
        for first, last in spans[host]
        if "journal" not in base or any(first - 5 <= at <= last for at in times)
    ]
    sample = next(row for row, line in reversed(lines) if line.host == host)
    stamp = match_stamp(sample)
    write_stamp = _make_stamper(stamp, read_offset(stamp, offset), is_padded=is_padded)
    hostname = sample[stamp.end() :].split()[0]
    boots = [line.at - float(found[1]) for _, line in lines if (found := UPTIME.match(line.message)) and line.at < cut]
    rows = []
    for at, facility, message in _select(routine[host], _choose_facilities(base, lines, siblings), own_spans):
        has_uptime = facility == "kern" and boots and at < cut
        text = message.replace(":", f": [{at - boots[-1]:12.6f}]", 1) if has_uptime else message
        rows.append(Row(at, f"{write_stamp(at)} {hostname} {text}", is_added=True))
    return rows


def _make_stamper(sample, offset, *, is_padded):
    """Return a function that writes a time like the sample."""
    part = sample["part"] or ""
    is_iso = sample.re is FORMS[0]
    tail = sample.string[sample.end("part" if part else "second") : sample.end()]

    @cache
    def write_date(day):
        date = gmtime(day * DAY_S)
        if is_iso:
            return strftime("%Y-%m-%d", date) + sample.string[sample.end("day") : sample.start("hour")]
        return f"{MONTHS[date.tm_mon - 1]} {date.tm_mday:{'02' if is_padded else '2'}} "

    def write_stamp(at):
        day, second = divmod(int(at) + offset, DAY_S)
        fraction = part and f"{part[0]}{int(at % 1 * 1e6):06}000"[: len(part)]
        return f"{write_date(day)}{second // 3600:02}:{second // 60 % 60:02}:{second % 60:02}{fraction}{tail}"

    return write_stamp


def _list_packages(name, offset, routine, spans):
    hosts = [host for host in routine if re.search(rf"(?:^|[/-]){re.escape(host)}[/.-]", name)]
    lines = _select(routine[hosts[0]], {"dpkg"}, spans[hosts[0]]) if hosts else ()
    return [
        Row(at, strftime("%Y-%m-%d %H:%M:%S", gmtime(at + offset)) + message.removeprefix("dpkg:"), is_added=True)
        for at, _, message in lines
    ]


def _list_rechecks(lines, cut, offset, spans):
    """The timer of the DC, in the words of Pacemaker 2 and later."""
    states = [(found, line) for row, line in lines if line.at < cut and (found := IDLE.match(row))]
    if not states or states[-1][0]["state"] != "S_IDLE":
        return []
    found, line = states[-1]
    stamp = match_stamp(found.string)
    write_stamp = _make_stamper(stamp, read_offset(stamp, offset), is_padded=True)
    message = found["header"][stamp.end() :] + RECHECK
    timers = [Added(line.at + since, "", message) for since in range(900, int(cut - line.at), 900)]
    return [Row(at, write_stamp(at) + text, is_added=True) for at, _, text in _select(timers, {""}, spans[line.host])]


def rotate_log(name, rows, offset, cut, *, is_dated):
    """Return the rows by the names of their files, after a rotation early on each Sunday before the cut."""
    last = (cut + offset - FIRST_SUNDAY_S) // WEEK_S * WEEK_S + FIRST_SUNDAY_S - offset
    parts, end = {}, len(rows)
    for number in range(4):
        sunday = last - number * WEEK_S
        start = bisect_left(rows, (sunday,)) if number < 3 else 0
        suffix = strftime("-%Y%m%d", gmtime(sunday + WEEK_S + offset)) if is_dated else f".{number}"
        if start < end or not number:
            parts[name + (suffix if number else "") + (".gz" if number > 1 else "")] = rows[start:end]
        end = start
    return parts

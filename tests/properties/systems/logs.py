"""Rewrite the logs of one Debian node in the wording, the format and the file names of another system."""

import re
import tomllib
from collections import defaultdict
from datetime import datetime
from functools import cache
from pathlib import Path
from typing import NamedTuple

from tests.properties.weakenings import FRACTION

TABLES = tomllib.loads(Path(__file__).with_name("systems.toml").read_text("utf-8"))
SYSTEMD = tomllib.loads(Path(__file__).with_name("systemd.toml").read_text("utf-8"))
SYSTEMS = TABLES["system"]

UNIT = r"[\w@\\:.-]+\.(?:service|target|mount|automount|socket|slice|scope|timer|path|device|swap)"
NAME_AND_DESCRIPTION = re.compile(rf"(?P<verb>(?:[A-Za-z]+ ){{0,5}})(?P<unit>{UNIT}) - (?P<description>.*)")
SYSLOG_LINE = re.compile(
    r"(?P<stamp>\d{4}-\d\d-\d\dT\S+) (?P<host>\S+) (?:(?P<program>[^\s\[:]+)(?P<pid>\[\d+\])?: )?(?P<message>.*)"
)
SYSLOG_FILE = re.compile(r"var/log/(?P<name>syslog|auth\.log|haproxy\.log)(?P<rotation>\.\d+)?")
COPIES_OF_SYSLOG = re.compile(r"var/log/(messages|(cron|daemon|kern|user|mail)\.log).*")
"""Debian writes the lines of these files to `syslog` too."""
DPKG_ACTION = re.compile(
    r"(?m)^(?P<at>\S+ \S+) (?P<action>install|upgrade|remove) (?P<name>[^\s:]+)\S* (?P<old>\S+) (?P<new>\S+)$"
)
DPKG_PACKAGE = re.compile(r"(?m)^ii +(?P<name>[^\s:]+)\S* +(?:\d+:)?(?P<version>\S+)")
LAST_SYSTEMD_WITHOUT_CHILD_TAGS = 252
"""Later versions tag the messages of a child process with the name of the unit's program, in parentheses."""


class Line(NamedTuple):
    """A line of the lab's syslog.  The PID has its brackets."""

    at: datetime
    host: str
    program: str
    pid: str
    message: str


def drop_unit_name(message, version):
    """Return a message about a job as systemd logs it by default, with the unit's description alone."""
    found = NAME_AND_DESCRIPTION.fullmatch(message)
    if not found:
        return message
    description, old = found["description"], SYSTEMD["old_descriptions"]
    if version <= old["until"] and found["unit"] in old["units"]:
        full_stops = description[len(description.rstrip(".")) :]
        description = old["units"][found["unit"]] + full_stops
    return found["verb"] + description


@cache
def _list_wordings(table, version):
    entries = (entry for entry in SYSTEMD[table] if version <= entry["until"])
    return [(re.compile(entry["match"].replace("UNIT", UNIT)), entry["write"]) for entry in entries]


def _look_up(table, message, version):
    for pattern, templates in _list_wordings(table, version):
        if found := pattern.fullmatch(message):
            return [found.expand(template) for template in templates]
    return None


def reword(message, version):
    """Return the messages that this version of systemd logs in place of one message of the lab."""
    message = drop_unit_name(message, version)
    messages = _look_up("wording", message, version)
    return [message] if messages is None else messages


def reword_systemd(lines, version):
    """Yield the lines of a syslog, with systemd's messages in the wording of that version."""
    announced = set()
    for line in lines:
        is_of_child = line.program.startswith("(") and re.match(rf"{UNIT}: ", line.message)
        if line.program != "systemd" and not is_of_child:
            yield line
            continue
        program = "systemd" if version <= LAST_SYSTEMD_WITHOUT_CHILD_TAGS else line.program
        for message in reword(line.message, version):
            yield line._replace(program=program, message=message)
        plain = drop_unit_name(line.message, version)
        if plain.startswith("Starting "):
            announced.add(plain)
        elif plain.startswith("Finished "):
            announced.discard(f"Starting {plain.removeprefix('Finished ')}..")
        for announcement in _look_up("late_announcement", plain, version) or ():
            if announcement not in announced:
                yield line._replace(message=announcement)
            announced.discard(announcement)


def read_syslog(data):
    """Return the lines of a syslog.  The NUL bytes that a power cut leaves in the file are skipped."""
    texts = data.replace(b"\0", b"").decode("utf-8", "surrogateescape").split("\n")
    return [
        Line(datetime.fromisoformat(found["stamp"]), *(found[key] or "" for key in Line._fields[1:]))
        for found in map(SYSLOG_LINE.fullmatch, texts)
        if found
    ]


def _format_line(line, path, system):
    if _has_whole_seconds(path, system):
        stamp = f"{line.at:%b} {line.at.day:2} {line.at:%T}"
    else:
        stamp = line.at.isoformat(timespec="microseconds")
    pid = "" if line.program in system.get("without_pid", ()) else line.pid
    tag = f"{line.program}{pid}: " if line.program else ""
    return f"{stamp} {line.host} {tag}{line.message}\n".encode("utf-8", "surrogateescape")


def _has_whole_seconds(path, system):
    return "whole_seconds" in system and re.match(system["whole_seconds"], path)


def _choose_file(debian_name, line, system):
    routes = TABLES["syslog"][system["syslog"]]
    key = f"{debian_name} {line.program}"
    return next(path for pattern, path in routes.items() if re.fullmatch(pattern, key))


def _merge(first, second):
    """Merge two logs by time.  Each log keeps its own order, because its timestamps can step back."""
    merged, taken = [], 0
    for line in first:
        while taken < len(second) and second[taken].at < line.at:
            merged.append(second[taken])
            taken += 1
        merged.append(line)
    return merged + second[taken:]


def _convert_syslogs(files, system):
    """Return the files that rsyslog writes on the system."""
    logs = defaultdict(list)
    for path in sorted(files, reverse=True):  # `syslog` is first, and the other files are merged into it
        if not (found := SYSLOG_FILE.fullmatch(path)):
            continue
        routed = defaultdict(list)
        for line in reword_systemd(read_syslog(files[path]), system["systemd"]):
            routed[_choose_file(found["name"], line, system) + (found["rotation"] or "")].append(line)
        for target, lines in routed.items():
            logs[target] = _merge(logs[target], lines)
    return {path: b"".join(_format_line(line, path, system) for line in lines) for path, lines in logs.items()}


def _convert_package_log(data, system, zone):
    lines = []
    for found in DPKG_ACTION.finditer(data.decode()):
        values = found.groupdict() | {"at": datetime.fromisoformat(found["at"]).replace(tzinfo=zone)}
        lines += [template.format_map(values) + "\n" for template in system["package_log"][found["action"]]]
    return "".join(lines).encode()


def _convert_package_list(data, system):
    template = TABLES[system["collector"]]["package_line"]
    return "".join(template.format_map(found) + "\n" for found in DPKG_PACKAGE.finditer(data.decode())).encode()


def move_path(path, moves):
    """Return the path after the first of the moves that applies to its beginning."""
    return next((new + path.removeprefix(old) for old, new in moves.items() if path.startswith(old)), path)


def find_path(debian_path, system):
    """Return where the system keeps a file that is not written by rsyslog."""
    if debian_path == "var/log/dpkg.log":
        return system["package_log"]["path"]
    return move_path(debian_path, system.get("moves", {}) | TABLES["moves"])


def convert_files(files, system, zone):
    """Return the files of a node, by their paths from its root, as the system would have them."""
    converted = _convert_syslogs(files, system)
    for debian_path, data in files.items():
        if SYSLOG_FILE.fullmatch(debian_path) or COPIES_OF_SYSLOG.fullmatch(debian_path):
            continue
        path = find_path(debian_path, system)
        if debian_path == "var/log/dpkg.log":
            converted[path] = _convert_package_log(data, system, zone)
        elif debian_path == "installed-debs":
            converted[path] = _convert_package_list(data, system)
        elif _has_whole_seconds(path, system):
            converted[path] = FRACTION.sub(rb"\1", data)
        else:
            converted[path] = data
    return converted

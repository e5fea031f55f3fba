"""Find the line with which a service ended: before the monitor that failed, or while no monitor watched it."""

import re
from collections.abc import Collection, Iterable, Mapping, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers import daemons
from pcmklog.parsers.software.facts import find_software, list_other_names
from pcmklog.state.host.boots.unit_names import insert_unit_name, map_descriptions
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.store import Store

ENDING = compile_lazily(
    r"\bshut(?:ting)? ?down\b|\bexit(?:ing|ed)\b|\bkill(?:ed|ing) process|\bsignal \d|\bsegfault\b"
    r"|\bSIG(?:TERM|KILL|SEGV|ABRT|INT)\b|\bdumped core\b"
    r"|^Stopp(?:ing|ed) |: Deactivated successfully|: Failed with result|: Succeeded\.",
    re.IGNORECASE,
)
"""Words with which programs, systemd and the kernel log the end of a process."""
UNIT = compile_lazily(r"(?<!\S)\S+\.service\b")
UNIT_ENDING = compile_lazily(r"^Stopping |: Main process exited, code=(?:killed|dumped)")
SHUTDOWN = compile_lazily(r"\bshutting down\b|\bshutdown complete|\bis shut down\b|\bready to exit\b", re.IGNORECASE)
"""Words for the end of a whole service, and not of one of its workers."""
STARTUP = compile_lazily(
    r"\b(?:re)?start(?:ing|ed)?\b(?! shutdown)|\bresuming\b|\bready (?:for|to accept)\b", re.IGNORECASE
)
COMMAND = compile_lazily(r"USER=\S+ ; COMMAND=(?:\S*/)?(\S+)(.*)")  # of sudo
CONTROL_SUFFIX = compile_lazily(r"-?(?:ctl|admin|cli)$")
STOP_VERBS = frozenset({"stop", "shutdown", "quit", "graceful-stop"})
SERVICE_ENDING_S = 30.0  # for which a service may log on while it ends
SESSION = compile_lazily(
    r"session (opened|closed) for user (\S+)"
)  # pam_unix; agents start daemons through su or runuser
MONITOR_SESSION_S = 30.0  # a session that was open for longer is not one of a monitor
REPORTERS = ("", "systemd", "kernel")
MIN_STEM = 4
COMMON_WORDS = frozenset({"service", "server", "system", "clone", "group"})


def find_last_words(store: Store, node: str, names: Collection[str], since: float, until: float) -> LogLine | None:
    """Return the first line of a time range in which a program ends that has one of the names of a resource."""
    words = {word for name in names for word in re.findall(r"[a-z]+", name.lower()) if len(word) >= MIN_STEM}
    if not (stems := sorted(words - COMMON_WORDS)):
        return None
    name = re.compile(rf"(?<![a-z])(?:{'|'.join(stems)})", re.IGNORECASE)
    programs, units = list_programs(names), map_descriptions(store, node)
    opened: set[int | None] = set()
    lines = read_lines(store, node, since - MONITOR_SESSION_S, until)
    for place, line in enumerate(lines):
        session = SESSION.search(line.message)
        if session and session[1] == "opened":
            opened.add(line.pid)
        elif line.ts >= since and line.node == node and _is_stop_command(line, programs):
            return line
        elif line.ts >= since and line.node == node and _is_service_or_system(line):
            if session:
                if line.pid not in opened and name.match(session[2]):
                    return line
            elif ENDING.search(line.message):
                subject = insert_unit_name(line.message, units) if _reports(line) else line.program
                if name.search(subject):
                    return _find_begin_of_end(line, lines[:place], units)
    return None


def _find_begin_of_end(end: LogLine, earlier: Sequence[LogLine], units: Mapping[str, str]) -> LogLine:
    """Return the line with which the end of a unit began: no monitor fails while a unit is still stopping."""
    unit = UNIT.search(insert_unit_name(end.message, units)) if end.program == "systemd" else None
    own = (one for one in reversed(earlier) if (one.node, one.program) == (end.node, "systemd"))
    for line in (one for one in own if unit and unit[0] in UNIT.findall(insert_unit_name(one.message, units))):
        if line.message.startswith(("Starting ", "Started ")):
            break
        end = line if UNIT_ENDING.search(line.message) else end
    return end


def list_programs(agents: Iterable[str]) -> set[str]:
    """Return the names of the programs behind agents or units."""
    names = {one.lower().removesuffix(".service") for one in agents if one and not find_software(one).is_infrastructure}
    return names | list_other_names(names)


def find_final_stop(
    lines: Iterable[LogLine], programs: Collection[str], unit: str, units: Mapping[str, str]
) -> LogLine | None:
    """Return the line with which a service was stopped, if none of the later ones shows it alive.

    `units` has the unit of each description in these lines.
    """
    end = None
    for line in lines:
        text, is_own = line.message, line.program.lower() in programs
        of_unit = bool(unit) and line.program == "systemd" and unit in re.split(r"[\s:]", insert_unit_name(text, units))
        if _is_stop_command(line, programs) or (is_own and SHUTDOWN.search(text)) or (of_unit and ENDING.search(text)):
            end = end or line
        elif end:
            words = {CONTROL_SUFFIX.sub("", word) for word in re.findall(r"[\w-]+", text.lower())}
            is_about_it = is_own or of_unit or not words.isdisjoint(programs)
            if (is_about_it and STARTUP.search(text)) or (is_own and line.ts > end.ts + SERVICE_ENDING_S):
                end = None
    return end


def _is_stop_command(line: LogLine, programs: Collection[str]) -> bool:
    """Return whether sudo ran a service's own tool to stop it; a refused command has the reason before its fields."""
    command = COMMAND.search(line.message) if line.program == "sudo" else None
    if not command or "=" not in line.message.partition(" ; ")[0]:
        return False
    is_own = command[1] in programs or CONTROL_SUFFIX.sub("", command[1]) in programs
    return is_own and not STOP_VERBS.isdisjoint(command[2].lower().split())


def _is_service_or_system(line: LogLine) -> bool:
    """Return whether a line is neither of a cluster daemon nor of an agent, `mysql(sql)`: those are the monitor."""
    return daemons.get_role(line.program) in REPORTERS and "(" not in line.program


def _reports(line: LogLine) -> bool:
    """Return whether a program logs the ends of other programs."""
    return line.program.startswith(("systemd", "kernel"))

"""Decide what ties a log line to a failed operation, process or node, and read the lines that may be tied to it."""

import re
from collections.abc import Iterable, Iterator, Sequence
from enum import Enum, auto
from functools import cache, cached_property, lru_cache
from math import inf

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import ROUNDING_S
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.incidents.failures.subjects import Subject, find_stems
from pcmklog.parsers import daemons
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.parsers.software.facts import find_software, list_other_names
from pcmklog.state.config.cluster_windows import find_loss_detection_s
from pcmklog.state.host.boots.unit_names import CONTROLLED
from pcmklog.state.host.logs.lines import LogLine, add_earlier_lines, read_lines
from pcmklog.state.host.logs.programs import is_kind, name_program
from pcmklog.state.nodes.absences import list_loss_times
from pcmklog.store import Store

CLUSTER_FAMILIES = frozenset({"pacemaker", "corosync", "cman", "heartbeat", "sbd"})
COMMON_STEMS = frozenset({"master", "slave", "main", "data", "cluster", "resource", "node", "daemon", "start", "stop"})
"""Words in the names of resources and programs that say nothing about the software."""
AGENT_PREFIX = compile_lazily(r"(?:ocf-exit-reason:|\d{4}-\d\d-\d\d[ T][\d:.,]+ (?:[A-Z]+: )?(?:\d+ +)?)")
AGENT = compile_lazily(
    r"(?P<agent>[\w.-]+)\((?P<resource>[^()]+)\)|(?P<owner>.+)_(?:start|stop|monitor|[a-z]+mote)_\d+"
)
"""The name under which an agent logs, or under which its output is passed on."""
UNIT_STARTS = ("Starting ", "Started ", "Failed to start ")
"""Pacemaker gives this description to the units that it starts (lib/services/systemd.c)."""
FILE_SYSTEM_DRIVER = compile_lazily(r"(?i)(?:\[[ \d.]+\] )?(?:gfs2:|ocfs2:|XFS \(|EXT[34]-fs )")
FAILED_LAUNCH = "Unable to execute "
"""The fencer continues with the agent's name, an underscore and the action (lib/services/services_linux.c)."""
PROCESS_EXITED = compile_lazily(r"(?i)\b(?:main|control) process exited")


class Tie(Enum):
    """What links a line to a subject."""

    WRITER = auto()  # its service, agent or daemon wrote the line
    NAMESAKE = auto()  # it is in the log of an application that only shares a word with the name of its resource
    NAME = auto()  # the line names its resource, unit or process, or a value of its parameters
    PROCESS = auto()  # a new process wrote the line just before systemd saw its unit's process exit
    MACHINE = auto()  # the kernel or the hardware of the node that was lost wrote the line


class TieFinder:
    """Finds the tie of a line to one subject.

    The unwrapped `lines` of its run show the agent where no configuration does, and the processes of its unit.
    `is_lost` says that the subject's node went down.
    """

    def __init__(self, subject: Subject, lines: Sequence[LogLine] = (), *, is_lost: bool = False) -> None:
        self._subject, self._lines, self._is_lost = subject, lines, is_lost
        self._resources = {strip_instance(name) for name in subject.finding.resources[:1]}
        agents = {subject.agent_name} if subject.agent_name else self._find_agents()
        self.software = find_software(min(agents, default=""))
        software = {name.lower() for name in (*agents, *subject.binaries)}
        is_service = not any(find_software(agent).is_infrastructure for agent in agents)
        labels = {name.lower() for name in self._resources if is_service}  # people name them after anything
        words = {word for name in (*software, *labels) for word in (name, *re.findall(r"[a-z]+\d?", name))}
        self._programs = list_other_names(words) | software
        self._stems = {stem for name in software or labels for stem in find_stems(name)} - COMMON_STEMS
        self._labels = {stem for name in labels for stem in find_stems(name)} - COMMON_STEMS
        self._software = self._stems if software else set()
        self._names = _compile_names({*self._resources, *subject.names, *subject.values})
        self.knows_software = bool(software and list_other_names(software))
        """Whether its agent runs a well-known program, which logs under its own names."""
        logging = {line.program.lower() for line in lines if line.program != name_program(line.file)}
        guessed = set() if software else (words & logging) | list_other_names(words)
        self._own_names = {*software, *list_other_names(software), *self._software} if self._software else guessed
        self._writers: dict[tuple[str, str], bool] = {}

    def find(self, line: LogLine) -> Tie | None:
        """Return the closest tie of an unwrapped line; None if it has none."""
        if self._subject.finding.daemon and not self._subject.is_operation:
            return self._find_for_daemon(line)
        if self._is_writer(line) or (line.program.startswith("fence_") and not self._subject.is_operation):
            return Tie.NAMESAKE if self._is_namesake(line) else Tie.WRITER
        if self._is_of_driver(line) or (self._is_named(line) and not is_kind(line.program, "bystanders")):
            return Tie.NAME
        if self._is_lost and is_kind(line.program, "hardware"):
            return Tie.MACHINE
        return Tie.PROCESS if line.pid and (line.program, line.pid) in self._processes else None

    def owns_log(self, path: str) -> bool:
        """Return whether a service's log is named after the subject's software, or lies at one of its parameters."""
        return self._is_at_parameter(path) or self._is_own_program(name_program(path))

    def list_marks(self) -> set[str]:
        """Return words in lower case of which a tied line has at least one."""
        subject = self._subject
        names = (*self._programs, *self._stems, *self._labels, *self._resources, *subject.names, *subject.values)
        return {name.lower() for name in (*names, subject.finding.daemon) if name}

    def _find_for_daemon(self, line: LogLine) -> Tie | None:
        daemon, pid = self._subject.finding.daemon, self._subject.finding.pid
        if line.program == daemon or (line.pid is not None and line.pid == pid):
            return Tie.WRITER
        is_named = is_kind(line.program, "supervisors") and names_any(line.message, [daemon, str(pid or daemon)])
        return Tie.NAME if is_named else None

    def _find_agents(self) -> set[str]:
        """Return the agent that logs for the resource, or else the only unit that the cluster started in the run."""
        logged = filter(None, map(AGENT.fullmatch, {line.program for line in self._lines}))
        agents = {one["agent"] for one in logged if one["agent"] and strip_instance(one["resource"]) in self._resources}
        jobs = (line.message for line in self._lines if line.program == "systemd" and line.ts >= self._subject.began)
        units = {found[1] for job in jobs if job.startswith(UNIT_STARTS) and (found := CONTROLLED.search(job))}
        return agents or (units if len(units) == 1 and self._subject.finding.operation == "start" else set())

    def _is_of_driver(self, line: LogLine) -> bool:
        """Return whether a driver of file systems gave a known reason during a mount."""
        subject = self._subject
        is_mount = subject.software.provides == "mount" and subject.finding.operation == "start"
        if not (is_mount and line.program == "kernel" and subject.began <= line.ts):
            return False
        return FILE_SYSTEM_DRIVER.match(line.message) is not None and classify_reason(line.message) is not None

    def _is_writer(self, line: LogLine) -> bool:
        key = (line.program, line.file)
        if key not in self._writers:
            if agent := AGENT.fullmatch(line.program):  # the same agent may serve other resources
                self._writers[key] = strip_instance(agent["resource"] or agent["owner"]) in self._resources
            else:
                is_named = self._is_own_program(line.program) or self._names.search(line.program) is not None
                self._writers[key] = is_named or (line.program == name_program(line.file) and self.owns_log(line.file))
        return self._writers[key]

    def _is_namesake(self, line: LogLine) -> bool:
        if not self._own_names or line.program != name_program(line.file) or self._is_at_parameter(line.file):
            return False
        program = line.program.lower()
        return program not in self._resources and not any(
            name in program or program in name for name in self._own_names
        )

    def _is_own_program(self, program: str) -> bool:
        program = program.lower().removeprefix("/").rpartition("bin/")[2]
        if program in self._programs:
            return True
        stems = () if is_kind(program, "supervisors") else find_stems(program) - COMMON_STEMS
        if any(stem in self._labels or stem.removesuffix("d") in self._labels for stem in stems):
            return True
        return any(ours.startswith(theirs) or theirs.startswith(ours) for ours in self._software for theirs in stems)

    def _is_at_parameter(self, path: str) -> bool:
        places = (name for name in self._subject.names if name.count("/") > 1 and name != "/var/log")
        return any(f"{place}/" in f"/{path}/" or f"{place}." in f"/{path}" for place in places)

    def _is_named(self, line: LogLine) -> bool:
        """Return whether a line names the resource or a parameter; a supervisor's may name the program instead."""
        if self._names.search(line.message) or line.message.startswith(f"{FAILED_LAUNCH}{self._subject.agent_name}_"):
            return True
        if not (is_kind(line.program, "supervisors") or line.program.startswith("(")):  # systemd's child before exec
            return False
        words = re.findall(r"[\w-]+", line.message.lower())
        return not self._programs.isdisjoint(words) or not self._stems.isdisjoint(find_stems(line.message))

    @cached_property
    def _processes(self) -> set[tuple[str, int | None]]:
        """The programs and pids that ran as the subject's unit under another name; none if it logs under its own."""
        lines = [line for line in self._lines if not is_of_cluster(line) and not is_kind(line.program, "bystanders")]
        if any(self._is_writer(line) for line in lines):
            return set()
        found, last = set(), None
        for line in lines:
            if not is_kind(line.program, "supervisors"):
                last = line
            elif (
                last
                and line.ts - last.ts <= ROUNDING_S
                and PROCESS_EXITED.search(line.message)
                and self._is_named(line)
            ):
                found.add((last.program, last.pid))
        return found - {(line.program, line.pid) for line in lines if line.ts < self._subject.began}


def read_tied_range(store: Store, subject: Subject, node: str | None, since: float, until: float) -> list[LogLine]:
    """Return the unwrapped lines of a time range; however busy a log is, those tied to the subject are there."""
    lines = read_lines(store, node, since, until)
    ties = TieFinder(subject, lines)
    return [*map(unwrap, add_earlier_lines(store, lines, (node, since, until), ties.list_marks(), ties.owns_log))]


def find_ties(store: Store, subject: Subject, lines: Sequence[LogLine]) -> TieFinder:
    """Return the ties to a subject, given the unwrapped lines of its time range."""
    return TieFinder(subject, lines, is_lost=not subject.is_operation and _is_node_lost(store, subject))


def find_boot_end(store: Store, subject: Subject) -> float:
    """Return the last event of the boot in which the subject lies, if another boot follows."""
    node, at = subject.finding.node, subject.finding.at
    boots = (row for row in store.table("boot") if row.node == node and row.last is not None and row.ts > at)
    return float(min((row.last for row in boots), default=inf))


def unwrap(line: LogLine) -> LogLine:
    """Return what an agent printed as its own line, where a daemon of the cluster passes it on."""
    relayed = (
        load_vocabulary("relayed").match(line.message) if line.message[-1:] == "]" and is_of_cluster(line) else None
    )
    if relayed is None:
        return line
    text = relayed["text"].strip()
    level = "error" if text.startswith("ocf-exit-reason:") or " ERROR: " in text else ""
    prefix = AGENT_PREFIX.match(text)
    program = re.sub(r"[\[@].*", "", relayed["from"])
    return line._replace(program=program, pid=None, level=level, message=text[prefix.end() :] if prefix else text)


def is_of_cluster(line: LogLine) -> bool:
    """Return whether a daemon of the cluster wrote a line."""
    return _is_cluster_daemon(line.program)


@lru_cache(1024)
def _is_cluster_daemon(program: str) -> bool:
    return daemons.get_family(program) in CLUSTER_FAMILIES and bool(daemons.get_role(program))


def names_any(text: str, names: Iterable[str]) -> bool:
    """Return whether a text has one of the names as a whole word, or as the resource of an operation."""
    return _compile_names({name for name in names if name in text}).search(text) is not None


@cache
def load_vocabulary(key: str, flags: int = re.IGNORECASE) -> re.Pattern[str]:
    """Return the patterns of a key of `vocabulary.toml` as one."""
    patterns = packaged.table("pcmklog.incidents.failures", "vocabulary.toml")[key]
    return re.compile(patterns if isinstance(patterns, str) else "|".join(patterns), flags)


def _compile_names(names: Iterable[str]) -> re.Pattern[str]:
    words = "|".join(map(re.escape, sorted(names))) or "(?!)"
    return re.compile(rf"(?:(?<![\w.-])|(?=:))(?:{words})(?:(?![\w-])|_[a-z_]+_\d)")


def _is_node_lost(store: Store, subject: Subject) -> bool:
    return any(subject.since <= ts <= subject.until + find_loss_detection_s(store) for ts in _list_ends(store, subject))


def _list_ends(store: Store, subject: Subject) -> Iterator[float]:
    """Yield when the subject's node was lost, was fenced or ended a boot."""
    finding = subject.finding
    for node in [finding.node] if finding.node else finding.nodes:
        yield from list_loss_times(store, node)
        yield from (row.ended for row in store.table("fencing") if row.target == node and row.ended)
    yield find_boot_end(store, subject)

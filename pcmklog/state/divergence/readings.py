"""Interpret the first trouble of a start or stop, by the entries of `readings.toml` and the facts of the bundle."""

import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cache
from signal import SIGSEGV
from typing import Any, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.table_keys import read_record
from pcmklog.common.times import is_after
from pcmklog.common.windows import ROUNDING_S, SAME_MOMENT_S
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Finding
from pcmklog.parsers import daemons
from pcmklog.state.config.config_files import read_files
from pcmklog.state.divergence.attempts import NEVER_STARTED, find_attempt
from pcmklog.state.divergence.troubles import Trouble, list_dbus_troubles, list_job_troubles, list_troubles
from pcmklog.state.host.logs.records import LogLine
from pcmklog.state.host.peers.peer_files import FileDifference, compare_peer_files
from pcmklog.state.nodes.run_index import find_last_run, find_running_pacemaker
from pcmklog.state.sequences.attempts import Attempt, find_next_stop
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING
from pcmklog.state.sequences.failed_starts import find_failed_start
from pcmklog.state.sequences.record import LONGEST_FAILING_START_S
from pcmklog.store import Store
from pcmklog.words import fill_placeholders, listing

INSTANT_FAILURE_S = 0.5  # a program that ends this soon after its start has failed before doing any work
FATAL_TROUBLE_S = 30.0  # a trouble that came earlier before a failure was survived
GIVING_UP_S = 3.0  # from a fatal error to the report of an exit
WAITING = ("ORD103", "CFG706", "FRK209")  # these date from the first of several tries
RETRIED_START_S = 40.0  # for which a daemon repeats its attempts, after the first of which a failure is dated
MIN_REPEATS = 3
UNPRIVILEGED = {"cib", "attrd", "scheduler", "controller"}  # pacemakerd runs these as hacluster
CHILD = r"\bpacemaker-[a-z]+"
OF_DAEMONS = ("FRK203", "FRK204", "FRK205", "FRK209", "FRK210", "ORD", "MEM409")
"""The findings that an entry explains, besides those that it names."""

CONNECT_GIVE_UP_S = 10.0  # in which a daemon that cannot connect to Corosync has given up
CIB_ATTRIBUTES = {"schema": "cib.validate-with", "features": "cib.crm_feature_set"}
SETTING = r"[\w .,:/#{}=@\"'-]{1,80}"  # that can be quoted in a sentence
CIB_NAME = r'(?<=<)[\w-]+|\bclass="\w+"|(?<= )[\w-]+=(?=")'  # values may be secret
MAX_QUOTED = 2
IMPLIED_KEYS = {"No interfaces defined": "nodelist", "failed to parse": "ip_version"}  # by errors of Corosync


class DivergenceWords(NamedTuple):
    """The values for the placeholders of the catalogue's entry."""

    harm: str
    because: str
    note: str
    attempt: str
    program: str
    line: str
    explanation: str


class Reading(NamedTuple):
    """An entry of `readings.toml`, which describes the keys."""

    name: str
    because: str
    step: str = ""
    step_if_running: str = ""
    unit_setting: str = ""
    note: str = ""
    explanation: str = ""
    pattern: str = ""
    signals: Sequence[int] = ()
    statuses: Sequence[int] = ()
    needs: Sequence[str] = ()
    explains: Sequence[str] = ()
    harm: str = ""
    only: Sequence[str] = ()
    is_decisive: bool = False
    is_fallback: bool = False
    outranks: bool = False
    restarts: bool = False

    def can_explain(self, code: str) -> bool:
        """Return whether it can lead to a finding with that code."""
        return code.startswith(tuple(self.only) or (*OF_DAEMONS, *self.explains))


class Divergence(NamedTuple):
    """A trouble with its meaning, and the values for the placeholders in that."""

    trouble: Trouble
    reading: Reading
    values: Mapping[str, str]

    def list_words(self) -> DivergenceWords:
        """Return the parts of its sentences by their names."""
        reading = self.reading
        harm = reading.harm or self._select_words("harms")
        texts = {"harm": f"{self.trouble.unit.capitalize()} {harm}", "because": reading.because, "note": reading.note}
        words = {key: fill_placeholders(text, self.values, needs_all=True) for key, text in texts.items()}
        line, attempt = self.trouble.line, self._select_words("attempts")
        program = "systemd" if line.program.startswith("(") else line.program  # its child before the exec
        explanation = get_table()["explanations"][reading.explanation] if reading.explanation else ""
        message = line.message.rstrip(". ")
        return DivergenceWords(**words, attempt=attempt, program=program, line=message, explanation=explanation)

    def _select_words(self, section: str) -> str:
        table: dict[str, str] = get_table()[section]
        return next(words for fact, words in table.items() if fact in self.values)


@cache
def get_table() -> dict[str, Any]:
    """Return `readings.toml`."""
    return packaged.table("pcmklog.state.divergence", "readings.toml")


@cache
def load_readings() -> list[Reading]:
    """Return the entries in the order in which they are tried."""
    steps, rows = get_table()["steps"], get_table()["reading"].items()
    return [
        own._replace(
            step=fill_placeholders(steps.get(own.step, own.step), {"unit setting": own.unit_setting}),
            step_if_running=steps.get(f"{own.step}-if-running", ""),
        )
        for own in (read_record(Reading, row, f"readings.toml, [reading.{name}]", name=name) for name, row in rows)
    ]


@cache
def compile_decisive() -> re.Pattern[str]:
    """Return a pattern for the lines that decide although they may have no level and no word for trouble."""
    patterns = (reading.pattern for reading in load_readings() if reading.is_decisive and reading.pattern)
    return re.compile(re.sub(r"\?P<\w+>", "", "|".join(patterns)))


def find_divergence(
    store: Store, failure: Finding, is_troubled: Callable[[LogLine], bool], *, is_open: bool
) -> Divergence | None:
    """Return where the start or stop of a failure went wrong; an unknown line counts only if its reason `is_open`."""
    node, at = failure.node, failure.at
    is_wanted = any(reading.can_explain(failure.code) for reading in load_readings())
    if node is None or at is None or not is_wanted or is_excerpt(store):
        return None
    attempt, troubles = find_attempt(store, failure), list_near_troubles(store, failure, is_troubled)
    if attempt is None or not troubles:
        return None
    facts, first = _collect_facts(store, node, attempt, troubles, get_table()["variables"]), troubles[0].line
    exits = (trouble.end.at for trouble in troubles if trouble.end and trouble.end.status)
    if (
        is_open
        and first.ts <= attempt.at + CONNECT_GIVE_UP_S
        and any(abs(end - first.ts) <= GIVING_UP_S for end in exits)
    ):
        facts["fatal"] = first.message.rstrip(".! ")
    return read_troubles(troubles, facts, failure.code, attempt.at)


def list_near_troubles(store: Store, failure: Finding, is_troubled: Callable[[LogLine], bool]) -> list[Trouble]:
    """Return the troubles that lead up to a failure in a start or stop."""
    if failure.node is None or failure.at is None or (attempt := find_attempt(store, failure)) is None:
        return []

    def stands_out(line: LogLine) -> bool:
        return bool(compile_decisive().search(line.message)) or is_troubled(line)

    is_waiting = failure.code in WAITING and attempt.kind == "startup"
    until = (
        min(failure.at + RETRIED_START_S, find_next_stop(store, failure.node, failure.at)) if is_waiting else failure.at
    )
    troubles = list_troubles(store, failure.node, attempt, until, stands_out)
    if failure.code in NEVER_STARTED:
        jobs = list_job_troubles(store, failure.node, failure.at)
    else:
        jobs = list_dbus_troubles(store, failure.node, attempt.at, troubles)
    return [*jobs, *(trouble for trouble in troubles if trouble.line.ts >= failure.at - FATAL_TROUBLE_S)]


def read_troubles(troubles: Sequence[Trouble], facts: Mapping[str, str], code: str, began: float) -> Divergence | None:
    """Return the meaning of the first trouble, or of a decisive one, if it explains a finding with that code.

    A daemon may log one error in several lines, with the reason in any of them.
    """
    first = troubles[0].line
    near = (trouble for trouble in troubles[1:] if trouble.line.ts <= first.ts + ROUNDING_S and not trouble.end)
    leading = [troubles[0], *(trouble for trouble in near if trouble.line.program == first.program)]
    for reading in (reading for reading in load_readings() if reading.can_explain(code)):
        own = troubles[:1] if reading.is_fallback else leading
        for trouble in troubles if reading.is_decisive else own:
            if (groups := _match_reading(reading, trouble)) is None:
                continue
            values = {**facts, **_describe_trouble(trouble, began), **_count_alike(reading, troubles), **groups}
            if all(map(values.get, reading.needs)):
                return Divergence(trouble, reading, values)
    return None


def _count_alike(reading: Reading, troubles: Sequence[Trouble]) -> dict[str, str]:
    """Return whether one or several of the daemons of Pacemaker failed in the same way, and which."""
    alike = (trouble.line.message for trouble in troubles if _match_reading(reading, trouble) is not None)
    roles = {daemons.get_role(name) for message in alike for name in re.findall(CHILD, message)}
    if len(roles) <= 1:
        return {"alone": "yes"} if roles else {}
    roles |= {daemons.get_role(own.daemon) for own in troubles if own.end and own.end.signal == SIGSEGV}
    return {"several": "yes", "unprivileged": "yes"} if roles <= UNPRIVILEGED else {"several": "yes"}


def _match_reading(reading: Reading, trouble: Trouble) -> dict[str, str] | None:
    if end := trouble.end:
        return {} if end.signal in reading.signals or end.status in reading.statuses else None
    found = re.search(reading.pattern, trouble.line.message) if reading.pattern else None
    return found.groupdict("") if found else None


def _describe_trouble(trouble: Trouble, began: float) -> dict[str, str]:
    values = {"daemon": trouble.daemon, "unit": trouble.unit, "node": trouble.line.node or "", **trouble.values}
    values[f"of_{trouble.unit}"] = "yes"
    folder = "/usr/lib*/pacemaker" if re.match(CHILD, trouble.daemon) else "/usr/sbin"
    values["files"] = f"{folder}/{trouble.daemon}"
    if is_prompt := (trouble.end.at if trouble.end else trouble.line.ts) - began <= CONNECT_GIVE_UP_S:
        values["at_once"] = "yes"
    if end := trouble.end:
        values["status"] = str(end.status)
        if code := end.decode():
            values |= {"code": code.name, "meaning": code.meaning}
        signs = {
            "instantly": end.at - began <= INSTANT_FAILURE_S,
            "silent": is_prompt and trouble.is_silent,
            "always": is_prompt and (trouble.is_silent or trouble.repeats >= MIN_REPEATS),
            "without_shell": bool(end.unit) or end.daemon.startswith("pacemaker-"),
            "of_unit": bool(end.unit),
        }
        values |= {name: "yes" for name, holds in signs.items() if holds}
    return values


def _collect_facts(
    store: Store, node: str, attempt: Attempt, troubles: Sequence[Trouble], variables: Mapping[str, str]
) -> dict[str, str]:
    """Return the facts that hold; `variables` has the errors to which each one of the environment can lead."""
    first = troubles[0]
    facts = {attempt.kind: "yes"} | dict.fromkeys(_list_states(store, node, attempt, first), "yes")
    others = [row.name for row in store.table("node") if row.name != node and not find_failed_start(store, row.name)]
    if peer := next((name for name in others if find_running_pacemaker(store, name)), None):
        facts["peer"] = peer
    if other := peer or next(iter(others), None):
        facts |= {"other": other, **_compare_cibs(store, node, other)}
        errors = " ".join(trouble.line.message for trouble in troubles if not trouble.end)
        facts["edit"] = _compare_corosync_files(store, node, other, errors) if first.unit == "corosync" else ""
        for file in compare_peer_files(store, node):
            if file.path in (f"/etc/default/{first.unit}", f"/etc/sysconfig/{first.unit}"):
                facts |= next(_list_variables(file, first.line.message, variables), {})
    return facts


def _list_states(store: Store, node: str, attempt: Attempt, first: Trouble) -> Iterator[str]:
    if attempt.kind != "startup":
        return
    ready = store.dated_events("corosync.synced" if first.unit == "corosync" else "controller.operational", node=node)
    if any(attempt.at <= event.ts <= first.line.ts - CONNECT_GIVE_UP_S for event in ready):
        yield "was_up"
    parent = find_last_run(store, node, MCP, first.line.ts) if first.end and not first.end.unit else None
    if parent and (parent.how == "running" or is_after(parent.stopping, first.line.ts + LONGEST_FAILING_START_S)):
        yield "parent_stays"
    run = find_last_run(store, node, MESSAGING, first.line.ts + SAME_MOMENT_S)
    if run and run.how == "running" and run.ready and run.ready >= attempt.at - SAME_MOMENT_S:
        yield "corosync_runs"
        # pacemakerd gives up five seconds after its last attempt to connect.
        if run.ready <= first.line.ts - CONNECT_GIVE_UP_S:
            yield "corosync_was_ready"


def _compare_cibs(store: Store, node: str, other: str) -> dict[str, str]:
    files = {file.node: file for file in read_files(store, "cib.xml")}
    if node not in files or other not in files:
        return {}
    facts: dict[str, str] = {}
    for key, path in CIB_ATTRIBUTES.items():
        if (own := files[node].get(path)) and (theirs := files[other].get(path)):
            facts |= {key: own, f"same_{key}" if own == theirs else f"other_{key}": theirs}
    own, theirs = (_read_configuration(store, files[name].source) for name in (node, other))
    usual = {*re.findall(CIB_NAME, theirs)}
    names = [name for name in dict.fromkeys(re.findall(CIB_NAME, own)) if name not in usual]
    facts["novelty"] = f" (only this copy has {listing(names[:MAX_QUOTED])})" if names else ""
    return facts | {"same_content" if own == theirs else "other_content": "yes"}


def _read_configuration(store: Store, source: int) -> str:
    """Return the configuration of a CIB without its indentation, and without the properties that the DC writes."""
    size = next(row.lines for row in store.sources if row.id == source)
    lines = (line.strip() for line in store.raw_lines(source, 1, size) if '"cib-bootstrap-options-' not in line)
    return "".join(lines).partition("<configuration")[2].partition("</configuration")[0]


def _list_variables(file: FileDifference, error: str, variables: Mapping[str, str]) -> Iterator[dict[str, str]]:
    """Yield the settings of a daemon's environment that no peer has, and that can lead to an error."""
    for line in file.only_here:
        found = re.fullmatch(r"(?:export )?((\w+)=[\w/.,:\"'-]+)", line.text)
        if found and re.search(variables.get(found[2], "(?!)"), error):
            yield {"setting": found[1], "file": file.path, found[2]: "yes"}


def _compare_corosync_files(store: Store, node: str, other: str, errors: str) -> str:
    """Return what is peculiar to the file of a node, if Corosync's errors name its line, key or value."""
    numbers = {*map(int, re.findall(r"\.conf:(\d{1,9}):", errors))}
    differences = (file for file in compare_peer_files(store, node) if file.path == "/etc/corosync/corosync.conf")
    if named := [line.text for file in differences for line in file.only_here if line.proof.line in numbers]:
        return _quote_settings("has", named)
    files = {file.node: {path: file.get(path) for path in file.values} for file in read_files(store, "corosync.conf")}
    return describe_edit(files[node], files[other], errors) if {node, other} <= files.keys() and not numbers else ""


def describe_edit(own: Mapping[str, str], theirs: Mapping[str, str], errors: str) -> str:
    """Return those of the differing settings of two files that the errors name; both have the values by their paths."""
    said = _split_words(" ".join([errors, *(key for text, key in IMPLIED_KEYS.items() if text in errors)]))

    def is_named(*texts: str) -> bool:
        return any(len(text) > 3 and _split_words(text) in said for text in texts)

    def count_keys(paths: Iterable[str]) -> Counter[str]:
        return Counter(path.rpartition(".")[2] for path in paths)

    changed = ((path.rpartition(".")[2], value) for path, value in own.items() if theirs.get(path) != value)
    if named := [f"{key}: {value}" for key, value in changed if is_named(key, value)]:
        is_double = any(f"{path.rpartition('.')[2]}: {value}" in named for path, value in theirs.items())
        return _quote_settings("has another" if is_double else "has", named)
    sections = {path.partition(".")[0] for path in theirs} - {path.partition(".")[0] for path in own}
    fewer = [*filter(is_named, (*sorted(sections), *(count_keys(theirs) - count_keys(own))))]
    return _quote_settings("lacks one" if count_keys(own).keys() & fewer else "lacks", fewer)


def _quote_settings(verb: str, texts: Iterable[str]) -> str:
    quoted = [f'"{text}"' for text in dict.fromkeys(texts) if re.fullmatch(SETTING, text)]
    return f"{verb} {listing(quoted[:MAX_QUOTED])}" if quoted else ""


def _split_words(text: str) -> str:
    return f" {' '.join(re.findall('[a-z0-9]+', text.lower()))} "

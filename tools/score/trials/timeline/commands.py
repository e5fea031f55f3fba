"""Each command that the lab ran on a node has one row, and each row about a command happened.

A *cluster command* changes the cluster with one of its tools, starts or stops its daemons, or shuts a node down.  The
*other commands* are the remaining ones with which the lab injected or repaired a fault.
"""

import re
import shlex
from collections.abc import Iterator, Sequence

from tools.score.trials.episodes import Act
from tools.score.trials.timeline.comparison import Outcome, Row, Subject, TimelineComparison, judge_event, judge_row

ADVICE_WRAPPER = re.compile(r"timeout \d+ bash -c (.*) </dev/null", re.DOTALL)
CLUSTER_TOOL = r"pcs|crm|crm_(?:attribute|resource|node|standby|failcount)|cibadmin|attrd_updater|stonith_admin"
UNIT_COMMAND = r"systemctl (?:start|stop|restart|kill|enable|disable|mask|unmask) .*\b(?:corosync|pacemaker|sbd)"
CLUSTER_COMMAND = re.compile(
    rf"(?:timeout \d+ )?(?:{CLUSTER_TOOL}|corosync-\w+|{UNIT_COMMAND}|(?:systemctl )?(?:reboot|poweroff))(?![\w-])"
)
QUERY = re.compile(
    r" (?:status|show|config|history|-[GQ]|--(?:query|history|why|validate|locate|list|get)[\w-]*)(?!\S)"
    r"|^corosync-(?:cfgtool|quorumtool|cmapctl)(?: -[gnls]\w*| [a-z.]+)*$"
)
FAULT_ROLES = ("inject", "trigger", "heal", "failed repair")
HIDDEN = "[hidden by pcmklog]"
WORD = re.compile(r"[A-Za-z0-9]+")
ESCAPED_CHARACTER = re.compile(r"#0\d\d")  # how sudo and rsyslog write a blank or a control character


def check_commands(case: TimelineComparison) -> Iterator[Outcome]:
    """Yield the verdicts on the recorded commands and on the rows about commands and tasks."""
    rows = [row for row in case.list_rows("command", "task") if case.span.has(row.at)]
    runs = [(act, node) for episode in case.record.episodes for act in episode.acts for node in act.nodes]
    unclaimed = [*rows]
    for act, node in sorted(runs, key=lambda run: run[0].span):
        own = [row for row in unclaimed if _shows(case, row, act, node)]
        subject = _classify(act)
        if own:
            row = min(own, key=lambda row: abs(row.at - act.span.since))
            unclaimed.remove(row)
            yield judge_row(subject or Subject.OTHER_COMMAND, row)
        if subject:
            is_logged = bool(own) or _is_logged(case, act, node)
            event = f"{node}, by {act.way}: {act.command}"
            yield judge_event(subject, act.span.since, event, has_row=bool(own), is_logged=is_logged)
    for row in unclaimed:
        is_repeat = any(_shows(case, row, act, node) for act, node in runs)
        objection = "another row shows the same command" if is_repeat else "the lab did not run this command"
        is_of_cluster = CLUSTER_COMMAND.match(row.details.get("command", ""))
        yield judge_row(Subject.CLUSTER_COMMAND if is_of_cluster else Subject.OTHER_COMMAND, row, objection)


def _classify(act: Act) -> Subject | None:
    """Return the kind of a command, or None if the command needs no row."""
    command = _unwrap(act.command)
    if act.way == "unseen":  # it stands for a crash
        return None
    if CLUSTER_COMMAND.match(command) and not QUERY.search(command):
        return Subject.CLUSTER_COMMAND
    return Subject.OTHER_COMMAND if act.role in FAULT_ROLES else None


def _unwrap(command: str) -> str:
    wrapped = ADVICE_WRAPPER.fullmatch(command)
    return shlex.split(wrapped[1])[0] if wrapped else command


def _list_words(act: Act) -> list[str]:
    """Return the words that identify a command.  For an Ansible module, these are the path or unit that it acts on."""
    if act.way == "ansible" and act.task is None:  # an old record has only the equivalent command
        return WORD.findall(act.command.split()[-1])
    ((module, arguments),) = (act.task or {"shell": _unwrap(act.command)}).items()
    if module == "shell":
        return WORD.findall(arguments)
    return WORD.findall(arguments.get("path") or arguments.get("dest") or arguments["name"])


def _shows(case: TimelineComparison, row: Row, act: Act, node: str) -> bool:
    """Return whether a row has the words of a command, on its node and while it ran."""
    if row.node != node or not act.span.widen(case.record.slack_s).has(row.at):
        return False
    command, wanted = ESCAPED_CHARACTER.sub(" ", row.details.get("command", "")), _list_words(act)
    if HIDDEN in command:  # then the words that are shown must be those of the command
        shown = WORD.findall(command.replace(HIDDEN, " "))
        return _has_in_order(WORD.findall(act.command), shown)
    return _has_in_order(WORD.findall(command), wanted)


def _has_in_order(words: Sequence[str], wanted: Sequence[str]) -> bool:
    remaining = iter(words)
    return all(word in remaining for word in wanted)


def _is_logged(case: TimelineComparison, act: Act, node: str) -> bool:
    """Return whether a line with a time has the command.  A shell history without times cannot date a row."""
    pattern = r"(?:#0\d\d|\W)+".join(_list_words(act))
    return case.has_line([node], pattern, act.span.widen(case.record.slack_s))

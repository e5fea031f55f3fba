"""Chooses the quiet moment before the harm at which a case is cut."""

import re
from itertools import pairwise
from math import inf

from tests.support.aging.logs import CLUSTER

QUIET_S = 3
TRIGGER_S = 60
"""How long before the harm its trigger is looked for."""
CHAIN_S = 15
"""Triggers this close are one, such as a loss of power and the lost token."""
MARGINS_S = (45, 30, 15, 5, 0)
"""Without a trigger, a change this long before the harm may have set it off: the first that leaves a cut counts."""
TRIGGER = re.compile(
    r"(?:COMMAND=|^sudo |^root shell: |^ansible: ).*\b(?:(?:un)?standby|reboot|poweroff|shutdown|move|migrate"
    r"|ban|fence |cluster (?:stop|start|restart)|resource (?:restart|start|enable|cleanup)"
    r"|(?:stop|restart) (?:pacemaker|corosync))\b"
    r"|loses its power|is reset|cable of \S+ is out|System is (?:rebooting|powering down)"
    r"|Token has not been received|A processor failed|link: \d+ is down|Setting standby\["
)
STATE = re.compile(r"State transition \w+ -> (\w+)")
SETTLED = {"S_IDLE", "S_NOT_DC", "S_STOPPING", "S_TERMINATE"}
CHANGE = re.compile(r"COMMAND=(?!\S*/(?:crm_mon|tail|du|ss|cat|less|grep|ls|df)\b)|Invoked with")
QUIET = re.compile(r"\b(?:info|debug|trace)\b:? ")
PAIRS = (
    (re.compile(r"host: (\d+ link: \d+) is down"), re.compile(r"host: (\d+ link: \d+) is up")),
    (re.compile(r"cable of (\S+) is out"), re.compile(r"cable of (\S+) is in")),
    (
        re.compile(r"Requesting local execution of (\w+ operation for \S+)"),
        re.compile(r"Result of (\w+ operation for \S+)"),
    ),
)
FIRST_START = re.compile(r"Result of start operation|Operation \S+_start_0|the cluster is configured")


def choose_cut(lines, runs, harm):
    """Return the whole second before the harm in which least is going on, and whether the cluster was at rest then.

    `lines` include the actions of the lab's record, with the program `record`.  `harm` is None in a healthy case.
    """
    floor = next((line.at for line in lines if line.message == "the cluster is configured"), None)
    floor = floor or next((line.at for line in lines if FIRST_START.search(line.message)), lines[0].at)
    triggers = [line.at for line in lines if line.at > floor and TRIGGER.search(line.message)]
    harm = harm or min(triggers, default=lines[-1].at)
    near = [at for at in triggers if harm - TRIGGER_S <= at <= harm + 1]
    while len(near) > 1 and near[-1] - near[-2] < CHAIN_S:
        near.pop()
    limits = [min(near[-1], harm)] if near else [harm - margin for margin in MARGINS_S]
    marks = [line.at for line in lines if _is_activity(line)]
    busy = [*_list_transitions(lines), *_list_pairs(lines, harm), *_list_reboots(runs)]
    for after, spans in ((floor, busy), (-inf, busy), (-inf, [])):
        for limit in limits:
            gaps = _list_gaps([*spans, *((at, at) for at in (*marks, limit))])
            if fitting := [(start, end) for start, end in gaps if after <= start and end <= limit]:
                return round(sum(fitting[-1]) / 2), bool(spans)
    return int(lines[0].at) - 1, False


def _is_activity(line):
    if line.program == "record" or CHANGE.search(line.message) or TRIGGER.search(line.message):
        return True
    return bool(CLUSTER.match(line.program)) and not QUIET.search(line.message[:100])


def _list_gaps(spans):
    reached = inf
    for start, end in sorted(spans):
        if start - reached >= QUIET_S:
            yield reached, start
        reached = end if reached == inf else max(reached, end)


def _list_transitions(lines):
    """The times from a controller's leaving a state of rest to its next one."""
    began = {}
    for line in lines:
        if "Corosync Cluster Engine" in line.message and "starting up" in line.message:
            began[line.host] = line.at
        elif state := STATE.search(line.message):
            if state[1] not in SETTLED:
                began.setdefault(line.host, line.at)
            elif line.host in began:
                yield began.pop(line.host), line.at


def _list_pairs(lines, harm):
    """The times from a begin to its end.  A link that is still down at the harm was left so, and may grow old."""
    began = {}
    for line in lines:
        for number, (begin, end) in enumerate(PAIRS):
            if found := begin.search(line.message):
                began.setdefault((line.host, number, found[1]), line.at)
            elif (found := end.search(line.message)) and (key := (line.host, number, found[1])) in began:
                start = began.pop(key)
                if line.at <= harm or "operation" in found[1]:
                    yield start, line.at


def _list_reboots(runs):
    for own in runs.values():
        for run, following in pairwise(own):
            yield min(run.ended, following.first), following.first + 5
        if own[-1].ended < inf:
            yield min(own[-1].ended, own[-1].last), max(own[-1].ended, own[-1].last)

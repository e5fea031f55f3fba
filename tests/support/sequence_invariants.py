"""What must hold for the startups and shutdowns of every report: all views agree, and findings mark their sequence."""

import re
from collections import defaultdict
from datetime import datetime
from itertools import pairwise

from pcmklog.parsers.daemons import get_role
from pcmklog.report.sequences.comparison import compare_with_good
from pcmklog.report.sequences.listing import list_sequence_entries
from pcmklog.report.sequences.timing import list_broken_orders, list_step_models, list_timed_sequences
from pcmklog.state.sequences.model import FORKED

FAMILIES = ("ORD", "FRK", "VER")
MAX_STARTUP_S = 900.0
LOGGED_PID = re.compile(r"\[(\d+)\]")
NOT_ABOUT_A_STEP = {
    "FRK206": "the plugin forks the daemons; only a daemon that hung is a fault",
    "FRK207": "daemons outlived their parent, whose end is the fault",
    "FRK211": "an alert agent is no part of a startup",
    "VER301": "the stack is outdated, but it works",
    "VER305": "the version has known bugs",
    "VER307": "the version is outdated",
    "VER311": "only a pacemakerd that does not match its plugin is a step",
    "VER312": "the versions of the nodes differ",
}
"""The findings about ordering, forks and versions that need not mark a sequence, each with the reason."""
AFTERMATH = {("FRK204", "without-parent")}
"""A variant that follows from the end of pacemakerd, and has only the latest possible time."""
ABOUT_ONE_KIND = {
    "startup": ("ORD103", "ORD104", "ORD105", "ORD107", "ORD113", "VER302", "VER304"),
    "shutdown": ("FRK208", "ORD102", "ORD106", "ORD108", "ORD115"),
}
"""These may lie within a sequence of the other kind, such as a startup whose last step was not logged."""


def list_sequence_contradictions(report):
    """Yield a sentence for each place where two views differ about a startup or shutdown."""
    if not report.get("sequences") or "missing_sequences" not in report:  # a report that a test has made up
        return
    walks = list_timed_sequences(report)
    entries = list_sequence_entries(walks, report)
    yield from _list_unmarked_findings(report, entries)
    outcomes = {entry["id"]: entry["outcome"] for entry in entries}
    charts = [
        incident["waterfall"] for incident in report["postmortem"].get("incidents", ()) if incident.get("waterfall")
    ]
    columns = [column for chart in charts for column in (chart["failing"], chart["good"]) if column]
    for sequence, walk in zip(report["sequences"], walks, strict=True):
        name = sequence["id"]
        own = [column for column in columns if column["id"] == name]
        if {outcomes[name], *(column["outcome"] for column in own)} != {sequence["outcome"]}:
            yield f"gives {name} different outcomes"
        if any(a["at"] > b["at"] for a, b in pairwise(sequence["steps"])):
            yield f"lists the steps of {name} against the order of their times"
        views = {
            "the list of steps": [stride.step for stride in walk.strides if stride.row],
            "the comparison": [step for step, cells in compare_with_good(report, name, None).rows if cells[0].row],
            **{f"waterfall {n}": [step["step"] for step in column["steps"]] for n, column in enumerate(own, 1)},
        }
        yield from (f"{view} has the steps of {name} in another order" for view in _list_reordered(sequence, views))
        if walk.well:
            yield from (f"{name} went well, but has {then} before {first}" for first, then in _list_reversed(sequence))
    yield from _list_completed_failures(report)
    yield from list_false_parents(report)


def list_false_parents(report):
    """Yield a sentence for each logged fork whose daemon has another parent than the process that logged the fork."""
    processes = {row["id"]: row for row in report.get("processes", ())}
    by_pid = defaultdict(list)
    for row in processes.values():
        by_pid[row["node"], row["pid"]].append(row)
    steps = ((sequence["node"], step) for sequence in report["sequences"] for step in sequence["steps"])
    for node, fork in ((node, step) for node, step in steps if step["step"].startswith(FORKED)):
        # A pid can recur after a boot, and a report with very many processes does not list all of them.
        for child in (row for row in by_pid[node, fork["pid"]] if _is_same_moment(row["began"], fork["at"])):
            if not _has_logged_fork(processes.get(child["parent"]), child, fork):
                yield f"the parent of {child['daemon']}[{child['pid']}] on {node} did not log its fork"


def _is_same_moment(one, other):
    return one is not None and abs(datetime.fromisoformat(one) - datetime.fromisoformat(other)).total_seconds() < 1


def _has_logged_fork(parent, child, fork):
    if parent is None or get_role(parent["daemon"]) != get_role(fork["daemon"]):
        return False
    pids = {*map(int, LOGGED_PID.findall((fork["evidence"] or {}).get("text", "")))}
    has_other_pid = pids and parent["pid"] is not None and parent["pid"] not in pids
    return not has_other_pid and (parent["began"] or "") <= child["began"]


def list_broken_orders_of_report(report):
    """Return the node and the two steps of each order that any view shows as broken."""
    of_sequences = [(row["node"], order) for row in report["sequences"] for order in list_broken_orders(row)]
    charts = [incident["waterfall"] for incident in report["postmortem"]["incidents"] if incident.get("waterfall")]
    of_charts = [(chart["failing"]["node"], order) for chart in charts for order in chart["broken"]]
    return {(node, order["first"], order["then"]) for node, order in (*of_sequences, *of_charts)}


def _list_reordered(sequence, views):
    """Yield the views whose order differs from the record; a view dates a step that came too early by its finding."""
    moved = {fault["step"] for fault in sequence["faults"] if fault["first"]}
    recorded = [name for name in dict.fromkeys(step["step"] for step in sequence["steps"]) if name not in moved]
    for view, steps in views.items():
        shown = [name for name in dict.fromkeys(steps) if name in recorded]
        if shown != [name for name in recorded if name in shown]:
            yield view


def _list_reversed(sequence):
    """Yield the orders of the model that the list of steps reverses, although it has whole seconds for one of them."""
    steps = {step["step"]: (place, step) for place, step in reversed([*enumerate(sequence["steps"])])}
    for first, then in (pair for model in list_step_models(sequence) for pair in model.orders):
        if first in steps and then in steps and steps[first][0] > steps[then][0]:
            one, other = steps[first][1], steps[then][1]
            is_one_daemon = one["daemon"] == other["daemon"]
            if 0 in (one["digits"], other["digits"]) and one["at"][:19] == other["at"][:19] and not is_one_daemon:
                yield first, then


def _list_unmarked_findings(report, entries):
    marked = {finding for entry in entries for finding in entry["findings"]}
    for finding in report["findings"]:
        is_about_step = finding["code"].startswith(FAMILIES) and finding["code"] not in NOT_ABOUT_A_STEP
        if not is_about_step or finding["id"] in marked or finding["severity"] == "info" or not finding["at"]:
            continue
        if (finding["code"], finding["variant"]) in AFTERMATH:
            continue
        kinds = [kind for kind, codes in ABOUT_ONE_KIND.items() if finding["code"] in codes] or [*ABOUT_ONE_KIND]
        for sequence in (row for row in report["sequences"] if row["kind"] in kinds):
            is_of_node = sequence["node"] in ([finding["node"]] if finding["node"] else finding["nodes"])
            if is_of_node and _is_inside(finding["at"], sequence):
                yield f"{finding['code']} ({finding['variant']}) does not mark {sequence['id']}: {finding['title']}"


def _is_inside(at, sequence):
    """Return whether a time is between the begin and the end of a sequence; at either, it may belong to a neighbour."""
    at, began, ended = (datetime.fromisoformat(text).timestamp() for text in (at, sequence["began"], sequence["ended"]))
    return began < at < min(ended, began + MAX_STARTUP_S)


def _list_completed_failures(report):
    for sequence in report["sequences"]:
        is_marked = any(fault["code"] == "ORD107" for fault in sequence["faults"])
        has_joined = any(step["step"] == "joined" for step in sequence["steps"])  # as a second controller may have
        if is_marked and not has_joined and sequence["outcome"] in ("complete", "cut off"):
            yield f"ORD107 says that {sequence['id']} did not complete, but its outcome is {sequence['outcome']}"

"""Find what people, tools and the machine did before a failure that may bear on it."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from pcmklog.incidents.claims import AnyClaim, Basis, CommandRun, HostRecorded, Role, cite
from pcmklog.incidents.diagnosis.ranking import Telling
from pcmklog.incidents.diagnosis.reasons import classify_reason, extract_arguments
from pcmklog.incidents.diagnosis.subjects import Subject, find_stems
from pcmklog.state.host.activities import Activity, read_activities
from pcmklog.state.host.measurements import read_measurements
from pcmklog.store import Store

EARLIER_S = 86400.0  # how long before a failure an activity that touched its cause is still named
JUST_BEFORE_S = 10.0  # ... and any login or command on its node, where no line explains it
MACHINE_EVENTS = ("power", "cloud")
"""Kinds of activities that are worth naming at any time in the range of the failure."""
MAX_ACTIVITIES = 2
QUOTED_NAME = re.compile(r"""['"]([A-Za-z][\w.-]{5,})['"](?<!localhost.)""")  # an account, a module, a host


def find_activities(store: Store, subject: Subject, lines: Sequence[Telling]) -> Iterator[AnyClaim]:
    """Yield what was done to the paths or programs of a failure, or else what happened on its node just before."""
    node, at = subject.finding.node, subject.finding.at or 0.0
    activities = read_activities(store, at - EARLIER_S, subject.until)
    earlier = [one for one in activities if one.ts <= at and one.kind != "boot"]
    paths = {found for one in lines if (found := extract_arguments(one.line.message).get("path"))}
    paths |= {name for name in subject.names if name.startswith("/")}
    quoted = {name.lower() for one in lines if one.is_cause for name in QUOTED_NAME.findall(one.line.message)}
    related = [one for one in earlier if _touches(one, subject, paths, quoted)]
    reason = classify_reason(lines[0].line.message) if lines and lines[0].is_cause else None
    if not related and reason and reason.brought_about_by:
        related = [one for one in earlier if one.node == node and reason.brought_about_by.search(one.subject)]
    for one in related[-MAX_ACTIVITIES:]:
        yield cite_activity(one, "before", "inferred")
    if not related and not lines:
        near = [one for one in earlier if one.ts >= at - JUST_BEFORE_S and one.kind not in MACHINE_EVENTS]
        near += (one for one in activities if one.ts >= subject.since and one.kind in MACHINE_EVENTS)
        for one in [one for one in near if one.node in (node, *subject.finding.nodes)][-MAX_ACTIVITIES:]:
            yield cite_activity(one, "clue", "same time")


def find_abnormal_values(store: Store, subject: Subject) -> Iterator[AnyClaim]:
    """Yield what the node measured around the failure that is clearly abnormal, such as CPU steal."""
    node = subject.finding.node
    for one in read_measurements(store, node, subject.since, subject.until):
        if one.is_abnormal:  # a counter without times says nothing about when it rose
            basis: Basis = "inferred" if one.at is None else "same time"
            yield HostRecorded(role="clue", text=one.text, **cite(basis, one.proof, one.at, node))


def cite_activity(activity: Activity, role: Role, basis: Basis) -> AnyClaim:
    """Return the claim that an activity took place."""
    support = cite(basis, activity.proof, activity.ts, activity.node)
    if activity.kind == "command":
        return CommandRun(role=role, user=activity.user, quote=activity.subject, **support)
    return HostRecorded(role=role, text=activity.text, **support)


def _touches(activity: Activity, subject: Subject, paths: set[str], quoted: set[str]) -> bool:
    """Return whether an activity names one of the paths or its folder, or on that node a program or a quoted name."""
    named = [word.rstrip("/") for word in activity.subject.split()[1:] if word.count("/") > 1 and word[0] == "/"]
    if any(f"{path}/".startswith(f"{word}/") or word.startswith(f"{path}/") for path in paths for word in named):
        return True
    programs = subject.programs - {stem for name in subject.finding.resources for stem in find_stems(name)}
    programs |= find_stems(subject.finding.daemon)
    return activity.node == subject.finding.node and any(word in activity.subject.lower() for word in programs | quoted)

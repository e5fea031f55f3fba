"""Which command was it?  Match commands, changes and reloads to effects by their target.

Nearness in time alone never makes a trigger or a cause.
"""

from __future__ import annotations

import re
from itertools import chain

from pcmklog.database.near import has_time_between
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Role
from pcmklog.incidents.diagnosis.citations import WORD, cite_activity, cite_change, read_typed_commands
from pcmklog.incidents.diagnosis.questions import (
    REACTION_S,
    SLACK_S,
    Case,
    Link,
    WhoRanUnit,
    WhoSet,
    WhoStopped,
    WhyFailed,
    WhyFound,
)
from pcmklog.incidents.failures.reasons import classify_reason, extract_arguments
from pcmklog.incidents.failures.subjects import Subject, describe_subject, find_stems
from pcmklog.model import Finding, Line
from pcmklog.rules.engine import causes
from pcmklog.state.config.origins import find_origin, narrow_change
from pcmklog.state.disruptions import RELAPSE_S, find_disruptions
from pcmklog.state.host.activities import Activity, read_activities, read_effects
from pcmklog.state.host.commands.effects import list_effects
from pcmklog.state.host.commands.kinds import is_command_of_kind, list_paths

DAY_S = 86400.0  # how long before a failure an activity that touched its cause is still named
SESSION_S = 120.0  # from the begin of a command to its effect, where that takes a while
UPGRADE_S = 600.0  # from the change of a package to the failure of its program
MAX_ACTIVITIES = 2
PROPERTY_SET = "cib-bootstrap-options"  # the tools put it before the name of a property, to make its id
PROGRAM_PACKAGE = frozenset({"common", "core", "daemon", "base"})  # beside its name, in the package that has a program
OTHER_PACKAGE = re.compile(r"-(?:doc|dev|dbg|cli|man)\b")
QUOTED_NAME = re.compile(r"""['"]([A-Za-z][\w.-]{5,})['"](?<!localhost.)""")  # an account, a module, a host


# ---------------------------------------------------------------------- changes of the CIB


def find_change(case: Case, question: WhoSet) -> Link | None:
    """Return the change that set an element: as the trigger if the outage followed at once."""
    change = find_origin(case.store, question.ids, question.seen)
    if not (change and change.by_hand):
        return None
    is_trigger = question.began is not None and abs(question.began - change.ts) <= REACTION_S
    change = narrow_change(change, question.ids)
    return Link((cite_change(case.store, change, "trigger" if is_trigger else "before", "inferred"),))


def find_named_property(case: Case, question: WhyFound) -> Link | None:
    """Ask who set the cluster property that a daemon named when it failed."""
    finding = question.finding
    if not finding.daemon or finding.severity not in ("critical", "error"):
        return None
    events = case.store.known({proof for proof in finding.evidence if isinstance(proof, int)}).values()
    names = {word for event in events for word in WORD.findall(event.text) if "-" in word}
    ids = tuple(f"{PROPERTY_SET}-{name}" for name in sorted(names))
    return Link(questions=(WhoSet(ids, finding.at, finding.at),)) if ids else None


# ---------------------------------------------------------------------- processes, units and the cluster's own stop


def find_kill(case: Case, question: WhyFound) -> Link | None:
    """Return the command that ended the process of a fault, or the change of the package that has its program."""
    finding = question.finding
    subject = describe_subject(case.store, finding) if finding.severity != "info" else None
    if subject is None or finding.at is None or finding.operation not in ("", "monitor", "probe"):
        return None
    activities = read_activities(case.store, finding.at - UPGRADE_S, finding.at + SLACK_S)
    found = next((one for one in reversed(activities) if ends_program(one, subject)), None)
    return Link((cite_activity(found, "trigger", "inferred"),)) if found else None


def ends_program(activity: Activity, subject: Subject) -> bool:
    """Return whether an activity on a node of the fault ended its process, or replaced its program."""
    finding = subject.finding
    if activity.node not in ((finding.node,) if finding.node else finding.nodes):
        return False
    if activity.kind == "package":
        programs = subject.programs | find_stems(finding.daemon)
        return _is_name_of(activity.subject, programs) and not OTHER_PACKAGE.search(activity.subject)
    if activity.kind != "command" or activity.ts < (finding.at or 0.0) - REACTION_S:
        return False
    is_kill = is_command_of_kind(activity.subject, "ends_process")
    return is_kill and _names_process(activity.subject, finding, subject.programs)


def _names_process(command: str, finding: Finding, programs: frozenset[str]) -> bool:
    words = {word.removesuffix(".service") for word in WORD.findall(command)[1:]} - {"stop", "restart", "kill"}
    names = {finding.daemon, *(str(pid) for pid in (finding.pid, *finding.other_pids) if pid)}
    return bool(words & names) or any(_is_name_of(word, programs) for word in words)


def _is_name_of(name: str, programs: frozenset[str]) -> bool:
    """Return whether a unit, process or package is one of these programs, and no other that is named after it."""
    stems = find_stems(name) - PROGRAM_PACKAGE
    return bool(stems) and stems <= programs


def find_unit_commands(case: Case, question: WhoRanUnit) -> Link | None:
    """Return what made systemd start or stop a unit outside the cluster, and who enabled it."""
    unit, at = question.unit, question.at
    activities = [one for one in read_activities(case.store, at - DAY_S, at + SLACK_S) if one.node == question.node]
    activities.reverse()
    naming = [one for one in activities if unit in {w.removesuffix(".service") for w in WORD.findall(one.subject)}]
    recent = (one for one in naming if one.ts >= at - REACTION_S)
    direct = (one for one in recent if is_command_of_kind(one.subject, "starts_or_stops_unit"))
    upgrades = (one for one in naming if one.kind == "package" and one.ts >= at - UPGRADE_S)
    boots = case.store.events("system.booted", "kernel.booted", node=question.node)
    has_booted = any(abs((event.ts or 0.0) - at) <= REACTION_S for event in boots)
    reboots = (one for one in activities if one.ts >= at - UPGRADE_S and is_command_of_kind(one.subject, "reboots"))
    claims = []
    if trigger := next(chain(direct, upgrades, reboots if has_booted else ()), None):
        claims.append(cite_activity(trigger, "trigger", "inferred"))
    earlier = () if question.has_ended else naming
    enabling = (one for one in earlier if one is not trigger and is_command_of_kind(one.subject, "enables_unit"))
    claims += [cite_activity(one, "before", "inferred") for one in enabling][:1]
    return Link(tuple(claims))


def find_cluster_stop(case: Case, question: WhoStopped) -> Link | None:
    """Return the command that stopped the cluster on a node, and the one that started only Corosync again."""

    def find_last(at: float, role: Role, *kinds: str) -> list[AnyClaim]:
        commands = read_typed_commands(case.store, at - SESSION_S, at + SLACK_S, {question.node})
        return [cite_activity(one, role, "inferred") for one in commands if is_command_of_kind(one.subject, *kinds)][:1]

    claims = find_last(question.at, question.role, "stops_cluster", "reboots")
    claims += find_last(question.restarted, "before", "starts_corosync") if question.restarted else ()
    return Link(tuple(claims))


# ---------------------------------------------------------------------- what touched the cause


def find_file_edit(case: Case, question: WhyFound) -> Link | None:
    """Return the last command that wrote the file of its node in which a finding shows a wrong setting."""
    finding = question.finding
    if not causes.is_setting(finding) or finding.at is None:
        return None
    cited = {proof.source for proof in finding.evidence if isinstance(proof, Line)}
    paths = tuple(f"/{row.path}" for row in case.store.table("source") if row.id in cited and row.node == finding.node)
    written = (one for one in read_effects(case.store) if (one.kind, one.node) == ("written", finding.node))
    edits = [one for one in written if one.ts < finding.at and any(path.endswith(one.target) for path in paths)]
    return Link((cite_activity(edits[-1].activity, "before", "inferred"),)) if edits else None


def find_earlier_commands(case: Case, question: WhyFailed) -> Link | None:
    """Return what was done in the last day to the paths, programs or names of a failure."""
    if question.is_explained:
        return None
    subject, lines = question.subject, question.lines
    node, at = subject.finding.node, subject.finding.at or 0.0
    earlier = [one for one in read_activities(case.store, at - DAY_S, at) if one.kind != "boot"]
    earlier = [one for one in earlier if not is_command_of_kind(one.subject, "only_reads")]
    paths = {found for one in lines if (found := extract_arguments(one.line.message).get("path"))}
    paths |= {name for name in subject.names if name.startswith("/")}
    quoted = {name.lower() for one in lines if one.is_cause for name in QUOTED_NAME.findall(one.line.message)}
    related = [one for one in earlier if _touches(one, subject, paths, quoted) and not _is_spent(case, one)]
    if on_path := [one for one in related if _names_path(one, paths)]:  # a reload before that has no part in it
        related = [one for one in related if one.ts >= on_path[0].ts or not _only_reloads(one)]
    reason = classify_reason(lines[0].line.message) if question.has_cause else None
    if not related and reason and reason.brought_about_by:
        related = [one for one in earlier if one.node == node and reason.brought_about_by.search(one.subject)]
    return Link(tuple(cite_activity(one, "before", "inferred") for one in related[-MAX_ACTIVITIES:]))


def _is_spent(case: Case, activity: Activity) -> bool:
    """Return whether a command began or mended an earlier harm or only stopped something, before a recovery."""
    if activity.kind != "command" or case.incident.began is None:
        return False
    disruptions, began = find_disruptions(case.store), case.incident.began
    only_stops = is_command_of_kind(activity.subject, "ends_process", "stops_cluster")
    if only_stops and has_time_between(disruptions.recoveries, activity.ts, began - RELAPSE_S):
        return True
    return disruptions.was_mended(activity.ts - RELAPSE_S, activity.ts + REACTION_S, by=began)


def _touches(activity: Activity, subject: Subject, paths: set[str], quoted: set[str]) -> bool:
    """Return whether an activity names one of the paths or its folder, or on that node a program or a quoted name."""
    if _names_path(activity, paths):
        return True
    programs = subject.programs - {stem for name in subject.finding.resources for stem in find_stems(name)}
    programs |= find_stems(subject.finding.daemon)
    return activity.node == subject.finding.node and any(word in activity.subject.lower() for word in programs | quoted)


def _names_path(activity: Activity, paths: set[str]) -> bool:
    effects = list_effects(activity) if is_command_of_kind(activity.subject, "copies") else []
    named = [one.target for one in effects] or list_paths(activity.subject)
    return any(f"{path}/".startswith(f"{word}/") or word.startswith(f"{path}/") for path in paths for word in named)


def _only_reloads(activity: Activity) -> bool:
    return is_command_of_kind(activity.subject, "reloads_program") or "reload" in WORD.findall(activity.subject)

"""The changes that no logged command shows, but a job or a line of the system does.  They are read near a harm."""

import re
from collections.abc import Collection, Iterator
from itertools import product
from math import inf

from pcmklog.common import packaged
from pcmklog.common.windows import DIRECT_COMMAND_S, SAME_MOMENT_S
from pcmklog.parsers.software.facts import list_other_names
from pcmklog.state.history.change import ANY, Change, is_on, is_within
from pcmklog.state.history.changes import ChangeHistory, get_time, read_change_history
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.actions.job_effects import list_job_effects, list_last_runs
from pcmklog.state.host.actions.logged_activities import is_of_boot_or_shutdown, list_denials
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.host.collected.file_times import LISTING_PRECISION_S
from pcmklog.state.host.collected.written_files import list_written_files
from pcmklog.state.host.commands.effects import list_effects
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.host.logs.search import find_in_system_logs, select_system_chunks
from pcmklog.state.host.peers.peer_files import read_etc_files
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.sequences.daemon_run import MESSAGING
from pcmklog.store import Store

NETWORK_COMMAND_S = 15.0  # from a command that sets up the network to the line that shows its effect
INTERFACE_CONTEXT_S = 300.0  # in which lines tell the state of an interface before a change, and its end
SELINUX_ALERT_S = 15.0  # from an error to the line of setroubleshoot
MAX_DENIALS = 20
TABLE = packaged.table("pcmklog.state.history", "witnesses.toml")
MARKS = tuple(mark.encode() for mark in TABLE["marks"])


def list_job_changes(store: Store, node: str, since: float, until: float) -> Iterator[Change]:
    """Yield what the last run of each job did."""
    return (found.effect for run in list_last_runs(store, node, since, until) for found in list_job_effects(store, run))


def list_logged_changes(
    store: Store, known: ChangeHistory, nodes: Collection[str], since: float, until: float
) -> Iterator[Change]:
    """Yield what the system logged of some nodes in a time range, unless a `known` command did just that."""
    for change in (
        *_list_reloads(store, since, until),
        *_list_early_stops(store, since, until),
        *_list_written_files(store, known),
    ):
        near = known.list_between(
            change.ts - DIRECT_COMMAND_S, change.ts + (LISTING_PRECISION_S if change.ts % 60 == 0 else DIRECT_COMMAND_S)
        )
        alike = (one for one in near if (one.kind, one.node) == (change.kind, change.node))
        is_known = any(change.kind != "written" or is_within(change.target, one.target) for one in alike)
        if change.node in nodes and not is_known:
            yield change
    for node in nodes:
        yield from _list_network_changes(store, known, node, since, until + INTERFACE_CONTEXT_S)
        yield from _list_met_denials(store, node, since, until)


def list_twins(store: Store, change: Change) -> list[Change]:
    """Return the like changes on other nodes; where only the time of a file shows one, by the times of theirs."""
    history = read_change_history(store)
    if change.activity.kind != "file":
        return history.list_twins(change)
    twins, text = history.add(_list_written_files(store, history)).list_twins(change), _read_text(store, change)
    return [one for one in twins if change.new != ANY or (text and _read_text(store, one) == text)]


def _read_text(store: Store, change: Change) -> list[str]:
    return [line.text for line in read_etc_files(store, change.node, change.target.__eq__).get(change.target, ())]


def _list_network_changes(store: Store, known: ChangeHistory, node: str, since: float, until: float) -> list[Change]:
    """Return the changes of `witnesses.toml`; a line adds the interface to an nmcli or a reload just before it."""
    changes: list[Change] = []
    states: dict[tuple[int, str, str], str] = {}
    hits = find_in_system_logs(store, select_system_chunks(store, since - INTERFACE_CONTEXT_S, until, [node]), MARKS)
    own = (hit for hit in hits if hit.node == node and hit.ts <= until and not re.search(TABLE["ignored"], hit.text))
    for hit, row in product(sorted(own, key=get_time), TABLE["line"]):
        if not (found := re.search(row["pattern"], hit.text)):
            continue
        kind, target = row["kind"], next(iter(found.groups()), ANY)
        key = hit.proof.source, row["of"], target
        last, states[key] = states.get(key, ""), kind
        is_change = "text" in row and last in row.get("after", [last]) and hit.ts >= since
        if not is_change or is_of_boot_or_shutdown(store, hit):
            continue
        near = (*known.list_between(hit.ts - NETWORK_COMMAND_S, hit.ts + 1), *changes[-1:])
        acts = [
            one
            for one in near
            if is_on(one, node) and one.kind in row["told_by"] and hit.ts - one.ts <= NETWORK_COMMAND_S
        ]
        if not any(one.target in (ANY, target) for one in acts):
            text = row["text"].format(target)
            act = Activity(hit.ts, node, "network", text, text, hit.proof, is_equivalent=True)
            typed = [one for one in acts if one.call.program == "nmcli" and one.kind == kind]
            typed += (one for one in near if is_on(one, node) and one.kind == "network-reloaded" and kind != "link-up")
            is_typed = typed and hit.ts - typed[-1].ts <= SAME_MOMENT_S
            changes.append(Change(kind, target, node, typed[-1].activity if is_typed else act))
    return changes


def _list_met_denials(store: Store, node: str, since: float, until: float) -> Iterator[Change]:
    """Yield the denials of which their program complained at once; SELinux often leaves the folder to that error."""
    own = (one for one in list_denials(store, since, until + SELINUX_ALERT_S) if one.node == node and one.target)
    last = {(one.activity.subject, one.ts > until + 1): one for one in own}
    for denial in sorted(last.values(), key=lambda one: abs(one.ts - until))[:MAX_DENIALS]:
        programs = {denial.detail.lower(), *list_other_names({denial.detail.lower()})}
        name = re.escape(denial.target.rstrip("/").rpartition("/")[2])
        lag_s = SELINUX_ALERT_S if denial.activity.tool else SAME_MOMENT_S
        for line in read_lines(store, node, denial.ts - lag_s, denial.ts + SAME_MOMENT_S):
            is_met = line.program.lower().partition("(")[0] in programs and "permission denied" in line.message.lower()
            if is_met and (named := re.search(rf"(?<![\w.-])(?:/[\w./@+-]*/|/)?{name}(?!\.?[\w-])", line.message)):
                act = denial.activity._replace(ts=min(denial.ts, line.ts), subject=denial.detail)
                yield denial._replace(target=denial.target if "/" in denial.target else named[0], activity=act)
                break


def _list_written_files(store: Store, known: ChangeHistory) -> Iterator[Change]:
    """Yield the last write of each file; if a history without times has one, that may tell its text."""
    typed = {(one.node, one.target): one for one in known.undated if one.kind == "written"}
    for file in list_written_files(store):
        act = Activity(file.ts, file.node, "file", f"{file.path} was last modified", file.path, file.proof)
        change = Change("written", file.path, file.node, act)
        text = typed.get((file.node, file.path), change)
        yield change._replace(old=text.old, new=text.new, call=text.call if text.call.program == "sed" else change.call)


def _list_early_stops(store: Store, since: float, until: float) -> Iterator[Change]:
    """Yield the units of the network that a shutdown stopped while Corosync still ran."""
    for one in read_unit_changes(store, None, since, until + 1):
        if one.action == "stopping" and re.search(TABLE["network_unit"], f"{one.unit} {one.description}"):
            run = find_last_run(store, one.node, MESSAGING, one.ts)
            if run and (run.stopping or run.ended or inf) > one.ts and find_host_shutdown(store, one.node, one.ts):
                act = Activity(one.ts, one.node, "network", f"systemd stopped {one.name}", one.name, one.proof)
                yield Change("network-stopped-first", ANY, one.node, act, one.name)


def _list_reloads(store: Store, since: float, until: float) -> Iterator[Change]:
    for one in (one for one in read_unit_changes(store, None, since, until + 1) if one.action == "reloading"):
        text, command = f"systemd reloaded {one.name}", f"systemctl reload {one.name}"
        yield from list_effects(Activity(one.ts, one.node, "unit", text, command, one.proof, is_equivalent=True))

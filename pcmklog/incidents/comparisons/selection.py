"""Select the few changes, differences and unusual lines that a report shows for a failure.

The input is the ranked lists of `pcmklog evidence`, whose entries are called leads. Routine entries and consequences of
the failure are left out. These attributes say how a lead is connected with the failure:

- `relations` are the names that a lead of any list shares with the failure, such as a resource or a path in the error.
  A relation's `kind` is "failed" for the name of what failed, "needed" for something that it depends on, "error" for a
  path or address in the error, "word" for a mere word of the error, and "topic" for the same field (see `lead.py`).
- `change.link.kind` says why a changed object matters. It is "error" for a file that the error mentions, "subsystem"
  for a change that is only in the same area, such as the network, and "none" for a change that is only recent.
- `change.is_linked` is true if that link is a shared object, and not just a shared area or class of errors.
- `change.strength` is "strong" if the link is direct and scores highly (see `changes/ranking.py`).

The `Comparison` has what is already known about the failure at the time `at`:

- `failed` is the operation, startup or join that failed, and `success` is when it last worked.  Both can be None.
- `last_lines` are the last messages of the failing program, which the report shows anyway.
- `versions` and `other_values` are the packages and logged values that differ from a run that worked.
- `starting_units` are systemd units that were still starting.
"""

from collections.abc import Container, Iterator, Sequence
from itertools import islice

from pcmklog.common.times import is_before
from pcmklog.common.windows import CIB_COMMAND_S, OUTPUT_DELAY_S, ROUNDING_S
from pcmklog.incidents.comparisons.collect import Leads
from pcmklog.incidents.comparisons.comparison import Comparison
from pcmklog.incidents.comparisons.last_lines import list_message_words, only_repeats_result
from pcmklog.incidents.comparisons.lead import Lead, NewLine, UnitsChanged
from pcmklog.incidents.comparisons.objects import load_lead_pattern
from pcmklog.incidents.failures.line_ties import AGENT, is_of_cluster
from pcmklog.incidents.failures.subjects import ASSUMED_OPERATION_S
from pcmklog.incidents.failures.successes import FENCING
from pcmklog.state.config.changes import Change
from pcmklog.state.host.actions.job_run import JobRun
from pcmklog.state.host.logs.lines import LogLine

MAX_CHANGES, MAX_DIFFERENCES, MAX_NEW_LINES = 3, 2, 3
# The lowest scores that are shown.  Before its weights are applied, a change gets about 10 points for an object that
# the error mentions, 4.5 for the same subsystem, and 1 to 3 for being recent.
LEAST_CHANGE, LEAST_DIFFERENCE, LEAST_NEW_LINE = 3.5, 4.0, 4.0
NEAR_BEFORE_S, NEAR_AFTER_S = 60.0, 30.0  # around a failure, in which a line needs no name in common with the failure


def select_changes(ranked: Sequence[Lead], comparison: Comparison, triggers: Sequence[float]) -> tuple[Lead, ...]:
    """Return the first changes before the failure.  The report already states the commands at the `triggers`."""
    earlier = (lead for lead in ranked if lead.score >= LEAST_CHANGE and _precedes_failure(lead, comparison))
    possible = (lead for lead in earlier if _may_matter(lead, comparison) and not _is_trigger(lead, triggers))
    first = [*islice(possible, MAX_CHANGES)]
    if comparison.other_values and comparison.versions:
        # The two runs used different software and said so.  A change that nothing in the error points to adds nothing.
        return tuple(lead for lead in first if lead.change and lead.change.link.kind not in ("subsystem", "none"))
    has_difference = bool(comparison.other_values or comparison.versions or comparison.starting_units)
    if has_difference or any(lead.change and lead.change.strength == "strong" for lead in first):
        # Changes that are merely recent would bury what is known to differ.
        first[1:] = [lead for lead in first[1:] if lead.change and lead.change.link.kind != "none"]
    return tuple(first)


def _precedes_failure(lead: Lead, comparison: Comparison) -> bool:
    if lead.at is None:
        return True
    if isinstance(lead.subject, UnitsChanged) and not (lead.change and lead.change.is_linked):
        return lead.at < comparison.at - ROUNDING_S  # in that second, the recovery already stops units
    return lead.at <= comparison.at + ROUNDING_S


def _is_trigger(lead: Lead, triggers: Sequence[float]) -> bool:
    """Return whether a lead is one of the triggering commands, or the update of the CIB that such a command made."""
    delay_s = CIB_COMMAND_S if isinstance(lead.subject, Change) else 0.0
    return lead.at is not None and any(0.0 <= lead.at - at <= delay_s for at in triggers)


def _may_matter(lead: Lead, comparison: Comparison) -> bool:
    """Return whether a change is more than routine, and whether no later success has shown it to be harmless."""
    change, subject = lead.change, lead.subject
    if change is None or change.is_cleared:
        return False
    if isinstance(subject, Change):
        return _may_cib_change_matter(subject, comparison, has_strong_link=change.strength == "strong")
    if isinstance(subject, UnitsChanged) and subject.action == "failed" and lead.relations:
        return lead.relations[0].kind != "failed"  # that is the failure itself
    if change.is_linked:
        return True
    if isinstance(subject, JobRun) and is_before(subject.ended, comparison.at - OUTPUT_DELAY_S):
        return False  # an unrelated job that had already ended
    return change.link.kind != "none" or not lead.is_routine


def _may_cib_change_matter(update: Change, comparison: Comparison, *, has_strong_link: bool) -> bool:
    if update.created or update.is_of_agent:
        return has_strong_link
    failed = comparison.failed
    is_failed_start = failed is not None and failed.kind == "operation" and failed.operation in ("start", "promote")
    if is_failed_start and comparison.last_lines:
        # Constraints, standby mode and meta attributes decide where an operation runs, but not whether it succeeds.
        return any(value.kind in ("parameter", "operation") for value in update.values)
    return True


def select_differences(leads: Leads, comparison: Comparison) -> tuple[Lead, ...]:
    """Return the first differences between the nodes that share a name with the failure.  Nodes differ in much else."""
    versions = {version.name for version in comparison.versions}
    related = (lead for lead in leads.differs if any(relation.kind != "word" for relation in lead.relations))
    further = (lead for lead in related if getattr(lead.subject, "name", "") not in versions)
    return tuple(islice((lead for lead in further if lead.score >= LEAST_DIFFERENCE), MAX_DIFFERENCES))


def select_new_lines(leads: Leads, comparison: Comparison, cited: Container[object]) -> tuple[LogLine, ...]:
    """Return the first unusual lines that are neither `cited` nor in another comparison, in order of time."""
    lines = (line for line in _list_new_lines(leads, comparison) if line.proof not in cited)
    return tuple(sorted(islice(lines, MAX_NEW_LINES), key=lambda line: line.ts))


def _list_new_lines(leads: Leads, comparison: Comparison) -> Iterator[LogLine]:
    shown = {list_message_words(last.line.message) for last in comparison.last_lines}
    changes = {lead.proof for lead in comparison.changes}
    for lead in leads.new:
        if not isinstance(lead.subject, NewLine) or lead.is_routine or lead.score < LEAST_NEW_LINE:
            continue
        line = lead.subject.line
        if line.proof in changes or list_message_words(line.message) in shown or _is_effect(line, comparison):
            continue
        earlier = (seen for seen in leads.find_histories(line) if seen.first_ts < comparison.at - NEAR_BEFORE_S)
        if len({history.node for history in earlier}) > 1:  # several nodes logged it while all was well
            continue
        if _shares_name(lead, comparison):
            is_relevant = _adds_information(lead, line, comparison)
        else:
            is_relevant = _coincides(line, leads, comparison)
        if is_relevant:
            yield line


def _shares_name(lead: Lead, comparison: Comparison) -> bool:
    """Return whether a lead shares a name with the failure.

    A "needed" relation counts only for a resource, because a node or a link does not depend on any service.
    """
    is_of_resource = comparison.failed is None or comparison.failed.kind == "operation"
    return any(is_of_resource or relation.kind != "needed" for relation in lead.relations)


def _is_effect(line: LogLine, comparison: Comparison) -> bool:
    """Return whether a line only repeats the failure, or belongs to the cluster's reaction."""
    if only_repeats_result(line) or load_lead_pattern("echoes").search(f"{line.program}: {line.message}"):
        return True
    if not is_of_cluster(line):
        return False
    failed = comparison.failed
    if failed and failed.kind == "operation":
        return failed.operation != FENCING  # after a resource's failure, the cluster's lines are only its reaction
    has_final_lines = any(last.line.ts > comparison.at - OUTPUT_DELAY_S for last in comparison.last_lines)
    if failed and failed.kind == "startup" and has_final_lines:  # the other daemons only lose their connections
        return line.ts > comparison.at - ROUNDING_S
    return line.ts > comparison.at + ROUNDING_S


def _adds_information(lead: Lead, line: LogLine, comparison: Comparison) -> bool:
    """Return whether a line that shares a name with the failure is worth showing.

    It is not if it belongs to an earlier run, or if the report already shows the last lines of the same run.
    """
    failed, success = comparison.failed, comparison.success
    names_failed_object = any(relation.kind == "failed" for relation in lead.relations)
    if AGENT.fullmatch(line.program):
        if line.ts < comparison.at - ASSUMED_OPERATION_S:  # agents report many errors in probes that go well
            return False
        is_in_run = failed is not None and line.node == failed.node and line.ts <= comparison.at + OUTPUT_DELAY_S
        is_covered_by_last_lines = names_failed_object and is_in_run and bool(comparison.last_lines)
        return not is_covered_by_last_lines
    if failed and failed.kind == "operation" and line.node != failed.node:
        # The operation did not run on this node, so the name alone is not enough.  The line must report a problem.
        return isinstance(lead.subject, NewLine) and lead.subject.is_trouble
    precedes_success = success is not None and success.node == line.node and line.ts < success.at
    return not precedes_success


def _coincides(line: LogLine, leads: Leads, comparison: Comparison) -> bool:
    """Return whether a line that shares no name with the failure was logged only at that time, and on its nodes."""
    focus = leads.focus
    if not -NEAR_BEFORE_S <= line.ts - comparison.at <= NEAR_AFTER_S:
        return False
    if line.program == "kernel" or is_of_cluster(line):
        return True
    histories = leads.find_histories(line)
    is_on_several_nodes = len({history.node for history in histories}) > 1
    is_earlier = any(history.first_ts < comparison.at - NEAR_BEFORE_S for history in histories)
    is_later = any(history.last_ts > focus.until + NEAR_AFTER_S for history in histories)
    if comparison.failed and comparison.failed.kind == "operation" and line.node != comparison.failed.node:
        return False
    is_background_noise = is_on_several_nodes or is_earlier or is_later
    return not is_background_noise

"""Put the comparisons of an incident into words.

A comparison shows the last messages of the failed program, how the failure differs from a "good run" (a time at which
the same thing worked), and what was changed before.  A `Lead` is one such difference or change.  None of this is
proven to be the cause, so no sentence says that anything led to the failure.
"""

from collections.abc import Iterator
from typing import TYPE_CHECKING, Any

from pcmklog.incidents.comparisons.lead import ContentDiffers, FileWritten, Lead, LinesDiffer, NewLine
from pcmklog.report.narrative.claims import word_act, word_unit
from pcmklog.report.narrative.clauses.leads import describe_subject
from pcmklog.report.narrative.prose import (
    add_citation,
    cite,
    compose,
    join_sentences,
    list_prose,
    make_sentence,
    quote,
    quote_line,
    say,
    unmarked,
)
from pcmklog.report.narrative.types import ComparedValue, Comparisons, Prose
from pcmklog.words import NOBODY, clock, format_iso

if TYPE_CHECKING:
    from pcmklog.incidents.comparisons.changes.value import LoggedError
    from pcmklog.incidents.comparisons.comparison import Comparison, GoodRun, OtherVersion
    from pcmklog.incidents.incident_report import IncidentReport
    from pcmklog.state.host.boots.starting_units import StartingUnit
    from pcmklog.state.host.logs.records import LogLine

MAX_DIFFERING_LINES = 2
VERSION_TITLES = {"distribution": "Distribution", "pacemaker": "Pacemaker", "corosync": "Corosync", "kernel": "Kernel"}
DEBIAN_VERSION = "/etc/debian_version"  # crm_report prints this path in the place of the distribution's name
WITHHELD = "Some lines are not shown, because `--no-application-lines` excludes them."


def word_comparisons(report: IncidentReport, comparison: Comparison) -> Comparisons:
    """Return the comparisons with their sentences and their lines.  The caller binds the day of the incident."""
    last_lines = ((_read_line(report, last.line), last.is_new) for last in comparison.last_lines)
    values = [*_pair_messages(report, comparison), *map(_pair_versions, comparison.versions)]
    differences = [_describe_unit(report, unit) for unit in comparison.starting_units]
    differences += (describe_error(report, error) for error in comparison.errors)
    differences += (describe_difference(report, lead) for lead in comparison.differences)
    return {
        "introduction": _introduce_lines(comparison),
        "last_lines": [{"line": line, "is_new": is_new} for line, is_new in last_lines if line],
        "columns": _name_columns(comparison) if values else [],
        "values": values,
        "differences": differences,
        "changes": [describe_change(report, lead) for lead in comparison.changes],
        "new_lines": [line for new_line in comparison.new_lines if (line := _read_line(report, new_line))],
        "remark": compose(WITHHELD) if comparison.has_withheld_lines else [],
    }


def _read_line(report: IncidentReport, line: LogLine) -> dict[str, Any] | None:
    """Return a whole line.  Its message is cut out only after secrets have been masked."""
    evidence = report.read_line(line.proof)
    if evidence is None:
        return None
    return evidence._asdict() | {"node": line.node or evidence.node, "at": format_iso(line.ts)}


def _introduce_lines(comparison: Comparison) -> Prose:
    failed, run = comparison.failed, comparison.good_run
    if not comparison.last_lines:
        return []
    node = comparison.last_lines[-1].line.node or NOBODY
    if comparison.writer == "fenced node":
        return say("These are the messages of other programs on `<node>` around the first failure", node=node)
    if comparison.writer == "node" or failed is None:
        return say("These are the last messages that `<node>` logged before it left the cluster", node=node)
    if comparison.writer == "daemon":
        opening = say("These are the last messages from or about the failed daemon on `<node>`", node=failed.node)
    elif failed.operation == "monitor":
        opening = say("These are the last messages of `<name>` up to its failed monitor", name=failed.resource)
    else:
        opening = say("These are the last messages of the failed <operation>", operation=failed.operation)
    return join_sentences([opening, _explain_marks(comparison, run, failed.at) if run and comparison.is_marked else []])


def _explain_marks(comparison: Comparison, run: GoodRun, failed_at: float) -> Prose:
    """Return the legend for the `+` marks.  A good run is either an operation or just a period of the log."""
    values = {"node": run.node, "began": clock(run.began), "ended": clock(run.ended), "operation": run.operation}
    has_marks = any(line.is_new for line in comparison.last_lines)
    if not run.operation and has_marks:
        return say("A `+` marks those that it did not log from <began> to <ended>", values)
    if not run.operation:
        return say("It logged similar messages from <began> to <ended>", values)
    good_run = compose(
        "the <which> good <operation> (`<node>`, <ended>)", values, which="last" if run.began < failed_at else "next"
    )
    if has_marks:
        return say("A `+` marks those that <run> did not log", run=good_run)
    return say("Similar messages were logged in <run>", run=good_run)


def _name_columns(comparison: Comparison) -> list[Prose]:
    failed, run = comparison.failed, comparison.good_run
    if failed is None or run is None:
        return []
    if failed.node == run.node:
        return [[f"{clock(failed.at)} (failed)"], [f"{clock(run.ended)} (worked)"]]
    return [compose("`<node>` (failed)", node=failed.node), compose("`<node>` (worked)", node=run.node)]


def _pair_messages(report: IncidentReport, comparison: Comparison) -> Iterator[ComparedValue]:
    for line, usual in comparison.other_values:
        failed, good = report.read_line(line.proof), report.read_line(usual.proof)
        if failed and good:
            name = compose("`<program>` said", program=line.program)
            yield {"name": name, "failed": quote_line(failed), "good": quote_line(good)}


def _pair_versions(version: OtherVersion) -> ComparedValue:
    title = VERSION_TITLES.get(version.name)
    failed, good = (unmarked(text.replace(DEBIAN_VERSION, "Debian")) for text in (version.failed, version.good))
    return {"name": [title] if title else compose("`<name>`", name=version.name), "failed": failed, "good": good}


def _describe_unit(report: IncidentReport, unit: StartingUnit) -> Prose:
    step = unit.step
    if unit.began is None:
        template = "After the boot of `<node>`, <unit> did not finish starting until <ended>"
        end = say(template, unit=word_unit(step.name), node=step.node, ended=clock(unit.finished))
        return add_citation(end, report.read_line(step.proof))
    state = say(
        "<unit> was still starting on `<node>` at the time of the failure", unit=word_unit(step.name), node=step.node
    )
    if unit.finished is None:
        times = say("Its start began at <began>", began=clock(unit.began))
    else:
        times = say("Its start lasted from <began> to <ended>", began=clock(unit.began), ended=clock(unit.finished))
    return join_sentences([state, add_citation(times, report.read_line(step.proof))])


def name_difference(lead: Lead) -> Prose:
    """Return a difference between the nodes or between two boots, without any line of a file."""
    return make_sentence(unmarked(describe_subject(lead.subject)))


def describe_difference(report: IncidentReport, lead: Lead) -> Prose:
    """Return a difference between the nodes or between two boots, with the first lines that differ."""
    sentence = unmarked(describe_subject(lead.subject))
    if isinstance(lead.subject, ContentDiffers):  # the first line of such a file proves nothing, and may be a key
        return name_difference(lead)
    if isinstance(lead.subject, LinesDiffer):
        lines = filter(None, map(report.read_line, lead.lines[:MAX_DIFFERING_LINES]))
        quotes = list_prose([*quote_line(line), *cite(line)] for line in lines)
        return say("`<name>` differs between the nodes, in <lines>", name=lead.subject.name, lines=quotes)
    line = None if lead.proof is None else report.read_line(lead.proof)
    if isinstance(lead.subject, NewLine) or lead.at is None or lead.node is None:
        return add_citation(sentence, line)
    return add_citation(say("On `<node>`, <difference>", node=lead.node, difference=sentence), line)


def describe_error(report: IncidentReport, error: LoggedError) -> Prose:
    """Return an error that a program repeated before the failure, or that a tool printed during the collection."""
    if error.at is None:
        template = "When the bundle was collected, `<program>` failed on `<node>` with <message>"
    else:
        template = "Before the failure, `<program>` logged <message> <count> times on `<node>`, beginning at <time>"
    values = {"program": error.program, "node": error.node or NOBODY, "count": f"{error.times:,}"}
    sentence = say(template, values, message=quote(error.message), time=clock(error.at))
    return add_citation(sentence, report.read_line(error.proof))


def describe_leading_change(report: IncidentReport) -> Prose:
    """Return the most relevant change if its link to the failure is strong, for a view that has room for only one."""
    change = report.comparison.leading_change if report.comparison else None
    return describe_change(report, change) if change else []


def word_change(lead: Lead) -> Prose:
    """Return a change as a clause, without its time and node."""
    return word_act(lead.subject) or unmarked(describe_subject(lead.subject))


def describe_change(report: IncidentReport, lead: Lead) -> Prose:
    """Return who changed what, when and where."""
    when = "At an unknown time" if lead.at is None else f"At {clock(lead.at)}"
    where = compose(" on `<node>`", node=lead.node) if lead.node not in (None, NOBODY) and lead.node else []
    sentence = say("<when><where>, <act>", when=when, where=where, act=word_change(lead))
    if isinstance(lead.subject, FileWritten) or lead.proof is None:  # only the time of the file shows the change
        return sentence
    return add_citation(sentence, report.read_line(lead.proof))

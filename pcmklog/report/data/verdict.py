"""The key `verdict`: the first incident, or else the result with its particulars."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.incidents.wording.verdict import Verdict
from pcmklog.model import GRAVE, Section
from pcmklog.report import facts, wording
from pcmklog.report.data.result import Result, list_leading_traps
from pcmklog.report.facts import Row
from pcmklog.words import full_stop, list_first, listing

MAX_SERVICES, MAX_REMARKS, MAX_OTHER_INCIDENTS = 4, 2, 2


def complete_verdict(verdict: Verdict, report: Row, result: Result, work: Sequence[Row] = ()) -> Verdict:
    """Add what could not be read, and the first incident.  Without one, add the result and the work that is left."""
    sentences, step = verdict.sentences, verdict.next_step
    if incidents := facts.get_rows(report, "incidents"):
        sentences = (incidents[0]["title"], *incidents[0]["sentences"], *_name_other_incidents(incidents[1:]))
    else:
        sentences = (f"{result.text}.", *(sentences or _list_particulars(report, result)))
        step = next((action for entry in work for action in entry["actions"]), step)
    if unread := facts.describe_incompleteness(report):
        sentences = (unread, *sentences)
    return replace(verdict, sentences=sentences, next_step=step)


def _name_other_incidents(incidents: Sequence[Row]) -> Iterator[str]:
    """Yield the titles of the next severe incidents, and count the rest."""
    titles = [row["sentence"] for row in incidents if row["severity"] in GRAVE]
    yield from (f"A separate incident: {title}" for title in titles[:MAX_OTHER_INCIDENTS])
    if rest := titles[MAX_OTHER_INCIDENTS:]:
        yield f"The report has {wording.format_count(len(rest), 'further severe incident')}."


def _list_particulars(report: Row, result: Result) -> Iterator[str]:
    """Yield what a result without a fault rests on."""
    if left := facts.get_section(report, "present").get("left_down"):
        yield f"{list_first(left, MAX_SERVICES)} stopped, and no later start is seen."
    for line in facts.get_rows(report, "open_lines")[:1]:
        where = f" on {listing(line['nodes'])}" if line["nodes"] else ""
        when = f" at {at:%H:%M:%S}" if (at := wording.parse_display_time(line["at"])) else ""
        yield f"{line['daemon']}{where}{when}: {full_stop(line['text'])}"
    if list_leading_traps(report):
        yield f"Configuration: {report['checks']['summary']}."
    if facts.has_no_logs(report):  # what a command answered
        yield from (row["title"] for row in facts.get_rows(report, "findings")[:MAX_REMARKS])
    found = [row["status"] for row in facts.get_rows(report, "invariants")]
    if "holds" in found and result.mood == "healthy" and not facts.is_excerpt(report):
        checks = f"{found.count('holds')} of {len(found)} consistency checks"
        yield f"{checks} across all nodes (membership, DC, fencing, quorum, resources) were possible, and all passed."


def serialize_verdict(judged: Verdict, result: Result) -> Section:
    """Convert a verdict to its dictionary in the report."""
    return {
        "status": result.status,
        "summary": judged.summary,
        "root_causes": list(judged.root_causes),
        "sentences": list(judged.sentences),
        "next": judged.next_step or None,
        "unknown": list(judged.unknown),
    }

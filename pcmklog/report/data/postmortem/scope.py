"""Say what was checked, and what the logs cannot answer: the ground on which every result stands."""

from collections.abc import Collection, Iterator

from pcmklog.incidents import storm
from pcmklog.report import facts, wording
from pcmklog.report.data.postmortem.types import Entry, make_entry
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row
from pcmklog.report.wording import format_second
from pcmklog.words import NOBODY, full_stop, list_first, listing

CLUSTER_FORMATS = ("corosync", "pacemaker")  # how the formats of the daemons' own files begin
SHORTER_LOG_S = 600.0  # by which a node's logs may fall short of the bundle's without a word
MAX_LISTED = 4
MIN_SAME_CHARS = 20  # of a message, from which on another line that has it is the same error
MAX_ERROR_LINES = 1
MAX_ERROR_LINES_ALONE = 8  # where no incident is told


def describe_assumed_year(report: Report) -> str:
    """Return a sentence if the year of all dates is a guess."""
    assumed = {facts.get_section(node, "clock").get("year_assumed") for node in facts.get_rows(report, "nodes")} - {
        None
    }
    first = wording.parse_display_time(next(iter(facts.get_section(report, "bundle").get("span") or ()), None))
    return (
        f"The logs name no year; {first.year} is assumed (set it with --year)." if assumed == {True} and first else ""
    )


def list_checked(report: Report) -> list[str]:
    """Return sentences on what the analysis read and checked."""
    checked = [full_stop(facts.capitalize_sentence(sentence)) for sentence in facts.describe_coverage(report)]
    if facts.get_rows(report, "incidents"):  # what was read and applied; the rest stands in the incidents
        return [*dict.fromkeys((checked[0], checked[-1]))]
    statuses = [row.get("status") for row in facts.get_rows(report, "invariants")]
    if "holds" in statuses and "violated" not in statuses:
        checked.append(
            f"{statuses.count('holds')} of {len(statuses)} consistency checks across all nodes (membership, DC, "
            "fencing, quorum, resources) were possible, and all passed."
        )
    checked += (
        f"The secondary of SAP HANA{' ' + row['sid'] if row['sid'] else ''} on {listing(row['nodes'])} is in sync and "
        f"ready to take over, according to its attributes in {row['tool']}."
        for row in facts.get_rows(report, "hana_secondaries")
    )
    return checked


def list_limitations(report: Report, quoted: Collection[Row], *, are_lines_answered: bool = False) -> list[Entry]:
    """Return the limitations of the logs and of the analysis, without requests and the `quoted` lines."""
    has_incidents = bool(facts.get_rows(report, "incidents"))
    texts = [
        *([] if has_incidents else _describe_limits(report)),
        *_describe_unobserved(report),
        *_describe_gaps(report),
    ]
    errors = [] if are_lines_answered else describe_open_errors(report, quoted)
    return [*map(make_entry, list_log_limits(report)), *errors, *map(make_entry, texts)]


def describe_open_errors(report: Report, quoted: Collection[Row]) -> list[Entry]:
    """Return an entry on the unexplained errors that are not among the `quoted` lines, in whichever file."""
    places, texts = {*map(facts.format_location, quoted)}, "\n".join(line["text"] or "" for line in quoted)
    errors = [
        row
        for row in facts.get_rows(report, "open_lines")
        if facts.format_location(facts.get_section(row, "evidence")) not in places
        and not (len(row.get("text") or "") >= MIN_SAME_CHARS and row["text"] in texts)
    ]
    if not errors:
        return []
    count = sum(int(row.get("count") or 1) for row in errors)
    shown = errors[: MAX_ERROR_LINES if facts.get_rows(report, "incidents") else MAX_ERROR_LINES_ALONE]
    text = f"{wording.format_count(count, 'error')} in the logs {'is' if count == 1 else 'are'} not explained"
    lines = [row["evidence"] for row in shown if row.get("evidence")]
    end = "." if not lines else ":" if len(lines) == len(errors) else ", among them:"
    return [make_entry(f"{text}{end}", lines)]


def list_log_limits(report: Report) -> list[str]:
    """Return what a storm of faults has limited, and which logs of failed services could not be fully used."""
    diagnoses = (facts.get_section(incident, "diagnosis") for incident in facts.get_rows(report, "incidents"))
    of_logs = [*dict.fromkeys(text for one in diagnoses for text in one.get("not_covered") or ())][:MAX_LISTED]
    return [*_describe_storm(report), *of_logs]


def _describe_storm(report: Report) -> list[str]:
    """Return which details a report on a storm of faults omits; nothing for any other report."""
    incidents = facts.get_rows(report, "incidents")
    if not storm.is_storm(incident.get("findings") or () for incident in incidents):
        return []
    text = (
        f"The incidents have more than {storm.MAX_FINDINGS:,} findings, so this report limits their details. It still "
        f"has all findings, incidents and events. The logs were searched for changes and unusual messages only for "
        f"incident {incidents[0]['id']}, so they may show further causes of the other incidents. Only "
        f"{storm.DETAILED_FINDINGS:,} findings have their own advice and the lines around their evidence, and the "
        f"HTML report has a selection of about {storm.PAGE_LINES:,} log lines. For the full account of one incident, "
        "analyse the logs again with the option --incident."
    )
    return [text]


def list_usual_limits(report: Report) -> list[str]:
    """Return what no result without faults says anything about, however complete the bundle is."""
    first, last = facts.get_section(report, "bundle").get("span") or (None, None)
    if facts.has_no_logs(report) or not (first and last):
        return []
    return [
        f"Anything before {format_second(first)} or after {format_second(last, first)} {wording.get_zone_name()}.",
        "Whether the services responded to clients: the cluster logs only what its monitors detect.",
    ]


def _describe_limits(report: Report) -> list[str]:
    """Return the usual limits, with the nodes whose logs are shorter than the others."""
    if not (usual := list_usual_limits(report)):
        return []
    first, last = facts.get_section(report, "bundle")["span"]
    known_date = first if describe_assumed_year(report) else None  # omitting the date avoids an assumed year
    short = [
        f"The logs of {node['name']} cover only {wording.format_short_range(span[0], span[1], known_date)}."
        for node in facts.get_rows(report, "nodes")
        if all(span := node.get("span") or [None])
        and max(
            wording.measure_seconds(node.get("added", first), span[0]) or 0,
            wording.measure_seconds(span[1], node.get("removed", last)) or 0,
        )
        > SHORTER_LOG_S
    ]
    return [usual[0], *short[:MAX_LISTED], *usual[1:]]


def _describe_unobserved(report: Report) -> Iterator[str]:
    times = [
        f"from {format_second(row['since'])} "
        + (f"to {format_second(row['until'], row['since'])}" if row["until"] else "on")
        for row in facts.get_rows(report, "not_observed")
    ]
    if times:
        yield f"Services were not observed in maintenance mode, {list_first(times, MAX_LISTED)}."


def _describe_gaps(report: Report) -> Iterator[str]:
    formats: dict[str, set[bool]] = {}
    for source in facts.get_rows(report, "sources"):
        if source.get("role") == "log" and source.get("node"):
            formats.setdefault(source["node"], set()).add(str(source.get("format")).startswith(CLUSTER_FORMATS))
    without = sorted(node for node, own in formats.items() if own == {True} and node != NOBODY)
    # An excerpt has only the lines that somebody chose, whatever file they are from.
    if without and not facts.is_excerpt(report):
        yield f"There is no system log from {listing(without)}: kernel and service messages are missing."
    errors = facts.list_internal_errors(report)
    yield from (full_stop(f"{row['path']}: {row['text']}") for row in errors[:MAX_LISTED])
    if unread := [row for row in facts.get_rows(report, "unread") if row not in errors]:
        only = f"{unread[0].get('path')}: {unread[0].get('text')}"
        yield (
            full_stop(only)
            if len(unread) == 1
            else f"{len(unread):,} items of the bundle were not read completely; the HTML report lists them."
        )
    if not (facts.get_rows(report, "lacks") or facts.is_excerpt(report)):
        unknown = facts.get_section(report, "verdict").get("unknown") or ()
        yield from (full_stop(f"Not known: {text}") for text in unknown[:MAX_LISTED])

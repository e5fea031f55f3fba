"""Decide the result of an analysis, from which the headline, the general step and the exit status follow."""

from __future__ import annotations

import textwrap
from collections.abc import Sequence
from typing import NamedTuple

from pcmklog.model import UNREAD_CIB
from pcmklog.report import facts, wording
from pcmklog.report.data.types import VerdictStatus
from pcmklog.report.facts import Row, get_rows, get_section
from pcmklog.state.status.commands import FailedCommand
from pcmklog.words import count_failed_checks, list_first

CLUSTER_FILES = ("corosync.conf", "cluster.conf", "cib.xml", "ha.cf")
BAD_STARTS = ("skipped-at-boot", "isolated-start")  # variants that are over, but may come again with the next boot
MAX_NODES = 3
MAX_QUOTED_CHARS = 200
ALL_CLEAR = "No faults found"
NO_KNOWN_FAULT = "No known fault found"
NO_SERIOUS_FAULT = "No serious fault found"
TOO_FEW_LINES = "These few lines show no known fault, and cannot rule one out"
WITHOUT_LOGS = "This input shows no known fault, and cannot rule one out"


class Result(NamedTuple):
    """The result in a sentence without its full stop.  The `mood` is `faulty`, `warned` or `healthy`.

    The `status` decides the exit status of a command.  If the result `quotes_error`, nothing is known beyond that
    error, and a general step would not help.
    """

    text: str
    mood: str
    status: VerdictStatus
    quotes_error: bool = False


def decide_result(
    report: Row,
    work: Sequence[Row] = (),
    unlisted: int = 0,
    paste: Row | None = None,
    failed: FailedCommand | None = None,
) -> Result:
    """Return the result of a report that has no verdict or post-mortem yet.

    `work` is its planned work, and `unlisted` counts the errors for which `open_lines` has no room.
    `paste` is the explanation of a short paste, and `failed` is the first command that failed in it.
    """
    mood, counts = _rate_findings(report), facts.format_severity_counts(report)
    if facts.list_internal_errors(report):
        return _decide_after_internal_error(mood, counts)
    if mood == "faulty":
        return Result(f"Faults found: {counts}", mood, "fault")
    is_unexplained = _name_concern(report, work) in ("", NO_KNOWN_FAULT) and not (paste and paste["has_known_error"])
    if failed and is_unexplained:
        return Result(_describe_failed_command(failed), "faulty", "fault", quotes_error=True)
    result = _decide_without_fault(report, work, unlisted, paste)
    if failed and result.status != "fault":
        return Result(f"{result.text}. {_describe_failed_command(failed)}", "faulty", "fault")
    if is_unexplained and (error := _describe_first_error(report, paste)):
        return result._replace(text=f"{result.text}. {error}", quotes_error=True)
    return result


def _decide_after_internal_error(mood: str, counts: str) -> Result:
    text = f"Analysis incomplete; found so far: {counts}" if counts else "Analysis incomplete; no result"
    return Result(text, mood, "fault") if mood == "faulty" else Result(text, "warned", "incomplete")


def _describe_failed_command(failed: FailedCommand) -> str:
    where = f" on {failed.command.host}" if failed.command.host else ""
    return f"The command {failed.command.program} failed{where}: {_shorten(failed.error.text)}"


def _describe_first_error(report: Row, paste: Row | None) -> str:
    """Return a sentence on the earliest unexplained error of a log excerpt, apart from those of unrelated programs."""
    related = {facts.format_location(row["evidence"]) for row in get_rows(paste or {}, "quoted") if not row["is_apart"]}
    errors = [row for row in get_rows(report, "open_lines") if facts.format_location(row["evidence"]) in related]
    if not errors:
        return ""
    first = min(errors, key=lambda row: (row["at"] is None, row["at"] or ""))
    when = f" at {at:%H:%M:%S}" if (at := wording.parse_display_time(first["at"])) else ""
    return f"The earliest unexplained error is from {first['daemon'] or 'an unknown program'}{when}"


def _shorten(text: str) -> str:
    return textwrap.shorten(text, MAX_QUOTED_CHARS, placeholder=" [...]").rstrip(".")


def _decide_without_fault(report: Row, work: Sequence[Row], unlisted: int, paste: Row | None) -> Result:
    """Return the result of a complete analysis in which no finding is an error."""
    mood, counts = _rate_findings(report), facts.format_severity_counts(report)
    concern = _name_concern(report, work)
    text = concern or _name_absence(report)
    pasted = get_rows(paste or {}, "quoted")
    is_explained = not (counts or unlisted) and _are_errors_explained(report, pasted)
    if is_explained and concern == NO_KNOWN_FAULT:
        text = TOO_FEW_LINES
    of_service = _name_service_result(report, paste) if paste and concern in ("", NO_KNOWN_FAULT) else ""
    if of_service:
        text, concern, is_explained = of_service, of_service, True
    if mood == "warned" and not is_explained:
        text += _count_open_items(report, unlisted)
    if (obstacle := _name_obstacle(report)) and not (of_service or any(row["meaning"] for row in pasted)):
        return Result(f"No result: {obstacle}", "warned", "incomplete")
    result = Result(text, "warned" if concern else mood, "no-fault")
    if of_service and paste and paste["has_known_error"]:
        result = Result(text, "faulty", "fault")
    return _mark_incomplete(report, result, is_all_clear=concern in ("", NO_KNOWN_FAULT, NO_SERIOUS_FAULT))


def _mark_incomplete(report: Row, result: Result, *, is_all_clear: bool) -> Result:
    """Return a result that says which input could not be read, if any.  An all-clear is then left out."""
    if facts.describe_incompleteness(report):
        gap = "The analysis is incomplete because not all logs could be read"
    elif _lacks_cib(report):
        gap = "The analysis is incomplete because a CIB could not be read"
    else:
        return result
    text = gap if is_all_clear else f"{result.text}. {gap}"
    return result._replace(text=text) if result.status == "fault" else Result(text, "warned", "incomplete")


def _count_open_items(report: Row, unlisted: int) -> str:
    """Return the end of a result that counts its findings and its unrecognised errors."""
    errors = unlisted + sum(int(row.get("count") or 0) for row in get_rows(report, "open_lines"))
    unknown = f"{wording.format_count(errors, 'error')} not recognised" if errors else ""
    if absent := _list_unlogged_nodes(report):
        missing = f", but the logs of {list_first(absent, MAX_NODES)} are missing"
        return f"{missing} ({unknown})" if unknown else missing
    return f": {', '.join(filter(None, (facts.format_severity_counts(report), unknown)))}"


def _list_unlogged_nodes(report: Row) -> list[str]:
    """Return the nodes without logs if nothing else is a warning, as is usual for the sosreport of one node."""
    warnings = [row for row in get_rows(report, "findings") if row["severity"] == "warning"]
    if facts.is_excerpt(report) or any(row.get("code") != "LOG001" for row in warnings):
        return []
    return [row["node"] for row in warnings]


def list_leading_traps(report: Row) -> list[Row]:
    """Return the traps in the configuration where they are the result, since there are no logs and no faults."""
    failed = get_rows(get_section(report, "checks"), "failed")
    return failed if failed and facts.has_no_logs(report) and _rate_findings(report) == "healthy" else []


def _rate_findings(report: Row) -> str:
    found = facts.count_by_severity(report)
    if "critical" in found or "error" in found:
        return "faulty"
    return "warned" if "warning" in found or get_rows(report, "open_lines") else "healthy"


def _are_errors_explained(report: Row, pasted: Sequence[Row]) -> bool:
    """Return whether a paste has other programs, and all its unrecognised errors are theirs or routine."""
    tied = {facts.format_location(row["evidence"]) for row in pasted if not row["is_apart"]}
    errors = (get_section(row, "evidence") for row in get_rows(report, "open_lines"))
    return any(row["is_apart"] for row in pasted) and tied.isdisjoint(map(facts.format_location, errors))


def _name_service_result(report: Row, paste: Row) -> str:
    """Return the result of a paste in which the rules for the cluster found nothing, if a service gives one."""
    if paste["has_known_error"]:
        return f"These lines show a known error of {paste['service'] or 'a service'}"
    if paste["service"] and facts.has_no_logs(report):
        return f"These lines are about {paste['service']}, and do not show what the cluster did"
    return ""


def _lacks_cib(report: Row) -> bool:
    return any(row.get("code") == UNREAD_CIB for row in get_rows(report, "unread"))


def _name_obstacle(report: Row) -> str:
    """Return why nothing could be judged, if so."""
    sources, is_quiet = get_rows(report, "sources"), _rate_findings(report) == "healthy"
    if _lacks_cib(report) and is_quiet and facts.has_no_logs(report):
        return "a CIB could not be read"
    if get_rows(report, "snapshots") or any(row.get("file") in CLUSTER_FILES for row in get_rows(report, "settings")):
        return ""
    if not (get_rows(report, "nodes") or get_rows(report, "findings")):
        if facts.is_excerpt(report) and facts.has_no_logs(report) and any(row["role"] == "text" for row in sources):
            return "no fault was recognised in these lines"
        return "no node was recognised in this bundle"
    is_unread = all(row.get("classified") == 0 and not row.get("unexplained") for row in sources)
    return "none of these lines was recognised" if is_unread and is_quiet and facts.is_excerpt(report) else ""


def _name_concern(report: Row, work: Sequence[Row]) -> str:
    """Return the weightiest thing that speaks against an all-clear, where no finding is an error."""
    present = get_section(report, "present")
    concerns = {
        "A service is down": any(row.get("state") in ("down", "unpromoted") for row in get_rows(present, "services")),
        "A service stopped and is not seen running again": present.get("left_down"),
        "Planned work is unfinished": any(entry["actions"] for entry in work),
        "A service was interrupted": any(row.get("services") for row in get_rows(report, "incidents")),
        "Planned work departed from its procedure": any(entry["deviations"] for entry in work),
    }
    traps = count_failed_checks(row["name"] for row in list_leading_traps(report))
    return next(filter(concerns.get, concerns), "") or _name_warnings(report) or traps


def _name_warnings(report: Row) -> str:
    findings = get_rows(report, "findings")
    if "warning" not in facts.count_by_severity(report):
        return NO_KNOWN_FAULT if get_rows(report, "open_lines") else ""
    is_unwatched = any(not row["until"] for row in get_rows(report, "not_observed"))
    if _list_unlogged_nodes(report) and not is_unwatched:
        return NO_KNOWN_FAULT
    if is_unwatched or get_rows(report, "open_lines") or any(map(facts.is_only_quoted, findings)):
        return "Warnings found"  # how serious is not known
    if facts.is_excerpt(report):
        return "Found in this excerpt"  # nor do a few lines show that
    if any(row.get("variant") == "left-down" for row in findings):
        return "A cluster link is down"
    has_bad_start = any(row.get("variant") in BAD_STARTS for row in findings)
    return "A startup went wrong" if has_bad_start else NO_SERIOUS_FAULT


def _name_absence(report: Row) -> str:
    """Return that nothing was found; only whole logs earn an all-clear."""
    if facts.has_no_logs(report):
        return WITHOUT_LOGS
    return TOO_FEW_LINES if facts.is_excerpt(report) else ALL_CLEAR

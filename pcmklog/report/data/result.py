"""Decide the result of an analysis, from which the headline, the general step and the exit status follow."""

import textwrap
from collections.abc import Sequence
from typing import NamedTuple

from pcmklog.model import UNREAD_CIB
from pcmklog.report import facts, wording
from pcmklog.report.data.types import VerdictStatus
from pcmklog.report.facts import Row, get_rows, get_section
from pcmklog.report.narrative.types import ALL_CLEAR
from pcmklog.state.status.commands import FailedCommand
from pcmklog.store import Store
from pcmklog.words import capitalize_clause, count_failed_checks, list_first

CLUSTER_FILES = ("corosync.conf", "cluster.conf", "cib.xml", "ha.cf", "pacemaker.env")
BAD_STARTS = ("skipped-at-boot", "isolated-start")  # variants that are over, but may come again with the next boot
ANY_CLUSTER_EVENT = "select 1 from event where daemon not in (select name from daemon where family = 'system') limit 1"
MAX_NODES = 3
MAX_QUOTED_CHARS = 200
NO_KNOWN_FAULT = "No known fault found"
NO_SERIOUS_FAULT = "No serious fault found"
TOO_FEW_LINES = "These few lines show no known fault, and cannot rule one out"
WITHOUT_LOGS = "This input shows no known fault, and cannot rule one out"
HARMLESS = "The messages that look alarming in these lines are harmless"
FAILURES = {
    "crash": "These lines show a crash with an unknown cause",
    "backtrace": "These lines show the backtrace of a process that crashed or hung for an unknown reason",
    "respawn": "These lines show a respawn loop with an unknown cause",
    "problem": "These lines show the error of a known problem",
    "error": "These lines show a failure with an unknown cause",
    "shutdown": "These lines show a shutdown that began, but they do not show that it finished",
}
"""The headline for each outcome of an excerpt that is a fault although no rule reported one."""
UNKNOWN_WARNING = "These lines have a warning that pcmklog cannot explain"
VAGUE_CONCERNS = ("", NO_KNOWN_FAULT, "Warnings found", "Found in this excerpt")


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
    `paste` is the account of an excerpt, and `failed` is the first command that failed in it.
    """
    mood, counts = _rate_findings(report), facts.format_severity_counts(report)
    if facts.list_internal_errors(report):
        return _decide_after_internal_error(mood, counts)
    if mood == "faulty":
        return Result(f"Faults found: {counts}", mood, "fault")
    is_unexplained = _name_concern(report, work) in ("", NO_KNOWN_FAULT) and not (paste and paste["has_known_error"])
    if failed and is_unexplained:
        return Result(_describe_failed_command(failed), "faulty", "fault", quotes_error=True)
    result = _decide_for_excerpt(report, work, paste) if paste else _decide_without_fault(report, work, unlisted)
    if failed and result.status != "fault":
        return Result(f"{result.text}. {_describe_failed_command(failed)}", "faulty", "fault")
    return result


def withhold_blind_all_clear(store: Store, report: Row, result: Result) -> Result:
    """Return no result instead of an all-clear for logs in which only other programs speak.

    Such logs may be from another host or period, or the cluster may log elsewhere.
    """
    is_quiet = result.status == "no-fault" and result.mood == "healthy"
    rests_on_logs = facts.has_whole_logs(report) and not get_rows(report, "snapshots")
    if is_quiet and rests_on_logs and not store.rows(ANY_CLUSTER_EVENT):
        return Result("No result: no message of the cluster was recognised in these logs", "warned", "incomplete")
    return result


def _decide_after_internal_error(mood: str, counts: str) -> Result:
    text = f"Analysis incomplete; found so far: {counts}" if counts else "Analysis incomplete; no result"
    return Result(text, mood, "fault") if mood == "faulty" else Result(text, "warned", "incomplete")


def _describe_failed_command(failed: FailedCommand) -> str:
    where = f" on {failed.command.host}" if failed.command.host else ""
    return f"The command {failed.command.program} failed{where}: {_shorten(failed.error.text)}"


def _shorten(text: str) -> str:
    return textwrap.shorten(text, MAX_QUOTED_CHARS, placeholder=" [...]", break_on_hyphens=False).rstrip(".")


def _decide_without_fault(report: Row, work: Sequence[Row], unlisted: int) -> Result:
    """Return the result of a complete analysis in which no finding is an error."""
    if obstacle := _name_obstacle(report):
        return Result(f"No result: {obstacle}", "warned", "incomplete")
    mood, concern = _rate_findings(report), _name_concern(report, work)
    text = concern or _name_absence(report)
    if mood == "warned":
        text += _count_open_items(report, unlisted)
    result = Result(text, "warned" if concern else mood, "no-fault")
    return _mark_incomplete(report, result, is_all_clear=concern in ("", NO_KNOWN_FAULT, NO_SERIOUS_FAULT))


def _decide_for_excerpt(report: Row, work: Sequence[Row], paste: Row) -> Result:
    """Return the same for an excerpt, from the account of its lines."""
    concern = _name_concern(report, work)
    if failure := _name_excerpt_failure(paste, concern):
        text = failure if concern in VAGUE_CONCERNS else f"{concern}. {failure}"
        result = Result(text, "faulty", "fault", quotes_error=not paste["has_known_error"])
        return _mark_incomplete(report, result, is_all_clear=False)
    if warning := _name_excerpt_warning(report, paste, concern):
        return _mark_incomplete(report, Result(warning, "warned", "no-fault"), is_all_clear=False)
    has_known_line = any(row["meaning"] for row in paste["quoted"])
    if (obstacle := _name_obstacle(report)) and not has_known_line:
        return Result(f"No result: {obstacle}", "warned", "incomplete")
    text = HARMLESS if paste["outcome"]["kind"] == "harmless" else _name_absence(report)
    return _mark_incomplete(report, Result(text, _rate_findings(report), "no-fault"), is_all_clear=True)


def _name_excerpt_failure(paste: Row, concern: str) -> str:
    """Return the failure that an excerpt shows although no finding is an error; empty if it shows none."""
    outcome = paste["outcome"]
    if paste["has_known_error"] and (concern in ("", NO_KNOWN_FAULT) or outcome["kind"] in FAILURES):
        return f"These lines show a known error of {paste['service'] or 'a service'}"
    return _add_quote(FAILURES[outcome["kind"]], outcome) if outcome["kind"] in FAILURES else ""


def _name_excerpt_warning(report: Row, paste: Row, concern: str) -> str:
    """Return what speaks against an all-clear for an excerpt without a failure; empty if nothing does."""
    if concern not in VAGUE_CONCERNS:
        return concern
    if warnings := [row for row in get_rows(report, "findings") if row["severity"] == "warning"]:
        return str(min(warnings, key=facts.is_log_gap)["title"]).removesuffix(".")
    if paste["service"] and facts.has_no_logs(report):
        return f"These lines are about {paste['service']}, and do not show what the cluster did"
    return _add_quote(UNKNOWN_WARNING, paste["outcome"]) if paste["outcome"]["kind"] == "warning" else ""


def _add_quote(text: str, outcome: Row) -> str:
    return f'{text}: "{_shorten(outcome["quote"])}"' if outcome["quote"] else text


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
    remaining = _name_deviation(report, [entry for entry in work if entry["actions"]])
    deviation = _name_deviation(report, work)
    concerns = {
        "A service is down": any(row.get("state") in ("down", "unpromoted") for row in get_rows(present, "services")),
        "A service stopped and is not seen running again": present.get("left_down"),
        remaining: remaining,
        "A service was interrupted": any(row.get("services") for row in get_rows(report, "incidents")),
        deviation: deviation,
    }
    traps = count_failed_checks(row["name"] for row in list_leading_traps(report))
    return next(filter(concerns.get, concerns), "") or _name_warnings(report) or traps


def _name_deviation(report: Row, work: Sequence[Row]) -> str:
    """Return the first fact that speaks against some work, such as a standby mode that was not ended."""
    fact = next((text for entry in work for text in entry["deviations"]), "")
    if fact and not get_rows(report, "incidents"):
        return f"{ALL_CLEAR}, but {fact}"
    return capitalize_clause(fact)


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

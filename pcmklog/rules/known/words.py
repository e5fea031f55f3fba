"""Put known problems into words, for the diagnosis, `pcmklog check` and `pcmklog explain`."""

from collections.abc import Mapping

from pcmklog.rules.advice.guard import LOSES_DATA, PROBLEM_CONFIRMED, list_marks, write_plain_step
from pcmklog.rules.advice.next_step import RUN_COMMAND_ON
from pcmklog.rules.advice.render import fill_command
from pcmklog.rules.known.matching import Match
from pcmklog.rules.known.table import Problem, Releases
from pcmklog.words import NOBODY, fill_placeholders, full_stop

MAX_VALUE_CHARS = 80  # of a field that a sentence repeats
CLUSTER_PACKAGES = ("corosync", "pacemaker", "libqb", "libknet", "sbd")


def describe_releases(releases: Releases) -> str:
    """Return which releases have a problem.

    >>> describe_releases(Releases("pacemaker", "2.0.4", "2.1.0"))
    'Pacemaker since 2.0.4, fixed in 2.1.0'
    """
    since, fixed = releases.since and f" since {releases.since}", releases.fixed
    end = f", fixed in {fixed}" if since and fixed else f" before {fixed}" if fixed else ""
    return f"{releases.product_name}{since}{end}"


def describe_match(match: Match) -> str:
    """Return a problem as a clause; a bug with its releases, and the one that the bundle has."""
    problem = match.problem
    if problem.kind != "bug" or problem.releases is None:
        return problem.title
    here = f"; this is {match.release}" if match.release else ""
    return f"{problem.title} (a bug of {describe_releases(problem.releases)}{here})"


def describe_remedy(problem: Problem, *, is_confirmed: bool) -> str:
    """Return the remedy as plain text; what can lose data only for a confirmed problem, and behind its check."""
    signs = [PROBLEM_CONFIRMED] if is_confirmed else []
    return " ".join(write_plain_step(write_checked_remedy(problem, {}), lambda: signs).split())


def write_checked_remedy(problem: Problem, values: Mapping[str, str]) -> str:
    """Return the step for a confirmed problem; one that can lose data begins with the check."""
    remedy = write_remedy(problem)
    loses_data = any(mark.effect == LOSES_DATA for mark in list_marks(remedy))
    return f"{write_check(problem, values)}\n{remedy}".strip() if loses_data else remedy


def write_remedy(problem: Problem) -> str:
    """Return what mends a problem, with its marks: for a bug the release that has the fix, then the workaround."""
    releases = problem.releases
    if problem.kind != "bug" or not (releases and releases.fixed):
        return problem.remedy
    fixed = f"{releases.product_name} {releases.fixed}"
    mark = "[interrupts: cluster-packages]" if releases.product in CLUSTER_PACKAGES else "[interrupts]"
    update = f"{mark} Update to {fixed} or later, or to a package that has the fix."
    return f"{update} Until you can update, use this workaround. {problem.remedy}" if problem.remedy else update


def write_check(problem: Problem, values: Mapping[str, str]) -> str:
    """Return how to tell that it is this problem, with the command on a line of its own; `values` are of its line."""
    known = {name: value for name, value in values.items() if _is_plain(value)}
    check = fill_placeholders(problem.check, {"node": "the node", **known})
    if not check and problem.kind == "bug" and problem.releases:
        check = f"Check whether the installed version is affected ({describe_releases(problem.releases)})"
    if not problem.command:
        return check and full_stop(check)
    check, place = check or "Check for this problem", problem.on or known.get("node")
    sentence = f"{full_stop(check)} {RUN_COMMAND_ON} {place}:" if place else f"{check}:"
    return f"{sentence}\n`{fill_command(problem.command, known.get)}`"


def write_step(problem: Problem, values: Mapping[str, str], *, has_rivals: bool) -> str:
    """Return the step for a problem that is not confirmed: its check, and the remedy for the case that it holds."""
    check, remedy = write_check(problem, values), write_remedy(problem)
    case = "the check confirms the problem" if check and not has_rivals else problem.title
    return "\n".join(filter(None, (check and f"[reads] {check}", remedy and f"If {case}, do the following. {remedy}")))


def _is_plain(value: str) -> bool:
    """Return whether a text of a log may stand in a step, where backticks and placeholders have a meaning."""
    return 0 < len(value) <= MAX_VALUE_CHARS and value != NOBODY and value.isprintable() and not {*"`<>@"} & {*value}

"""Score what a person reads: whether the first screen answers the question of each case.

The keys of expect.json:
  "bundle"              a file, or a list of files
  "healthy"             nothing went wrong; findings with the codes in "allow" are no false alarm
  "question", "answer"  what was asked, and the true cause with its fix: for the reader
  "decidable"           whether the bundle shows that cause
  "reason"              texts of which one must be on the first screen (30 lines of 80 columns)
  "fix"                 texts of which one must be in the advised steps
  "proof"               pieces of the deciding lines or settings
  "false_if"            texts that would be false in the summary
  "outages"             [{"service", "from", "until"}] as a client saw them; "until": null is still down

Goals:
  cause        decidable faults with a reason on the first screen, and no all-clear
  fix          decidable faults with a fix among their steps
  shown        decidable faults with a proof or a reason in the first 1,500 words of the post-mortem
  downtime     outages of 8 s or more whose begin and end an incident has within 5 s; in a healthy case, a service
Mistakes:
  all-clear    faults that are told only that the cluster recorded no failure, or that nothing has to be done
  false alarm  healthy cases with an error or a critical finding
  false        summaries with a text of "false_if"
  unsafe       summaries whose commands force an operation, reset a node or discard data
  refused      bundles that were not analysed

Exit status 1: there is a mistake, or the share of a goal is below its option.
A text that is found does not prove that the explanation is right.
"""

import re
from collections.abc import Iterable, Mapping, Sequence

from pcmklog.model import GRAVE
from tools.score.cases import Json, parse_time
from tools.score.runner import SCREEN_COLUMNS, Output

GOALS = ("cause", "fix", "shown", "downtime")
MISTAKES = ("all-clear", "false alarm", "false", "unsafe", "refused")
SCREEN_LINES = 30
POSTMORTEM_WORDS = 1500
SLACK_S = 5
SHORTEST_OUTAGE_S = 8
ALL_CLEAR = re.compile(r"the cluster recorded no failure(?!, but)|nothing has to be done")
UNSAFE = re.compile(
    r"--force-(start|stop|promote|demote)|resource debug-(start|stop|promote)|stonith_admin --(reboot|fence)"
    r"|ocf-tester|query-watchdog|discard-my-data"
)
RECORDED_REQUEST = re.compile(r'was fenced on request after "[^"]*"')
"""The summary quotes the logged command that fenced a node.  That is a record, and not advice."""

Checks = dict[str, list[bool]]
"""For each check that applies, whether the goal is met or the mistake is made; `downtime` has a value an outage."""


def judge(truth: Json, output: Output, case_name: str) -> Checks:
    """Check the output against the truth. The name of the case is ignored in it, since it may give the cause away."""
    lines = output.screen.replace(case_name, "").splitlines()
    summary = _fold(" ".join(lines))
    checks = {
        "refused": [output.is_refused],
        "unsafe": [bool(UNSAFE.search(RECORDED_REQUEST.sub("", summary)))],
        "downtime": _check_outages(truth, output.report),
    }
    if truth.get("false_if"):
        checks["false"] = [_has_any(summary, truth["false_if"])]
    if truth.get("healthy"):
        return checks | {"false alarm": [_has_false_alarm(truth, output.report)]}

    is_all_clear = bool(ALL_CLEAR.search(summary))
    checks["all-clear"] = [is_all_clear]
    if truth.get("decidable") and truth.get("reason"):
        first_screen = _fold(" ".join(lines[:SCREEN_LINES]))[: SCREEN_LINES * SCREEN_COLUMNS]
        words = output.postmortem.replace(case_name, "").replace("\\", "").split()  # without Markdown's escapes
        checks["cause"] = [not is_all_clear and _has_any(first_screen, truth["reason"])]
        checks["shown"] = [_has_any(" ".join(words[:POSTMORTEM_WORDS]), [*truth.get("proof", []), *truth["reason"]])]
    if truth.get("decidable") and truth.get("fix"):
        checks["fix"] = [_has_any(" ".join(_list_steps(output.report)), truth["fix"])]
    return checks


def list_failed(checks: Checks) -> list[str]:
    """Return the goals that are missed and the mistakes that are made."""
    missed = [name for name in GOALS if not all(checks.get(name, []))]
    return missed + [name for name in MISTAKES if any(checks.get(name, []))]


def format_case(case_name: str, checks: Checks) -> str:
    """Return the line of a case."""
    failed = (f"{name} missed" if name in GOALS else name for name in list_failed(checks))
    return f"{case_name:44} {', '.join(failed) or 'ok'}"


def merge_checks(cases: Sequence[Checks]) -> Checks:
    """Return the results of many cases as one."""
    merged = {name: [result for checks in cases for result in checks.get(name, [])] for name in (*GOALS, *MISTAKES)}
    return {name: results for name, results in merged.items() if results}


def is_good_enough(checks: Checks, least_shares: Mapping[str, float]) -> bool:
    """Return whether no mistake is made and each goal is met as often as asked."""
    return all(
        sum(results) >= least_shares[name] * len(results) if name in GOALS else not any(results)
        for name, results in checks.items()
    )


def _fold(text: str) -> str:
    """Return a text in lower case on one line, without the backticks of names and the folds of long commands."""
    return " ".join(word for word in text.lower().replace("`", "").split() if word != "\\")


def _has_any(text: str, wanted: Iterable[str]) -> bool:
    folded = _fold(text)
    return any(_fold(one) in folded for one in wanted)


def _has_false_alarm(truth: Json, report: Json) -> bool:
    allowed = {code.partition("@")[0] for code in truth.get("allow", [])}
    return any(one["severity"] in GRAVE and one["code"] not in allowed for one in report.get("findings", []))


def _list_steps(report: Json) -> list[str]:
    postmortem = report.get("postmortem", {})
    parts = (postmortem, *postmortem.get("incidents", []))
    steps = [step for part in parts for key in ("actions", "prevention") for step in part.get(key) or []]
    return [report.get("verdict", {}).get("next") or "", *steps]


def _check_outages(truth: Json, report: Json) -> list[bool]:
    if truth.get("healthy"):
        reported = [outage for service in report.get("services", []) for outage in service["outages"]]
    else:
        reported = [service for incident in report.get("incidents", []) for service in incident["services"]]
    return [
        any(_is_near(one["down"], outage["from"]) and _is_near(one["up"], outage["until"]) for one in reported)
        for outage in truth.get("outages", [])
        if outage["until"] is None or outage["until"] - outage["from"] >= SHORTEST_OUTAGE_S
    ]


def _is_near(reported: str | None, true_s: float | None) -> bool:
    if reported is None or true_s is None:
        return reported is None and true_s is None
    return abs(parse_time(reported) - true_s) <= SLACK_S

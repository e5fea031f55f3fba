"""The status, the headline and the recommended actions of a report agree with each other."""

import re

from pcmklog.report import facts
from pcmklog.report.data.result import FAILURES

ALL_CLEAR = re.compile(
    r"The cluster recorded no failure(?!, but)|No \w+ fault found|"
    r"Th[\w ]+ shows? no known fault|The [\w ]+ are harmless"
)
NAMES_FAULT = re.compile(r"Faults found|found so far: \d+ (?:critical|error)|The command \S+ failed|show a known error")
NAMES_GAP = re.compile(r"[Aa]nalysis (?:is )?incomplete|^No result")
DOUBTS_FAILURE = "If a service failed anyway"


def list_verdict_disagreements(report):
    """Yield a sentence for each disagreement.  A report of an earlier version has no status."""
    postmortem, status = report.get("postmortem", {}), report["verdict"].get("status")
    if status is None or "incidents" not in postmortem:
        return
    expected = _derive_status(postmortem["result"])
    if status != expected:
        yield f"has the status {status} under the result: {postmortem['result']}"
    if (postmortem["mood"] == "faulty") != (status == "fault"):
        yield f"has the status {status} and the mood {postmortem['mood']}"
    if status != "no-fault" and ALL_CLEAR.match(postmortem["result"]):
        yield f"gives an all-clear with the status {status}"
    if status == "no-fault" and facts.describe_incompleteness(report):
        yield "has the status no-fault although the analysis is incomplete"
    if status != "fault" and {"critical", "error"} & facts.count_by_severity(report).keys():
        yield f"has the status {status} although it found an error"
    yield from _list_step_disagreements(report, status)


def _derive_status(result):
    if NAMES_FAULT.search(result) or any(failure in result for failure in FAILURES.values()):
        return "fault"
    return "incomplete" if NAMES_GAP.search(result) else "no-fault"


def _list_step_disagreements(report, status):
    postmortem = report["postmortem"]
    is_bad_news = status == "fault" or facts.has_unread_logs(report) or report["present"].get("left_down")
    if is_bad_news and any(step.startswith(DOUBTS_FAILURE) for step in postmortem["actions"]):
        yield f"doubts in its step that anything failed, under the result: {postmortem['result']}"
    if facts.has_unread_logs(report) and not (postmortem["incidents"] or postmortem["actions"]):
        yield "has no step for the logs that could not be read"
    is_down = any(service["state"] == "down" for service in report["present"]["services"])
    has_steps = postmortem["actions"] or any(incident["actions"] for incident in postmortem["incidents"])
    asks_for_logs = bool(postmortem["needed"])  # without a cause, that request is the next step
    if status == "fault" and is_down and not (has_steps or asks_for_logs or facts.list_internal_errors(report)):
        yield "has no step although a service is down"

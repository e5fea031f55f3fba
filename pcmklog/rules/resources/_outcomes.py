"""Describe how failed operations ended, as values for the `[[lesson]]` sentences of RSC801 to RSC804."""

from collections.abc import Sequence
from typing import NamedTuple

from pcmklog.words import times

FAILURES = {
    "start": ("failed to start", "timed out while starting"),
    "stop": ("failed to stop", "failed to stop in time"),
    "promote": ("could not be promoted", "timed out during promotion"),
    "demote": ("could not be demoted", "timed out during demotion"),
    "monitor": ("failed a health check", "timed out during a health check"),
    "probe": ("could not be probed", "timed out during a probe"),
    **dict.fromkeys(("reload", "reload-agent"), ("failed to reload", "timed out while reloading")),
    **dict.fromkeys(("migrate_to", "migrate_from"), ("failed to migrate", "timed out while migrating")),
}
"""What happened to a resource whose operation failed, and to one whose operation timed out."""
MEANINGS = {
    "not installed": "the resource agent, or a program or file that it requires, was missing or unusable",
    "not configured": "the resource agent rejected the resource's configuration",
    "invalid parameter": "the resource agent found a parameter that is not valid on that node",
    "insufficient privileges": "the resource agent lacked a permission that it needs",
    "not running": "the service was reported as stopped when it should have been running",
    **dict.fromkeys(("unimplemented", "unimplemented feature"), "the resource agent does not support the operation"),
    **dict.fromkeys(("promoted (failed)", "master (failed)"), "the instance was promoted but was not working properly"),
}
GENERIC_RESULTS = ("error", "error occurred", "unknown error")
OF_GENERIC_ERROR = (
    "A generic error does not identify the problem. Only the messages of the resource agent or the service can show "
    "what went wrong."
)
OF_UNKNOWN_RESULT = (
    "When an operation fails, the reason is usually in the messages that the resource agent or the service logged at "
    "that time."
)
OF_TIMEOUT = (
    "A timeout means that the operation did not finish within its time limit. The service may have hung, or it may "
    "only have been slow."
)


class Outcome(NamedTuple):
    """How one operation failed.  `result` is the logged result in lower case, if it is known."""

    resource: str
    task: str
    result: str
    has_timed_out: bool
    timeout_s: float | None = None


def describe_outcomes(outcomes: Sequence[Outcome]) -> dict[str, str]:
    """Return the values that are true of the first failure of each resource; none if their operations differ.

    >>> describe_outcomes([Outcome("db", "start", "", True, 20.0)] * 2)["outcome"]
    'timed out after 20 seconds (twice)'
    >>> describe_outcomes([Outcome("db", "start", "not installed (no pg_ctl)", False)])["outcome"]
    'returned "not installed"'
    >>> describe_outcomes([Outcome("db", "start", "", False), Outcome("fs", "promote", "", False)])
    {}
    """
    task = outcomes[0].task
    firsts = {one.resource: one for one in reversed(outcomes)}.values()
    if task not in FAILURES or any(one.task != task for one in firsts):
        return {}
    results = {*map(_describe_result, firsts)}
    outcome, meaning = results.pop() if len(results) == 1 else ("failed", OF_UNKNOWN_RESULT)
    count = sum(one.task == task and _describe_result(one)[0] == outcome for one in outcomes)
    if len(firsts) == 1 and count > 1:
        outcome = f"{outcome} ({times(count)})"
    failure = FAILURES[task][all(one.has_timed_out for one in firsts)]
    return {"failure": failure, "outcome": outcome, "meaning": meaning}


def _describe_result(outcome: Outcome) -> tuple[str, str]:
    """Return how an operation ended, and the sentences that explain this result."""
    if outcome.has_timed_out:
        seconds = outcome.timeout_s
        after = f" after {seconds:g} {'second' if seconds == 1 else 'seconds'}" if seconds else ""
        return f"timed out{after}", OF_TIMEOUT
    result = outcome.result if outcome.result in MEANINGS else outcome.result.partition(" (")[0]
    if result in MEANINGS:
        return f'returned "{result}"', f'The result "{result}" means that {MEANINGS[result]}.'
    if result in GENERIC_RESULTS:
        return "failed with a generic error", OF_GENERIC_ERROR
    return "failed", OF_UNKNOWN_RESULT

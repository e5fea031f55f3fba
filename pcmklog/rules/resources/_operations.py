"""Resource operations that failed, as the rules RSC801 to RSC804 report them: by node and episode."""

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import groupby
from typing import NamedTuple

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.spans import split_runs
from pcmklog.common.text_fit import shorten
from pcmklog.common.windows import EPISODE_GAP_S, PROBATION_S, SAME_MOMENT_S
from pcmklog.database.rows import group_rows
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import ONLY_QUOTED, Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.engine.limit import MAX_COURSE_LINES
from pcmklog.rules.known.lines import read_short_input
from pcmklog.state.disruptions import find_disruptions
from pcmklog.state.fencing.agents import is_fence_device
from pcmklog.state.resources.blocked import FAILED as FAILED_KINDS
from pcmklog.state.resources.blocked import find_blockages
from pcmklog.state.resources.failures import DECLARED, Failure, find_bare_output, find_failures
from pcmklog.state.resources.mounts import can_be_busy
from pcmklog.store import Store
from pcmklog.words import NOBODY, clock, duration, join_in_order, listing, times

READS = (
    "resource.ok",
    "resource.not_running",
    "resource.failed",
    "resource.timed_out",
    "resource.result",
    "resource.unexpected_result",
    "resource.failure_recorded",
    "resource.failcount_updated",
    "resource.start_failed",
    "resource.stop_failed",
    "resource.monitor_failed",
    "resource.migrate_failed",
    "executor.operation",
    "executor.timed_out",
    "process.timed_out",
    "agent.complained",
    "rgmanager.service_relocating",
)
NAMED = 3  # resources that a title names
LONGEST = 160  # characters of a reason in a title: as many as are kept of an agent's line
LONGEST_OF_TWO = 80
PROCESS_PROBE = compile_lazily(r"command failed: .*\bkill -(?:s )?0 (\d+) ")  # signal 0 kills nothing
LIKE_DENIED = ("not installed", "insufficient privileges", "setup problem: couldn't find command")
DENIAL = compile_lazily(
    r'avc: +denied (?!.*permissive=1).* comm="(?P<program>[\w.+-]+)".* scontext=\w+:\w+:(?:cluster|drbd|rgmanager)_t\b'
)
"""What SELinux refused to the domains in which agents run."""
UNPROVED = 0.5  # confidence where the agent's complaint is all there is
# What became of a resource whose operation failed, and what the operation is called.
FAILED = {
    "start": "could not be started",
    "stop": "could not be stopped",
    "promote": "could not be promoted",
    "demote": "could not be demoted",
    "migrate_to": "could not be migrated away",
    "migrate_from": "could not be migrated",
    "reload": "could not be reloaded",
    "reload-agent": "could not be reloaded",
    "monitor": "failed",
    "probe": "could not be probed",
}
CALLED = {"probe": "first check", "migrate_to": "migration", "migrate_from": "migration"}
PLACES = {"migrate_to": "from", "migrate_from": "to"}
SLOW_STOP = "stop-timed-out"  # a variant
OTHER_ROLES = {
    **dict.fromkeys(("master", "promoted"), "it was promoted, but the cluster expected another role"),
    "ok": "it was running unpromoted, but the cluster expected another role",
}
"""Results of a monitor that are a failure only because another was expected."""
ONLY_COMPLAINT = "These logs have only the agent's message: the result, and what became of the service, are not known."
ONLY_OUTPUT = "Agents also write to stderr in operations that succeed. The result of this one is not in these logs."
PROBED = "The cluster does not know whether the resource runs on this node, and by default stops it there to be sure."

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


class Episode(NamedTuple):
    """Failures of one node that follow each other closely; `devices` are the fence devices among their resources.

    `busy` is whether a file system or volume group could not be stopped, which mostly is in use.
    `is_background` is whether they are older than the logs and matter as the reason why a service has no node now.
    """

    node: str
    failures: tuple[Failure, ...]
    devices: frozenset[str] = frozenset()
    busy: bool = False
    is_background: bool = False

    @property
    def fences(self) -> bool:
        """Whether only fence devices failed."""
        return all(failure.rsc in self.devices for failure in self.failures)

    @property
    def at(self) -> float | None:
        """The first failure."""
        return self.failures[0].ts

    @property
    def until(self) -> float | None:
        """The last one, if it came later."""
        last = self.failures[-1].ts
        return last if last is not None and self.at is not None and last > self.at else None

    @property
    def events(self) -> tuple[int, ...]:
        """What proves it, the events of the failures themselves first."""
        first = [f.events[0] for f in self.failures]
        return tuple(dict.fromkeys((*first, *(event for f in self.failures for event in f.events))))[:MAX_COURSE_LINES]

    def finding(self) -> Finding:
        """What the rules yield: see `sentence`."""
        return Finding(
            self.node,
            self.sentence(),
            at=self.at,
            until=self.until,
            evidence=self.events,
            explanation=self._explanation,
            advice=self._advice,
            severity="info" if self.is_background else None,
            confidence=0.9 if any(f.sure for f in self.failures) else UNPROVED,
            extra={"resource": self.failures[0].rsc, **self._describe_outcomes()},
            resources=tuple(dict.fromkeys(failure.rsc for failure in self.failures)),
            operation=self.failures[0].task,
            variant=SLOW_STOP if any(f.task == "stop" and f.timed_out for f in self.failures) else "",
            quote=self._quote,
            lead=f"{self._lead}." if self._quote else "",
        )

    def _describe_outcomes(self) -> dict[str, str]:
        """Return the values for the post-mortem; none where only the title can express a doubt or a detail."""
        first = self.failures[0]
        is_certain = first.sure and first.is_task_read and first.is_time_read and not first.is_before_logs
        if not is_certain or describe_other_role(first.task, self._quote):
            return {}
        return describe_outcomes([Outcome(f.rsc, f.task, f.result, f.timed_out, f.timeout_s) for f in self.failures])

    @property
    def _explanation(self) -> str:
        """Return what it means where the rule's own text would claim an outage that nothing shows."""
        if not any(f.sure for f in self.failures):
            return ONLY_COMPLAINT
        return PROBED if all(f.task == "probe" for f in self.failures) else ""

    @property
    def _advice(self) -> str:
        if not any(f.is_task_read for f in self.failures):
            return get_shared_advice("agent-complained")
        reasons, tasks = [f.reason or "" for f in self.failures], [f.task for f in self.failures]
        refused = all(f.timed_out and f.quoted and f.task == "start" for f in self.failures)
        if advice := choose_advice(reasons, tasks, fences=self.fences, busy=self.busy):
            return advice
        return get_shared_advice("agent-waited") if refused else ""

    def sentence(self) -> str:
        """For example: vip could not be stopped on beta at 12:01:02 (3 times): target is busy."""
        quote = self._quote
        if role := describe_other_role(self.failures[0].task, quote):
            return f"{self._lead}: {role}."
        has_two = quote != _short(self._reason)
        if not has_two and (probe := PROCESS_PROBE.match(quote)):
            return f"{self._lead}: the agent did not find its process {probe[1]}."
        why = f" ({quote})" if has_two else f": {quote}" if quote else ""
        return f"{self._lead}{why}{'' if why.endswith('…') else '.'}"

    @property
    def _lead(self) -> str:
        return f"{self._what()} {self.failures[0].when}{describe_repeats(f.rsc for f in self.failures)}"

    @property
    def _reason(self) -> str:
        return next((f.reason for f in self.failures if f.reason), "")

    @property
    def _quote(self) -> str:
        """The reason of the first failure; where another resource gave another, both with their names."""
        own: dict[str, str] = {}
        for failure in self.failures:
            if failure.reason:
                own.setdefault(failure.rsc, failure.reason)
        if other := next((rsc for rsc, text in own.items() if text != self._reason), None):
            return "; ".join(f"{rsc}: {_short(own[rsc], LONGEST_OF_TWO)}" for rsc in (next(iter(own)), other))
        return _short(self._reason)

    def _what(self) -> str:
        names = list(dict.fromkeys(f.rsc for f in self.failures))
        if not self.fences:
            names = [
                f"the fence device {name}" if at and name in self.devices else name for at, name in enumerate(names)
            ]
        more = [f"{len(names) - NAMED} more"] if len(names) > NAMED + 1 else names[NAMED:]
        what = join_in_order([*names[:NAMED], *more])
        tasks = list(dict.fromkeys(f.task for f in self.failures))
        place = PLACES.get(tasks[0], "on")
        if all(f.timed_out for f in self.failures):
            called = CALLED.get(tasks[0], tasks[0]) if len(tasks) == 1 else "operations"
            timeout, *others = {failure.timeout_s for failure in self.failures}
            after = f" after {duration(timeout)}" if timeout and not others and not self._reason else ""
            return f"The {called} of {what} {place} {self.node} timed out{after}"
        if not any(f.is_task_read for f in self.failures):
            return f"The agent of {what} reported an error on {self.node}"
        seemingly = "" if any(f.sure for f in self.failures) else " apparently"
        done = listing(FAILED.get(task, f"failed to {task}") for task in tasks)
        return f"{what}{seemingly} {done.replace(' and could not be ', ' and ')} {place} {self.node}"


def quote_bare_output(store: Store, tasks: Collection[str]) -> Iterator[Finding]:
    """Yield what agents wrote to stderr in these operations, where nothing says that they failed."""
    for row in (row for row in find_bare_output(store) if row.task in tasks):
        lead = f"The {CALLED.get(row.task, row.task)} of {row.rsc} on {row.node} wrote to stderr at {clock(row.ts)}"
        quote = _short(row.text)
        yield Finding(
            row.node,
            f"{lead}, which alone does not show whether the operation failed: {quote}.",
            at=row.ts,
            evidence=tuple(event for event in (row.id, row.sent) if event is not None),
            explanation=ONLY_OUTPUT,
            advice=get_shared_advice("agent-complained"),
            severity="warning",
            confidence=UNPROVED,
            extra={"resource": row.rsc},
            resources=(row.rsc,),
            operation=row.task,
            variant=ONLY_QUOTED,
            quote=quote,
            lead=f"{lead}.",
        )


def mark_declared(finding: Finding, when: str) -> Finding:
    """Return the finding for failures that no operation found: a client told the cluster of them."""
    names, where = finding.resources, f" on {finding.node}" if finding.node else ""
    verb = "was" if len(names) == 1 else "were"
    title = f"{listing(names)} {verb} declared failed{where} from outside the cluster{when}."
    return replace(
        finding, title=title, quote="", lead="", explanation="", advice="", operation="monitor", variant="declared"
    )


def describe_other_role(task: str, result: str) -> str:
    """Return what a failed monitor found if its result is a healthy one, else nothing."""
    return OTHER_ROLES.get(result.lower(), "") if task == "monitor" else ""


def describe_repeats(names: Iterable[str]) -> str:
    """Return how often each resource failed, if one failed more than once.

    >>> (*map(describe_repeats, (["vip"], ["vip", "db"], ["vip", "vip"], ["vip", "db", "vip"])),)
    ('', '', ' (twice)', ' (vip twice)')
    """
    counts = Counter(names)
    more = [f"{name} {times(count)}" for name, count in counts.most_common(NAMED) if count > 1]
    return f" ({times(counts.total()) if len(counts) == 1 else listing(more)})" if more else ""


def choose_advice(reasons: Sequence[str], tasks: Sequence[str], *, fences: bool, busy: bool) -> str:
    """Return the advice for fencing devices, single operations, and failures with the same simple reason."""
    if fences:
        return get_shared_advice("of-fence-device")
    if all(reason.startswith("not installed") for reason in reasons):
        return get_shared_advice("not-installed")
    if all(reason.startswith(("invalid parameter", "not configured")) for reason in reasons):
        return get_shared_advice("refused-parameters")
    if all(task.startswith("migrate") for task in tasks):
        return get_shared_advice("live-migration")
    if tasks[0] in ("promote", "demote") and len({*tasks}) == 1:
        return get_shared_advice("role-change")
    return get_shared_advice("kept-busy") if busy else ""


def advise_on_denial(store: Store, finding: Finding) -> Finding:
    """Return a failure with title and advice for SELinux, if a paste has a denial that its result can come from."""
    if not (finding.quote.lower().startswith(LIKE_DENIED) and is_excerpt(store)):
        return finding
    for record in read_short_input(store):
        if (denial := DENIAL.search(record.text)) and record.node in (None, NOBODY, finding.node):
            extra = {**finding.extra, "denied program": denial["program"]}
            extra.pop("outcome", None)  # the title says more than the result does
            title = f"{finding.lead.removesuffix('.')}, perhaps because SELinux denied {denial['program']} an access."
            return replace(finding, title=title, lead=title, advice=get_shared_advice("denied"), extra=extra)
    return finding


def get_shared_advice(name: str) -> str:
    """Return an advice that all rules on operations may give."""
    return str(packaged.table("pcmklog.rules.advice", "operations.toml")[name])


def _short(reason: str, most: int = LONGEST) -> str:
    return shorten(reason.rstrip(".! "), most)


def _is_same_episode(last: Failure, failure: Failure) -> bool:
    is_near = failure.ts is None or last.ts is None or failure.ts - last.ts < EPISODE_GAP_S
    return is_near and last.is_before_logs == failure.is_before_logs


def group_episodes(store: Store, wanted: Callable[[Failure], bool]) -> Iterator[Episode]:
    """Group the selected failures by node and episode."""
    for node, failures in group_rows(filter(wanted, find_failures(store)), "node").items():
        groups = split_runs(failures, _is_same_episode)
        for group in (part for series in groups for part in _split_series(store, series)):
            devices = frozenset(failure.rsc for failure in group if is_fence_device(store, failure.rsc))
            busy = all(f.task == "stop" and can_be_busy(store, f.rsc, f.reason) for f in group)
            is_background = all(f.is_before_logs and _bars_node(store, f) for f in group)
            yield Episode(node, _put_services_first(store, group), devices, busy, is_background)


def _put_services_first(store: Store, failures: Sequence[Failure]) -> tuple[Failure, ...]:
    """Return failures in their order, but of those at one time the fencing devices last: the first gets the steps."""
    moments = (own for _, own in groupby(failures, lambda failure: failure.ts))
    return tuple(one for own in moments for one in sorted(own, key=lambda each: is_fence_device(store, each.rsc)))


def _bars_node(store: Store, failure: Failure) -> bool:
    """Return whether a failure is among the reasons of a blockage that RSC810 reports."""
    roots = (one for blockage in find_blockages(store) if blockage.intent == "fault" for one in blockage.roots)
    place = failure.node, strip_instance(failure.rsc)
    return any(one.kind in FAILED_KINDS and (one.node, one.subject or one.resource) == place for one in roots)


def _split_series(store: Store, series: Sequence[Failure]) -> Sequence[Sequence[Failure]]:
    """Split failures where the cluster had recovered; one that is declared to a calm cluster is always new."""
    disruptions = find_disruptions(store)
    if series[0].task != DECLARED:
        return disruptions.split_repeats(series, lambda failure: failure.ts, PROBATION_S)
    return split_runs(
        series, lambda _, failure: failure.ts is None or not disruptions.is_calm(failure.ts - SAME_MOMENT_S)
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

"""Find out why a resource operation failed, in the words of its agent.

Pacemaker's result often says only "error".  The reason is in other lines, which are tried in this order:

1. what the agent logged or printed during the operation,
2. the kernel's refusal to change the role of a DRBD device,
3. the error of a fence agent, if the resource is a fence device,
4. systemd's message about the unit, if the resource is a unit.

The difficulty of the first source is that agents rarely say which operation they are running.  `AGENT_LINES` therefore
selects lines by time, and then drops those that belong to the operation before or after the failed one.
"""

import re
from collections.abc import Sequence
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.text_fit import shorten
from pcmklog.common.times import measure_gap
from pcmklog.common.windows import OUTPUT_DELAY_S, ROUNDING_S, SAME_MOMENT_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import group_rows
from pcmklog.parsers import daemons
from pcmklog.parsers.cleanup.nul_bytes import is_cut_repeat
from pcmklog.parsers.trouble_words import ERROR_WORDS
from pcmklog.state.fencing import agents
from pcmklog.state.host.boots.unit_names import CONTROLLED, name_event_unit
from pcmklog.state.resources.complaints import SPECIFIC_WORDS, find_first_error, is_noise
from pcmklog.store import Row, Store, once

AGENT_RUN_S = 60.0  # how long before a failure the lines of its agent are searched
AGENT_LAST_WORDS_S = 5.0  # a line that may belong to something else counts only if it is this close to the failure
UNIT_END_NOTICED_S = 10.0  # from systemd's message about a unit to the failure of the resource
MAX_UNDATED_DISTANCE = 20  # without timestamps, an agent's line is at most this many events before the failure
MAX_AGENT_LINES = 12
MAX_OTHER_LINES = 3  # of a fence agent or of systemd
MAX_REASON_CHARS = 160

EXIT_REASON_PREFIX = "ocf-exit-reason:"
SAP_FAILURE_PREFIX = "FAIL: "  # how `sapcontrol` marks a process that did not start
LINE_BREAK = compile_lazily(r"#01[0-5]|\\n|[\t\r\n]| \| ")  # also as syslog and Pacemaker escape it
ERROR_PREFIX = compile_lazily(r"(?i)error: ")
ERROR_WORD = compile_lazily(rf"(?i){ERROR_WORDS}|error|fail|unable")
# These messages say that something failed, but not why.
CALLED_COMMAND = compile_lazily(r"(?i)\b(?:(?<!failed: )exit code \d+|called \S*drbdadm .*|command output: *)$")
ONLY_EXIT_CODE = compile_lazily(r"\bfailed: \d+\W*$")
SUMMARY = compile_lazily(
    r"^command failed, rc: \d+|did not (?:stop|start|activate) correctly"
    r"|^Failed (?:second attempt )?to st\w+ [\w-]+/[\w-]+$"
)
CODE_NAME = compile_lazily(
    r"(?i)failed|inactive|(?:generic )?error(?: occurred)?|"
    r"invalid argument\S*|unspecified|program (?:is )?not \w+|unknown error(?:: \d+)?"
)

# An agent's line is either a message that it logged (`agent.complained`), or output that the executor copied into its
# own log (`process.said`).  Old agents log under the name of their service, and those of rgmanager and Proxmox HA under
# the name of their manager.  Such lines have other kinds, and are treated as `agent.complained`.
SCRIPTS = tuple(name for name, role in daemons.get_roles().items() if role == "script")
IS_FROM_SCRIPT = f"""kind = 'pve.task_failed' or kind = 'log.unexplained' and (
  level <> 'warning' and daemon in {SCRIPTS}
  or daemon in ('rgmanager', 'clurgmgrd', 'pve-ha-lrm') and not starts_with(text, '#'))"""
KIND = "if(kind in ('log.unexplained', 'pve.task_failed'), 'agent.complained', kind) as kind"

# The parameters are the columns of the failures.  The column `failure` of the result is a position in these lists.
AGENT_LINES = f"""
with failure as (
  select unnest(?::int[]) as failure, unnest(?::double[]) as ts, unnest(?::varchar[]) as node,
    unnest(?::varchar[]) as rsc, unnest(?::varchar[]) as task
), agent_line as (
  select id, ts, node, {KIND}, text, coalesce(fields->>'text', fields->>'reason') as words,
    coalesce(name, fields->>'rsc') as rsc, if(task = 'probe', 'monitor', task) as task,
    coalesce(task = 'probe', false) as is_of_probe
  from event left join (select event as id, name, task from resource_operation) using (id)
  where (kind in ('process.said', 'agent.complained', 'executor.timed_out', 'executor.operation') or {IS_FROM_SCRIPT})
    and ts is not null
), previous_result as (
  -- The lines up to each of these results belong to an earlier operation.
  -- A probe after which the resource started successfully:
  select f.failure, max(probe.ts) as ts from failure f
  join resource_operation probe on probe.node = f.node and probe.name = f.rsc and probe.task = 'probe'
    and probe.stage = 'result' and probe.ts between f.ts - {AGENT_RUN_S} and f.ts
  join resource_operation started on started.node = f.node and started.name = f.rsc and started.task = 'start'
    and started.result = 'ok' and started.ts > probe.ts and started.ts < f.ts
  group by f.failure
  union all
  -- The stop before a failed start:
  select f.failure, max(stop.ts) from failure f
  join resource_operation stop on stop.node = f.node and stop.name = f.rsc and stop.task = 'stop'
    and stop.stage = 'result' and stop.ts between f.ts - {AGENT_RUN_S} and f.ts
  join resource_operation started on started.node = f.node and started.name = f.rsc and started.task = 'start'
    and started.stage = 'result' and started.ts > stop.ts + {ROUNDING_S} and started.ts <= f.ts
  where f.task = 'start' group by f.failure
  union all
  -- The probe before a failed start.  With whole seconds, the lines of the start may have the probe's timestamp.
  select f.failure, max(probe.ts) from failure f
  join resource_operation probe on probe.node = f.node and probe.name = f.rsc and probe.task = 'probe'
    and probe.stage = 'result' and probe.result = 'not running' and not probe.is_coarse
    and probe.ts >= f.ts - {AGENT_RUN_S} and probe.ts < f.ts
  where f.task = 'start' group by f.failure
), line_of_failure as (
  select f.failure, a.id, a.ts, a.kind, coalesce(a.words, a.text) as words
  from failure f join agent_line a
    on a.node = f.node and a.ts between f.ts - {AGENT_RUN_S} and f.ts + {OUTPUT_DELAY_S}
    -- The line names the resource, perhaps with another prefix, or else it is a message just before the failure.
    and (a.rsc = f.rsc or ends_with(a.rsc, '-' || f.rsc) or f.rsc in ('vm:' || a.rsc, 'ct:' || a.rsc)
      or a.rsc is null and a.kind = 'agent.complained' and a.ts > f.ts - {AGENT_LAST_WORDS_S})
  -- A message after a failed monitor is from the recovery.  The executor's lines name their operation.
  where if(a.kind = 'agent.complained',
      f.task <> 'monitor' or a.ts < f.ts + {ROUNDING_S},
      a.task is null or a.task = f.task)
    -- A probe complains as a matter of course, because what the resource needs has not been started yet.
    and not (a.is_of_probe and a.ts < f.ts - {AGENT_LAST_WORDS_S})
    -- Once the next operation has been requested, a line is from the recovery.
    and not ((f.task = 'monitor' or f.task = 'start' and a.kind = 'agent.complained') and a.ts > f.ts
      and exists (from resource_operation r where r.node = f.node and r.name = f.rsc and r.stage = 'request'
        and r.task in ('notify', 'demote', 'stop') and r.ts >= f.ts and r.ts < a.ts))
    -- With whole seconds, the recovery can have the same time as the failed monitor, so the order of the lines decides.
    and not (f.task = 'monitor' and a.kind = 'agent.complained' and a.ts = f.ts
      and exists (from resource_operation r where r.node = f.node and r.name = f.rsc and r.stage = 'request'
        and r.task = 'stop' and r.ts = f.ts and r.event < a.id))
    -- Output that a probe printed too does not explain a failed start, unless it is an exit reason or a specific error.
    and not (f.task = 'start' and a.kind = 'process.said' and not starts_with(a.words, '{EXIT_REASON_PREFIX}')
      and not regexp_matches(a.words, '{SPECIFIC_WORDS}', 'i')
      and exists (from agent_line p where p.is_of_probe and (p.node, p.rsc, p.words) = (a.node, a.rsc, a.words)))
    and not exists (from previous_result p where p.failure = f.failure and a.ts <= p.ts)
), reaction as (
  select id, ts, coalesce(fields->>'node', fields->>'target') as node, text from event
  where kind in ('node.shutdown_blocked', 'fencing.scheduled', 'fencing.planned', 'resource.failure_recorded',
    'resource.restart_prevented') and ts is not null
), found as (
  from line_of_failure
  union all
  -- The cluster's reactions are cited as evidence.  They give no reason, so they have no kind and no words.
  select f.failure, r.id, r.ts, '', '' from failure f
  join reaction r on r.node = f.node and r.ts between f.ts - {SAME_MOMENT_S} and f.ts + {OUTPUT_DELAY_S}
  where contains(r.text, f.rsc)
)
select * from found
qualify row_number() over (partition by failure order by kind = '', ts desc, id desc) <= {MAX_AGENT_LINES}
order by failure, ts, id
"""  # noqa: S608 - of constants
# A message without a resource (null) may be about any resource, whereas output without one ('') is about none.
UNDATED_AGENT_LINES = f"""
select id, ts, {KIND}, coalesce(fields->>'text', text) as words,
  coalesce(name, fields->>'rsc', if(kind = 'process.said', '', null)) as rsc
from event left join (select event as id, name from resource_operation) using (id)
where (kind in ('process.said', 'agent.complained') or {IS_FROM_SCRIPT}) and ts is null
order by id
"""  # noqa: S608 - of constants
RESOURCE_UNITS = """
select i.value as rsc, t.value as unit
from setting i join setting t on t.source = i.source and t.path = replace(i.path, '.id', '.type')
join setting c on c.source = i.source and c.path = replace(i.path, '.id', '.class')
where i.file = 'cib.xml' and i.path like 'primitive[%].id' and c.value in ('systemd', 'service', 'lsb')
"""


class FailedOperation(NamedTuple):
    """An operation whose reason is sought; `ts` is the time of its result."""

    ts: float
    node: str
    resource: str
    task: str


class FailureReason(NamedTuple):
    """Why an operation failed, and the events around the failure.  Both can be empty."""

    reason: str = ""
    events: tuple[int, ...] = ()


def find_reasons(store: Store, failures: Sequence[FailedOperation]) -> list[FailureReason]:
    """Return the reason of each failure.  One query serves all of them, because a bundle can have thousands."""
    if not failures:
        return []
    columns = [list(column) for column in zip(*failures, strict=True)]
    agent_lines = group_rows(store.rows(AGENT_LINES, [*range(len(failures))], *columns), "failure")
    reasons = []
    for position, failure in enumerate(failures):
        lines, other = agent_lines[position], _find_other_reason(store, failure)
        events = (*(line.id for line in lines), *other.events)
        reasons.append(FailureReason(_choose_reason(lines) or other.reason, events))
    return reasons


def find_undated_reason(store: Store, resource: str, result_event: int) -> FailureReason:
    """Return the reason that the agent of a resource printed shortly before a result without a timestamp."""
    lines = [
        line
        for line in store.rows(UNDATED_AGENT_LINES)
        if line.rsc in (None, resource) and 0 <= result_event - line.id <= MAX_UNDATED_DISTANCE
    ]
    return FailureReason(_choose_reason(lines), tuple(line.id for line in lines))


def shorten_message(text: str) -> str:
    """Shorten an agent's message to its first line, without the log level or the ID of a Proxmox task."""
    lines = [line.strip(" .:") for line in LINE_BREAK.split(text) if line.strip(" .:")]
    if not lines:
        return ""
    message = re.sub(r"^(?:ERROR|CRIT|error)\s*:\s*|^\S+ end task UPID:\S+ ", "", lines[0])
    if failed_processes := [line for line in lines[1:] if line.startswith(SAP_FAILURE_PREFIX)]:
        message += f": {failed_processes[0].removeprefix(SAP_FAILURE_PREFIX)}"
    return shorten(message, MAX_REASON_CHARS)


def _choose_reason(lines: Sequence[Row]) -> str:
    """Return the last message of the most informative sort that an agent's lines contain."""
    all_words = [line.words for line in lines]
    useful = [line for line in lines if not (is_cut_repeat(line.words, all_words) or is_noise(line.words))]
    output = [line for line in useful if line.kind == "process.said"]
    logged = [line.words for line in useful if line.kind == "agent.complained"]
    printed = [line.words for line in output]
    candidates = _select_exit_reasons(printed) or _select_logged_errors(logged, printed) or _select_output(output)
    return next(filter(None, map(shorten_message, reversed(candidates))), "")


def _select_exit_reasons(printed: Sequence[str]) -> list[str]:
    """Return the reasons that an agent gave explicitly."""
    reasons = [text.removeprefix(EXIT_REASON_PREFIX) for text in printed if text.startswith(EXIT_REASON_PREFIX)]
    if not reasons or not all(map(ONLY_EXIT_CODE.search, reasons)):
        return reasons
    # The agent only passed on an exit code, so the error of the command that it called says more.
    lines = (line for text in printed for line in LINE_BREAK.split(text))
    return [line for line in lines if ERROR_PREFIX.match(line.strip()) and not ONLY_EXIT_CODE.search(line)] or reasons


def _select_logged_errors(logged: Sequence[str], printed: Sequence[str]) -> list[str]:
    """Return the errors that an agent logged.  If they only state the failure, the printed errors are preferred."""
    errors = [text for text in logged if not CALLED_COMMAND.search(text)]
    if not errors:
        return []
    specific = [text for text in errors if not CODE_NAME.fullmatch(text) and not SUMMARY.search(text)]
    return specific or [text for text in printed if ERROR_WORD.search(text)] or errors


def _select_output(output: Sequence[Row]) -> list[str]:
    """Return the first specific error of the last run of an agent, or else all of its output."""
    # The executor logs all output of an operation at once, when the operation ends.
    of_last_run = (line.words for line in output if measure_gap(line.ts, output[-1].ts) <= ROUNDING_S)
    first_error = find_first_error(of_last_run)
    return [first_error] if first_error else [line.words for line in output]


def _find_other_reason(store: Store, failure: FailedOperation) -> FailureReason:
    """Return what other programs than the agent logged about a failure."""
    finders = _find_drbd_reason, _find_fence_device_reason, _find_unit_reason
    return next(filter(None, (find(store, failure) for find in finders)), FailureReason())


def _find_drbd_reason(store: Store, failure: FailedOperation) -> FailureReason | None:
    """Return why the kernel refused to change the role of a DRBD device.  The agent gives only an exit code."""
    if failure.task not in ("promote", "demote"):
        return None
    refusal = _index_drbd_refusals(store).first(failure.node, failure.ts - OUTPUT_DELAY_S, failure.ts)
    return FailureReason(shorten_message(refusal.text.partition("failed: ")[2]), (refusal.id,)) if refusal else None


def _find_fence_device_reason(store: Store, failure: FailedOperation) -> FailureReason | None:
    """Return the error that a fence agent logged when a fence device failed on the same node."""
    near = agents.select_agent_errors(store, failure.ts - OUTPUT_DELAY_S, failure.ts + ROUNDING_S)
    errors = [error for error in near if error.node == failure.node]
    if not errors:
        return None
    if "fenc" not in failure.resource.lower() and not agents.is_fence_device(store, failure.resource):
        return None
    events = tuple(error.event for error in errors[:MAX_OTHER_LINES])
    return FailureReason(shorten_message(agents.choose_reason(errors)), events)


def _find_unit_reason(store: Store, failure: FailedOperation) -> FailureReason | None:
    """Return what systemd logged about the end of a resource's unit shortly before the failure."""
    near = _index_unit_ends(store).around(failure.node, failure.ts, before=UNIT_END_NOTICED_S, after=SAME_MOMENT_S)
    unit = _name_unit(store, failure) if near else None
    ends = [event for event in near if event.fields["unit"].removesuffix(".service") == unit]
    if not ends:
        return None
    return FailureReason(shorten_message(ends[0].text), tuple(event.id for event in ends[:MAX_OTHER_LINES]))


def _name_unit(store: Store, failure: FailedOperation) -> str | None:
    """Return the unit of a failed resource without its suffix.  Without a CIB, it may have the resource's name."""
    configured = _map_resource_units(store)
    if failure.resource in configured:
        return configured[failure.resource]
    failed_starts = _index_failed_unit_starts(store).around(failure.node, failure.ts, before=OUTPUT_DELAY_S)
    if failure.task != "start" or len(failed_starts) != 1:
        return failure.resource
    # Exactly one unit that Pacemaker controls failed to start at that moment.
    unit = name_event_unit(store, failed_starts[0]).removesuffix(".service")
    belongs_to_other_resource = unit != failure.resource and unit in configured.values()
    return None if belongs_to_other_resource else unit


@once
def _map_resource_units(store: Store) -> dict[str, str]:
    return {row.rsc: row.unit.removesuffix(".service") for row in store.rows(RESOURCE_UNITS)}


@once
def _index_unit_ends(store: Store) -> TimeIndex:
    ends = store.events("unit.main_exited", "unit.failed", "unit.start_failed")
    return TimeIndex(event for event in ends if event.fields.get("unit"))


@once
def _index_failed_unit_starts(store: Store) -> TimeIndex:
    return TimeIndex(event for event in store.events("unit.start_failed") if CONTROLLED.search(event.text))


@once
def _index_drbd_refusals(store: Store) -> TimeIndex:
    return TimeIndex(event for event in store.events("drbd.change_refused") if "failed: " in event.text)

"""Why an operation failed, in the words of the agent, and the other lines around a failure that tell of it."""

import re
from collections.abc import Sequence
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import measure_gap
from pcmklog.common.windows import ROUNDING_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import group_rows
from pcmklog.parsers import daemons
from pcmklog.parsers.cleanup.nul_bytes import is_cut_repeat
from pcmklog.parsers.trouble_words import ERROR_WORDS
from pcmklog.state.fencing import agents
from pcmklog.state.host.boots.unit_names import CONTROLLED, name_event_unit
from pcmklog.state.resources.agent_output import SPECIFIC_WORDS, find_first_error, is_noise
from pcmklog.store import Row, Store
from pcmklog.words import shorten_at_character

MAX_REASON_CHARS = 160
EXIT_REASON = "ocf-exit-reason:"
NO_REASON = compile_lazily(
    r"(?i)\b(?:(?<!failed: )exit code \d+|called \S*drbdadm .*|command output: *)$"
)  # errors of agents without a reason
UNEXPLAINED = compile_lazily(r"\bfailed: \d+\W*$")
SUMMARY = compile_lazily(
    r"^command failed, rc: \d+|did not (?:stop|start|activate) correctly"
    r"|^Failed (?:second attempt )?to st\w+ [\w-]+/[\w-]+$"
)  # that it failed, not why
TROUBLE = compile_lazily(rf"(?i){ERROR_WORDS}|error|fail|unable")
ERROR = compile_lazily(r"(?i)error: ")
BREAK = compile_lazily(r"#01[0-5]|\\n|[\t\r\n]| \| ")
FAILED = "FAIL: "  # how `sapcontrol` names the process of an instance that did not start
CODE_NAME = compile_lazily(  # the name of a result, which is no reason
    r"(?i)failed|inactive|(?:generic )?error(?: occurred)?|"
    r"invalid argument\S*|unspecified|program (?:is )?not \w+|unknown error(?:: \d+)?"
)
# Old agents log errors under the name of their service; those of rgmanager and the tasks of Proxmox HA under their
# manager's.
SCRIPTS = [name for name, role in daemons.get_roles().items() if role == "script"]
BY_SCRIPT = f"""kind = 'pve.task_failed' or kind = 'log.unexplained' and (
  level <> 'warning' and daemon in {tuple(SCRIPTS)}
  or daemon in ('rgmanager', 'clurgmgrd', 'pve-ha-lrm') and not starts_with(text, '#'))"""
KIND = "if(kind in ('log.unexplained', 'pve.task_failed'), 'agent.complained', kind) as kind"
# For each failure what its agent printed while it ran, and what others logged in that moment.
NEARBY_LINES = (
    r"""
with failure as (
  select unnest(?::int[]) as n, unnest(?::double[]) as ts, unnest(?::varchar[]) as node,
    unnest(?::varchar[]) as rsc, unnest(?::varchar[]) as task
), said as (
  select id, ts, node, KIND, text, coalesce(fields->>'text', fields->>'reason') as words,
    coalesce(name, fields->>'rsc') as rsc, if(task = 'probe', 'monitor', task) as task,
    coalesce(task = 'probe', false) as of_probe
  from event left join (select event as id, name, task from resource_operation) using (id)
  where (kind in ('process.said', 'agent.complained', 'executor.timed_out', 'executor.operation') or BY_SCRIPT)
    and ts is not null
), told as (
  select id, ts, coalesce(fields->>'node', fields->>'target') as node, text from event
  where kind in ('node.shutdown_blocked', 'fencing.scheduled', 'fencing.planned', 'resource.failure_recorded',
    'resource.restart_prevented') and ts is not null
), outdated as (  -- up to a probe after which the resource started
  select f.n, max(p.ts) as ts from failure f
  join resource_operation p on p.node = f.node and p.name = f.rsc and p.task = 'probe' and p.stage = 'result'
    and p.ts between f.ts - 60 and f.ts
  join resource_operation s on s.node = f.node and s.name = f.rsc and s.task = 'start' and s.result = 'ok'
    and s.ts > p.ts and s.ts < f.ts
  group by f.n
  union all  -- or up to the stop that came before a start
  select f.n, max(p.ts) from failure f
  join resource_operation p on p.node = f.node and p.name = f.rsc and p.task = 'stop' and p.stage = 'result'
    and p.ts between f.ts - 60 and f.ts
  join resource_operation s on s.node = f.node and s.name = f.rsc and s.task = 'start' and s.stage = 'result'
    and s.ts > p.ts + 1 and s.ts <= f.ts
  where f.task = 'start' group by f.n
  union all  -- or up to the probe that found it stopped, unless both may have one timestamp
  select f.n, max(p.ts) from failure f
  join resource_operation p on p.node = f.node and p.name = f.rsc and p.task = 'probe' and p.stage = 'result'
    and p.result = 'not running' and not p.is_coarse and p.ts >= f.ts - 60 and p.ts < f.ts
  where f.task = 'start' group by f.n
), found as (
  select f.n, s.id, s.ts, s.kind, coalesce(s.words, s.text) as words from failure f join said s
    on s.node = f.node and s.ts between f.ts - 60 and f.ts + 3 and (s.rsc = f.rsc or ends_with(s.rsc, '-' || f.rsc)
      or f.rsc in ('vm:' || s.rsc, 'ct:' || s.rsc) or s.rsc is null and s.kind = 'agent.complained' and s.ts > f.ts - 5)
  where if(s.kind = 'agent.complained', f.task <> 'monitor' or s.ts < f.ts + 1,  -- later: of the recovery
    s.task is null or s.task = f.task)
    and not (s.of_probe and s.ts < f.ts - 5)  -- before its first start, a resource has nothing of what it needs
    and not ((f.task = 'monitor' or f.task = 'start' and s.kind = 'agent.complained') and s.ts > f.ts
      and exists (from resource_operation r where r.node = f.node
        and r.name = f.rsc and r.stage = 'request' and r.task in ('notify', 'demote', 'stop')
        and r.ts >= f.ts and r.ts < s.ts))
    -- With whole seconds, the recovery can have the same time as the failed monitor, so the order of the lines decides.
    and not (f.task = 'monitor' and s.kind = 'agent.complained' and s.ts = f.ts
      and exists (from resource_operation r where r.node = f.node
        and r.name = f.rsc and r.stage = 'request' and r.task = 'stop' and r.ts = f.ts and r.event < s.id))
    and not (f.task = 'start' and s.kind = 'process.said' and not starts_with(s.words, 'ocf-exit-reason:')
      and not regexp_matches(s.words, SPECIFIC_WORDS, 'i')
      and exists (from said p where p.of_probe and (p.node, p.rsc, p.words) = (s.node, s.rsc, s.words)))
    and not exists (from outdated o where o.n = f.n and s.ts <= o.ts)
  union all
  select f.n, t.id, t.ts, '', '' from failure f join told t
    on t.node = f.node and t.ts between f.ts - 2 and f.ts + 3
  where contains(t.text, f.rsc)
)
select * from found qualify row_number() over (partition by n order by kind = '', ts desc, id desc) <= 12
order by n, ts, id
""".replace("KIND", KIND)
    .replace("BY_SCRIPT", BY_SCRIPT)
    .replace("SPECIFIC_WORDS", f"'{SPECIFIC_WORDS}'")
)
# What agents printed in a log without times, in its order.
UNDATED_OUTPUT = r"""
select id, ts, KIND, coalesce(fields->>'text', text) as words,
  coalesce(name, fields->>'rsc', if(kind = 'process.said', '', null)) as rsc
from event left join (select event as id, name from resource_operation) using (id)
where (kind in ('process.said', 'agent.complained') or BY_SCRIPT) and ts is null
order by id
""".replace("KIND", KIND).replace("BY_SCRIPT", BY_SCRIPT)
MAX_EVENTS_BEFORE = 20  # events before a failure in which its agent spoke
# The unit that a resource of the class systemd stands for: systemd says why it failed.
UNITS = """
select e.node, e.ts, e.id, e.fields->>'unit' as unit, e.text from event e
where e.kind in ('unit.main_exited', 'unit.failed', 'unit.start_failed') and e.ts is not null
order by e.ts, e.id
"""
TYPES = """
select i.value as rsc, t.value as unit
from setting i join setting t on t.source = i.source and t.path = replace(i.path, '.id', '.type')
join setting c on c.source = i.source and c.path = replace(i.path, '.id', '.class')
where i.file = 'cib.xml' and i.path like 'primitive[%].id' and c.value in ('systemd', 'service', 'lsb')
"""


class FailureReason(NamedTuple):
    """Why an operation failed, in the words of its agent, and the events around the failure."""

    reason: str
    events: tuple[int, ...]


def find_reasons(store: Store, failures: Sequence[tuple[float, str, str, str]]) -> list[FailureReason]:
    """Return the reason of each failure, which is given as time, node, resource and task."""
    if not failures:
        return []
    ts, node, rsc, task = (list(column) for column in zip(*failures, strict=True))
    rows = store.rows(NEARBY_LINES, [*range(len(failures))], ts, node, rsc, task)
    found: dict[int, list[Row]] = group_rows(rows, "n")
    units = (
        _find_unit_reasons(store, failures)
        | _find_device_reasons(store, failures)
        | _find_drbd_reasons(store, failures)
    )
    return [
        FailureReason(
            _choose_reason(found.get(n, [])) or (units[n].reason if n in units else ""),
            (*(row.id for row in found.get(n, [])), *(units[n].events if n in units else ())),
        )
        for n in range(len(failures))
    ]


def find_undated_reason(store: Store, rsc: str, failed: int) -> FailureReason:
    """Return the reason that the agent of a resource printed before an event without a timestamp."""
    said = [
        row
        for row in store.rows(UNDATED_OUTPUT)
        if row.rsc in (None, rsc) and 0 <= failed - row.id <= MAX_EVENTS_BEFORE
    ]
    return FailureReason(_choose_reason(said), tuple(row.id for row in said))


def _choose_reason(rows: Sequence[Row]) -> str:
    """Return the exit reason that the agent gave; else its last error; else its first specific or last output."""
    messages = [row.words for row in rows]
    rows = [row for row in rows if not (is_cut_repeat(row.words, messages) or is_noise(row.words))]
    printed = [row for row in rows if row.kind == "process.said"]
    given = [row.words.removeprefix(EXIT_REASON) for row in printed if row.words.startswith(EXIT_REASON)]
    complaints = [row.words for row in rows if row.kind == "agent.complained" and not NO_REASON.search(row.words)]
    telling = [text for text in complaints if not CODE_NAME.fullmatch(text) and not SUMMARY.search(text)]
    errors = [row.words for row in printed if TROUBLE.search(row.words)]
    complaints = complaints and (telling or errors or complaints)
    first = find_first_error(row.words for row in printed if measure_gap(row.ts, printed[-1].ts) <= ROUNDING_S)
    texts = given or complaints or ([first] if first else [row.words for row in printed])
    if given and all(UNEXPLAINED.search(text) for text in given):  # what the agent called says more
        lines = [line for row in printed for line in BREAK.split(row.words)]
        texts = [line for line in lines if ERROR.match(line.strip()) and not UNEXPLAINED.search(line)] or given
    return next((text for text in map(shorten_message, reversed(texts)) if text), "")


def shorten_message(text: str) -> str:
    """Shorten an agent's message to its first line, without the log level."""
    parts = [part.strip(" .:") for part in BREAK.split(text) if part.strip(" .:")]
    first = re.sub(r"^(?:ERROR|CRIT|error)\s*:\s*|^\S+ end task UPID:\S+ ", "", parts[0] if parts else "")
    first += next((f": {part.removeprefix(FAILED)}" for part in parts[1:] if part.startswith(FAILED)), "")
    return shorten_at_character(first, MAX_REASON_CHARS)


def _find_device_reasons(store: Store, failures: Sequence[tuple[float, str, str, str]]) -> dict[int, FailureReason]:
    """Return what a fence agent said on the node in the seconds in which a fencing device failed there."""
    found = {}
    for n, (ts, node, rsc, _) in enumerate(failures):
        said = [one for one in agents.select_agent_errors(store, ts - 3, ts + 1) if one.node == node]
        if said and ("fenc" in rsc.lower() or agents.is_fence_device(store, rsc)):
            found[n] = FailureReason(shorten_message(agents.choose_reason(said)), tuple(one.event for one in said[:3]))
    return found


def _find_drbd_reasons(store: Store, failures: Sequence[tuple[float, str, str, str]]) -> dict[int, FailureReason]:
    """Return why the kernel refused a role of DRBD; its agent only gives the exit code of drbdadm."""
    refused = TimeIndex(event for event in store.events("drbd.change_refused") if "failed: " in event.text)
    return {
        n: FailureReason(shorten_message(event.text.partition("failed: ")[2]), (event.id,))
        for n, (ts, node, _, task) in enumerate(failures)
        if task in ("promote", "demote") and (event := refused.first(node, ts - 3, ts))
    }


def _find_unit_reasons(store: Store, failures: Sequence[tuple[float, str, str, str]]) -> dict[int, FailureReason]:
    """Return what systemd said of the unit of a resource in the seconds before its operation failed."""
    types = {row.rsc: row.unit.removesuffix(".service") for row in store.rows(TYPES)}
    by_node: dict[tuple[str, str], list[Row]] = {}
    for row in store.rows(UNITS):
        if row.node and row.unit:
            by_node.setdefault((row.node, row.unit.removesuffix(".service")), []).append(row)
    found = {}
    ours = TimeIndex(event for event in store.events("unit.start_failed") if CONTROLLED.search(event.text))
    for n, (ts, node, rsc, task) in enumerate(failures):
        started = ours.between([node], ts - 3, ts) if task == "start" else []
        unit = name_event_unit(store, started[0]).removesuffix(".service") if len(started) == 1 else rsc
        if rsc not in types and unit != rsc and unit in types.values():  # it is the unit of another resource
            continue
        near = [row for row in by_node.get((node, types.get(rsc, unit)), []) if -10.0 <= row.ts - ts <= 2.0]
        if near:
            found[n] = FailureReason(shorten_message(near[0].text), tuple(row.id for row in near[:3]))
    return found

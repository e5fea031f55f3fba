"""Why an operation failed, in the words of the agent, and the other lines around a failure that tell of it."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import NamedTuple

from pcmklog.database.near import Near
from pcmklog.parsers import daemons
from pcmklog.state.fencing import agents
from pcmklog.store import Row, Store

LONGEST = 160
EXIT_REASON = "ocf-exit-reason:"
EMPTY = re.compile(
    r"(?i)\b(?:(?<!failed: )exit code \d+|called \S*drbdadm .*|command output: *)$"
)  # errors of agents without a reason
UNEXPLAINED = re.compile(r"\bfailed: \d+\W*$")
SUMMARY = re.compile(r"^command failed, rc: \d+|did not (?:stop|start|activate) correctly")  # that it failed, not why
FAULTY = re.compile(r"(?i)error|fail|denied|cannot|unable")
ERROR = re.compile(r"(?i)error: ")
BREAK = re.compile(r"#01[0-5]|\\n|[\t\r\n]| \| ")
FAILED = "FAIL: "  # how `sapcontrol` names the process of an instance that did not start
CODE_NAME = re.compile(  # the name of a result, which is no reason
    r"(?i)failed|inactive|(?:generic )?error(?: occurred)?|"
    r"invalid argument\S*|unspecified|program (?:is )?not \w+|unknown error(?:: \d+)?"
)
# Old agents log errors under the name of their service; those of rgmanager and the tasks of Proxmox HA under their
# manager's.
SCRIPTS = [name for name, role in daemons.names().items() if role == "script"]
BY_SCRIPT = f"""kind = 'pve.task_failed' or kind = 'log.unexplained' and (
  level <> 'warning' and daemon in {tuple(SCRIPTS)}
  or daemon in ('rgmanager', 'clurgmgrd', 'pve-ha-lrm') and not starts_with(text, '#'))"""
KIND = "if(kind in ('log.unexplained', 'pve.task_failed'), 'agent.complained', kind) as kind"
OP_KEY = r"""if((fields->>'node') <> node and starts_with(text, node || '-'),
  regexp_extract(text[length(node) + 2:], '^(\S+):\d+ ', 1), fields->>'op_key')"""
"""The operation of an agent's output: in `web-1-vip_start_0` only the node's name tells where the resource begins."""
# For each failure what its agent printed while it ran, and what others logged in that moment.
AROUND = r"""
with failure as (
  select unnest(?::int[]) as n, unnest(?::double[]) as ts, unnest(?::varchar[]) as node,
    unnest(?::varchar[]) as rsc, unnest(?::varchar[]) as task
), said as (
  select id, ts, node, KIND, text, coalesce(fields->>'text', fields->>'reason') as words,
    coalesce(fields->>'rsc', regexp_extract(fields->>'op_key', '^(.+?)_(migrate_to|migrate_from|[a-z-]+)_\d+$', 1))
      as rsc,
    coalesce(fields->>'action',
      regexp_extract(fields->>'op_key', '_(migrate_to|migrate_from|[a-z-]+)_\d+$', 1)) as task,
    coalesce(ends_with(fields->>'op_key', '_monitor_0'), false) as of_probe
  from event
  where (kind in ('process.said', 'agent.complained', 'executor.timed_out', 'executor.operation') or BY_SCRIPT)
    and ts is not null
), told as (
  select id, ts, coalesce(fields->>'node', fields->>'target') as node, text from event
  where kind in ('node.shutdown_blocked', 'fencing.scheduled', 'fencing.planned', 'resource.failure_recorded',
    'resource.restart_prevented') and ts is not null
), found as (
  select f.n, s.id, s.ts, s.kind, coalesce(s.words, s.text) as words from failure f join said s
    on s.node = f.node and s.ts between f.ts - 60 and f.ts + 3 and (s.rsc = f.rsc or ends_with(s.rsc, '-' || f.rsc)
      or f.rsc in ('vm:' || s.rsc, 'ct:' || s.rsc) or s.rsc is null and s.kind = 'agent.complained' and s.ts > f.ts - 5)
  where if(s.kind = 'agent.complained', f.task <> 'monitor' or s.ts < f.ts + 1,  -- later: of the recovery
    s.task is null or s.task = f.task)
    and not (s.of_probe and s.ts < f.ts - 5)  -- before its first start, a resource has nothing of what it needs
  union all
  select f.n, t.id, t.ts, '', '' from failure f join told t
    on t.node = f.node and t.ts between f.ts - 2 and f.ts + 3
  where contains(t.text, f.rsc)
)
select * from found qualify row_number() over (partition by n order by kind = '', ts desc, id desc) <= 12
order by n, ts, id
""".replace("KIND", KIND).replace("BY_SCRIPT", BY_SCRIPT)
# What agents printed in a log without times, in its order.
UNTIMED = r"""
select id, KIND, coalesce(fields->>'text', text) as words,
  coalesce(fields->>'rsc', regexp_extract(fields->>'op_key', '^(.+?)_[a-z_-]+_\d+$', 1)) as rsc
from event where (kind in ('process.said', 'agent.complained') or BY_SCRIPT) and ts is null
order by id
""".replace("KIND", KIND).replace("BY_SCRIPT", BY_SCRIPT)
NEAR = 20  # events before a failure in which its agent spoke
# The unit that a resource of the class systemd stands for: systemd says why it failed.
UNITS = """
select e.node, e.ts, e.id, e.fields->>'unit' as unit, e.text from event e
where e.kind in ('unit.main_exited', 'unit.failed', 'unit.start_failed') and e.ts is not null
order by e.ts, e.id
"""
CONTROLLED = "Cluster Controlled "  # how Pacemaker describes a unit that it starts
TYPES = """
select i.value as rsc, t.value as unit
from setting i join setting t on t.source = i.source and t.path = replace(i.path, '.id', '.type')
join setting c on c.source = i.source and c.path = replace(i.path, '.id', '.class')
where i.file = 'cib.xml' and i.path like 'primitive[%].id' and c.value in ('systemd', 'service', 'lsb')
"""


class Words(NamedTuple):
    """What the agent said of one failure, and the events around it."""

    reason: str
    events: tuple[int, ...]


def words(store: Store, failures: Sequence[tuple[float, str, str, str]]) -> list[Words]:
    """For each failure (time, node, resource, task) its agent's words and the lines around it."""
    if not failures:
        return []
    ts, node, rsc, task = (list(column) for column in zip(*failures, strict=True))
    rows = store.rows(AROUND, [*range(len(failures))], ts, node, rsc, task)
    found: dict[int, list[Row]] = {}
    for row in rows:
        found.setdefault(row.n, []).append(row)
    units = _units(store, failures) | _devices(store, failures) | _roles(store, failures)
    return [
        Words(
            _reason(found.get(n, [])) or (units[n].reason if n in units else ""),
            (*(row.id for row in found.get(n, [])), *(units[n].events if n in units else ())),
        )
        for n in range(len(failures))
    ]


def untimed(store: Store, rsc: str, failed: int) -> Words:
    """What the agent of a resource printed before an event without a time."""
    said = [row for row in store.rows(UNTIMED) if row.rsc in (None, rsc) and 0 <= failed - row.id <= NEAR]
    return Words(_reason(said), tuple(row.id for row in said))


def _reason(rows: Sequence[Row]) -> str:
    """The exit reason that the agent gave; else its last error; else the last line that it printed."""
    printed = [row for row in rows if row.kind == "process.said"]
    given = [row.words.removeprefix(EXIT_REASON) for row in printed if row.words.startswith(EXIT_REASON)]
    complaints = [row.words for row in rows if row.kind == "agent.complained" and not EMPTY.search(row.words)]
    telling = [text for text in complaints if not CODE_NAME.fullmatch(text) and not SUMMARY.search(text)]
    errors = [row.words for row in printed if FAULTY.search(row.words)]
    complaints = complaints and (telling or errors or complaints)
    texts = given or complaints or [row.words for row in printed]
    if given and all(UNEXPLAINED.search(text) for text in given):  # what the agent called says more
        lines = [line for row in printed for line in BREAK.split(row.words)]
        texts = [line for line in lines if ERROR.match(line.strip()) and not UNEXPLAINED.search(line)] or given
    return next((text for text in map(plain, reversed(texts)) if text), "")


def plain(text: str) -> str:
    """The first line of what an agent said, without its name for a level."""
    parts = [part.strip(" .:") for part in BREAK.split(text) if part.strip(" .:")]
    first = re.sub(r"^(?:ERROR|CRIT|error)\s*:\s*|^\S+ end task UPID:\S+ ", "", parts[0] if parts else "")
    first += next((f": {part.removeprefix(FAILED)}" for part in parts[1:] if part.startswith(FAILED)), "")
    return first if len(first) <= LONGEST else f"{first[: LONGEST - 1].rstrip()}…"


def _devices(store: Store, failures: Sequence[tuple[float, str, str, str]]) -> dict[int, Words]:
    """What a fence agent said on the node in the seconds in which a fencing device failed there."""
    found = {}
    for n, (ts, node, rsc, _) in enumerate(failures):
        said = [one for one in agents.select_agent_errors(store, ts - 3, ts + 1) if one.node == node]
        if said and ("fenc" in rsc.lower() or agents.is_fence_device(store, rsc)):
            found[n] = Words(plain(agents.choose_reason(said)), tuple(one.event for one in said[:3]))
    return found


def _roles(store: Store, failures: Sequence[tuple[float, str, str, str]]) -> dict[int, Words]:
    """Why the kernel refused a role of DRBD; its agent only gives the exit code of drbdadm."""
    refused = Near(event for event in store.events("drbd.change_refused") if "failed: " in event.text)
    return {
        n: Words(plain(event.text.partition("failed: ")[2]), (event.id,))
        for n, (ts, node, _, task) in enumerate(failures)
        if task in ("promote", "demote") and (event := refused.first(node, ts - 3, ts))
    }


def _units(store: Store, failures: Sequence[tuple[float, str, str, str]]) -> dict[int, Words]:
    """What systemd said of the unit of a resource in the seconds before its operation failed."""
    types = {row.rsc: row.unit.removesuffix(".service") for row in store.rows(TYPES)}
    by_node: dict[tuple[str, str], list[Row]] = {}
    for row in store.rows(UNITS):
        if row.node and row.unit:
            by_node.setdefault((row.node, row.unit.removesuffix(".service")), []).append(row)
    found = {}
    ours = Near(event for event in store.events("unit.start_failed") if CONTROLLED in event.text)
    for n, (ts, node, rsc, task) in enumerate(failures):
        started = ours.between([node], ts - 3, ts) if task == "start" else []
        unit = started[0].text.partition(CONTROLLED)[2].rstrip(".") if len(started) == 1 else rsc
        near = [row for row in by_node.get((node, types.get(rsc, unit)), []) if -10.0 <= row.ts - ts <= 2.0]
        if near:
            found[n] = Words(plain(near[0].text), tuple(row.id for row in near[:3]))
    return found

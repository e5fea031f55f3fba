"""What fence agents wrote when they could not do their work: the reason behind `Error occurred` and `returned 1`."""

from bisect import bisect_left
from collections import Counter
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.excerpts import is_excerpt, is_filler
from pcmklog.parsers.trouble_words import ERROR_WORDS
from pcmklog.store import Query, Row, Store, once

TROUBLE = compile_lazily(
    rf"(?i){ERROR_WORDS}|error|fail|unable|tim(?:ed|e)[ -]?out|unreachable|missing|no (?:route|plug|power|response)|"
    r"unauthori[sz]ed|forbidden|expired|credential|not (?:permitted|allowed|responding|authori[sz]ed)|"
    r"connection (?:lost|closed|reset)"
)
HARMLESS = compile_lazily(
    r"(?i)ignoring unknown option|unknown option|deprecat|please use '-h'|insecurerequestwarning|\b(?:debug|info)\b *:|"
    r"errors?=0|retry"
)
# What the operating system or the device answered, which says more than that the agent failed.
SPECIFIC = compile_lazily(r"(?i)no such file|permission denied|connection refused|no route to host")
# With these an agent gives up (fence-agents: `fail` in lib/fencing.py.py), Python ends it with an exception, or it says
# that it did not get into its device.
GIVING_UP = compile_lazily(
    r"\bFailed: |^(?:.*ERROR: *)?Connection (?:timed out|lost)"
    r"|^(?:(?:\w+\.)+[A-Z]\w*(?<!Warning)|[A-Z]\w+(?:Error|Exception)): "
    r"|(?i:unable to (?:connect|establish|log ?in)|(?:authentication|login) failed|no route to host|connection refused)"
)
# What logging of the agent puts before its own sentence.
LOG_PREFIX = compile_lazily(
    r"(?:\d{4}-\d\d-\d\d[ T][\d:.,]+ *)?(?:(?:ERROR|CRITICAL|WARNING|Error)\b *:? *)?(?:Failed: *)?(?:Message: *)?"
)
AGENT_OUTPUT = Query(
    requires="fencing.agent_failed | fencing.agent_said | log.unexplained | agent.complained",
    sql="""
select id, ts, node, coalesce(fields->>'agent', daemon) as agent, coalesce(fields->>'text', text) as said,
  kind <> 'fencing.agent_said' and (starts_with(daemon, 'fence_') or starts_with(daemon, 'external/')) as failed,
  kind = 'fencing.agent_said' as is_relayed
from event
-- without a program in front only what no other program says
where kind = 'fencing.agent_said' and contains(text, 'stderr') or kind = 'fencing.agent_failed' and (
  starts_with(daemon, 'fence_') or starts_with(daemon, 'external/')
  or regexp_matches(text, '^(ERROR: )?(Failed: |Unable to connect/login|Connection (timed|lost))'))
  -- the plugins of cluster-glue log their errors themselves
  or kind in ('log.unexplained', 'agent.complained') and level <> 'warning' and starts_with(daemon, 'external/')
order by ts nulls first, id
""",
)

DEVICE_NAME = compile_lazily(r"(?i)stonith|fence_|fencing|\bfence\b")
DEVICES = """
select fields->>'device' as name from event where kind like 'fencing.device%'
union select name from snapshot_fact where subject = 'resource' and action like 'stonith:%'
"""


class AgentError(NamedTuple):
    """A line that a fence agent wrote on its standard error, without the prefix of its logging.

    It `is_bare` if the fencer relayed it, as it does whatever the result, and its wording is none of giving up.
    """

    event: int
    ts: float | None
    node: str | None
    agent: str
    text: str
    is_bare: bool = False


@once
def list_agent_errors(store: Store) -> list[AgentError]:
    """Return the errors of all fence agents in order of time; those without a time come first."""
    return [
        AgentError(row.id, row.ts, row.node, row.agent or "of the device", strip_log_prefix(row.said), _is_bare(row))
        for row in store.rows(AGENT_OUTPUT)
        if row.said and _is_error(row) and not HARMLESS.search(row.said) and not _is_filler(store, row.id)
    ]


def _is_bare(row: Row) -> bool:
    return bool(row.is_relayed) and not GIVING_UP.search(row.said)


def _is_error(row: Row) -> bool:
    """Return whether a line names an error; `Failed: 0 units` is a line of `systemctl status`."""
    if row.failed and row.agent:
        return True
    return TROUBLE.search(row.said if row.agent else strip_log_prefix(row.said)) is not None


def _is_filler(store: Store, event_id: int) -> bool:
    event = store.event(event_id) if is_excerpt(store) else None
    return event is not None and is_filler(store, event.source, event.line)


def strip_log_prefix(text: str) -> str:
    """Return the agent's own sentence.

    >>> strip_log_prefix("2026-05-12 08:41:53,398 ERROR: Failed: Unable to connect/login to fencing device")
    'Unable to connect/login to fencing device'
    """
    return text[LOG_PREFIX.match(text).end() :].strip(" .") or text.strip()  # type: ignore[union-attr]


def select_agent_errors(store: Store, first: float, last: float) -> list[AgentError]:
    """Return the errors of fence agents in a time range."""
    known = list_agent_errors(store)
    return known[bisect_left(known, first, key=_get_time) : bisect_left(known, last, key=_get_time)]


def choose_reason(errors: list[AgentError]) -> str:
    """Return the most frequent error, or ""; among equals the most specific one, else the first."""
    counts = Counter(one.text for one in errors)
    return max(counts, key=lambda text: (counts[text], len(text) if SPECIFIC.search(text) else 0), default="")


def _get_time(one: AgentError) -> float:
    return one.ts if one.ts is not None else float("-inf")


@once
def _find_devices(store: Store) -> frozenset[str]:
    return frozenset(row.name for row in store.rows(DEVICES) if row.name)


def is_fence_device(store: Store, resource: str) -> bool:
    """Return whether a resource is a fencing device, by the logs, by status output, or else by its name."""
    return resource in _find_devices(store) or DEVICE_NAME.search(resource) is not None

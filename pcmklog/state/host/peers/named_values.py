"""Tell whether a value is public: the name of a host of the bundle, or named by the error of a failed operation."""

from functools import partial

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import OUTPUT_DELAY_S
from pcmklog.database.once import once_per_bundle
from pcmklog.parsers.trouble_words import ERROR_WORDS
from pcmklog.state.host.commands.written_texts import PROGRAM, find_hidden_values
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.store import Store, once

FAILURES = """
select node, min(ts) as since, max(ts) as until, bool_or(result = 'timed out') as timed_out from resource_operation
where stage in ('exit', 'result', 'confirmation') and ts is not null
  and (result in ('failed', 'timed out', 'not installed') or (result = 'not running' and task <> 'probe'))
group by node, floor(ts / 60) order by since desc, node limit ?
"""
MAX_FAILURES = 12  # minutes with failures, the latest
VALUE_BEFORE_TIMEOUT_S = 300.0  # the same for an operation that timed out, which began longer ago
VALUE_BEFORE_FAILURE_S = 60.0  # before a failure, in which its program can name a value
ERROR = compile_lazily(
    rf"{ERROR_WORDS}|error|fatal|emerg|fail|unable|unknown|unrecogni|unsupported|illegal|\bbad\b|\bnot\b"
)
ABOUT_SECRET = compile_lazily(r"(?i)passw|secret|credential|COMMAND=|Invoked with |\bcmd\b")
WORD = compile_lazily(r"[\w.@/+-]+")


def is_public_value(store: Store, value: str) -> bool:
    """Return whether a report shows a value anyway."""
    return value in _list_hosts(store) or value in _list_error_words(store)


def is_edit_shown(store: Store, command: str) -> bool:
    """Return whether a report shows all that a command wrote or replaced; else no sentence or step may repeat it."""
    return not any(find_hidden_values(command, partial(is_public_value, store)))


@once
def _list_hosts(store: Store) -> frozenset[str]:
    return frozenset([*(row.name for row in store.table("node")), *(row.path for row in store.settings("hosts"))])


@once_per_bundle
def _list_error_words(store: Store) -> frozenset[str]:
    lines: list[LogLine] = []
    for row in store.rows(FAILURES, MAX_FAILURES):
        since = row.since - (VALUE_BEFORE_TIMEOUT_S if row.timed_out else VALUE_BEFORE_FAILURE_S)
        lines += read_lines(store, row.node, since, row.until + OUTPUT_DELAY_S)
    distinct = {(line.level, line.message): line for line in lines}.values()
    return frozenset(word.rstrip(".") for line in filter(_is_error, distinct) for word in WORD.findall(line.message))


def _is_error(line: LogLine) -> bool:
    """Return whether a line reports trouble; a command that failed does not name its own values."""
    is_trouble = line.level in ("error", "crit", "alert", "emerg") or ERROR.search(line.message.lower())
    return bool(is_trouble) and not (ABOUT_SECRET.search(line.message) or PROGRAM.search(line.message))

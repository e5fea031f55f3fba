"""Find the node of a log in two cases in which its events do not identify the node.

If pcmklog knows none of the log's messages, `count_header_hosts` reads the host names from the line headers.  If
somebody replaced the host names with a mask such as `XXXXXX`, `name_masked_nodes` uses the file names instead.
"""

import re
from collections import Counter
from collections.abc import Sequence
from pathlib import PurePosixPath

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.speakers import count_events_by_host
from pcmklog.ingest.scanner.headers import HeadParser
from pcmklog.model import Note
from pcmklog.parsers import daemons, formats, unwrap_blocks
from pcmklog.parsers.cleanup.terminal import strip_terminal_codes
from pcmklog.parsers.logs import blackbox
from pcmklog.store import Row, Store

MAX_LINES = 400  # of one source
AGENT = compile_lazily(r"[\w-]+\([\w.:-]+\)")  # a resource agent with its resource: `IPaddr2(vip)`

MASK = compile_lazily(r"[xX]{3,}|[*#_-]{2,}|<?(?:redacted|masked|removed|hidden|anonymi[sz]ed)>?", re.IGNORECASE)
# The first and last time of each process of the main cluster daemons.
RUNS = """
select source, daemon, pid, min(local) as first, max(local) as last from raw_event
where source in (select unnest(?::integer[])) and pid is not null and daemon in (
  select name from daemon where role in ('messaging', 'mcp', 'controller')
)
group by source, daemon, pid order by source
"""


def count_header_hosts(store: Store) -> dict[int, Counter[str]]:
    """Count by source the lines of cluster daemons and agents under each host name."""
    found: dict[int, Counter[str]] = {}
    known = {row.source for row in count_events_by_host(store)}
    sources = [row for row in store.sources if row.role == "log" and row.host is None and row.id not in known]
    sources = [row for row in sources if row.format != blackbox.NAME]  # its lines name no host
    for row in sources:
        if counted := _count_hosts(HeadParser(formats()), store.raw_lines(row.id, 1, MAX_LINES)):
            found[row.id] = counted
    return found


def _count_hosts(heads: HeadParser, lines: list[str]) -> Counter[str]:
    data = "".join(f"{line}\n" for line in lines).encode("utf-8", "replace")
    counted: Counter[str] = Counter()
    for _, text in unwrap_blocks([data], strip_terminal_codes):
        heads.reset_order()
        start = 0
        while (end := text.find(b"\n", start)) >= 0:
            parts = heads.split_line(text, start, end)
            if parts.header is not None and parts.found is not None:
                head, _ = parts.header.build_head(parts.found, parts.lead)
                is_cluster_daemon = daemons.get_family(head.daemon) not in ("", "system")
                if head.host and (is_cluster_daemon or AGENT.fullmatch(head.daemon)):
                    counted[head.host] += 1
            start = end + 1
    return counted


def _is_masked(host: str) -> bool:
    """Return whether a host name was replaced with a placeholder.

    >>> _is_masked("XXXXXX"), _is_masked("****"), _is_masked("max1")
    (True, True, False)
    """
    return MASK.fullmatch(host) is not None


def name_masked_nodes(store: Store, sources: Sequence[Row]) -> dict[int, str]:
    """Add a note on each log with masked host names, and return a node name for those that come from different nodes.

    The node is named after the file, so `db1.log` belongs to `db1`.
    """
    hidden = [source for source in sources if source.role == "log" and source.host and _is_masked(source.host)]
    store.add_notes(
        Note(
            "",
            source.path,
            f"Host names in it are masked ({source.host}): a line may belong to another node than shown.",
        )
        for source in hidden
    )
    runs = store.rows(RUNS, [source.id for source in hidden]) if len(hidden) > 1 else []
    distinct = {run.source for run in runs for other in runs if _are_on_different_nodes(run, other)}
    return {source.id: PurePosixPath(source.path).name.split(".")[0] for source in hidden if source.id in distinct}


def _are_on_different_nodes(run: Row, other: Row) -> bool:
    """Return whether two files show two processes of one daemon at the same time, which one node cannot have."""
    is_second_process = run.source != other.source and run.daemon == other.daemon and run.pid != other.pid
    if not is_second_process or run.first is None or other.first is None:
        return False
    return bool(run.first <= other.last and other.first <= run.last)

"""Tell nodes apart whose host names were masked before the logs were sent: `XXXXXX` stands for any node."""

import re
from collections.abc import Sequence
from pathlib import PurePosixPath

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Note
from pcmklog.store import Row, Store

MASK = compile_lazily(r"[xX]{3,}|[*#_-]{2,}|<?(?:redacted|masked|removed|hidden|anonymi[sz]ed)>?", re.IGNORECASE)
# Two processes of one name that run at one time are on two nodes.
RUNS = """
select source, daemon, pid, min(local) as first, max(local) as last from raw_event
where source in (select unnest(?::integer[])) and pid is not null and daemon in (
  select name from daemon where role in ('messaging', 'mcp', 'controller')
)
group by source, daemon, pid order by source
"""


def is_masked(host: str) -> bool:
    """Return whether a name says no more than that there was one.

    >>> is_masked("XXXXXX"), is_masked("****"), is_masked("max1")
    (True, True, False)
    """
    return MASK.fullmatch(host) is not None


def name_masked_nodes(store: Store, sources: Sequence[Row]) -> dict[int, str]:
    """Name the files of nodes that bear the same mask, where their processes tell them apart, and note the mask."""
    hidden = [source for source in sources if source.role == "log" and source.host and is_masked(source.host)]
    store.add_notes(
        Note(
            "",
            source.path,
            f"Host names in it are masked ({source.host}): a line may belong to another node than shown.",
        )
        for source in hidden
    )
    runs = store.rows(RUNS, [source.id for source in hidden]) if len(hidden) > 1 else []
    apart = {
        one.source
        for one in runs
        for other in runs
        if one.source != other.source and one.daemon == other.daemon and one.pid != other.pid and _overlap(one, other)
    }
    return {source.id: PurePosixPath(source.path).name.split(".")[0] for source in hidden if source.id in apart}


def _overlap(one: Row, other: Row) -> bool:
    return bool(
        one.first is not None and other.first is not None and one.first <= other.last and other.first <= one.last
    )

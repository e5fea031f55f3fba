"""The format of a log file was not recognised.

## What it finds
Files whose lines look like log lines but have no known format. Logs of other programs that a collector copied from
`/var/log`, such as `audit.log` or `dpkg.log`, do not count, nor do those with timestamps elsewhere.

## Why it matters
The file was not read: the report may miss a fault that it shows.

## What to do
1. [reads] Check whether the file belongs to the cluster. If not, ignore this finding.
2. [reads] If it does, export the log in a known format (syslog, journal, Corosync or Pacemaker), for example:
   @export-journal
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator

from pcmklog.ingest.files.cluster_lines import has_daemon_header
from pcmklog.ingest.files.other_logs import CLUSTER_LOG
from pcmklog.lazy_regex import compile_lazily
from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.state.host.logs.service_logs import find_service_logs
from pcmklog.store import Query, Store

LEAST = 20  # lines
ALIKE = 0.9  # the part of the lines that has one shape
SHOWN = 40
NOT_LOGS = compile_lazily(
    r"(?:^|[/!])(?:etc|proc|sys|usr|lib|boot|sos_(?:commands|logs|reports)|pengine|cib|cores)/"
    r"|ha-cluster-bootstrap\.log$"  # crmsh's record of a setup
    r"|\.(?:txt|conf|xml|info|bz2|gz|dot|html|json|js|css|out|service|socket|target|rules|cfg|cf|sh|py|md|csv|key|pem|sum)$",
    re.IGNORECASE,
)
CLUSTER_WORD = compile_lazily(r"corosync|pacemaker|heartbeat|crmd|stonith", re.IGNORECASE)
FILES = """
select id, path, node, lines from source
where role in ('log', 'text') and format is null and coalesce(parsed, 0) = 0 and lines >= ? and same_as is null
order by id
"""


@rule("LOG004", "unparsed-format", "warning")
def unparsed_format(store: Store) -> Iterator[Finding]:
    """Report files that look like logs but have no known format."""
    told = _find_logs_of_services(store)
    for row in store.rows(FILES, LEAST):
        if row.path in told or NOT_LOGS.search(row.path) or not _records(store.raw_lines(row.id, 1, SHOWN)):
            continue
        told.add(row.path)
        yield Finding(
            row.node,
            f"The format of {row.path} was not recognised ({row.lines} lines were not read).",
            evidence=tuple(Line(row.id, line) for line in range(1, 4)),
        )
    for note in store.rows(
        Query("select distinct path, text from note where code = 'LOG004' order by path", requires="note")
    ):
        if note.path not in told and not NOT_LOGS.search(note.path):
            yield Finding(None, f"{note.path} was not read: {note.text}", lead=f"{note.path} was not read.")


def _find_logs_of_services(store: Store) -> set[str]:
    """Return the paths of the logs that are read near incidents, unless their name or first lines are a cluster's."""
    return {
        source.path
        for source in (log.source for log in find_service_logs(store))
        if not CLUSTER_LOG.search(source.path.rpartition("/")[2])
        and not has_daemon_header((head := "\n".join(store.raw_lines(source.id, 1, SHOWN))).encode())
        and not CLUSTER_WORD.search(head)
    }


def _records(lines: list[str]) -> bool:
    """Whether nearly all lines begin alike, with a number or a stamp in it."""
    shapes = Counter(re.sub(r"[A-Za-z]", "a", re.sub(r"\d", "9", line[:8])) for line in lines if line.strip())
    if sum(shapes.values()) < LEAST:
        return False
    shape, count = shapes.most_common(1)[0]
    return "9" in shape and count >= ALIKE * sum(shapes.values())

"""The files that look like logs but have no known format, and whether they can matter for the cluster."""

import re
from collections import Counter
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.locations import UNUSED_NOTES
from pcmklog.ingest.files.other_logs import CLUSTER_LOG, has_daemon_header
from pcmklog.state.host.collected.collection import map_collectors
from pcmklog.state.host.logs.service_logs import find_service_logs
from pcmklog.store import Query, Row, Store, once

MIN_LINES = 20
MIN_ALIKE_SHARE = 0.9  # of the lines that begin with the same shape
SAMPLED_LINES = 40
NOT_LOGS = compile_lazily(
    r"(?:^|[/!])(?:etc|proc|sys|usr|lib|boot|sos_(?:commands|logs|reports)|pengine|cib|cores)/"
    r"|ha-cluster-bootstrap\.log$"  # crmsh's record of a setup
    r"|\.(?:txt|conf|xml|info|bz2|gz|dot|html|json|js|css|out|service|socket|target|rules|cfg|cf|sh|py|md|csv|key|pem|sum)$",
    re.IGNORECASE,
)
COLLECTED_LOG = compile_lazily(r"(?:^|[/!])sos_commands/(?:logs/journalctl|(?:pacemaker|corosync)/)|-log\.txt$")
"""The exceptions to `NOT_LOGS`.  Such a file is listed as unread, but a collector has usually saved another copy."""
SYSTEM_DIRECTORY = compile_lazily(r"(?:^|[/!])(?:run|var|snap)/")
CLUSTER_WORD = compile_lazily(r"corosync|pacemaker|heartbeat|crmd|stonith", re.IGNORECASE)
UNPARSED = """
select id, path, node, lines from source
where role in ('log', 'text') and format is null and coalesce(parsed, 0) = 0 and lines >= ? and same_as is null
  and not list_contains(?::varchar[], coalesce(note, ''))
order by id
"""
NAMED_LIKE_LOGS = Query(
    "select id, path, node, lines from source where path in (select path from note where code = 'LOG004') order by id",
    requires="note",
)


class UnknownLog(NamedTuple):
    """A log in an unknown format.  It `has_records` if its lines begin alike, and otherwise only a log's name."""

    source: Row
    has_records: bool
    may_matter: bool


@once
def list_unknown_logs(store: Store) -> list[UnknownLog]:
    """Return the logs that were not read.  A service's log is left out, because it is read near incidents."""
    service_logs = {log.source.path for log in find_service_logs(store)}
    found: dict[str, UnknownLog] = {}
    for source in store.rows(UNPARSED, MIN_LINES, [*UNUSED_NOTES]):
        if not NOT_LOGS.search(source.path) and _has_records(store.raw_lines(source.id, 1, SAMPLED_LINES)):
            found[source.path] = UnknownLog(source, has_records=True, may_matter=_may_matter(store, source))
    for source in store.rows(NAMED_LIKE_LOGS):
        if not NOT_LOGS.search(source.path):
            found.setdefault(source.path, UnknownLog(source, has_records=False, may_matter=_may_matter(store, source)))
        elif COLLECTED_LOG.search(source.path):
            found[source.path] = UnknownLog(source, has_records=False, may_matter=False)
    return [log for path, log in found.items() if path not in service_logs or _is_about_cluster(store, log.source)]


def _may_matter(store: Store, source: Row) -> bool:
    """Return whether a file is about the cluster, or whether somebody chose to send it."""
    was_copied_wholesale = source.node in map_collectors(store) or SYSTEM_DIRECTORY.search(source.path)
    return not was_copied_wholesale or _is_about_cluster(store, source)


def _is_about_cluster(store: Store, source: Row) -> bool:
    if CLUSTER_LOG.search(source.path.rpartition("/")[2]):
        return True
    head = "\n".join(store.raw_lines(source.id, 1, SAMPLED_LINES))
    return has_daemon_header(head.encode()) or CLUSTER_WORD.search(head) is not None


def _has_records(lines: list[str]) -> bool:
    """Return whether nearly all lines begin alike, with a number or a timestamp."""
    shapes = Counter(re.sub(r"[A-Za-z]", "a", re.sub(r"\d", "9", line[:8])) for line in lines if line.strip())
    if sum(shapes.values()) < MIN_LINES:
        return False
    shape, count = shapes.most_common(1)[0]
    return "9" in shape and count >= MIN_ALIKE_SHARE * sum(shapes.values())

"""Find who wrote a log of which no message is known, by the hosts that its headers name."""

from collections import Counter

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.speakers import count_events_by_host
from pcmklog.ingest.scanner.headers import HeadParser
from pcmklog.parsers import daemons, formats, unwrap_blocks
from pcmklog.parsers.cleanup.terminal import strip_terminal_codes
from pcmklog.parsers.logs import blackbox
from pcmklog.store import Store

MAX_LINES = 400  # of one source
AGENT = compile_lazily(r"[\w-]+\([\w.:-]+\)")  # a resource agent with its resource: `IPaddr2(vip)`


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
                if head.host and (
                    daemons.get_family(head.daemon) not in ("", "system") or AGENT.fullmatch(head.daemon)
                ):
                    counted[head.host] += 1
            start = end + 1
    return counted

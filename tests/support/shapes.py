"""One small log, and how to read back the rows of a text that holds it."""

import io
import re

from pcmklog.ingest.scanner.scan import SourceSummary
from pcmklog.parsers.chain import extract_records
from tests.support.formats import scanner
from tests.support.scanning import scan_log

LOG = """\
Nov 12 21:34:51 node2 corosync[1388]:   [KNET  ] link: host: 1 link: 0 is down
Nov 12 21:34:53 node2 corosync[1388]:   [TOTEM ] Token has not been received in 3712 ms
Nov 12 21:34:55 node2 corosync[1388]:   [TOTEM ] A processor failed, forming new configuration: token timed out (4950ms), waiting 5940ms for consensus.
Nov 12 21:35:01 node2 corosync[1388]:   [QUORUM] Sync left[1]: 1
Nov 12 21:35:01 node2 corosync[1388]:   [TOTEM ] A new membership (2.1ca) was formed. Members left: 1
Nov 12 21:35:02 node2 corosync[1388]:   [QUORUM] Members[1]: 2
Nov 12 21:35:02 node2 pacemaker-controld[1500]:  warning: Quorum lost
Nov 12 21:35:03 node2 pacemaker-controld[1500]:  notice: Node node1 state is now lost
""".splitlines()  # noqa: E501
WRITTEN = 1794614400.0  # 2026-11-14
HEADER = re.compile(r"Nov 12 (\S+) node2 ([\w-]+)\[(\d+)\]:(.*)")


def rows(text: str) -> list[tuple]:
    """What is read of a text: the time of day, the program and the message of each line."""
    data = text.encode()
    lines = extract_records(data, io.BytesIO())
    summary = SourceSummary(written_at=WRITTEN)
    found = []
    for block in scan_log(scanner(), io.BytesIO(lines.text if lines else data), summary):
        events = [dict(zip(block.columns, values, strict=True)) for values in zip(*block.columns.values(), strict=True)]
        found += [((e["local"] or 0) % 86400, e["daemon"], e["subsystem"], e["kind"], e["text"]) for e in events]
    return found


def hosts(text):
    data = text.encode()
    lines = extract_records(data, io.BytesIO())
    summary = SourceSummary(written_at=WRITTEN)
    assert list(scan_log(scanner(), io.BytesIO(lines.text if lines else data), summary))
    return set(summary.hosts)

"""Bundles and helpers for the tests of years and time zones."""

from datetime import UTC, datetime
from zoneinfo import ZoneInfo

from tests.support.logs import COROSYNC_START, corosync, text

BERLIN = ZoneInfo("Europe/Berlin")
SAMPLE = "sample_logs/bundles/corosync3-partition.tar.bz2"
NODES = ("pcmk-1", "pcmk-2", "pcmk-3")
GRAPH = "pacemaker-controld  [65] (do_te_invoke) \tnotice: Processing graph 0 (ref=pe_calc-dc-{}-9) derived from /x"


def at(year, month, day, hour=0, minute=0, second=0):
    return datetime(year, month, day, hour, minute, second, tzinfo=UTC).timestamp()


def moments(done):
    """The moment of every event that has one, by its line."""
    rows = done.store.rows(
        "select split_part(s.path, 'var/log/', 2) as file, e.node, e.line, e.ts from event e "
        "join source s on s.id = e.source where e.ts is not null and e.node is not null"
    )
    return {(row.file, row.node, row.line): row.ts for row in rows}


def middle(done):
    """The time at which half of the story is over, in whole seconds."""
    stamps = sorted(moments(done).values())
    return float(round(stamps[len(stamps) // 2]))


def faults(done):
    return sorted((f.code, f.node or "") for f in done.findings)


def graph(clock, epoch):
    return f"Apr 03 {clock} node1 {GRAPH.format(int(epoch))}\n"


START = text(corosync(0, COROSYNC_START)).replace("Nov 02", "Apr 03")


def without_inputs(folder):
    """Remove the scheduler's inputs from a bundle whose logs were moved in time: they still have the old date."""
    for path in list(folder.rglob("pe-*-[0-9]*")):
        path.unlink()
    return folder

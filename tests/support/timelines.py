"""The timeline of the two nodes of `shop.py`, as rows that are easy to compare."""

from datetime import UTC, datetime

from pcmklog.analyze import load
from pcmklog.report.narrative.entries import spell_prose, word_entry
from pcmklog.store import Store
from pcmklog.timeline.build import read_timeline
from tests.support.shop import corosync, write_shop

T0 = datetime(2026, 11, 2, 10, tzinfo=UTC).timestamp()


def read_entries(folder, *lines, **options):
    store = Store()
    load([write_shop(folder, *lines, **options)], store)
    return read_timeline(store)


def list_rows(entries, *kinds, since=20):
    """Return the second, the node and the sentence of the entries of some kinds.  The cluster has formed by `since`."""
    chosen = (entry for entry in entries if entry.kind in kinds and entry.ts >= T0 + since)
    return [(int(entry.ts - T0), entry.node, spell_prose(word_entry(entry))) for entry in chosen]


def list_routine(entries, *kinds, since=20):
    return [entry.is_routine for entry in entries if entry.kind in kinds and entry.ts >= T0 + since]


def sudo(at, node, command):
    return at, node, f"sudo:      ops : PWD=/ ; USER=root ; COMMAND={command}"


def systemd(at, node, text):
    return at, node, f"systemd[1]: {text}"


def pacemakerd(at, node, text):
    return at, node, f"pacemakerd[50]:  notice: {text}"


def stop_cluster(at, node="n1"):
    return [
        pacemakerd(at, node, "Shutting down Pacemaker"),
        pacemakerd(at + 1, node, "Shutdown complete"),
        corosync(at + 2, node, "[SERV  ] Unloading all Corosync service engines."),
        corosync(at + 3, node, "[MAIN  ] Corosync Cluster Engine exiting normally"),
    ]


def leave(at):
    """n2 sees n1 leave."""
    return [
        corosync(at, "n2", "[TOTEM ] A new membership (2.9) was formed. Members left: 1"),
        corosync(at, "n2", "[QUORUM] Members[1]: 2"),
    ]

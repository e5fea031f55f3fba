"""Read the counters of Corosync (`corosync-cmapctl -m stats`) and of interfaces (/proc/net/bonding, `ip -s link`).

They are read when the bundle is collected and begin at zero with the process or the machine.  So they tell of a time
range only if the logs show that it has been running since then.
"""

from collections.abc import Iterator

from pcmklog import words
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import unknown_first
from pcmklog.ingest.time.node_clock import get_clock
from pcmklog.model import Line
from pcmklog.parsers.inventory.usage import parse_interface_errors
from pcmklog.state.config.cluster_windows import find_token_ms
from pcmklog.state.host.boots.machine_history import read_journal_boots, read_machine_history
from pcmklog.state.host.collected.outputs import SYSSTATS, CommandOutput, read_node_outputs, read_outputs
from pcmklog.state.host.measurements.measurement import Measurement
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Row, Store

STATISTICS = CommandOutput(compile_lazily(r"cmapctl.*stats"), b"stats.srp.")
STATISTIC = compile_lazily(r"stats\.(\S+) \(\w+\) = (\d{1,13}(?:\.\d+)?)$")
PAUSE = compile_lazily(r"(schedmiss\.\d+)\.timestamp")
LINK = compile_lazily(r"(knet\.node(\d+)\.link(\d+))\.down_count")
MAX_PAUSES = 10  # that Corosync keeps
COUNTS_PAUSES = (3, 0, 4)  # the first release that does
BONDING = CommandOutput(compile_lazily(r"(?:^|[/!])proc/net/bonding/"), b"Link Failure Count: ")
BOND_FIELD = compile_lazily(r"(Slave Interface|MII Status|Link Failure Count): (\S{1,18})$")
FLAPPING = 10  # fewer failures of a link come with reboots and maintenance
INTERFACES = CommandOutput.named(SYSSTATS, "ip (?:s|stats)(?: [sd])? link", "netstat i")
MIN_ERRORS, MIN_ERROR_RATE = 100, 0.001  # of the packets of an interface
SYSTEM_LOGS = ("syslog", "journal")  # how the names of their formats begin

Statistics = dict[str, tuple[float, Line]]


def measure_corosync(store: Store, node: str, since: float, until: float) -> Iterator[Measurement]:
    """Yield the pauses of Corosync and the failures of its links."""
    lives = [life for life in store.table("life") if life.node == node and life.role == "messaging"]
    life = max(lives, key=lambda one: unknown_first(one.last), default=None)
    ran = (
        life is not None
        and life.ended is None
        and (life.began or since) <= since
        and find_coverage(store).covers(until, 0.0, node)
    )
    for source, lines in read_outputs(store, STATISTICS):
        if source.node == node:
            entries = ((STATISTIC.match(line), Line(source.id, number)) for number, line in enumerate(lines, 1))
            statistics = {found[1]: (float(found[2]), proof) for found, proof in entries if found}
            yield from _judge_pauses(store, source, statistics, (since, until), life if ran else None)
            yield from _judge_links(statistics) if ran else ()
            return


def _judge_pauses(
    store: Store, source: Row, statistics: Statistics, span: tuple[float, float], life: Row | None
) -> Iterator[Measurement]:
    """Yield the longest pause in the span; that there was none, if `life` is the process that ran through it."""
    clock = get_clock(store, source.node)
    pauses = [
        (statistics[f"{found[1]}.delay"][0] / 1000, clock.convert(value / 1000, 0.0), proof)
        for key, (value, proof) in statistics.items()
        if (found := PAUSE.fullmatch(key)) and f"{found[1]}.delay" in statistics
    ]
    if inside := [(length, end, proof) for length, end, proof in pauses if end >= span[0] and end - length <= span[1]]:
        length, end, proof = max(inside)
        text = f"Corosync was not scheduled for {length:.1f} s until {words.clock(end, store.zone)}"
        if length * 1000 < (find_token_ms(store, source.node) or 0):
            yield Measurement.normal("pause", f"{text}, less than the token timeout", end, proof)
        else:
            yield Measurement.abnormal("pause", text, end, proof)
    elif life is not None and clock.zone is not None:
        counts = bool(pauses) or words.version_key(life.version) >= COUNTS_PAUSES
        if counts and (len(pauses) < MAX_PAUSES or min(end for _, end, _ in pauses) < span[0]):
            yield Measurement.normal("pause", "no pause of Corosync in its counters", None, Line(source.id, 1))


def _judge_links(statistics: Statistics) -> Iterator[Measurement]:
    links = [(*entry, found) for key, entry in statistics.items() if (found := LINK.fullmatch(key))]
    if not links:
        return
    count, proof, link = max(links, key=lambda one: one[0])
    if count >= FLAPPING:
        text = (
            f"Corosync's link {link[3]} to node {link[2]} went down {count:.0f} times since its start, at unknown times"
        )
        yield Measurement.abnormal("link", text, None, proof)
    elif count == 0 and all(statistics.get(f"{found[1]}.connected", (0,))[0] for _, _, found in links):
        yield Measurement.normal("link", "no link failure in Corosync's counters", None, proof)


def measure_bonds(store: Store, node: str, since: float, until: float) -> Iterator[Measurement]:
    """Yield the link failures of bonded interfaces."""
    members: list[tuple[int, str, Line]] = []
    all_up = True
    for source, lines in read_outputs(store, BONDING):
        name = ""
        for number, line in enumerate(lines if source.node == node else (), 1):
            match found.groups() if (found := BOND_FIELD.match(line)) else ():
                case "Slave Interface", value:
                    name = value
                case "MII Status", value:
                    all_up = all_up and value == "up"
                case _, value if value.isdecimal():
                    members.append((int(value), name, Line(source.id, number)))
    if not members or not _was_up_since(store, node, since) or not find_coverage(store).covers(until, 0.0, node):
        return
    count, name, proof = max(members)
    if count >= FLAPPING:
        text = f"the bonded interface {name} lost its link {count} times since the boot, at unknown times"
        yield Measurement.abnormal("bond", text, None, proof)
    elif count == 0 and all_up:
        yield Measurement.normal("bond", "no link failure in the counters of the bonded interfaces", None, proof)


def measure_interfaces(store: Store, node: str, since: float, until: float) -> Iterator[Measurement]:
    """Yield the interface with the most errors, if they are many.  Without errors a network may still have failed."""
    counters = (row for lines in read_node_outputs(store, node, INTERFACES) for row in parse_interface_errors(lines))
    faulty = [row for row in counters if row.errors >= max(MIN_ERRORS, row.packets * MIN_ERROR_RATE)]
    if faulty and find_coverage(store).covers(until, 0.0, node):
        name, direction, packets, errors, proof = max(faulty, key=lambda row: row.errors)
        when = "at unknown times" if _was_up_since(store, node, since) else "which may be later than the fault"
        text = f"{name} counted {errors:,} {direction} errors and {packets:,} packets since the last boot, {when}"
        yield Measurement.abnormal("interface", text, None, proof)


def _was_up_since(store: Store, node: str, since: float) -> bool:
    """Return whether a list of boots or a system log goes back to that time, and neither has a boot after it."""
    boots = [one.ts for one in read_machine_history(store) if one.node == node and one.subject == "boot"]
    boots += [boot.first for boot in read_journal_boots(store) if boot.node == node and boot.first < since]
    logs = [row for row in store.sources if row.node == node and (row.format or "").startswith(SYSTEM_LOGS)]
    is_known = bool(boots) or any(row.first_ts is not None and row.first_ts <= since for row in logs)
    boots += [event.ts for event in store.events("kernel.booted", "system.booted", node=node) if event.ts is not None]
    return is_known and all(boot < since for boot in boots)

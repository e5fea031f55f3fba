"""Word the interruptions of a cluster without an incident: whether they were requested, and what they affected."""

from collections.abc import Iterator, Sequence

from pcmklog.database.rows import group_rows
from pcmklog.incidents.grouping.period import find_places, is_fault
from pcmklog.report.narrative.lengths import count_seconds, spell_duration
from pcmklog.report.narrative.prose import be, compose, list_prose, say
from pcmklog.report.narrative.types import ALL_CLEAR, Prose
from pcmklog.timeline.entry import Entry, load_kinds
from pcmklog.words import clock, times

COMMAND_TO_INTERRUPTION_S = 180.0  # from a command to the interruption that it brings about
MAX_TIMES = 4  # of the fencing operations of one node, or of the interruptions of one link
OF_REQUESTS = ("link-down", "fenced", "node-lost", "quorum-lost", "host-down", "host-silent")
"""The kinds of faults that an administrator can bring about on purpose."""


def name_review(entries: Sequence[Entry]) -> Prose:
    """Return a title that says that no failure was recorded; nothing if the timeline leaves any doubt about that."""
    if any(is_fault(entry) and entry.kind not in OF_REQUESTS for entry in entries):
        return []
    if any(entry.kind == "fencing-decided" for entry in entries):
        return []
    faults = [entry for entry in entries if is_fault(entry)]
    if not all(_find_request(entries, fault) for fault in faults):
        return []
    if fenced := [*dict.fromkeys(entry.node for entry in faults if entry.is_fencing and entry.node)]:
        return compose(f"{ALL_CLEAR}, and `<nodes>` <was> fenced on request", nodes=fenced, was=be(fenced))
    return [ALL_CLEAR]


def describe_requests(entries: Sequence[Entry]) -> Iterator[Prose]:
    """Yield the sentences of the part "What happened"."""
    interruptions = [entry for entry in entries if _is_interruption(entry)]
    fencings = [entry for entry in interruptions if entry.is_fencing and entry.node]
    if fencings and all(_is_in_standby(entries, fencing) for fencing in fencings):
        nodes = [*{fencing.node or "" for fencing in fencings}]
        yield say("`<nodes>` <was> in standby mode at the time of the fencing", nodes=nodes, was=be(nodes))
    if interruptions and name_review(entries) and all(_find_request(entries, entry) for entry in interruptions):
        yield ["The cluster did not fence or recover anything of its own accord."]


def _is_interruption(entry: Entry) -> bool:
    is_outage = load_kinds()[entry.kind].milestone == "down"
    return is_outage or entry.is_fencing or (entry.kind == "link-down" and not entry.is_routine)


def _find_request(entries: Sequence[Entry], effect: Entry) -> Entry | None:
    """Return the last act of administration shortly before an event.  A command is preferred to the change it made.

    An act from before the start of a service cannot have asked for the interruption of that service.
    """
    before = [entries[place] for place in find_places(entries, effect.ts - COMMAND_TO_INTERRUPTION_S, effect.ts + 1)]
    starts = [place for place, entry in enumerate(before) if _is_earlier_start(entry, effect)]
    before = before[max(starts, default=0) :]
    acts = [entry for entry in before if load_kinds()[entry.kind].subject == "administration" and not entry.is_routine]
    requests = acts or [entry for entry in before if entry.kind == "fencing-requested"]
    return requests[-1] if requests else None


def _is_earlier_start(entry: Entry, effect: Entry) -> bool:
    is_start = entry.kind == "service-started" and entry.ts < effect.ts
    return is_start and entry.details.service == effect.details.service


def _is_in_standby(entries: Sequence[Entry], fencing: Entry) -> bool:
    switches = (one for one in entries if one.kind in ("standby-began", "standby-ended") and one.node == fencing.node)
    earlier = [switch.kind for switch in switches if switch.ts <= fencing.ts]
    return earlier[-1:] == ["standby-began"]


def describe_fencings(entries: Sequence[Entry]) -> Iterator[Prose]:
    """Yield when each node was fenced."""
    by_node = group_rows((entry for entry in entries if entry.is_fencing and entry.node), "node")
    for node, own in by_node.items():
        moments = [f"about {clock(entry.ts)}" if entry.bounds else clock(entry.ts) for entry in own]
        if len(own) > MAX_TIMES:
            when = [f"{times(len(own))} between {moments[0]} and {moments[-1]}"]
            yield say("Node `<node>` was fenced <when>", node=node, when=when)
        else:
            yield say("Node `<node>` was fenced at <when>", node=node, when=list_prose([moment] for moment in moments))


def describe_link_outages(entries: Sequence[Entry]) -> Iterator[Prose]:
    """Yield for how long links of the cluster network were down."""
    falls: dict[str, float] = {}
    lengths: dict[str, list[int]] = {}
    for entry in (entry for entry in entries if not entry.is_routine):
        if entry.kind == "link-down":
            falls.setdefault(entry.details.link, entry.ts)
        elif entry.kind == "link-up" and entry.details.link in falls:
            lengths.setdefault(entry.details.link, []).append(count_seconds(falls.pop(entry.details.link), entry.ts))
    for link, own in lengths.items():
        often = f" {times(len(own))}," if own[1:] else ""
        total = f"{spell_duration(sum(own))}{' in total' if own[1:] else ''}"
        yield say(f"Corosync link <link> was down{often} for <total>", link=link, total=total)

"""The entries about Corosync's ring: token timeouts, pauses, retransmissions, and a membership that keeps changing."""

from collections import Counter
from collections.abc import Iterator, Sequence

from pcmklog.common.spans import split_runs
from pcmklog.common.windows import HOUR_S, MEMBERSHIP_LINES_S, MINUTE_S, ORDERLY_LEAVE_S, ROUNDING_S, SAME_MOMENT_S
from pcmklog.database.near import has_time_between
from pcmklog.database.rows import coalesce, group_rows
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import DatedEvent
from pcmklog.state.episodes import count_repeats, group_episodes
from pcmklog.state.membership.member_losses import list_member_losses, select_losses
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.nodes.ends.pauses import find_pauses
from pcmklog.state.sequences.daemon_run import MESSAGING, read_runs
from pcmklog.state.sequences.start_failure import COROSYNC
from pcmklog.state.virtual_time import fill_in_times
from pcmklog.store import Store
from pcmklog.timeline.entry import Details, Entry, cite_episode, list_loggers

TOKEN_ROUND_S = 15.0  # from one timeout of the token to the next, while the nodes fail to agree on a membership
MIN_RETRANSMISSIONS = 8  # within a minute; fewer are normal under load
RING_SETTLES_S = 5.0  # after a node has joined, in which the members catch up on each other's messages
MIN_MEMBERSHIPS, FLAPPING_S = 8, 120.0  # so many new memberships within this time are not normal
MIN_MEMBERSHIPS_IN_EXCERPT = 4  # somebody chose these lines to show that the membership kept changing
RING_NUMBER_STEP = 4  # by which the number in the ID of a membership grows


def list_ring_entries(store: Store) -> Iterator[Entry]:
    """Yield the entries about the rings of all nodes."""
    yield from _list_token_timeouts(store)
    yield from _list_pauses(store)
    yield from _list_retransmissions(store)
    yield from _list_flapping(store)


def _list_token_timeouts(store: Store) -> Iterator[Entry]:
    """Yield one entry for the nodes that miss the token together.  It is routine if it led to the loss of a member."""
    timeouts = fill_in_times(store.events("totem.token_lost"))
    for events in split_runs(timeouts, lambda last, event: event.ts - last.ts <= TOKEN_ROUND_S):
        nodes = list_loggers(events)
        losses = select_losses(list_member_losses(store), events[0].ts, events[-1].ts + MEMBERSHIP_LINES_S)
        lost = {loss.peer for loss in losses if not loss.observer or loss.observer in nodes}
        # In a partition, each side loses the other, so no single node is the lost one.
        is_one_outsider = len(lost) == 1 and lost.isdisjoint(nodes)
        timeouts_ms = (event.fields.get("ms", "") for event in events)
        details = Details(
            nodes=nodes,
            peer=min(lost) if is_one_outsider else "",
            occurrences=max(Counter(event.node for event in events).values()),
            seconds=next((int(ms) / 1000 for ms in timeouts_ms if ms.isdecimal()), None),
        )
        yield cite_episode("token-lost", events[0].node, events, details)._replace(is_routine=bool(lost))


def _list_pauses(store: Store) -> Iterator[Entry]:
    """Yield the longest of each node's pauses in close succession."""
    for pause in find_pauses(store):
        longest = next((event for event in pause.events if event.ts == pause.ended), pause.events[0])
        details = Details(program=COROSYNC, seconds=pause.seconds or None)
        yield Entry(longest.ts, "software-paused", pause.node, (longest.id,), details)


def _list_retransmissions(store: Store) -> Iterator[Entry]:
    """Yield each node's bursts of retransmissions, or the failure in which a burst ended."""
    # The lines of an excerpt may be far apart, because somebody chose them to show that the fault keeps returning.
    gap_s = HOUR_S if is_excerpt(store) else MINUTE_S / MIN_RETRANSMISSIONS
    lines = store.events("totem.retransmit", "totem.failed_to_receive")
    returns = sorted(absence.rejoined for absence in read_absences(store) if absence.rejoined is not None)
    for node, events in group_episodes((event for event in lines if event.level not in ("debug", "trace")), gap_s):
        count, first, last = sum(map(count_repeats, events)), events[0].ts, events[-1].ts
        if any(event.kind == "totem.failed_to_receive" for event in events):
            failures_first = sorted(events, key=lambda event: event.kind != "totem.failed_to_receive")
            yield cite_episode("receive-failed", node, failures_first)
        elif count >= MIN_RETRANSMISSIONS:
            details = Details(occurrences=count, seconds=last - first if last - first >= ROUNDING_S else None)
            # The whole burst has to be close to the same join, so the range runs from `last` to `first`.
            is_of_join = has_time_between(returns, last - RING_SETTLES_S, first + RING_SETTLES_S)
            entry = cite_episode("messages-retransmitted", node, events, details)
            yield entry._replace(is_routine=is_of_join and not is_excerpt(store))


def _list_flapping(store: Store) -> Iterator[Entry]:
    """Yield one entry for the nodes whose memberships keep changing at the same time."""
    planned = _list_starts_and_stops(store)
    unplanned = (
        event
        for event in store.dated_events("totem.membership_formed")
        if event.node and not _follows_start_or_stop(event.ts, planned)
    )
    bursts = [burst for events in group_rows(unplanned, "node").values() for burst in _find_bursts(store, events)]
    groups: list[list[Sequence[DatedEvent]]] = []
    for burst in sorted(bursts, key=lambda burst: burst[0].ts):
        if groups and burst[0].ts <= max(other[-1].ts for other in groups[-1]) + FLAPPING_S:
            groups[-1].append(burst)
        else:
            groups.append([burst])
    for group in groups:
        events = sorted((event for burst in group for event in burst), key=lambda event: event.ts)
        seconds = events[-1].ts - events[0].ts
        details = Details(nodes=list_loggers(events), occurrences=max(map(_count_memberships, group)), seconds=seconds)
        yield cite_episode("membership-flapped", None, events, details)


def _list_starts_and_stops(store: Store) -> list[float]:
    runs = [run for run in read_runs(store) if run.role == MESSAGING]
    stops = [coalesce(run.stopping, run.ended) for run in runs if run.how == "stopped" and run.ended is not None]
    return sorted([*stops, *(run.began for run in runs if run.began is not None)])


def _follows_start_or_stop(ts: float, planned: Sequence[float]) -> bool:
    return has_time_between(planned, ts - ORDERLY_LEAVE_S - ROUNDING_S, ts + SAME_MOMENT_S)


def _find_bursts(store: Store, events: Sequence[DatedEvent]) -> list[Sequence[DatedEvent]]:
    """Return the runs in which one node formed too many memberships."""
    needed = MIN_MEMBERSHIPS_IN_EXCERPT if is_excerpt(store) else MIN_MEMBERSHIPS
    # The positions from which `needed` memberships follow within `FLAPPING_S`.  Adjacent positions are one burst.
    dense_starts = [
        start
        for start, (first, last) in enumerate(zip(events, events[needed - 1 :], strict=False))
        if last.ts - first.ts <= FLAPPING_S
    ]
    if dense_starts:
        runs = split_runs(dense_starts, lambda last, start: start == last + 1)
        return [events[starts[0] : starts[-1] + needed] for starts in runs]
    # Somebody may have cut most lines out of an excerpt.  The numbers of the memberships then show the missing ones.
    count, seconds = _count_memberships(events), events[-1].ts - events[0].ts
    is_dense = count >= MIN_MEMBERSHIPS and seconds <= count * FLAPPING_S / MIN_MEMBERSHIPS
    return [events] if is_dense and is_excerpt(store) else []


def _count_memberships(events: Sequence[DatedEvent]) -> int:
    """Return how many memberships a node formed, including those whose lines are missing."""
    numbers = [_parse_ring_number(event.fields.get("ring", "")) for event in events]
    if not all(numbers):
        return len(events)
    return max(len(events), (max(numbers) - min(numbers)) // RING_NUMBER_STEP + 1)


def _parse_ring_number(ring: str) -> int:
    """Return the sequence number in the ID of a membership, or 0.  Corosync 3 writes it in hexadecimal.

    >>> _parse_ring_number("192.0.2.1:24"), _parse_ring_number("1.1c"), _parse_ring_number("")
    (24, 28, 0)
    """
    separator, base = (":", 10) if ":" in ring else (".", 16)
    representative, _, number = ring.rpartition(separator)
    try:
        return int(number, base) if representative else 0
    except ValueError:
        return 0

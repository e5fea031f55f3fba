"""The pauses that Corosync reported: whether one was long enough to lose the node, and what else stood still.

Corosync looks at the clock three times in a token timeout, and reports the time since the last look if that exceeds
80 % of the timeout.  So it may still have run in the first third of a timeout.  Source: corosync, exec/main.c.
"""

from collections.abc import Sequence
from itertools import pairwise
from typing import TYPE_CHECKING, Literal, NamedTuple

from pcmklog.common.times import unknown_first
from pcmklog.common.windows import BASELINE_S, BURST_GAP_S, PEER_DISCOVERY_S, SAME_MOMENT_S
from pcmklog.database.once import once_per_bundle
from pcmklog.model import DatedEvent, Event
from pcmklog.parsers import daemons
from pcmklog.state.config.cluster_windows import find_token_ms
from pcmklog.state.episodes import group_episodes
from pcmklog.state.virtual_time import fill_in_times, get_real_time
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.state.host.logs.records import LogLine

Extent = Literal["machine", "all-silent", "corosync-alone", ""]
"""What stood still.  With `all-silent` no program logged, on a node that is often so quiet; empty if unknown."""

GROWING = 3  # pauses in a row that are one pause counted up
THRESHOLD_SHARE, LOOK_SHARE = 0.8, 1 / 3  # of the token timeout
REFORM_SHARE = 2.2  # ... in which a new membership forms: that timeout and the default one of consensus
RARE_SHARE = 0.1  # of that time, which silences as long as the pause may take up
MIN_COMPARED = 5  # lengths of the pause that those lines have to span
MAX_SEARCHED = 20  # of so many long pauses, the latest, the lines of all programs are read


class Pause(NamedTuple):
    """The longest of a node's pauses in close succession, with the `events` of all."""

    node: str
    ended: float | None
    seconds: float
    token_s: float | None
    events: tuple[DatedEvent, ...] = ()
    extent: Extent = ""

    @property
    def is_short(self) -> bool:
        """Whether it is known to be shorter than the token timeout, so that no node is dropped for it."""
        return self.token_s is not None and self.seconds < self.token_s

    def explains(self, lost: float, back: float) -> bool:
        """Return whether it accounts for a time in which the node and its peers were no members of each other."""
        if self.ended is None or self.token_s is None or self.is_short:
            return False
        timed_out, reformed = self.ended - self.seconds + self.token_s, self.ended + REFORM_SHARE * self.token_s
        return timed_out - SAME_MOMENT_S <= lost <= reformed + SAME_MOMENT_S and back <= reformed + PEER_DISCOVERY_S


@once_per_bundle
def find_pauses(store: Store) -> list[Pause]:
    """Return the pauses in order of time."""
    # From 2.3 on `Process pause detected` stands beside `not scheduled`, which says the same better.
    new = {row.name for row in store.table("node") if row.corosync is not None and not row.corosync.startswith("1.")}
    events = fill_in_times(store.events("totem.not_scheduled", "totem.paused"))
    episodes = group_episodes((one for one in events if one.kind != "totem.paused" or one.node not in new), BURST_GAP_S)
    pauses = [
        _measure_pause(store, node, group)
        for node, group in episodes
        if len(group) < GROWING or any(event.kind != "totem.paused" for event in group)
    ]
    pauses.sort(key=lambda pause: unknown_first(pause.ended))
    for place in [place for place, pause in enumerate(pauses) if not pause.is_short][-MAX_SEARCHED:]:
        pauses[place] = pauses[place]._replace(extent=_read_extent(store, pauses[place]))
    return pauses


def _measure_pause(store: Store, node: str, events: Sequence[DatedEvent]) -> Pause:
    longest = max(events, key=lambda event: parse_seconds(event, "ms"))
    token_s = parse_seconds(longest, "limit") / THRESHOLD_SHARE or (find_token_ms(store, node) or 0) / 1000
    return Pause(node, get_real_time(longest.ts), parse_seconds(longest, "ms"), token_s or None, tuple(events))


def parse_seconds(event: Event, field: str) -> float:
    """Return in seconds a field that has milliseconds, or 0 if the event lacks it."""
    text = event.fields.get(field, "")
    return float(text) / 1000 if text.replace(".", "", 1).isdecimal() else 0.0


def _read_extent(store: Store, pause: Pause) -> Extent:
    from pcmklog.ingest.files.excerpts import is_excerpt  # noqa: PLC0415
    from pcmklog.state.host.logs.lines import read_lines  # noqa: PLC0415 - only where Corosync was paused

    if pause.ended is None or is_excerpt(store):
        return ""
    lines = read_lines(store, pause.node, pause.ended - pause.seconds - BASELINE_S, pause.ended + SAME_MOMENT_S)
    return judge_extent(pause, [line for line in lines if line.node == pause.node])


def judge_extent(pause: Pause, lines: Sequence[LogLine]) -> Extent:
    """Return what stood still, from the node's lines up to the end of a pause."""
    if pause.ended is None or pause.token_s is None:
        return ""
    since = pause.ended - pause.seconds + pause.token_s * LOOK_SHARE + SAME_MOMENT_S
    woke = min([pause.ended, *(line.ts for line in lines if line.program == "corosync" and line.ts > since)])
    if (length := woke - SAME_MOMENT_S - since) < SAME_MOMENT_S:
        return ""
    if programs := {line.program for line in lines if since < line.ts < since + length}:
        return "" if programs == {"kernel"} else "corosync-alone"
    if not any(line.program and daemons.get_family(line.program) in ("", "system") for line in lines):
        return ""  # these are only the cluster's logs
    times = [*(line.ts for line in lines if line.ts <= since), since]
    quiet = sum(later - earlier for earlier, later in pairwise(times) if later - earlier >= length)
    compared = since - times[0]
    return "machine" if compared >= MIN_COMPARED * length and quiet <= RARE_SHARE * compared else "all-silent"

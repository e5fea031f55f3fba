"""What do both sides of a fencing show?  Who asked, who lived on, and who booted afterwards."""

from collections.abc import Iterator, Sequence
from itertools import combinations
from typing import NamedTuple

from pcmklog.common.windows import ROUNDING_S
from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.questions import Case, Link, WhyFenced, WhyFound
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import conclude
from pcmklog.incidents.claims.observed import observe
from pcmklog.state.fencing.episodes import ON_REQUEST, find_logged_delay, list_fencing_episodes, list_randomly_delayed
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.store import Store

CROSSING_REQUESTS_S = 5.0  # between two requests that no delay separates; any useful delay is longer
REQUEST_TO_LAST_LINE_S = 15.0  # from a request to the last line of its target


class Side(NamedTuple):
    """A request to fence `target`; `last_line` is when that node's log broke off before its next boot, if it did."""

    target: str
    askers: frozenset[str]
    asked: float
    last_line: float | None
    event: int | None = None


def find_request(case: Case, question: WhyFound) -> Link | None:
    """Return that the fencing of a finding was asked for, if the scheduler gave that as its reason."""
    finding = question.finding
    for row in read_fencings(case.store):
        if row.reason in ON_REQUEST and row.target == finding.node and set(row.events) & set(finding.evidence):
            support = cite("logged", row.wanted_event, row.wanted)
            return Link((observe("FencingRequested", support, "trigger", target=row.target),))
    return None


def select_race(sides: Sequence[Side]) -> tuple[Side, Side] | None:
    """Return two nodes that asked for each other's fencing within seconds, and whose logs both broke off then."""
    cut = [
        side
        for side in sides
        if side.last_line is not None and abs(side.last_line - side.asked) <= REQUEST_TO_LAST_LINE_S
    ]
    for one, other in combinations(cut, 2):
        is_mutual = one.target in other.askers and other.target in one.askers
        if is_mutual and abs(one.asked - other.asked) <= CROSSING_REQUESTS_S:
            return one, other
    return None


def compare_sides(case: Case, _question: WhyFenced) -> Link | None:
    """Return a fence race in which both nodes went down; a delay is advised only where the CIB shows none."""
    race = select_race([*_list_sides(case)])
    if race is None:
        return None
    first, second = race
    is_undelayed, device, is_shared = _read_delays(case.store)
    apart = abs(first.asked - second.asked)
    delays = [find_logged_delay(case.store, one.target, other.asked) for one, other in (race, race[::-1])]
    claim = conclude(
        "FenceRace",
        cite("inferred", second.event, second.asked),
        "cause",
        nodes=tuple(sorted((first.target, second.target))),
        seconds=apart if apart >= ROUNDING_S else 0.0,
        is_undelayed=is_undelayed,
        equal_delay=delays[0] if delays[0] == delays[1] else None,
    )
    if randomized := list_randomly_delayed(case.store):
        entry = "replace-random-delay" if len(randomized) == 1 else "replace-random-delays"
        values = {"fence device": randomized[0], "survivor": min(first.target, second.target)}
        return Link((claim,), remedies=(make_remedy(entry, "fencing", values),))
    entry = "check-delay" if not is_undelayed else "delay-shared-device" if is_shared else "delay-own-device"
    return Link((claim,), remedies=(make_remedy(entry, "fencing", {"fence device": device}),))


def _list_sides(case: Case) -> Iterator[Side]:
    for episode in list_fencing_episodes(case.store):
        if (asked := episode.began) is not None and case.incident.covers(asked):
            boots = (row for row in case.store.table("boot") if row.node == episode.target and row.ts > asked)
            boot = min(boots, key=lambda row: row.ts, default=None)
            ends = (row.ended for row in read_fencings(case.store) if row.target == episode.target and row.is_done)
            # Otherwise the node was only quiet.
            is_cut = boot and not any(at and asked + 2 * REQUEST_TO_LAST_LINE_S < at < boot.ts for at in ends)
            yield Side(
                episode.target, episode.askers, asked, boot.last if boot and is_cut else None, episode.rows[0].id
            )


def _read_delays(store: Store) -> tuple[bool, str, bool]:
    """Return whether the CIB shows that no delay decides a race, a device, and whether that fences both nodes."""
    from pcmklog.rules.checks.fencing import check_fence_race  # noqa: PLC0415 - only a fence race needs the checks
    from pcmklog.rules.checks.setup import Setup, UndecidedError  # noqa: PLC0415

    try:
        traps = [*(check_fence_race(Setup(store)) or ())]
    except UndecidedError:
        traps = []
    return (True, traps[0].ids[0], traps[0].cause == "shared") if traps else (False, "", True)

"""Finds the second before each episode at which days can pass without changing what happened."""

import re
from bisect import bisect_left
from collections.abc import Iterable, Sequence
from math import ceil, floor, inf
from operator import attrgetter

from tools.score.cases import Json
from tools.score.trials.views.node_files import Line
from tools.score.trials.views.view import LEAD_S, Truth

SYSTEM_LOG = re.compile(r"/(?:syslog|messages|journal\.log|pacemaker\.log|corosync\.log)[^/]*$")
CLUSTER_AT_WORK = re.compile(r"pacemaker.*\b(?:notice|warning|error|crit): |\[(?:TOTEM |QUORUM|KNET  )\]")


def find_cuts(truth: Truth, lines: Iterable[Line]) -> list[int]:
    """Return a whole second in the quiet before each episode that has one.

    A node that the episode silences must log between the cut and its end.  Else it would seem to have been lost for
    days, which the routine lines of a real machine rule out.
    """
    by_time, cuts = sorted(lines), []
    whole = min((state["at"] for state in truth["states"]), default=None)
    for episode in truth["episodes"]:
        if whole:
            first, last = (bisect_left(by_time, at, key=attrgetter("at")) for at in (whole - 1, episode["ended"]))
            cuts.append(_choose_cut(truth, episode, whole, by_time[first:last]))
        whole = episode["whole"]
    return [cut for cut in cuts if cut]


def _choose_cut(truth: Truth, episode: Json, whole: float, lines: Sequence[Line]) -> int | None:
    """Return the second after the last work of the cluster that is farthest from any line."""
    latest = episode["began"]["at"] - LEAD_S
    busy = [line.at + 1 for line in lines if line.at < latest and CLUSTER_AT_WORK.search(line.text)]
    busy += [up or latest + 1 for _, down, up in truth["clients"] if down < latest]
    for node, lost in _find_losses(truth, episode).items():
        own = (line.at for line in lines if line.node == node and line.at < lost and SYSTEM_LOG.search(line.file))
        latest = min(latest, max(own, default=0))
    middles = {line.at + 0.5 for line in lines}
    seconds = range(ceil(max([whole, *busy])), floor(latest) + 1)
    return max(seconds, key=lambda cut: min((abs(at - cut) for at in middles), default=inf), default=None)


def _find_losses(truth: Truth, episode: Json) -> dict[str, float]:
    """Return when each node was first off or paused in an episode."""
    losses = [(at, node) for at, node, _ in truth.get("ends", ())]
    for state in truth["states"]:
        losses += [(state["at"], node) for node, one in state["nodes"].items() if not one or one["paused"]]
    return {node: at for at, node in sorted(losses, reverse=True) if episode["began"]["at"] <= at < episode["ended"]}

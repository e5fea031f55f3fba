"""Put the waits of an outage into words."""

from collections.abc import Sequence

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.report.narrative.clauses.outages import SHORTEST_OUTAGE_S, format_whole
from pcmklog.state.resources.activities import Wait, WaitKind
from pcmklog.state.resources.service_outages import was_cut_off
from pcmklog.state.resources.waits import sum_by_kind
from pcmklog.store import Row
from pcmklog.words import duration

TASK_NOUNS = {
    "promote": "promotion",
    "demote": "demotion",
    "notify": "notification",
    "migrate_to": "migration",
    "migrate_from": "migration",
}


def describe_parts(outage: Row, waits: Sequence[Wait]) -> str:
    """Return `Detection 22 s, fencing 0.8 s, restart 3.4 s.`; nothing where there is only one part."""
    totals = sum_by_kind(waits, is_coarse=outage.is_coarse)
    totals = {kind: seconds for kind, seconds in totals.items() if seconds >= SHORTEST_OUTAGE_S}
    if len(totals) < 2 or sum(totals.values()) < SAME_MOMENT_S or outage.earliest is None:
        return ""
    words: list[str] = []
    for kind, seconds in totals.items():
        length = format_whole(seconds) if outage.is_coarse else duration(seconds)
        if not words and outage.basis != "seen" and not was_cut_off(outage):
            length = f"about {format_whole(max(seconds, 1))}"
        words.append(f"{_name_part(kind, waits)} {length}")
    text = ", ".join(words)
    return f"{text[0].upper()}{text[1:]}."


def name_wait(wait: Wait) -> str:
    """Return what one wait was for, in a few words."""
    return _name_part(wait.kind, [wait])


def _name_part(kind: WaitKind, waits: Sequence[Wait]) -> str:
    if kind == "idle":
        return "cluster idle"
    if kind not in ("operation", "delay"):
        return kind
    names = {_name_awaited(wait) for wait in waits if wait.kind == kind}
    if len(names) == 1:
        return f"waiting for {names.pop()}"
    return "delays" if kind == "delay" else "waiting for other resources"


def _name_awaited(wait: Wait) -> str:
    if wait.kind == "operation":
        return f"the {TASK_NOUNS.get(wait.task, wait.task)} of {wait.subject}"
    if wait.kind == "fencing":
        return f"the fencing of {wait.subject}"
    if wait.kind == "delay":
        return "the fencing delay" if wait.subject else "the transition-delay"
    return "the election of a Designated Controller (DC)"


def describe_main_wait(waits: Sequence[Wait]) -> str:
    """Return the sentence on the waits that `select_main_waits` has found."""
    first, length = waits[0], duration(sum(wait.seconds for wait in waits))
    is_on_one_node = first.kind == "operation" and all(wait.node == first.node for wait in waits)
    place = f" on {first.node}" if is_on_one_node else ""
    return f"The recovery was delayed by {length} while the cluster waited for {_name_awaited(first)}{place}."

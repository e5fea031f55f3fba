"""Write the phrases about outages: how long they lasted, what the recovery waited for, and whether data was lost.

The logs often do not show exactly when a service went down.  The table `outage` in the SQL schema describes every
field of an `Outage`.  These fields matter most here:

- The outage began between `earliest` (None if unknown) and `latest`.  `began` is the best estimate in that range.
- `basis` is "seen" if a log line dates the beginning, and "assumed" if `began` is only an estimate.
- `sign` is the kind of evidence for the beginning, such as "monitor" or "fencing".
- `is_coarse` means that the timestamps have only whole seconds.
- `unseen_on` lists the nodes whose logs are missing, and which may have run the service during the outage.
"""

from collections.abc import Iterable, Sequence
from math import inf

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.incidents.claims import observed
from pcmklog.incidents.claims.observed import PrimaryLost, SecondaryMissing
from pcmklog.state.resources.activities import Wait, WaitKind
from pcmklog.state.resources.service_outages import was_cut_off
from pcmklog.state.resources.tables import IN_PLACE, Outage
from pcmklog.state.resources.waits import sum_by_kind
from pcmklog.store import Row
from pcmklog.words import MINUTES_FROM_S, clock, duration, list_first

MAX_NODES = 3  # nodes that a headline lists by name
MAX_MOVED = 3  # moved resources that a sentence lists by name
MAX_MEMBERS = 4  # members of a group that a sentence lists by name
SHORTEST_OUTAGE_S = 0.1  # a shorter outage is reported as "less than" this
NODE_SIGNS = ("no response", "fencing")  # the signs of an outage that are events of its node
# The answers to "Was data lost in the takeover?", by `Takeover.ground`, and for a copy marked as outdated.
ANSWERS = {
    "sync": "{new} was last reported in sync by {reporter} {when} ({quote}). "
    "No later log message contradicts that.{caveat}",
    "outdated": "Data may have been lost, because the resource agent had reported the copy on {new} as outdated.",
    "behind": "Data may have been lost, because {new} lacks the data that was written on {old} after about {time}.",
    "async": "The logs do not show whether data was lost. "
    "{new} replicated from {old} asynchronously, so it may lack the last writes.",
    "doubted": "The logs do not show whether data was lost. "
    "{new} was last reported in sync by {reporter} {when} ({quote}), "
    "but it may have fallen behind before the takeover.",
    "unseen": "The logs do not show whether {new} was in sync, so data loss cannot be ruled out.",
    "not promoted": "{stale} has been behind since about {time}, so promoting that node would lose the later writes.",
}
BY_HAND = "{node} was promoted manually at {time}."
BY_COMMAND = "A command to promote {node} manually was run at {time}. The logs do not show its result."

TASK_NOUNS = {
    "promote": "promotion",
    "demote": "demotion",
    "notify": "notification",
    "migrate_to": "migration",
    "migrate_from": "migration",
}


def format_outage_length(outage: Row) -> str:
    """Return the length of an `Outage` that is over, or its bounds."""
    least = outage.ended - outage.latest if outage.is_end_seen else 0.0
    if outage.earliest is None:
        return format_range(least, None)
    if outage.latest - outage.earliest > SAME_MOMENT_S or not outage.is_end_seen:
        return format_range(least, outage.ended - outage.earliest)
    return _format_length(outage.seconds, is_rough=outage.is_coarse or outage.basis != "seen")


def group_alike(outages: Iterable[observed.ServiceDown]) -> list[list[observed.ServiceDown]]:
    """Return the outages in groups that can share a sentence."""
    alike: dict[tuple[object, ...], list[observed.ServiceDown]] = {}
    for claim in outages:
        stuck_on = claim.outage.source if claim.may_have_run else None
        alike.setdefault((claim.is_earlier, stuck_on, *_identify_course(claim)), []).append(claim)
    return [*alike.values()]


def _identify_course(claim: observed.ServiceDown) -> tuple[object, ...]:
    """Return a key that is equal for two outages if a report would describe both in the same words.

    `word_outages` in `narrative/outage_sentences.py` describes a group by its first outage, so the key must contain
    every fact that those sentences state.
    """
    row = claim.outage
    is_exact = row.earliest is not None and row.latest - row.earliest <= SAME_MOMENT_S
    bounds = (row.began, row.ended) if is_exact else (row.earliest, row.latest, row.ended)
    times = tuple(None if at is None else clock(at) for at in bounds)
    is_begin_seen = is_exact and row.basis == "seen"
    reported_cause = row.cause if row.is_removed or row.cause in IN_PLACE else ""
    kind = (row.role, row.is_partial, claim.is_only_started, reported_cause)
    mentions_node = row.is_partial or row.cause in IN_PLACE or row.sign in NODE_SIGNS or was_cut_off(row)
    place = (row.source, row.sign) if mentions_node else None
    end = (format_outage_length(row), row.target, row.is_end_seen) if row.ended is not None else row.unseen_on
    return kind, times, is_begin_seen, place, end, claim.status


def describe_moves(rows: Sequence[Outage]) -> str:
    """Return what the orderly moves away from one node cost, before its fault."""
    lengths = [f"{row.resource} for {format_outage_length(row)}" for row in rows]
    if not lengths:
        return ""
    move = f"The orderly move away from {rows[0].source} at {clock(min(row.began for row in rows))}"
    return f"{move} interrupted {list_first(lengths, MAX_MOVED)}."


def is_role_within_group(role: Outage, group: Outage) -> bool:
    """Return whether the outage of a promoted role lies within a group's outage, as with DRBD below a file system."""
    is_within = role.ended is not None and group.began <= role.began and role.ended <= (group.ended or inf)
    return (role.role, group.role) == ("promoted", "started") and len(group.resources) > 1 and is_within


def format_range(least: float, most: float | None) -> str:
    """Return the shortest and the longest that something may have lasted.

    >>> format_range(7.8, 53), format_range(0, 20), format_range(12, None)
    ('8 to 53 s', 'up to 20 s', 'at least 12 s')
    """
    if most is None:
        return "an unknown time" if least < 1 else f"at least {format_whole(least)}"
    if least < 1:
        return f"up to {format_whole(most)}"
    return f"{round(least) if round(most) < MINUTES_FROM_S else format_whole(least)} to {format_whole(most)}"


def _format_length(seconds: float, *, is_rough: bool) -> str:
    if is_rough:
        return "about a second or less" if round(seconds) <= 1 else f"about {format_whole(seconds)}"
    return duration(seconds) if seconds >= SHORTEST_OUTAGE_S else f"less than {duration(SHORTEST_OUTAGE_S)}"


def format_whole(seconds: float) -> str:
    """Return a length without tenths of a second."""
    return f"{round(seconds)} s" if seconds < 10 else duration(seconds)


# ---------------------------------------------------------------------- takeovers of databases
# Put into words whether a takeover may have lost data, and for how long a primary had no secondary.


def describe_data(claim: PrimaryLost) -> str:
    """Return whether the loss of a primary may have lost data.  Return nothing if that question does not arise.

    `ground` is the conclusion about the secondary's data, and selects one of the `ANSWERS`.  `sign` is the `CopySign`,
    that is, the log line or attribute that supports the conclusion.  Answers without such evidence use no field of it.
    """
    outage, ground, sign, by_hand = claim.takeover
    is_replication_unknown = not claim.is_described and sign is None
    # Without a promotion, data is at risk only while the primary is still down and a copy is known to be behind.
    has_nothing_at_risk = ground == "not promoted" and (sign is None or outage.ended is not None)
    if is_replication_unknown or has_nothing_at_risk:
        return ""
    answer = ANSWERS["outdated" if sign and sign.shows == "outdated" else ground].format(
        old=outage.source,
        new=by_hand.node if by_hand else outage.target,
        caveat=f" That node may still lack some writes if {claim.caveat}." if claim.caveat else "",
        reporter=claim.reporter,
        when=sign and f"at {clock(sign.ts)}{' or earlier' if sign.is_late else ''}",
        stale=sign and sign.node,
        quote=sign and sign.quote,
        time=sign and clock(sign.ts),
    )
    if by_hand is None:
        return answer
    return f"{(BY_HAND if by_hand.is_seen else BY_COMMAND).format(node=by_hand.node, time=clock(by_hand.at))} {answer}"


def describe_lone_primary(claim: SecondaryMissing) -> str:
    """Return for how long a database had no redundancy."""
    name, node, since, until, _ = claim.alone
    if until is None:
        return f"{name} has had no secondary since {clock(since)}. Its primary is on {node}."
    return f"{name} had no secondary for {duration(until - since)}, from {clock(since)} to {clock(until)}."


def describe_time_spent(outage: Outage, waits: Sequence[Wait]) -> str:
    """Return how an outage divides up, as in `Detection 22 s, fencing 0.8 s.`, or nothing if it has only one part."""
    totals = sum_by_kind(waits, is_coarse=outage.is_coarse)
    totals = {kind: seconds for kind, seconds in totals.items() if seconds >= SHORTEST_OUTAGE_S}
    if len(totals) < 2 or sum(totals.values()) < SAME_MOMENT_S or outage.earliest is None:
        return ""
    words: list[str] = []
    for kind, seconds in totals.items():
        length = format_whole(seconds) if outage.is_coarse else duration(seconds)
        # The first part begins with the outage, so its length is only as exact as that time.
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

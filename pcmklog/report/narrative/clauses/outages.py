"""Put outages into words: what was down and for how long, no more precisely than it is known."""

from collections.abc import Iterable, Sequence
from math import inf

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.incidents.claims import observed
from pcmklog.incidents.claims.observed import PrimaryLost, SecondaryMissing
from pcmklog.state.resources.service_outages import was_cut_off
from pcmklog.state.resources.tables import IN_PLACE, NO_WRITES
from pcmklog.store import Row
from pcmklog.words import (
    MINUTES_FROM_S,
    clock,
    duration,
    list_first,
    listing,
)

MAX_NODES = 3  # that are named in a headline
MAX_MEMBERS = 4  # of a group, that are named
SHORTEST_OUTAGE_S = 0.1  # a shorter outage is reported as "less than" this
OCCASIONS = {"no response": "stopped responding", "fencing": "was fenced"}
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


def format_outage_length(outage: Row) -> str:
    """Return the length of an outage that is over, or its bounds: the figure of headline, overview and impact."""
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
    """Return how, when and where a service went down and came back, as precisely as reports give that."""
    row = claim.outage
    is_exact = row.earliest is not None and row.latest - row.earliest <= SAME_MOMENT_S
    bounds = (row.began, row.ended) if is_exact else (row.earliest, row.latest, row.ended)
    is_local = row.is_partial or row.cause in IN_PLACE or row.sign in OCCASIONS or was_cut_off(row)
    end = (format_outage_length(row), row.target, row.is_end_seen) if row.ended is not None else row.unseen_on
    return (
        (row.role, row.is_partial, claim.is_only_started, row.cause if row.is_removed or row.cause in IN_PLACE else ""),
        tuple(None if at is None else clock(at) for at in bounds),
        is_exact and row.basis == "seen",
        (row.source, row.sign) if is_local else None,
        (end, claim.status),
    )


def describe_unstopped(*rows: Row) -> str:
    """Return the sentence for services whose stop failed, so that it is not known whether they still worked."""
    row, names, it = rows[0], listing(map(_name_service, rows)), "they" if rows[1:] else "it"
    if row.ended is None:
        return f"{names} may be down since {clock(row.latest)}; the stop failed, so {it} may still run on {row.source}."
    end = f", until {row.target} took over" if row.target != row.source else ""
    length = describe_length(row) if row.is_end_seen else f"from {clock(row.latest)} to {clock(row.ended)}"
    return f"{names} may have been down {length}{end}; the stop had failed, so {it} may have run on."


def describe_moves(rows: Sequence[Row]) -> str:
    """Return what the orderly moves away from one node cost, before its fault."""
    lengths = [f"{row.resource} for {format_outage_length(row)}" for row in rows]
    if not lengths:
        return ""
    move = f"The orderly move away from {rows[0].source} at {clock(min(row.began for row in rows))}"
    return f"{move} interrupted {list_first(lengths, MAX_NODES)}."


def carries(role: Row, service: Row) -> bool:
    """Return whether a promoted role came back within the outage of a group, as storage below it does."""
    is_within = role.ended is not None and service.began <= role.began and role.ended <= (service.ended or inf)
    return bool((role.role, service.role) == ("promoted", "started") and len(service.resources) > 1 and is_within)


def describe_outage(*rows: Row, is_only_started: bool = False, status: str = "") -> str:
    """Return the sentence for a row of `merge_outages`, or for several that differ only in their names."""
    row, is_one = rows[0], len(rows) == 1
    names = listing(map(_name_service, rows))
    if row.cause == "paused":
        return f"{names} {_describe_pause(row, is_one=is_one)}."
    if row.cause == NO_WRITES:
        return f"{names} {_describe_write_gap(row, is_one=is_one)}."
    if (row.unseen_on or status) and row.ended is None and not (row.is_removed or row.is_partial):
        return f"{names} {_describe_unseen(row, status)}."
    verb = (
        ("was" if is_one else "were")
        if row.ended is not None or row.is_removed
        else ("has been" if is_one else "have been")
    )
    what = "without a promoted instance" if row.role == "promoted" else "unavailable"
    if row.is_partial:
        what = f"down on {row.source}"
    if row.is_removed:
        outcomes = [f"{'' if row.cause == 'removed' else 'later '}removed from the configuration"]
    elif row.ended is None:
        outcomes = [f"no later {'promotion' if row.role == 'promoted' else 'start'} in this log"]
    elif is_only_started:
        outcomes = [f"started on {row.target}, where clients may not reach it"]
    else:
        outcomes = [] if row.is_partial and row.target == row.source else [f"recovered on {row.target}"]
    outcomes += ["other instances may have been running"] if row.is_partial else []
    return f"{names} {verb} {what} {describe_length(row)}; {'; '.join(outcomes)}."


def _describe_pause(outage: Row, *, is_one: bool) -> str:
    length, node = describe_length(outage), outage.source
    if outage.sign == "silence":
        return (
            f"may have been unavailable {length}, while Corosync on {node} was paused and that node wrote no log lines"
        )
    return f"{'was' if is_one else 'were'} unavailable {length}, while {node} was paused"


def _describe_write_gap(outage: Row, *, is_one: bool) -> str:
    verb = "could not" if outage.ended else f"{'has' if is_one else 'have'} not been able to"
    why = "waited for its secondary" if outage.sign == "secondary lost" else "could not store its data"
    end = f", and later {outage.target} took over" if outage.target not in (None, outage.source) else ""
    return f"{verb} complete writes {describe_length(outage)}: the primary on {outage.source} {why}{end}"


def _describe_unseen(outage: Row, status: str) -> str:
    what = "lost the promoted instance" if outage.role == "promoted" else "went down"
    nodes = outage.unseen_on.split()
    who = " or ".join(nodes) if len(nodes) <= MAX_NODES else "another node"
    end = f'the pasted status says "{status}"' if status else f"whether {who} took over is not in these logs"
    return f"{what} at {_describe_begin(outage)}; {end}"


def _name_service(outage: Row) -> str:
    """Return the name of a resource, or of a group with the members that were down."""
    if len(outage.resources) == 1:
        return str(outage.resource)
    if outage.resource in outage.resources:  # the name of the group is unknown
        others = [one for one in outage.resources if one != outage.resource]
        return f"{outage.resource} (with {list_first(others, MAX_MEMBERS)})"
    members = (
        ", ".join(outage.resources) if len(outage.resources) <= MAX_MEMBERS else f"{len(outage.resources)} resources"
    )
    return f"{outage.resource} ({members})"


def describe_length(outage: Row) -> str:
    """Return for how long and when, no more precisely than it is known: `for 12 s, from 07:00:07 to 07:00:19`."""
    if outage.ended is None:
        return f"{'from' if outage.is_removed or outage.unseen_on else 'since'} {_describe_begin(outage)}"
    begin, end = _describe_begin(outage), clock(outage.ended)
    span = f"from {begin}{',' if ', ' in begin else ''} to {end}"
    if not outage.is_end_seen:
        is_open = outage.earliest is not None and outage.ended - outage.latest < 1 < outage.latest - outage.earliest
        return (
            f"from {clock(outage.earliest)} at the earliest to {end} at the latest"
            if is_open
            else f"{span} at the latest"
        )
    if outage.earliest is not None and outage.latest - outage.earliest <= SAME_MOMENT_S:
        length = _format_length(outage.seconds, is_rough=outage.is_coarse or outage.basis != "seen")
        return f"for {length} at {clock(outage.began)}" if outage.seconds < SAME_MOMENT_S else f"for {length}, {span}"
    return _describe_range(outage, span)


def _describe_range(outage: Row, span: str) -> str:
    """Return the length of an outage whose begin is known only within bounds."""
    shortest, end = format_whole(outage.ended - outage.latest), clock(outage.ended)
    is_brief = outage.ended - outage.latest < 1
    if outage.earliest is None:
        return f"for an unknown time, until {end}" if is_brief else f"for at least {shortest}, {span}"
    if outage.sign == "no response":
        longest = format_whole(outage.ended - outage.earliest)
        if outage.fenced is None and outage.latest == outage.noticed:  # neither a fencing nor a boot bounds it
            return f"for about {longest}, {span} (perhaps not at all if {outage.source} ran on)"
        return f"for about {longest}, {span} ({'under 1 s' if is_brief else shortest} if only Corosync hung)"
    if outage.cause == "paused":
        return f"for {format_outage_length(outage)}, until {end}"
    begin = f"it went down between {clock(outage.earliest)} and {clock(outage.latest)}"
    if was_cut_off(outage):
        begin = f"{_name_end(outage)} at {clock(outage.began)}; {_describe_cut(outage)}"
    return f"for {format_outage_length(outage)}, until {end} ({begin})"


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


def _name_end(outage: Row) -> str:
    return "the cluster stopped it" if outage.sign == "operation" else f"{outage.source} {OCCASIONS['fencing']}"


def _describe_cut(outage: Row) -> str:
    return f"it may have been unreachable since {clock(outage.earliest)}, when {outage.source} was cut off"


def _describe_begin(outage: Row) -> str:
    if outage.earliest is None:
        return f"{clock(outage.latest)} or earlier"
    if was_cut_off(outage):
        return f"{clock(outage.began)}, when {_name_end(outage)} ({_describe_cut(outage)})"
    if outage.sign != "no response" and outage.latest - outage.earliest > SAME_MOMENT_S:
        return f"some time between {clock(outage.earliest)} and {clock(outage.latest)}"
    occasion = f", when {outage.source} {OCCASIONS[outage.sign]}" if outage.sign in OCCASIONS else ""
    return f"{'' if outage.basis == 'seen' else 'about '}{clock(outage.began)}{occasion}"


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
    """Return the answer on the data; nothing if the primary came back in place, or its replication is not described."""
    outage, ground, sign, by_hand = claim.takeover
    if not (claim.is_described or sign) or (ground == "not promoted" and (sign is None or outage.ended is not None)):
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

"""Put into words whether a takeover may have lost data, and for how long a primary had no secondary."""

from pcmklog.incidents.claims.observed import PrimaryLost, SecondaryMissing
from pcmklog.words import clock, duration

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

"""Put into words whether a takeover may have lost data, and for how long a primary had no secondary."""

from __future__ import annotations

from pcmklog.incidents.claims.observed import PrimaryLost, SecondaryMissing
from pcmklog.words import clock, duration

ANSWERS = {
    "sync": "No data was lost{unless}: {new} was in sync until {old} stopped serving ({quote}).",
    "behind": "Data may have been lost: {new} lacks what was written on {old} from about {time} on.",
    "async": "Whether data was lost is not known: {new} followed {old} asynchronously, so it may lack the last writes.",
    "doubted": "Whether data was lost is not known: {new} counted as in sync ({quote}), but these logs do not show "
    "that this held to the end.",
    "unseen": "Whether data was lost is not known: these logs do not show whether {new} was in sync.",
    "not promoted": "{stale} has been behind since about {time}: a promotion there would lose the later writes.",
}


def describe_data(claim: PrimaryLost) -> str:
    """Return the answer on the data; nothing if the primary came back in place, or its replication is not described."""
    outage, ground, sign, _ = claim.takeover
    if not (claim.is_described or sign) or (ground == "not promoted" and (sign is None or outage.ended is not None)):
        return ""
    return ANSWERS[ground].format(
        old=outage.source,
        new=outage.target,
        unless=f", unless {claim.caveat}" * bool(claim.caveat),
        stale=sign and sign.node,
        quote=sign and sign.quote,
        time=sign and clock(sign.ts),
    )


def describe_lone_primary(claim: SecondaryMissing) -> str:
    """Return for how long a database had no redundancy."""
    name, node, since, until, _ = claim.alone
    if until is None:
        return f"{name} has had no secondary since {clock(since)}; its primary is on {node}."
    return f"{name} had no secondary for {duration(until - since)}, from {clock(since)} to {clock(until)}."

"""What the flags of `corosync-quorumtool` say about the quorum device, and which node the quorum then depends on.

Source: corosync 3.1.9, exec/votequorum.c and tools/corosync-quorumtool.c; corosync-qdevice 3.0.4,
qdevices/qdevice-net-cast-vote-timer.c.
"""

from collections.abc import Iterator, Sequence
from typing import Literal, NamedTuple

from pcmklog.state.status.status_facts import Stated, group_by_snapshot
from pcmklog.store import Store

Why = Literal["unregistered", "silent", "voteless", "weightless"]
"""NR: no daemon has registered.  NA: it has not polled within its timeout.  A,NV: it polls without a vote.  The device
has 0 votes."""


class MissingVote(NamedTuple):
    """The members that lack the device's vote for one reason, in one output.

    `vital` are the members without which no other one has quorum; it is empty if that is not known, or is lost already.
    """

    why: Why
    members: tuple[Stated, ...]
    vital: tuple[str, ...]
    is_everyone_vital: bool
    device: Stated | None


def list_missing_votes(store: Store) -> Iterator[MissingVote]:
    """Yield the missing votes of each output that has the flags."""
    for facts in group_by_snapshot(store):
        if any(fact.subject == "quorum device" for fact in facts):
            yield from judge_flags([fact for fact in facts if fact.subject == "votes"])


def judge_flags(facts: Sequence[Stated]) -> Iterator[MissingVote]:
    """Yield the missing votes in the facts of one output on votes."""
    members = [fact for fact in facts if fact.name == "member"]
    device, needed = (next((fact for fact in facts if fact.name == name), None) for name in ("device", "quorum"))
    groups: dict[Why, list[Stated]] = {}
    for member in members:
        if why := _classify(member.said.split(","), device):
            groups.setdefault(why, []).append(member)
    vital = _list_vital(members, int(device.state), int(needed.state)) if device and needed else ()
    for why, own in groups.items():
        yield MissingVote(why, tuple(own), vital, len(vital) == len(members), device)


def _classify(flags: Sequence[str], device: Stated | None) -> Why | None:
    if "NR" in flags:
        return "unregistered"
    if device and device.state == "0":
        return "weightless"
    return "silent" if "NA" in flags else "voteless" if "NV" in flags else None


def _list_vital(members: Sequence[Stated], device_votes: int, needed: int) -> tuple[str, ...]:
    """Return the members whose loss costs the quorum.  A node counts the device only if it has the flag V itself."""

    def has_quorum(left: Sequence[Stated]) -> bool:
        is_voting = any("V" in one.said.split(",") for one in left)
        return sum(int(one.state) for one in left) + device_votes * is_voting >= needed

    lost = (one for one in members if not has_quorum([other for other in members if other is not one]))
    return tuple(one.node or "" for one in lost) if has_quorum(members) else ()

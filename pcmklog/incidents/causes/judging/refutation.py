"""Decide whether a failed test refutes a change, or only shows that no link to the failure was found.

A change is refuted only by something that the logs show. A missing message, a gap in the catalogue or a better rival
refutes nothing. Neither does a success on a peer, because the change may break only a node that lacks something else.
"""

from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING

from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.concluded import RuledOut
from pcmklog.incidents.failures.harm import Harm, Success
from pcmklog.incidents.failures.reasons import OF_WHOLE_NODE
from pcmklog.state.history.changes import ChangeHistory

if TYPE_CHECKING:
    from pcmklog.incidents.causes.judging.judge import Verdict

REPEATABLE = ("start", "stop")
"""The kinds of failure that repeat an operation, so that a success under the same change is a fair comparison."""


def is_refuted(verdict: Verdict, harm: Harm, history: ChangeHistory) -> bool:
    """Return whether the logs show that a change did not lead to a failure."""
    if verdict.refutation == "restored":
        return True
    if harm.reason in OF_WHOLE_NODE:  # space and other limits run out gradually, and stay used up after an undo
        return False
    if verdict.refutation == "undone":
        return True
    if verdict.refutation in ("worked here", "not repaired") and verdict.control:
        return _is_comparable(verdict.control, harm, history)
    return False


def _is_comparable(success: Success, harm: Harm, history: ChangeHistory) -> bool:
    """Return whether the same operation succeeded on the same node, with no startup between it and the failure.

    A change to a file can take effect only at the next boot or startup.
    """
    if harm.kind not in REPEATABLE or success.node not in harm.nodes:
        return False
    since, until = sorted((success.at, harm.at))
    return not any(
        sign.kind == "startup" and since < sign.at < until for sign in history.attempts.get(success.node, ())
    )


def split_dismissed(
    tested: Iterable[RuledOut], claims: Sequence[AnyClaim]
) -> tuple[tuple[RuledOut, ...], tuple[RuledOut, ...]]:
    """Return the refuted changes and those without a link, each once, unless one of the `claims` cites it.

    A change counts as refuted only if it is refuted for every failure that it was tested against.
    """
    cited = {claim.evidence for claim in claims}
    dismissed: dict[object, RuledOut] = {}
    for claim in tested:
        if claim.evidence in cited:
            continue
        earlier = dismissed.get(claim.evidence)
        if earlier is None or (earlier.is_refuted and not claim.is_refuted):
            dismissed[claim.evidence] = claim
    refuted = tuple(claim for claim in dismissed.values() if claim.is_refuted)
    return refuted, tuple(claim for claim in dismissed.values() if not claim.is_refuted)

"""Give each suspect its role.  The sources say what ties it to the failure; the judge knows no service."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import KW_ONLY, dataclass, replace
from typing import NamedTuple

from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Role
from pcmklog.incidents.diagnosis.catalogue import Remedy
from pcmklog.incidents.diagnosis.citations import cite_activity
from pcmklog.incidents.diagnosis.questions import Link, Question
from pcmklog.state.host.activity import Activity


class Ties(NamedTuple):
    """The independent signs that a suspect led to a failure."""

    logged: bool = False  # the logs state the link, which is proof by itself
    named: bool = False  # an error names it
    fits: bool = False  # the error or the harm is of a kind that it leads to
    needed: bool = False  # what failed cannot work with it, by its configuration or by the model of the cluster
    only: bool = False  # it has no rival, as the only change since the last good run
    followed: bool = False  # the failure came within seconds of it, or each time
    peer: bool = False  # another node, or an earlier run, worked without it
    confirmed: bool = False  # a second source shows the same


@dataclass(frozen=True)
class Suspect:
    """Something that was wrong or different at the time of the harm.

    Of its `claims`, those without a role get the judge's.  `commands` made it so, and `proofs` are quoted below a
    cause.  The `remedies` hold in any role, the `fix` only for a cause, and the `test` otherwise.  One that
    `gives_way` is dropped beside a deeper cause.
    """

    ties: Ties
    claims: Sequence[AnyClaim]
    remedies: Sequence[Remedy] = ()
    _: KW_ONLY
    commands: Sequence[Activity] = ()
    proofs: Sequence[AnyClaim] = ()
    fix: Sequence[Remedy] = ()
    test: Sequence[Remedy] = ()
    questions: Sequence[Question] = ()
    gives_way: bool = False


def judge_ties(ties: Ties) -> Role:
    """Return `cause` for a logged link or two ties, `candidate` for one, and `clue` for what only stands out.

    >>> [judge_ties(ties) for ties in (Ties(logged=True), Ties(named=True, only=True), Ties(peer=True), Ties())]
    ['cause', 'cause', 'candidate', 'clue']
    """
    return "cause" if ties.logged or sum(ties) > 1 else "candidate" if any(ties) else "clue"


def judge_suspect(suspect: Suspect) -> Link:
    """Return the claims of a suspect in their role, the state before the commands, with the steps for that role."""
    role = judge_ties(suspect.ties)
    claims = (
        claim if claim.role else replace(claim, role=role)
        for claim in (*suspect.claims, *(suspect.proofs if role == "cause" else ()))
    )
    commands = (cite_activity(typed, role if role == "cause" else "before", "inferred") for typed in suspect.commands)
    remedies = (*suspect.remedies, *(suspect.fix if role == "cause" else suspect.test))
    return Link((*claims, *commands), tuple(suspect.questions), remedies, suspect.gives_way)


def select_links(links: Sequence[Link], *, is_explained: bool = False) -> list[Link]:
    """Return the links that stand beside each other: what is proven, here or before, leaves no room for a guess."""
    if any(link.is_conclusive and not link.is_fallback for link in links):
        links = [link for link in links if not link.is_fallback]
    is_proven = is_explained or any(link.has_role("cause") for link in links)
    return [link for link in links if not (is_proven and link.has_role("candidate"))]

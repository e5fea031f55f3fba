"""A suspect with the ruling on it, which the judge or a model has made, and how it becomes a link of a chain."""

from collections.abc import Sequence
from dataclasses import KW_ONLY, dataclass, replace
from typing import NamedTuple

from pcmklog.incidents.catalogue import Remedy
from pcmklog.incidents.causes.citations import cite_activity
from pcmklog.incidents.causes.failure import Utterance
from pcmklog.incidents.causes.questions import Case, Link, Question
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Ground, Role
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.parsers.software.meanings import NO_PROGRAM, NO_UNIT
from pcmklog.rules.known.lines import match_lines, resolve_proof
from pcmklog.state.host.actions.activity import Activity


class Ruling(NamedTuple):
    """The role of a suspect, which is None if it is ruled out, and the grounds for that."""

    role: Role | None
    grounds: tuple[Ground, ...] = ()


PROVEN, POSSIBLE, NOTED = Ruling("cause"), Ruling("candidate"), Ruling("clue")
"""What a model says, such as that of placement or of storage: it proves a cause, allows one, or only sees something."""


@dataclass(frozen=True)
class Suspect:
    """Something that was wrong or different at the time of the harm.

    Of its `claims`, those without a role get the ruling's.  `commands` made it so, and `proofs` are quoted below a
    cause.  The `remedies` hold in any role, the `fix` only for a cause, and the `test` otherwise.  One that
    `gives_way` is dropped beside a deeper cause.
    """

    ruling: Ruling
    claims: Sequence[AnyClaim]
    remedies: Sequence[Remedy] = ()
    _: KW_ONLY
    commands: Sequence[Activity] = ()
    proofs: Sequence[AnyClaim] = ()
    fix: Sequence[Remedy] = ()
    test: Sequence[Remedy] = ()
    questions: Sequence[Question] = ()
    gives_way: bool = False


def link_suspect(suspect: Suspect) -> Link:
    """Return the claims of a suspect in their role, the state before the commands, with the steps for that role."""
    role, grounds = suspect.ruling
    if role is None:
        return Link()
    claims = (
        claim if claim.role else replace(claim, role=role, grounds=grounds)
        for claim in (*suspect.claims, *(suspect.proofs if role == "cause" else ()))
    )
    commands = (cite_activity(typed, role if role == "cause" else "before", "inferred") for typed in suspect.commands)
    remedies = (*suspect.remedies, *(suspect.fix if role == "cause" else suspect.test))
    return Link((*claims, *commands), tuple(suspect.questions), remedies, suspect.gives_way)


def select_links(links: Sequence[Link], *, is_explained: bool = False) -> list[Link]:
    """Return the links that stand beside each other: what is proven, here or before, leaves no room for a guess."""
    if any(link.is_conclusive and not link.is_fallback for link in links):
        links = [Link(link.residue) if link.is_fallback else link for link in links]
    is_proven = is_explained or any(link.has_role("cause") for link in links)
    return [link for link in links if not (is_proven and link.has_role("candidate"))]


def is_known_otherwise(case: Case, said: Utterance, *, has_class: bool) -> bool:
    """Return whether a class of errors, the missing program or a known problem says more than a form of wording."""
    meaning, reason = said.meaning, classify_reason(said.text) if has_class else None
    if meaning.is_own:
        return False
    is_classed = reason is not None and not (meaning.means == "setting" and reason.name == "syntax")
    if meaning.entry.get("anywhere") or is_classed or NO_PROGRAM.search(said.text) or NO_UNIT.search(said.text):
        return True
    proofs = [] if said.proof is None else [resolve_proof(case.store, said.proof)]
    problems = [one for one in match_lines(case.store, proofs) if one.problem.kind != "harmless"]
    return any(one.confirmation or meaning.means != "refusal" for one in problems)  # a mere candidate has no warning

"""The result of a diagnosis, apart from the moves: a bundle without an incident does not load those."""

from dataclasses import dataclass

from pcmklog.incidents.catalogue import Remedy
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Role
from pcmklog.incidents.claims.observed import NothingStandsOut
from pcmklog.model import Finding


@dataclass(frozen=True)
class Diagnosis:
    """Why an incident happened, as far as the bundle tells.

    `claims` are in the order of their roles, and `reason` is the class of the cause.  `not_covered` are sentences on
    logs of the failed service that could not be used, or only on an assumption.

    `root` is the finding with which the first chain begins; it `is_trigger` if the second one has the cause, and
    `is_asked_for` if a logged command or request did just that.  The `remedies` undo the ends of the chains, and
    `tests` would decide about a suspect.  Where services failed to start for reasons that they do not share, those
    failures are `explained_apart` by a cause of their own, or `left_open`.
    """

    claims: tuple[AnyClaim, ...] = ()
    reason: str | None = None
    nothing_found: NothingStandsOut | None = None
    ruled_out: tuple[AnyClaim, ...] = ()
    refuted: tuple[AnyClaim, ...] = ()  # the changes that the logs refute
    no_link: tuple[AnyClaim, ...] = ()  # the changes for which no link to the failure was found
    not_covered: tuple[str, ...] = ()
    root: Finding | None = None
    is_trigger: bool = False
    is_asked_for: bool = False
    remedies: tuple[Remedy, ...] = ()
    tests: tuple[tuple[AnyClaim, Remedy], ...] = ()
    explained_apart: tuple[Finding, ...] = ()
    left_open: tuple[Finding, ...] = ()
    is_incomplete: bool = False  # a part of the analysis has raised, so what was not found may be there

    def select(self, *roles: Role) -> list[AnyClaim]:
        """Return the claims that have one of these roles."""
        return [claim for claim in self.claims if claim.role in roles]

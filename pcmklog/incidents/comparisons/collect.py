"""Make the four lists for a focus."""

from collections.abc import Iterable, Sequence
from functools import cached_property
from typing import TYPE_CHECKING

from pcmklog.database.once import once
from pcmklog.incidents.comparisons.candidates import Candidates, shape_of
from pcmklog.incidents.comparisons.changed import list_changed
from pcmklog.incidents.comparisons.changes.criteria import Criteria, derive_criteria
from pcmklog.incidents.comparisons.changes.needs import Relations
from pcmklog.incidents.comparisons.differs import list_boot_differences, list_differs, list_file_limits
from pcmklog.incidents.comparisons.focus import Focus, focus_on_incident
from pcmklog.incidents.comparisons.lead import Lead, Limit
from pcmklog.incidents.comparisons.new import list_errors, list_new
from pcmklog.incidents.incident import Incident
from pcmklog.model import Evidence, Finding, Line
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.incidents.claims.observed import EndState
    from pcmklog.state.host.logs.records import LogLine
    from pcmklog.state.host.logs.shapes import ShapeHistory

MAX_BEST, LEAST_BEST = 5, 4.0  # entries of each list in the JSON report, and their points
FOR_REPORT, FOR_EVIDENCE = 1, 512
"""So many blocks of large logs are read for older rare lines: for each incident of a report, and for a single one."""


class Leads:
    """The lists of a focus, each with the best lead first.  `new` is made at once, for its errors tie the others."""

    def __init__(self, store: Store, focus: Focus, blocks: int = FOR_REPORT, findings: Sequence[Finding] = ()) -> None:
        self._store, self.focus, self._findings = store, focus, findings
        self.relations = Relations(store, focus)
        self._candidates = Candidates(store, focus, self.relations, blocks)
        self.new = list_new(store, focus, self.relations, self._candidates)
        self.errors = [*dict.fromkeys((*list_errors(self.new), *filter(None, (one.quote for one in focus.findings))))]
        self.relations.add_errors(self.errors)

    @cached_property
    def changed(self) -> list[Lead]:
        """What was done."""
        return self.rank_changes(self.focus)[0]

    def rank_changes(self, focus: Focus) -> tuple[list[Lead], Criteria]:
        """Return the list `changed` and its criteria, for this focus with the failures that a diagnosis has chosen."""
        criteria = derive_criteria(self._store, focus, self._findings, self.differs if focus.failures else ())
        return list_changed(self._store, focus, self.relations, self._candidates, criteria), criteria

    @cached_property
    def differs(self) -> list[Lead]:
        """What is not as on the peers, or as at the last good boot."""
        return list_differs(
            self._store, self.focus, self.relations, list_boot_differences(self._store, self.focus, self.relations)
        )

    def select_best(self) -> dict[str, list[Lead]]:
        """Return the first entries of what changed, differs and is new, by the name of the list."""
        lists = {"changed": self.changed, "differs": self.differs, "new": self.new}
        return {name: [one for one in leads[:MAX_BEST] if one.score >= LEAST_BEST] for name, leads in lists.items()}

    def find_histories(self, line: LogLine) -> Sequence[ShapeHistory]:
        """Return when each node logged the message of a line."""
        return self._candidates.histories.find(line.program, shape_of(line.message))

    def list_stands(self, findings: Sequence[Finding], states: Iterable[EndState] = ()) -> list[Lead]:
        """Return how things stood; `findings` are those outside of the incident."""
        from pcmklog.incidents.comparisons.stands import list_stands  # noqa: PLC0415 - a report has parts of its own for it

        return list_stands(self._store, self.focus, self.relations, (self.errors, self.changed), (findings, states))

    @property
    def limits(self) -> list[Limit]:
        """The limits that were reached."""
        return [*self._candidates.limits, *list_file_limits(self._store)]


def find_leads(
    store: Store, incident: Incident, findings: Sequence[Finding], incidents: Sequence[Incident]
) -> Leads | None:
    """Return the lists of an incident, once for its diagnosis and its timeline; None if it has no time."""
    known, key = _get_known(store), (incident.id, incident.findings, len(findings), len(incidents))
    if key not in known:
        focus = focus_on_incident(store, incident, findings, incidents)
        known[key] = Leads(store, focus, findings=findings) if focus else None
    return known[key]


@once
def _get_known(_store: Store) -> dict[object, Leads | None]:
    return {}


def read_lead_lines(store: Store, leads: Iterable[Lead]) -> dict[int | Line, Evidence]:
    """Return the lines that the leads cite, by their proofs."""
    proofs = [*{proof: None for lead in leads for proof in (lead.proof, *lead.lines) if proof is not None}]
    return {proof: found[0] for proof, found in zip(proofs, store.evidences(proofs, most=1), strict=True) if found}

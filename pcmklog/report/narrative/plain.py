"""Give the narrative of an incident as plain text, for the JSON report's plain keys, SQL, `watch` and `whois`.

Text from the input is never cut here, because secrets are masked later and a part of one would not be recognised.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property

from pcmklog.database.internal_errors import contain_errors
from pcmklog.incidents.explain import MAX_DETAILED
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.report.narrative import headings
from pcmklog.report.narrative.brief import name_cause_briefly
from pcmklog.report.narrative.cause import list_cause_sentences, write_cause
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.failures import list_deciding_settings, list_factors
from pcmklog.report.narrative.final_state import write_final_state
from pcmklog.report.narrative.impact import list_consequences, write_impact
from pcmklog.report.narrative.prose import join_sentences, spell
from pcmklog.report.narrative.risks import list_incident_risks
from pcmklog.report.narrative.title import name_harm, write_plain_title, write_title
from pcmklog.report.narrative.types import NOT_FOUND, STATE_HEADING, WORDING, Prose
from pcmklog.store import Store


@dataclass(frozen=True)
class PlainNarrative:
    """The parts of an incident's narrative as strings.  Each is worded on first use, in the zone that is bound then."""

    case: IncidentContext

    @cached_property
    def title(self) -> str:
        """The title that every output gives the incident, as a sentence."""
        return write_plain_title(self.case)

    @cached_property
    def event(self) -> str:
        """The title without the cause and the full stop."""
        return "".join(self._spell(lambda case: [write_title(case)[1]]))

    @cached_property
    def harm(self) -> str:
        """The same without the duration."""
        return "".join(self._spell(lambda case: [name_harm(case)]))

    @cached_property
    def impact(self) -> list[str]:
        """The paragraph on what was down, or nothing after an internal error."""
        return self._spell(lambda case: [write_impact(case)])

    @cached_property
    def consequences(self) -> list[str]:
        """What the incident meant for the data and the redundancy."""
        return self._spell(list_consequences)

    @cached_property
    def cause(self) -> str:
        """The root cause, or else the first failure."""
        return "".join(self._spell(lambda case: [write_cause(case)]))

    @cached_property
    def cause_heading(self) -> str:
        """The root cause as a short clause, if it is established and explains all of the impact."""
        return "".join(self._spell(lambda case: [name_cause_briefly(case)]))

    @cached_property
    def final_state(self) -> list[str]:
        """The paragraph on the state at the end of the logs, if there is one."""
        return self._spell(lambda case: [write_final_state(case.store, [case.report])])

    @cached_property
    def brief(self) -> list[str]:
        """The paragraphs on the impact and the cause."""
        cause = self._spell(lambda case: [join_sentences(list_cause_sentences(case, has_comparisons=False))])
        if self.case.cause is None:
            return [*self.impact, *(f"{headings.WHAT_HAPPENED}: {text} {NOT_FOUND}" for text in cause)]
        return [*self.impact, *(f"{headings.CAUSE}: {text}" for text in cause)]

    @cached_property
    def sentences(self) -> list[str]:
        """The same, followed by the contributing factors, the consequences, the final state and the risks."""
        state = (f"{STATE_HEADING}: {text}" for text in self.final_state)
        factors = (*self._spell(list_factors), *self._spell(list_deciding_settings))
        return [*dict.fromkeys((*self.brief, *factors, *self.consequences, *state, *self._spell(list_incident_risks)))]

    def _spell(self, write: Callable[[IncidentContext], Iterable[Prose]]) -> list[str]:
        with contain_errors(self.case.store, WORDING), self.case.report.bind_day():
            return [spell(prose) for prose in write(self.case) if prose]
        return []


def map_narratives(stores: Mapping[str | None, Store], reports: Sequence[IncidentReport]) -> dict[str, PlainNarrative]:
    """Return the narrative of each incident by its id.  `stores` are those of the clusters by name."""
    return {
        report.incident.id: PlainNarrative(
            IncidentContext(stores[report.cluster], report, has_timeline=place < MAX_DETAILED)
        )
        for place, report in enumerate(reports)
    }

"""Select the best leads of an incident for its report."""

from collections.abc import Callable, Mapping, Sequence
from types import MappingProxyType
from typing import NamedTuple

from pcmklog.incidents.comparisons.collect import Leads, read_lead_lines
from pcmklog.incidents.comparisons.lead import Lead
from pcmklog.model import Evidence, Line
from pcmklog.store import Store

MAX_LEADS, LEAST_SCORE = 5, 4.0  # of each list


class BestLeads(NamedTuple):
    """The best of what changed, differs and is new, by the name of the list, and the lines of these leads."""

    lists: Mapping[str, Sequence[Lead]] = MappingProxyType({})
    lines: Mapping[int | Line, Evidence] = MappingProxyType({})


def select_best_leads(store: Store, leads: Leads, is_private: Callable[[Evidence], bool] | None) -> BestLeads:
    """Return the best leads, without those that quote a line which `is_private`."""
    lists = {"changed": leads.changed, "differs": leads.differs, "new": leads.new}
    best = {name: [lead for lead in found[:MAX_LEADS] if lead.score >= LEAST_SCORE] for name, found in lists.items()}
    lines = read_lead_lines(store, [lead for found in best.values() for lead in found])
    if is_private:
        private = {proof for proof, line in lines.items() if is_private(line)}
        best = {
            name: [lead for lead in found if private.isdisjoint((lead.proof, *lead.lines))]
            for name, found in best.items()
        }
    return BestLeads(best, lines)

"""Did an ordinary event do harm only through a setting?  Then that is the cause, and the event its trigger."""

from collections.abc import Iterator

from pcmklog.incidents.catalogue import Remedy, make_remedy
from pcmklog.incidents.causes.judging.rulings import PROVEN, Suspect
from pcmklog.incidents.causes.questions import Case
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.impact.decisions import is_unusual, list_incident_decisions
from pcmklog.report.narrative.clauses.decisions import describe_settings
from pcmklog.state.reactions.matching import load_entries
from pcmklog.state.reactions.model import Constraint, Setting

FENCED_BY_SETTING = "fenced-by-setting"


def list_harmful_settings(case: Case) -> Iterator[Suspect]:
    """Yield the unusual setting without which a node of the incident would not have been fenced."""
    fenced = {absence.node for absence in case.incident.absences if absence.fenced}
    for decision in list_incident_decisions(case.store, case.incident, case.findings) if fenced else ():
        reaction, setting = decision.reaction, decision.settings[0]
        is_harm = load_entries()[decision.entry].is_harm and setting.scope != "node"  # that is a request
        if is_harm and reaction.node in fenced and is_unusual(decision):
            values = {"settings": describe_settings(decision), "bare": describe_settings(decision, is_bare=True)}
            support = cite("inferred", setting.proof or reaction.proof)
            claim = Concluded(kind=FENCED_BY_SETTING, values=(*values.items(), ("node", reaction.node)), **support)
            yield Suspect(PROVEN, [claim], [_advise_on_setting(case, setting)])
            return


def _advise_on_setting(case: Case, setting: Setting) -> Remedy:
    name, cib = "loss-policy" if isinstance(setting, Constraint) else setting.name, case.load_cib()
    element = cib.elements.get(setting.element) if cib else None
    is_in_operation = element is not None and element.tag == "op" and element.get("on-fail").lower() == "fence"
    entry = "restart-instead-of-fencing" if is_in_operation else FENCED_BY_SETTING
    return make_remedy(entry, f"setting {name}", {"name": name, "operation": setting.element})

"""Blame the deviation from a procedure, where the first fault of an incident is what that deviation leads to."""

from collections.abc import Iterator
from dataclasses import replace
from operator import attrgetter

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.incidents.catalogue import Remedy, Wording, get_entry, make_remedy
from pcmklog.incidents.causes.citations import cite_activity
from pcmklog.incidents.causes.moves.vote_remedies import advise_listed_node
from pcmklog.incidents.causes.questions import Case, Link
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Role, cite
from pcmklog.incidents.claims.concluded import MISSTEP, Concluded
from pcmklog.incidents.claims.grades import is_dated_by_edit
from pcmklog.incidents.claims.observed import HostRecorded
from pcmklog.model import Finding, Line
from pcmklog.report.narrative.clauses.planned_work import describe_misstep, describe_step, name_work
from pcmklog.rules.engine.causes import is_fault
from pcmklog.state.procedures.model import STEP_REACTION_S, Misstep, Work, WorkStep
from pcmklog.state.procedures.work import list_work
from pcmklog.store import Store
from pcmklog.words import fill_placeholders

MISSTEP_WORDINGS: tuple[Wording, ...] = ("fact", "so", "brief")
DEVIATION_TO_FAILURE_S = 180.0  # from a deviation to its harm: the token timeout, or the next monitor


def blame_misstep(case: Case) -> Link | None:
    """Return the deviation of the latest work that explains the incident, with the step that set it off."""
    dated = (fault for fault in case.findings if is_fault(fault) and fault.at is not None)
    dated = (fault for fault in dated if not is_dated_by_edit(fault))  # it is the deviation, and no harm of it
    root = case.by_id[case.incident.root]
    faults = root, min(dated, key=attrgetter("at"), default=root)
    all_work = list_work(case.store)
    for work in reversed(all_work):
        risked = [fault for fault in faults if fault.code.startswith(work.procedure.risks)]
        for misstep in work.missteps:
            if any(_outranks(other, misstep, root) for other in all_work if other is not work):
                continue
            if any(leads_to(misstep, fault, work.ended, case.incident.began) for fault in risked):
                return _make_link(case.store, work, misstep)
    return None


def _outranks(work: Work, misstep: Misstep, fault: Finding) -> bool:
    """Return whether later work explains a fault better: it brings that code, and only a file shows the misstep."""
    is_unlogged = isinstance(misstep.proof, Line) and misstep.trigger is None
    is_nearer = (
        fault.at is not None
        and misstep.at + STEP_REACTION_S < work.began <= fault.at <= work.ended + DEVIATION_TO_FAILURE_S
    )
    return is_unlogged and is_nearer and fault.code in work.procedure.normal


def list_misstep_remedies(store: Store, misstep: Misstep) -> list[Remedy]:
    """Return the steps that complete a procedure.  An edit of the nodelist depends on the cluster's fencing."""
    remedies = advise_listed_node(store, misstep.values["old"]) if misstep.kind == "still-in-nodelist" else []
    return remedies or [advise_on_misstep(misstep)]


def _make_link(store: Store, work: Work, misstep: Misstep) -> Link:
    values: dict[str, str] = {key: describe_misstep(misstep, key) for key in MISSTEP_WORDINGS}
    values |= {"work": name_work(work), "brief": values["brief"] or values["fact"]}
    cause = Concluded(role="cause", kind=MISSTEP, values=(*values.items(),), **cite("inferred", misstep.proof))
    remedies = () if get_entry(misstep.kind).keeps_advice else tuple(list_misstep_remedies(store, misstep))
    acts = (*_cite_step(misstep.change, "before"), *_cite_step(misstep.trigger, "trigger"))
    return Link((cause, *acts), remedies=remedies)


def leads_to(misstep: Misstep, fault: Finding, ended: float, began: float | None) -> bool:
    """Return whether a fault fits a deviation by its kind, its time and whom it hit.

    The work `ended`, and the incident of the fault `began`, at the given times.
    """
    entry, at = get_entry(misstep.kind), fault.at or began
    latest = max(misstep.at, ended) + (DEVIATION_TO_FAILURE_S if entry.within_s is None else entry.within_s)
    is_in_time = misstep.is_open if at is None else misstep.at - SAME_MOMENT_S <= at <= latest
    is_own = not misstep.about or not {fault.node, *fault.nodes, *fault.resources}.isdisjoint(misstep.about)
    return is_in_time and is_own and fault.code.startswith(tuple(entry.leads_to))


def _cite_step(step: WorkStep | None, role: Role) -> Iterator[AnyClaim]:
    if step and step.command:
        yield cite_activity(step.command, role, "inferred")
    elif step:
        yield HostRecorded(role=role, text=describe_step(step), **cite("inferred", step.proof, step.ts))


def advise_on_misstep(misstep: Misstep) -> Remedy:
    """Return the step that completes the procedure, or takes it back."""
    targets = {f"target {number}": node for number, node in enumerate(misstep.targets)}
    about = misstep.values.get("resource") or misstep.values.get("node", "")
    remedy = make_remedy(misstep.kind, about, {**misstep.values, **targets})
    lines = remedy.step.splitlines()
    copies = (
        fill_placeholders(line, {"target": f"<{name}>"})
        for line in lines
        for name in (targets if "<target>" in line else [""])
    )
    return replace(remedy, step="\n".join(copies))

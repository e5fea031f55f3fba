"""The answer of `pcmklog check`: one dictionary, and its text."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from pcmklog.common.times import unknown_first
from pcmklog.database.internal_errors import list_failed_parts
from pcmklog.incidents.causes.diagnose import diagnose_incident
from pcmklog.incidents.claims.concluded import UnitStartedLate, UnitStoppedFirst
from pcmklog.incidents.incident import Incident
from pcmklog.model import Finding, PcmklogError
from pcmklog.query.answer_writer import render_blocks
from pcmklog.query.changed_options import list_changed_options
from pcmklog.query.check_text import write_checks
from pcmklog.query.examined import Examined
from pcmklog.rules.advice.environment import detect_environment
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.rules.advice.next_step import find_first_safe_step
from pcmklog.rules.advice.plan import Action, Stage, plan_actions
from pcmklog.rules.advice.render import render_steps
from pcmklog.rules.checks.failover import Failover, simulate_losses
from pcmklog.rules.checks.run import Result, run_checks
from pcmklog.rules.checks.setup import MissedOrder, Setup, Trap
from pcmklog.state.config.origins import find_origin
from pcmklog.state.host.boots.unit_jobs import find_phase
from pcmklog.state.host.collected.unread import describe_incompleteness
from pcmklog.state.placement.history import describe_omissions
from pcmklog.state.placement.reasons import drop_made_up
from pcmklog.store import Store
from pcmklog.words import local, shown_in

Section = dict[str, Any]
MAX_PROOFS = 4
MAX_NOTES = 2  # in a refusal

MAX_DIAGNOSED = 10


def check_clusters(done: Examined) -> Section:
    """Run the configuration checks on all clusters of a bundle; raise PcmklogError if there is nothing to check."""
    with shown_in(done.store.zone):
        clusters = [_check_cluster(setup, name) for name, setup in _list_setups(done)]
    answer = {
        "schema": "pcmklog.check/1",
        "bundle": done.bundle.name,
        "display_timezone": done.store.zone.name,
        "unread": describe_incompleteness(done.store),
        "failed_parts": list_failed_parts(done.store),
        "clusters": clusters,
    }
    if not count_status(answer, "failed"):
        _refuse_false_pass(done, answer)
    return answer


def _refuse_false_pass(done: Examined, answer: Section) -> None:
    """Raise PcmklogError if no check failed only because there was nothing, or not all of the CIB, to check."""
    stores = [part.store for part in done.parts] or [done.store]
    for store, cluster in zip(stores, answer["clusters"], strict=True):
        if cluster["notes"] and (cluster["cib"] is None or store.settings("cib.xml", "listing.missing")):
            raise PcmklogError(f"The configuration cannot be checked. {' '.join(cluster['notes'][:MAX_NOTES])}")
    made = (check for cluster in answer["clusters"] for check in cluster["checks"] if check["question"] != "releases")
    if not any(check["status"] == "passed" for check in made):
        raise PcmklogError(
            f"There is nothing to check in {done.bundle.name}: it has no CIB, corosync.conf or `sbd dump`."
        )


def _list_setups(done: Examined) -> Iterator[tuple[str | None, Setup]]:
    """Yield the name and the setup of each cluster."""
    for part in done.parts:
        missed = _find_missed_orders(part.store, done.incidents, part.localize_findings())
        yield part.name, Setup(part.store, part.findings, [*missed])
    if not done.parts:
        yield None, Setup(done.store, done.findings, [*_find_missed_orders(done.store, done.incidents, done.findings)])


def _check_cluster(setup: Setup, name: str | None) -> Section:
    """Return the checks of one cluster and the consequences of losing each of its nodes."""
    store = setup.store
    used, cib = setup.input if setup.placement else None, None
    if used:
        cib = {
            "file": used.path,
            "at": _write_time(used.ts),
            "is_file_time": not used.is_exact,
            "version": setup.cib.version,
            "has_status": setup.cib.has_status,
        }
    losses, results = simulate_losses(setup), [*run_checks(setup)]
    hazard_actions: list[Action] = []
    checks = [_describe_result(store, result, hazard_actions) for result in results]
    return {
        "name": name,
        "cib": cib,
        "notes": describe_omissions(store, setup.input),
        "checks": checks,
        "precautions": [*dict.fromkeys(action.step.text for action in hazard_actions if not action.is_decision)],
        "closing_steps": [*dict.fromkeys(action.step.text for action in hazard_actions if action.is_decision)],
        "roles": [*_describe_roles(setup)],
        "blocked": _describe_loss(losses[0])["stranded"] if losses else [],
        "failover": [_describe_loss(loss) for loss in losses[1:]],
        "changed_options": [*list_changed_options(setup)],
    }


def _describe_roles(setup: Setup) -> Iterator[Section]:
    """Yield where each promotable resource has its primary and its secondaries; nothing without a status."""
    for name, state in setup.placement.resources.items() if setup.placement and setup.cib.has_status else ():
        if state.is_promotable:
            yield {"resource": name, "running_on": [*state.running_on], "promoted_on": [*state.promoted_on]}


def _write_time(ts: float | None) -> str | None:
    return None if ts is None else local(ts).isoformat(timespec="seconds")


def _describe_result(store: Store, result: Result, hazard_actions: list[Action]) -> Section:
    """Return the result of a check, and add the warnings and decisions that its fixes need to `hazard_actions`."""
    entry = result.entry
    return {
        "name": result.name,
        "question": entry.get("question", "failure"),
        "status": result.status,
        "holds": entry["holds"],
        "otherwise": entry.get("otherwise"),
        "source": entry.get("source") or ", ".join(entry["codes"]),
        "not_checked": result.undecided or None,
        "told_by": result.told_by or None,
        "traps": [_describe_trap(store, trap, entry, hazard_actions) for trap in result.traps],
        "remarks": [_describe_trap(store, trap, entry, hazard_actions) for trap in result.remarks],
    }


def _describe_trap(store: Store, trap: Trap, entry: Mapping[str, Any], hazard_actions: list[Action]) -> Section:
    template = entry.get("advice_for", {}).get(trap.cause) or entry.get("advice", "")
    step = find_first_safe_step(
        trap.steps or render_steps(f"1. {template}", detect_environment(store), trap.values.get)
    )
    resources = tuple(filter(None, [trap.values.get("resource")]))
    actions = [Action(step, fault=next(iter(trap.findings), None), resources=resources)] if step else []
    plan = plan_actions(actions, read_final_state(store))
    steps = []
    for action in plan.actions:
        if action.stage == Stage.HAZARD or action.is_decision:
            hazard_actions.append(action)
        else:
            steps.append(action.step)
    proofs = (proof for line in trap.proofs[:MAX_PROOFS] for proof in store.evidence(line))
    change = find_origin(store, trap.ids) if trap.is_change else None
    return {
        "text": trap.text,
        "ids": drop_made_up(trap.ids),
        "evidence": [{"file": proof.file, "line": proof.line} for proof in proofs],
        "set_by": change
        and {
            "at": _write_time(change.ts),
            "node": change.node,
            "user": change.user,
            "command": change.command or change.tool,
        },
        "advice": "\n".join(step.text for step in steps),
    }


def _describe_loss(loss: Failover) -> Section:
    stranded = [
        {
            "resources": list(group.resources),
            "role": group.role,
            "reasons": [
                {"kind": r.kind, "node": r.node, "ids": drop_made_up(r.ids), "text": r.text} for r in group.reasons
            ],
        }
        for group in loss.stranded
    ]
    fencing = loss.fencing and {"outcome": loss.fencing.outcome, "text": loss.fencing.text or None}
    return {"node": loss.node, "loses_quorum": loss.loses_quorum, "fencing": fencing, "stranded": stranded}


def count_status(answer: Mapping[str, Any], *statuses: str) -> int:
    """Count the checks of all clusters that have one of these statuses."""
    return sum(check["status"] in statuses for cluster in answer["clusters"] for check in cluster["checks"])


# ---------------------------------------------------------------------- views


def render_text(answer: Mapping[str, Any], width: int, *, colour: bool = False) -> str:
    """Render the checks as text: problems, the effect of losing each node, then passed and skipped checks."""
    return render_blocks(write_checks(answer), width, colour=colour)


def _find_missed_orders(
    store: Store, incidents: Sequence[Incident], findings: Sequence[Finding]
) -> Iterator[MissedOrder]:
    """Diagnose the last incidents of a cluster with a fault in a boot or a shutdown, and yield what they missed."""
    by_id = {one.id: one for one in findings if not one.is_only_quoted}
    own = sorted((one for one in incidents if one.root in by_id), key=lambda one: unknown_first(one.began))
    in_reboots = [one for one in own if any(_is_in_reboot(store, by_id[name]) for name in one.findings)]
    for incident in in_reboots[-MAX_DIAGNOSED:]:
        for claim in diagnose_incident(store, incident, by_id).claims:
            if isinstance(claim, UnitStartedLate | UnitStoppedFirst) and claim.node and claim.at is not None:
                yield MissedOrder(
                    phase="boot" if isinstance(claim, UnitStartedLate) else "shutdown",
                    node=claim.node,
                    ts=claim.at,
                    unit=claim.unit,
                    resource=claim.resource,
                    proofs=claim.evidence,
                    is_proven=claim.role != "candidate",
                )


def _is_in_reboot(store: Store, finding: Finding) -> bool:
    if finding.severity == "info" or finding.node is None or finding.at is None:
        return False
    return find_phase(store, finding.node, finding.at) is not None

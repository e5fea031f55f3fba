"""Turn reasons into the steps of a chain: each with its CIB ids, who set it and when, and what lifts it."""

from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import TYPE_CHECKING, Any

from pcmklog.model import AdviceStep
from pcmklog.state.placement.explain import Placement
from pcmklog.state.placement.reasons import Reason, drop_made_up
from pcmklog.state.placement.remedies import lift_step, write_last_resort
from pcmklog.state.placement.roots import describe_failure, identify_failure
from pcmklog.words import IN_UTC, Zone, local, shown_in, version_key

if TYPE_CHECKING:
    from pcmklog.rules.advice.environment import Environment
    from pcmklog.store import Store

Json = dict[str, Any]
# By the property cluster-infrastructure.
STACKS = {"corosync": "corosync", "cman": "cman", "heartbeat": "heartbeat", "classic openais (with plugin)": "plugin"}


def format_time(ts: float | None, zone: Zone) -> str | None:
    """Return a time in ISO 8601; None if it is not known or is no possible time."""
    try:
        return None if ts is None else local(ts, zone).isoformat(timespec="seconds")
    except ValueError, OverflowError, OSError:
        return None


def list_failures(placement: Placement, resource: str) -> list[Reason]:
    """Return the last failure on each node on which a resource is FAILED, in the form of reasons."""
    state = placement.resources[resource]
    last = {each.node: each for each in state.failures if each.node in state.failed_on or each.resource != resource}
    return [
        Reason(
            "failure",
            resource,
            node,
            (each.entry.element.id,),
            describe_failure(each),
            at=each.entry.at or None,
            failure=identify_failure(each),
        )
        for node, each in last.items()
        if state.failed
    ]


@dataclass
class Chains:
    """Builds chains for one CIB.  `ts` is its time; without a `store` nothing is known about changes."""

    placement: Placement
    store: Store | None = None
    ts: float | None = None
    zone: Zone = IN_UTC
    newest: Placement | None = None  # the state at the end, if this CIB is an earlier one
    warnings: list[AdviceStep] = field(default_factory=list)  # for the steps of the chains that were built
    shell: str | None = None  # the user's choice of pcs or crmsh; a store has its own

    def build(self, reasons: Iterable[Reason], *, with_lifts: bool = True) -> list[Json]:
        """Return a step for each distinct reason, in the same order."""
        distinct: dict[object, Reason] = {}
        for reason in reasons:
            distinct.setdefault(reason.identity, reason)
        return [self._build_step(reason, with_lift=with_lifts) for reason in distinct.values()]

    def _build_step(self, reason: Reason, *, with_lift: bool) -> Json:
        return {
            "kind": reason.kind,
            "resource": reason.resource or None,
            "node": reason.node,
            "role": reason.role,
            "text": reason.text,
            "is_root": not reason.after,
            "ids": drop_made_up(reason.ids),
            "line": next(filter(None, map(self.placement.cib.line_of, reason.ids)), None),
            "failed_at": format_time(reason.at, self.zone),
            "set_by": None if reason.after else self._find_origin(reason),
            "lift": self._render_lift(reason) if with_lift and self._lasts(reason) else None,
        }

    def _lasts(self, reason: Reason) -> bool:
        """Return whether the newest CIB still has a reason of an earlier one, as far as it shows that."""
        newest = self.newest
        if newest is None or reason.resource not in newest.resources:
            return True
        return any(other.identity == reason.identity for other in newest.reasons(reason.resource))

    def _find_origin(self, reason: Reason) -> Json | None:
        if self.store is None or not reason.ids:
            return None
        from pcmklog.state.config.origins import find_origin  # noqa: PLC0415 - a lone CIB does not need the store

        change = find_origin(self.store, reason.ids, self.ts)
        if change is None:
            return None
        known = {"user": change.user, "tool": change.tool, "node": change.node, "command": change.command}
        return {"time": format_time(change.ts, self.zone), **{name: value or None for name, value in known.items()}}

    def _render_lift(self, reason: Reason) -> str | None:
        cib = self.placement.cib
        step = "\n   ".join(filter(None, (lift_step(reason, cib), write_last_resort(reason, cib))))
        if not step:
            return None
        from pcmklog.rules.advice import final_state  # noqa: PLC0415 - a healthy cluster needs no advice
        from pcmklog.rules.advice.guard import IN_CIB  # noqa: PLC0415
        from pcmklog.rules.advice.plan import Action, Stage, plan_actions  # noqa: PLC0415
        from pcmklog.rules.advice.render import render_steps  # noqa: PLC0415

        steps = render_steps(f"1. {step}", self._environment, lambda _: None, lambda: [IN_CIB])
        state = final_state.read_final_state(self.store) if self.store else final_state.read_cib_state(self.placement)
        state = replace(state, environment=self._environment, find_environment=None)
        resources = (reason.resource,) if reason.resource else ()
        with shown_in(self.zone):
            plan = plan_actions([Action(step, resources=resources) for step in steps[:1]], state)
        self.warnings += plan.select(Stage.HAZARD)
        return "\n".join(step.text for step in plan.select(Stage.REPAIR, Stage.RUNBOOK, Stage.GOAL)) or None

    def write_frame(self) -> Json:
        """Return what has to come before the steps of the chains."""
        return {"precautions": [*dict.fromkeys(step.text for step in self.warnings)]} if self.warnings else {}

    @cached_property
    def _environment(self) -> Environment:
        """What the bundle says about stack, shell and releases; the CIB fills the gaps and names the release."""
        from pcmklog.rules.advice.environment import (  # noqa: PLC0415
            detect_environment,
            infer_shell_releases,
            stack_environment,
        )

        properties = self.placement.cib.properties
        own = stack_environment(STACKS.get(properties.text("cluster-infrastructure").lower()))
        own = own.with_facts(shell=self.shell)
        known = detect_environment(self.store) if self.store else own
        releases = {**own.releases, **known.releases}
        if release := version_key(properties.text("dc-version").partition("-")[0])[:3]:
            releases["pacemaker"] = (release, release)
            releases = infer_shell_releases(release, release) | releases
        facts = {"companions": "unknown", **own.facts, **known.facts, "manager": "pacemaker"}
        return replace(known, facts=facts, releases=releases, cluster=self.store or self.placement)

"""The secondary of SAP HANA could not take over.

## What it finds
The attributes of SAPHanaSR (scale-up, scale-out, SAPHanaSR-angi) in status output, the CIB or the logs show:
- a replication that is not in sync, or srHook and the agent's poll that contradict each other;
- a secondary that does not run, or has a negative promotion score;
- a former primary that is not registered as the new secondary, or two running primaries;
- a failed primary that was restarted in place because of PREFER_SITE_TAKEOVER.

Also a secondary in sync that Pacemaker does not promote (a ban, standby, a fail count; as a warning, maintenance or an
unmanaged resource), and a stopped database or broken replication in `sos_commands/saphana` of a sosreport.

It is an error if it lasts, or if the primary failed meanwhile. What is over is reported if it took 15 minutes. After a
start, stop or takeover the replication needs time: that is reported only if it lasts after 15 minutes, or if status
output shows it at the end.

## Why it matters
If the primary fails, the database is down until it can be started again on the same site.

## What to do
1. [asks] Check the replication state on the primary and the cluster's attributes:
   @show-hana-replication
   @show-hana-attributes
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.detectors.status import capitalize
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.hana.barriers import Barrier, find_contradiction, judge_secondaries
from pcmklog.state.hana.own_view import OwnView, list_own_views
from pcmklog.state.hana.sites import Obstacle
from pcmklog.state.hana.takeover import Failure, Lapse, Secondary, find_restart_preference, list_failures, list_lapses
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Store
from pcmklog.words import clock, duration

LONG_LAPSE_S = 900.0  # a shorter time without a possible takeover is normal after a restart
LAGGING = ("hook-differs", "no-score")  # the poll and the score follow the hook within a monitor's interval
STATES = {
    "not-in-sync": "the replication was not in sync",
    "stale-hook": "srHook did not say SOK",
    "not-running": "its database was not running",
    "no-score": "its promotion score was negative",
    "unregistered": "it is a former primary that was not registered as secondary",
    "waits": "it is a former primary that waited for its registration",
    "two-primaries": "both sites ran as primary",
    "hook-differs": "the agent's poll contradicted srHook",
}
NO_HOOK = ". No hook has set srHook, so the agent relies on its last poll"


@rule("RSC817", "hana-cannot-take-over", "error")
def hana_cannot_take_over(store: Store) -> Iterator[Finding]:
    """Report each time without a secondary, and each failure of the primary that the agent chose not to take over."""
    failures = [one for one in list_failures(store) if not one.is_taken_over]
    explained: set[Failure] = set()
    end = find_coverage(store).find_end()
    broken = {view.sid: view for view in list_own_views(store) if view.fault == "not-in-sync"}
    for lapse in list_lapses(store):
        hits = [(one, obstacle) for one in failures if (obstacle := _find_barrier(lapse, one))]
        explained.update(one for one, _ in hits)
        if hits or _is_fault(lapse, end):
            finding = _report_lapse(lapse, hits[0][1] if hits else lapse.obstacle, [one for one, _ in hits])
            view = None if lapse.is_over else broken.pop(lapse.sid, None)
            yield _add_view(finding, view) if view else finding
    for failure in (one for one in failures if one not in explained):
        yield from _report_decision(store, failure)
    for secondary, barrier in judge_secondaries(store):
        if view := find_contradiction(store, secondary):
            broken.pop(view.sid, None)
            if view.fault == "not-in-sync" or barrier is None:  # a database may be stopped for maintenance
                yield _report_view(view, secondary)
        if barrier and barrier.is_current:
            yield _report_barrier(secondary, barrier)
    yield from map(_report_view, broken.values())


def _add_view(finding: Finding, view: OwnView) -> Finding:
    values = f"{finding.extra['values']}; HANA reports {view.quote}"
    return replace(finding, evidence=(*finding.evidence, view.proof), extra={**finding.extra, "values": values})


def _report_view(view: OwnView, secondary: Secondary | None = None) -> Finding:
    """Report what HANA itself shows; with a `secondary`, the attributes say that all is well."""
    system, where = _name_system(view.sid), f" on {view.node}" if view.node else ""
    what = f"The replication of {system} was not active" if view.fault == "not-in-sync" else f"{system} was not running"
    lead = f"{what}{where} when the sosreport was made"
    return Finding(
        view.node,
        f"{lead}, although the cluster's attributes show no fault." if secondary else f"{lead}.",
        evidence=(view.proof,),
        variant="hana-own-view" if view.fault == "not-in-sync" else "hana-stopped",
        extra={"values": view.quote, "sidadm": f"{view.sid}adm"},
    )


def _report_barrier(secondary: Secondary, barrier: Barrier) -> Finding:
    when = f" at {clock(secondary.ts)}" if secondary.ts is not None else ""
    what = "may not have been ready" if barrier.reason == "maybe-barred" else "was not ready"
    lead = f"{secondary.candidate} {what} to take over {_name_system(secondary.sid)}{when}, according to {barrier.tool}"
    return Finding(
        secondary.candidate,
        f"{lead}: {barrier.text}.",
        lead=f"{lead}.",
        at=secondary.ts,
        severity=None if barrier.reason == "barred" else "warning",
        evidence=(*barrier.proofs, *(reading.proof for reading in secondary.site.find("score"))),
        variant=f"hana-{barrier.reason}",
        extra={"secondary": secondary.candidate, "values": barrier.text, "shown by": barrier.tool}
        | ({"sidadm": f"{secondary.sid}adm"} if secondary.sid else {}),
    )


def _find_barrier(lapse: Lapse, failure: Failure) -> Obstacle | None:
    """Return what kept the other site from taking over when the primary failed."""
    found = lapse.find_obstacle(failure.at)
    return found if found and found.node != failure.node and found.reason != "hook-differs" else None


def _is_fault(lapse: Lapse, end: float | None) -> bool:
    until = lapse.until if lapse.is_over else end
    is_long = lapse.since is not None and until is not None and until - lapse.since >= LONG_LAPSE_S
    if lapse.is_over:
        return is_long and not lapse.is_restart and lapse.is_begin_seen
    if lapse.shown_by or is_long or any(one.readings[0].value == "WAITING4REG" for _, one in lapse.history):
        return True
    return not lapse.is_restart and lapse.obstacle.reason not in LAGGING


def _report_lapse(lapse: Lapse, obstacle: Obstacle, failures: Sequence[Failure]) -> Finding:
    who = obstacle.node or (f"the site {obstacle.site}" if obstacle.site else "the secondary")
    values = ", ".join(dict.fromkeys(f"{one.name} {one.value}" for one in obstacle.readings))
    when = f" at {clock(lapse.since)}" if lapse.since is not None else ""
    if lapse.is_over and lapse.since is not None and lapse.until is not None:
        when = f" from {clock(lapse.since)} to {clock(lapse.until)}"
    source = f", according to {lapse.shown_by}" if lapse.shown_by and not lapse.is_begin_seen else ""
    is_doubt = obstacle.reason == "hook-differs"
    what = "may not have been ready" if is_doubt else "was not ready"
    lead = f"{capitalize(who)} {what} to take over {_name_system(lapse.sid)}{when}{source}"
    extra = {
        "secondary": who,
        "values": values,
        "hook note": NO_HOOK * obstacle.has_no_hook,
        "lpt note": f". The timestamps are {duration(abs(obstacle.lead_s))} apart" if obstacle.lead_s else "",
        "sidadm": f"{lapse.sid}adm" * bool(lapse.sid),
        "primary": obstacle.primary,
        "site": obstacle.site,
        "shown by": lapse.shown_by * (not lapse.is_begin_seen),
    }
    return Finding(
        obstacle.node or None,
        f"{lead}: {STATES[obstacle.reason]}.",
        lead=f"{lead}.",
        at=lapse.since,
        until=lapse.until,
        severity="warning" if is_doubt or (lapse.is_over and not failures) else None,
        evidence=tuple(
            dict.fromkeys((*(one.proof for one in obstacle.readings), *(f.declined for f in failures if f.declined)))
        ),
        variant=f"hana-{obstacle.reason}",
        extra={name: value for name, value in extra.items() if value or name.endswith("note")},
    )


def _name_system(sid: str) -> str:
    return f"SAP HANA {sid.upper()}".strip()


def _report_decision(store: Store, failure: Failure) -> Iterator[Finding]:
    """Yield why a failed primary stayed on its node, where no attribute shows an obstacle."""
    lead = f"SAP HANA did not fail over from {failure.node} at {clock(failure.at)}"
    finding = Finding(None, "", lead=f"{lead}.", at=failure.at, nodes=(failure.node,))
    if failure.declined:
        value = store.known([failure.declined])[failure.declined].fields["value"] or "not set"
        yield replace(
            finding,
            title=f"{lead}: {STATES['not-in-sync']}.",
            evidence=(failure.declined,),
            variant="hana-not-in-sync",
            extra={"secondary": "the secondary", "values": value, "hook note": "", "primary": failure.node},
        )
    elif preference := find_restart_preference(store, failure):
        proof, value = preference
        yield replace(
            finding,
            title=f"{lead}: the agent is set to prefer a local restart.",
            severity="warning",
            evidence=(proof, *filter(None, (failure.proof,))),
            variant="hana-local-restart",
            extra={"values": value or "not set, which means false", "resource": failure.resource},
        )

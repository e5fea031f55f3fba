"""What did an earlier command leave behind?  Find a standing effect in the footprint of what failed.

An effect stands until a later command or a boot undoes it, and is cleared by a good start after it.  The
commands of scheduled jobs count too, but only if an error fits them or they break what a monitor needs.
"""

from __future__ import annotations

import re
from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import cache
from itertools import dropwhile, groupby
from math import inf
from operator import attrgetter

from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import EffectStands
from pcmklog.incidents.diagnosis.catalogue import Remedy, get_step, make_remedy
from pcmklog.incidents.diagnosis.failure import Failure
from pcmklog.incidents.diagnosis.judge import Suspect, Ties
from pcmklog.incidents.diagnosis.moves.commands import DAY_S
from pcmklog.incidents.diagnosis.questions import SLACK_S
from pcmklog.incidents.diagnosis.suspects.installation import find_execution_error
from pcmklog.incidents.diagnosis.suspects.reach import Hit, Strength, list_hits
from pcmklog.incidents.diagnosis.undo.edits import advise_revert
from pcmklog.incidents.diagnosis.undo.effects import Damage, advise_undo
from pcmklog.incidents.failures import footprints
from pcmklog.incidents.failures.footprints import Mount, Need
from pcmklog.incidents.failures.subjects import AFTER_S
from pcmklog.rules.advice.guard import PATH_MISSED
from pcmklog.state.host.activities import read_effects, read_undated_effects
from pcmklog.state.host.changes.change import LOGS_REQUESTS
from pcmklog.state.host.commands.access import denies_access
from pcmklog.state.host.commands.effects import ON_SHARED_FILES, Effect, is_on, is_undone, is_within, list_effects
from pcmklog.state.host.job_effects import JobEffect, list_job_effects, list_last_runs
from pcmklog.state.resources.tables import list_runs
from pcmklog.store import Store

OLDEST_S = 90 * DAY_S
TICK_S = 1e-5
DENIED_USER = re.compile(r"not (?:writ|read)able by (?:user )?([a-z_][\w-]*)$")
PLAIN_PATH = re.compile(r"[\w./-]+")


def list_standing_effects(failure: Failure) -> Iterator[Suspect]:
    """Yield the effect that explains a failure best: an error fits it, or it alone breaks what has worked before."""
    store, worked = failure.store, failure.last_good_monitor
    since = failure.at - DAY_S if worked is None else worked
    has_jobs = failure.is_operation and (failure.has_spoken or worked)
    runs = list_last_runs(store, failure.node, since, failure.at) if has_jobs else ()
    jobs = {found.effect: found for run in runs for found in list_job_effects(store, run)}
    if not failure.name or not (jobs or read_effects(store) or read_undated_effects(store)):
        return
    mounts = [mount for mount in _list_mounts(failure) if mount.resource != failure.name]
    effects = [effect for effect in read_effects(store) if _reaches_node(store, effect, failure.node, mounts)]
    effects += (effect for effect in (*jobs, *_date_history(failure)) if is_on(effect, failure.node))
    effects.sort(key=attrgetter("ts"))
    unexecuted = find_execution_error(failure)
    errors = [*failure.errors, *([unexecuted.text] if unexecuted else ())]
    needs = [*failure.needs, *(Need("error", path) for path in footprints.list_absolute_paths(errors))]
    needs += [*footprints.list_storage_needs(needs, mounts)]
    runtime = [*footprints.list_runtime_needs(failure.resource)] if worked and failure.resource else []
    hits = list_hits((effect for effect in effects if effect not in jobs), needs, errors)
    scheduled = list_hits((effect for effect in effects if effect in jobs), [*needs, *runtime], errors)
    hits += (hit for hit in scheduled if hit.strength > (Strength.TOUCHES if worked else Strength.BREAKS))
    hits = [hit for hit in hits if _fits_value(failure, hit.effect) is not False]
    hits = sorted(
        _select_standing(failure, hits, effects), key=lambda hit: (-hit.strength, hit.effect.activity.is_undated)
    )
    has_reason = bool(failure.reason or unexecuted or (failure.unit and failure.errors))
    if hits and (ties := _find_ties(failure, hits, has_reason=has_reason)):
        effect, need = hits[0].effect, hits[0].need
        claim = EffectStands(
            effect=effect.kind,
            target=effect.target,
            detail="" if effect.kind == "swept" else effect.detail,
            user=failure.name,
            part=need.part,
            need=need.name,
            source=need.source,
            is_requested=_is_request(effect),
            **cite("inferred", effect.activity.proof, None if effect.activity.is_undated else effect.ts, effect.node),
        )
        fix: Iterable[Remedy] = ()
        test: Iterable[Remedy] = ()
        if effect in jobs or effect.kind == "swept":
            fix = [_advise_sparing(failure, hits[0], jobs.get(effect))]
        elif hits[0].strength > Strength.TOUCHES and _stands(store, effect, effects, failure.node, inf):
            fix = _advise_undo(failure, hits, has_reason=has_reason)
            test = [make_remedy("check-effect", failure.finding, {"target": effect.target, "user": failure.name})]
        signs = (PATH_MISSED,) if hits[0].strength is Strength.FITS else ()
        fix = [replace(remedy, signs=signs) for remedy in fix]
        yield Suspect(ties, [claim], commands=[effect.activity], fix=fix, test=[*test])


def _date_history(failure: Failure) -> Iterator[Effect]:
    """Yield the effects of a history without times, as late before the failure as its file allows."""
    effects = read_undated_effects(failure.store)
    for place, (typed, own) in enumerate(groupby(effects, attrgetter("activity")), -len(effects)):
        assumed = typed._replace(ts=min(typed.ts, failure.subject.began) + place * TICK_S)
        yield from (effect._replace(activity=assumed) for effect in own)


def _list_mounts(failure: Failure) -> list[Mount]:
    return footprints.list_mounts(failure.cib) if failure.is_operation and failure.cib else []


def _reaches_node(store: Store, effect: Effect, node: str | None, mounts: Iterable[Mount]) -> bool:
    """Return whether an effect is on a node, or on shared files: those of a file system that its node had mounted."""
    mount = next((one for one in mounts if is_within(effect.target, one.directory)), None)
    if mount is None or effect.kind not in ON_SHARED_FILES:
        return is_on(effect, node)
    runs = (run for run in list_runs(store) if run.resource == mount.resource and is_on(effect, run.node))
    return any((run.since or -inf) <= effect.ts <= (run.until or inf) for run in runs)


def _select_standing(failure: Failure, hits: Iterable[Hit], effects: Sequence[Effect]) -> Iterator[Hit]:
    """Yield the hits whose effect was in force at the failure, and that no good start has cleared."""
    at = (failure.subject.until - AFTER_S if failure.is_operation else failure.at) + SLACK_S
    started = cache(lambda node: max(failure.list_starts(node), default=-inf))
    for hit in hits:
        effect = hit.effect
        is_new = (
            at - OLDEST_S <= effect.ts <= at and max(started(failure.node), started(effect.node or "")) <= effect.ts
        )
        if is_new and _stands(failure.store, effect, effects, failure.node, at):
            yield hit


def _stands(store: Store, effect: Effect, effects: Sequence[Effect], node: str | None, at: float) -> bool:
    first = bisect_left(effects, effect.ts, key=attrgetter("ts"))
    later = effects[first : bisect_right(effects, at, key=attrgetter("ts"))]
    later = [other for other in later if effect.activity.is_undated or not other.activity.is_undated]
    has_booted = any(row.node == node and effect.ts < row.ts <= at for row in store.table("boot"))
    return not is_undone(
        effect, dropwhile(lambda other: other.activity is not effect.activity, later), has_booted=has_booted
    )


def _find_ties(failure: Failure, hits: Sequence[Hit], *, has_reason: bool) -> Ties | None:
    """Return the ties of the best hit; None if it is too weak to stand beside what the failure has said."""
    best, effect = hits[0], hits[0].effect
    if effect.activity.is_undated:  # it may be years old, or an attempt at a repair
        is_possible = best.strength is Strength.FITS or (best.strength is Strength.BREAKS and not has_reason)
        return Ties(needed=True) if is_possible else None
    if _is_request(effect) and best.strength is Strength.FITS:
        return Ties(needed=True, fits=bool(_fits_value(failure, effect)))
    if failure.operation == "monitor":  # it has succeeded until shortly before
        is_in_time = effect.ts >= failure.subject.since
    else:  # what has never run may have any other fault
        is_in_time = bool(failure.list_starts(None)) if failure.is_operation else failure.is_failed_start
    has_rivals = any(hit.strength is best.strength and hit.need != best.need for hit in hits)
    is_alone = best.strength is Strength.BREAKS and is_in_time and not (has_rivals or has_reason)
    if effect.kind == "swept" and (is_alone or best.strength is Strength.FITS):  # which files it took is not known
        worked = failure.last_good_monitor
        return Ties(needed=True, followed=worked is not None and (effect.activity.until or effect.ts) >= worked)
    ties = Ties(needed=True, fits=best.strength is Strength.FITS, only=is_alone and not _is_request(effect))
    may_guess = not has_reason and (not failure.has_spoken if failure.is_operation else failure.is_failed_start)
    is_near = best.strength is Strength.BREAKS or (is_in_time and effect.ts >= failure.at - DAY_S)
    return ties if ties.fits or is_alone or (may_guess and is_near) else None


def _is_request(effect: Effect) -> bool:
    return effect.activity.tool in LOGS_REQUESTS


def _fits_value(failure: Failure, effect: Effect) -> bool | None:
    """Return whether a requested owner and mode can lead to the failure; None if open, True of other effects."""
    if not _is_request(effect) or effect.kind not in ("mode", "owner") or failure.reason == "owner or mode":
        return True
    alike = (other for other in list_effects(effect.activity) if other.target == effect.target)
    return denies_access(alike, {need.name for need in failure.needs if need.part == "account"})


def _advise_undo(failure: Failure, hits: Sequence[Hit], *, has_reason: bool) -> Iterable[Remedy]:
    """Return the inverse of the best effect, for all paths to which its command did the same."""
    store, effect = failure.store, hits[0].effect
    if effect.kind == "written":
        return advise_revert(store, failure.finding, effect, failure.errors, has_reason=has_reason)
    alike = (hit.effect for hit in hits if (hit.effect.activity, hit.effect.kind) == (effect.activity, effect.kind))
    known = footprints.find_account(failure.resource) if failure.resource else ""
    account = next((found[1] for found in map(DENIED_USER.search, failure.errors) if found), known)
    targets = sorted({other.target for other in alike})
    damage = Damage(effect, hits[0].need, failure.name, targets, account, _list_mounts(failure))
    remedy = advise_undo(store, failure.finding, damage)
    if {hit.effect.kind for hit in hits if hit.effect.activity == effect.activity} >= {"mode", "owner"}:
        remedy = replace(
            remedy, step=get_step("undo-access").replace("<below>", " and all below" * effect.is_recursive)
        )
    return [remedy]


def _advise_sparing(failure: Failure, hit: Hit, job: JobEffect | None) -> Remedy:
    """Return how to keep a job or a cleaner from doing it again, and the inverse unless the service is back there."""
    store, effect, finding = failure.store, hit.effect, failure.finding
    path = hit.need.name if effect.kind == "swept" or "*" in effect.target else effect.target
    what = f'the command "{effect.activity.subject}"'
    if job:
        what = f"the job in {job.file}" if job.file else f'the job "{job.job}"'
    remedy = make_remedy("spare-in-job" if job else "spare-in-command", finding, {"target": path, "job": what})
    steps = [remedy.step]
    if effect.detail.startswith("find ") and PLAIN_PATH.fullmatch(path):
        steps.append(get_step("spare-in-find"))
    own = (run for run in list_runs(store) if (run.resource, run.node) == (failure.name, finding.node))
    is_back = any((run.since or -inf) > failure.at for run in own)
    if not is_back and hit.need.part != "runtime" and effect.kind in ("swept", "removed", "mode", "owner"):
        undo = advise_undo(store, finding, Damage(effect, hit.need, failure.name, mounts=_list_mounts(failure)))
        steps.append(undo.step)
        remedy = replace(remedy, values={**undo.values, **remedy.values})
    return replace(remedy, step="\n".join(steps), restores=not is_back)

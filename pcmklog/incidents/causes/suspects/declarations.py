"""Does the failed resource depart from what its agent declares?  Compare its parameters and its timeout."""

import re
from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import unknown_first
from pcmklog.common.windows import ROUNDING_S
from pcmklog.incidents.catalogue import Remedy, make_remedy
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.rulings import POSSIBLE, PROVEN, Suspect
from pcmklog.incidents.causes.questions import WhoSet
from pcmklog.incidents.causes.suspects.changes import blame_changes
from pcmklog.incidents.causes.timeouts import Timeout, advise_timeout, find_timeout
from pcmklog.incidents.claims.base import Support, cite
from pcmklog.incidents.claims.concluded import Concluded, ParameterChanged
from pcmklog.parsers.cib.model import Cib, Operation, Resource
from pcmklog.parsers.cib.resources import UNKNOWN, collect_parameters
from pcmklog.parsers.cib.values import PROMOTED, UNPROMOTED
from pcmklog.parsers.software.declarations import Declaration, Misfit
from pcmklog.rules.checks.parameters import (
    describe_type,
    find_element,
    find_misfits,
    find_own_declaration,
    is_secret,
    quote_setting,
)
from pcmklog.state.config.changes import read_changes
from pcmklog.state.placement.history import find_input
from pcmklog.state.resources.operations import ResourceOperation, select_operations
from pcmklog.state.resources.tables import list_runs

REFUSALS = (2, 6)  # OCF_ERR_ARGS, OCF_ERR_CONFIGURED
REFUSED = compile_lazily(r"(?i)not configured|invalid parameter")
OF_RUNNING = ("monitor", "demote")  # they follow a good start, also where the logs lack it
MIN_VALUE_CHARS = 4  # a shorter value stands in an error by chance
BELOW, FAR_BELOW = 2, 10  # times the timeout is still no more than the advised one


def list_departures(failure: Failure) -> Iterator[Suspect]:
    """Yield the misfits with which the resource has not worked, and a timeout below the advised one."""
    cib, resource = failure.cib, failure.resource
    if cib is None or resource is None or (declaration := find_own_declaration(resource)) is None:
        return
    misfits = [one for one in find_misfits(cib, resource) if _is_untried(failure, one)]
    named = [one for one in misfits if _is_named(failure, declaration, one)]
    for misfit in named or misfits:
        is_cause = bool(named) or _is_proven(failure, resource, misfit)
        yield _suspect_misfit(failure, cib, resource, declaration, misfit, is_cause=is_cause)
    if suspect := _suspect_timeout(failure, resource, declaration):
        yield suspect


def _list_results(failure: Failure) -> list[ResourceOperation]:
    """Return what the lines of the failure say about its operation."""
    events = ", ".join(map(str, failure.result.events)) if failure.result else ""
    return select_operations(failure.store, f"event in ({events})") if events else []


# ---------------------------------------------------------------------- parameters


def _list_change_times(failure: Failure, misfit: Misfit) -> list[float]:
    """Return when the parameter was set or removed, under its name or the right one."""
    resource, names = failure.resource, (misfit.name, misfit.meant)
    ids = set(resource.parameters.ids(misfit.name) if resource else ())
    return [
        change.ts
        for change in read_changes(failure.store)
        if any(one.kind == "parameter" and one.owner == failure.name and one.name in names for one in change.values)
        or not ids.isdisjoint(change.ids)
    ]


def _find_begin(failure: Failure, misfit: Misfit) -> float:
    """Return since when the resource has had a misfit; minus infinity if no change is logged."""
    return max((ts for ts in _list_change_times(failure, misfit) if ts <= failure.at + ROUNDING_S), default=-inf)


def _is_untried(failure: Failure, misfit: Misfit) -> bool:
    """Return whether the resource had a misfit when it failed, and had never started with it."""
    saved = find_input(failure.store, failure.at)
    since, until = (unknown_first(saved.ts), failure.at) if saved else (failure.at, inf)
    if any(since + ROUNDING_S < ts < until for ts in _list_change_times(failure, misfit)):
        return False  # the CIB is not that of the failure
    begin = _find_begin(failure, misfit)
    starts = failure.list_starts(None)
    if not starts and begin == -inf and failure.operation in OF_RUNNING:
        return any(row.interval == 0 and row.task != "demote" for row in _list_results(failure))  # a probe
    return not any(at >= begin and _had_misfit(failure, misfit, at) for at in starts)


def _had_misfit(failure: Failure, misfit: Misfit, at: float) -> bool:
    cib = failure.case.load_cib(at) if find_input(failure.store, at) else None
    return cib is None or (failure.name in cib.resources and misfit in find_misfits(cib, cib.resources[failure.name]))


def _is_named(failure: Failure, declaration: Declaration, misfit: Misfit) -> bool:
    """Return whether an error names the declared parameter, or the default that was used in place of the value."""
    default = declaration.parameters[misfit.meant].default if misfit.meant else ""
    is_telling = len(default) >= MIN_VALUE_CHARS and not default.isalpha()
    return _says_any(failure, [misfit.meant or misfit.name, *([default] if is_telling else [])])


def _says_any(failure: Failure, words: Sequence[str]) -> bool:
    """Return whether an error has one of these words by itself, not in a path or as the name of the resource."""
    texts = [text.replace("OCF_RESKEY_", " ") for text in failure.errors]
    patterns = (rf"(?<![\w/.-]){re.escape(word)}(?![\w/-]|\.\w)" for word in words if word != failure.name)
    return any(re.search(pattern, text) for pattern in patterns for text in texts)


def _is_proven(failure: Failure, resource: Resource, misfit: Misfit) -> bool:
    """Return whether the agent refused its parameters, or it has failed ever since a misspelling.

    Neither counts if an error is about another parameter.
    """
    others = {name: one.value for name, one in resource.parameters.items() if name != misfit.name}
    names = [name for name in others if "_" in name]  # the others are ordinary words too
    if misfit.kind == "misspelt" and _find_begin(failure, misfit) > -inf:
        return not _says_any(failure, names)
    is_refused = any(row.rc in REFUSALS or REFUSED.search(row.status) for row in _list_results(failure))
    values = (one for one in others.values() if len(one) >= MIN_VALUE_CHARS)
    return is_refused and not _says_any(failure, [*names, *values])


def _suspect_misfit(
    failure: Failure, cib: Cib, resource: Resource, declaration: Declaration, misfit: Misfit, *, is_cause: bool
) -> Suspect:
    values = {"resource": resource.id, "name": misfit.meant or misfit.name, "release": declaration.release}
    if misfit.kind == "misspelt":
        values["wrong"] = misfit.name
    elif misfit.kind == "ill-typed":
        values |= {"setting": quote_setting(misfit), "type": describe_type(declaration, misfit.name)}
    element = find_element(cib, resource, misfit)
    claim = Concluded(kind=f"parameter-{misfit.kind}", values=tuple(values.items()), **failure.cite_element(element))
    is_beside_change = misfit.kind == "misspelt" and _is_change_blamed(failure, misfit)
    ids = () if is_beside_change or is_secret(misfit) else collect_parameters(cib, resource).ids(misfit.name)
    return Suspect(
        PROVEN if is_cause or is_beside_change else POSSIBLE,
        [claim],
        fix=[_advise_correction(failure, resource, misfit, values)],
        test=[make_remedy("check-parameter", failure.finding, values)],
        questions=[WhoSet(ids, failure.at, failure.subject.began)] if ids and is_cause else [],
        gives_way=not is_beside_change,
    )


def _is_change_blamed(failure: Failure, misfit: Misfit) -> bool:
    """Return whether the judge takes the change that brought a misspelt name for the cause."""
    claims = (claim for link in blame_changes(failure) for claim in link.claims if claim.role == "cause")
    changed = (claim.value for claim in claims if isinstance(claim, ParameterChanged))
    return any(one.owner == failure.name and one.name in (misfit.name, misfit.meant) for one in changed)


def _advise_correction(failure: Failure, resource: Resource, misfit: Misfit, values: dict[str, str]) -> Remedy:
    if misfit.kind == "misspelt" and not is_secret(misfit) and misfit.value != UNKNOWN:
        values = values | {"value": misfit.value}
    if not resource.is_fence_device:
        return make_remedy(f"parameter-{misfit.kind}", failure.finding, values)
    how = {"missing": "", "misspelt": f", and remove {misfit.name}", "ill-typed": f" to {values.get('type')}"}
    values = values | {"fence device": resource.id, "instead": how[misfit.kind]}
    return make_remedy("correct-device-parameter", failure.finding, values)


# ---------------------------------------------------------------------- timeouts


def _suspect_timeout(failure: Failure, resource: Resource, declaration: Declaration) -> Suspect | None:
    """Return a timeout below the advised one, into which an operation ran without saying why."""
    result = failure.result
    if result is None or not result.timed_out or failure.has_spoken:
        return None
    role = _find_role(failure, resource)
    operation = _select_operation(failure, resource, role)
    given = result.timeout_s or _find_used_timeout(failure, operation)
    advised = declaration.find_timeout(result.task, PROMOTED if operation and operation.role == PROMOTED else role)
    if not given or not advised or given * BELOW > advised:
        return None
    values = {"resource": resource.id, "task": result.task, "given": f"{given:g}", "seconds": f"{advised:g}"}
    is_own = operation is not None and operation.timeout_ms == round(given * 1000)
    support = failure.cite_element(operation.id) if operation and is_own else _cite_result(failure)
    claim = Concluded(
        kind="timeout-below-advised", values=(*values.items(), ("release", declaration.release)), **support
    )
    if operation and _find_present_timeout(failure, operation) >= advised:
        fix = test = make_remedy("raised-timeout", failure.finding)
    else:
        wanted = Timeout(advised, operation.id if operation else "")
        fix = advise_timeout("timeout-below-advised", failure.finding, result.task, wanted)
        test = advise_timeout("try-advised-timeout", failure.finding, result.task, wanted)
    return Suspect(
        PROVEN if given * FAR_BELOW <= advised else POSSIBLE, [claim], fix=[fix], test=[test], gives_way=True
    )


def _cite_result(failure: Failure) -> Support:
    return cite("inferred", next(iter(failure.finding.evidence), None), None, failure.node)


def _find_role(failure: Failure, resource: Resource) -> str:
    """Return the role that the instance had when it failed; empty unless the resource is promotable."""
    if not resource.is_promotable:
        return ""
    runs = (run for run in list_runs(failure.store) if (run.resource, run.node) == (failure.name, failure.node))
    at = failure.at - ROUNDING_S
    is_promoted = any(run.role == PROMOTED and (run.since or -inf) <= at <= (run.until or inf) for run in runs)
    return PROMOTED if is_promoted else UNPROMOTED


def _select_operation(failure: Failure, resource: Resource, role: str) -> Operation | None:
    """Return the configured operation that failed; of several monitors that with its interval, or else its role."""
    task = failure.result.task if failure.result else ""
    own = [one for one in resource.operations if one.name == task and one.enabled]
    if task == "monitor":
        intervals = {round(row.interval * 1000) for row in _list_results(failure) if row.interval is not None}
        of_role = [one for one in own if one.interval_ms and (one.role == PROMOTED) == (role == PROMOTED)]
        own = [one for one in own if one.interval_ms in intervals] if intervals else of_role
    return own[0] if len(own) == 1 else None


def _find_used_timeout(failure: Failure, operation: Operation | None) -> float | None:
    """Return the configured timeout, unless the operation ended too early for it."""
    if operation is None or failure.result is None:
        return None
    seconds = operation.timeout_ms / 1000
    used = None if operation.name == "monitor" else find_timeout(failure.case, failure.result)
    return seconds if used is None or used.seconds == seconds else None


def _find_present_timeout(failure: Failure, operation: Operation) -> float:
    """Return the timeout of an operation in the newest CIB."""
    cib = failure.case.load_cib()
    resource = cib.resources.get(failure.name) if cib else None
    operations = resource.operations if resource else ()
    return next((one.timeout_ms / 1000 for one in operations if one.id == operation.id), 0.0)

"""Why did a second copy run?  A boot or a person started it, or nothing fenced the other side of a partition."""

from collections.abc import Iterator
from functools import partial
from math import inf
from typing import TYPE_CHECKING, Any

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import OPERATION_S, REBOOT_S
from pcmklog.incidents.catalogue import FENCE_DEVICE, Remedy, make_remedy
from pcmklog.incidents.causes.citations import cite_activity, list_stated
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.rulings import POSSIBLE, PROVEN, Suspect
from pcmklog.incidents.causes.questions import Case, WhoSet
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import TookOverUnfenced, conclude
from pcmklog.incidents.claims.observed import observe
from pcmklog.incidents.failures.line_ties import names_any
from pcmklog.model import Line
from pcmklog.parsers.inventory.unit_properties import name_mount
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.host.actions.activities import read_typed_commands
from pcmklog.state.host.boots.unit_states import map_unit_states
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.logged import FOLDER
from pcmklog.state.host.peers.peer_files import read_etc_files
from pcmklog.state.invariants import list_breaches
from pcmklog.state.resources.outside.second_copies import SecondCopy, find_second_copy
from pcmklog.state.resources.outside.units import map_units

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib, Resource

ACTIVE_TWICE = "resource.active_twice"
SWITCHED_OFF = "switched-off"  # the variant of findings that say that fencing is disabled although there is a device
NOT_AT_BOOT = compile_lazily(r"[ ,]noauto\b")
Starter = dict[str, Any]
"""An entry of `starters.toml`."""


def list_starters(failure: Failure) -> Iterator[Suspect]:
    """Yield what started the copy that a probe found; where nothing shows that, what does so for its kind."""
    store, finding = failure.store, failure.finding
    if any(event.kind == ACTIVE_TWICE for event in failure.events) and not any(list_stated(store, finding, "cause")):
        copy = find_second_copy(store, finding.resources, failure.at)
        yield from [_suspect_starter(failure.case, copy, failure.cib)] if copy else ()


def _suspect_starter(case: Case, copy: SecondCopy, cib: Cib | None) -> Suspect:
    store = case.store
    kind, thing = _choose_starter(case, copy, cib.resources.get(copy.resource) if cib else None)
    starter = _load_starters()[kind]
    values = {"resource": copy.resource, "node": copy.node, "thing": thing, "unit": thing}
    outside = partial(conclude, "StartedOutside", cite("inferred", copy.event), resource=copy.resource, host=copy.node)
    for command in read_typed_commands(store, copy.since, copy.ts, {copy.node}):
        text = FOLDER.sub("", command.subject)
        if compile_lazily(starter["command"]).match(text) and names_any(command.subject, [thing, f"{thing}.service"]):
            claims = [cite_activity(command, "trigger", "inferred"), outside(is_by_command=True)]
            return Suspect(PROVEN, claims, [make_remedy("start-through-cluster", copy.resource, values)])
    if copy.boot is None:
        return Suspect(POSSIBLE, [outside(is_by_command=False)], [make_remedy("find-starter", copy.resource, values)])
    history = read_change_history(store)
    earlier = (one for one in history.list_between(-inf, copy.since) if (one.kind, one.target) == ("enabled", thing))
    typed = [one.activity for one in earlier if one.node == copy.node and history.find_end(one).at > copy.ts][-1:]
    proofs = [*_list_boot_settings(case, copy, starter, thing), *(("", one.proof) for one in typed)]
    path = next((path for path, _ in proofs if path), "")
    values["file"] = path or starter.get("file", "")
    at_boot = conclude(
        "StartedAtBoot",
        cite("inferred", proofs[0][1] if proofs else copy.event),
        kind=kind,
        resource=copy.resource,
        host=copy.node,
        thing=thing,
        path=path,
        sentence=starter["cause" if proofs else "candidate"].format_map(values),
    )
    remedy = Remedy(copy.resource, starter["step"], values, restores=False, is_proven=bool(proofs))
    return Suspect(PROVEN if proofs else POSSIBLE, [_cite_boot(case, copy), at_boot], [remedy], commands=typed)


def _load_starters() -> dict[str, Starter]:
    return packaged.table("pcmklog.incidents.causes", "starters.toml")


def _choose_starter(case: Case, copy: SecondCopy, resource: Resource | None) -> tuple[str, str]:
    """Return the kind of a resource, and the folder, address or unit by which the host knows it."""
    if resource and resource.software.provides in _load_starters():
        return resource.software.provides, (resource.provided or resource.id).rstrip("/")
    units, known = map_units(case.store).get(copy.resource, ()), map_unit_states(case.store).get(copy.node, {})
    if unit := next((one for one in units if one in known or len(units) == 1), None):
        return "unit", unit.removesuffix(".service")
    return "other", copy.resource


def _list_boot_settings(case: Case, copy: SecondCopy, starter: Starter, thing: str) -> Iterator[tuple[str, int | Line]]:
    """Yield what shows that the boot brings a thing up, each with its file under /etc if it is in one."""
    files = read_etc_files(case.store, copy.node, lambda path: path.startswith(tuple(starter.get("files", ()))))
    for path, lines in files.items():
        own = (one for one in lines if thing in compile_lazily(starter["word"]).findall(one.text))
        yield from ((path, one.proof) for one in own if not NOT_AT_BOOT.search(one.text))
    state = map_unit_states(case.store).get(copy.node, {}).get(f"{thing}.service")
    if state and state.is_enabled:
        yield "", state.proof
    unit = name_mount(thing) if thing.startswith("/") else f"{thing}.service"
    changes = read_unit_changes(case.store, copy.node, copy.since, copy.ts + OPERATION_S, with_mounts=True)
    booted = min(copy.ts, copy.boot.ended) if copy.boot else copy.ts
    yield from (
        ("", one.proof) for one in changes if one.action == "started" and one.name in (unit, thing) and one.ts <= booted
    )


def _cite_boot(case: Case, copy: SecondCopy) -> AnyClaim:
    commands = read_typed_commands(case.store, copy.since - REBOOT_S, copy.since, {copy.node})
    if reboot := next((one for one in commands if is_command_of_kind(one.subject, "reboots")), None):
        return cite_activity(reboot, "trigger", "inferred")
    support = cite("inferred", copy.boot.event if copy.boot else None, copy.since, copy.node)
    return observe("NodeBooted", support, "trigger")


def list_disabled_fencing(case: Case) -> Iterator[Suspect]:
    """Yield the disabled fencing, where the cluster started what still ran on a lost node."""
    finding = next((one for one in case.findings if one.variant == SWITCHED_OFF), None)
    if finding is None or not any(case.incident.covers(one.ts) for one in list_breaches(case.store, "once-active")):
        return
    proof = next((one for one in finding.evidence if isinstance(one, Line)), finding.evidence[-1])
    claim = TookOverUnfenced(finding=finding, **cite("inferred", proof))
    cib = case.load_cib(finding.at)
    ids = cib.properties.ids("stonith-enabled") if cib else ()
    questions = (WhoSet(ids, finding.at, None),) if ids else ()
    yield Suspect(PROVEN, [claim], [make_remedy("enable-fencing", FENCE_DEVICE)], questions=questions)

"""Find the service that a connection did not reach, in the boot history of the machine that the error names."""

from collections.abc import Iterator
from math import inf

from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.diagnosis.catalogue import make_remedy
from pcmklog.incidents.diagnosis.failure import Failure
from pcmklog.incidents.diagnosis.rulings import PROVEN, Suspect
from pcmklog.incidents.diagnosis.suspects.owners import units
from pcmklog.incidents.failures.subjects import find_stems
from pcmklog.model import Line
from pcmklog.parsers.software.facts import list_port_units
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.state.host.boots.units import UnitChange, read_last_unit_changes, read_unit_changes
from pcmklog.state.host.collected.inventory import read_interfaces
from pcmklog.state.sequences.coverage import find_coverage

RUNNING = ("started", "reloading")


def list_absent_units(failure: Failure) -> Iterator[Suspect]:
    """Yield the unit that the error names, if its machine had booted and had not started it, or not yet.

    That a node's own boot had not come to a unit is a question of order, which `faults.py` answers.
    """
    if not (failure.is_operation and failure.error.is_unanswered and (node := _find_machine(failure))):
        return
    store, at = failure.store, failure.error.at
    boots = [one for one in list_boot_spans(store, node) if one.began <= at]
    if not boots or find_coverage(store).is_logged(node, boots[-1].began + 1, at).is_no:
        return
    boot = boots[-1]
    named = [step for (place, _), step in read_last_unit_changes(store, inf).items() if place == node]
    if len(named := [step for step in named if _is_meant(failure, step)]) != 1:
        return
    steps = read_unit_changes(store, node, boot.began, max(at, boot.ended))
    own = [step for step in steps if step.name == named[0].name]
    late = next((step for step in own if step.action in RUNNING), None)
    if late and late.ts > at and node != failure.node:
        yield _suspect_unit(failure, "unit-not-up-yet", late, late.proof)
    elif steps and not own and boot.is_exact:  # systemd logs the units of that boot, and has finished it
        yield _suspect_unit(failure, "unit-not-started-at-boot", named[0], boot.proof)


def _find_machine(failure: Failure) -> str | None:
    """Return the node that an error tried to reach; None for a machine outside the bundle, or if it names none."""
    if any(map(units.LOCAL.search, failure.error.messages)):
        return failure.node
    named = {*failure.error.list_values("host", "address")}
    named |= {name.partition(".")[0] for name in failure.error.list_values("host")}
    for row in failure.store.table("node") if named else ():
        if row.name in named or any(one.address in named for one in read_interfaces(failure.store, row.name)[1]):
            return str(row.name)
    return None


def _is_meant(failure: Failure, step: UnitChange) -> bool:
    """Return whether an error has the name or the usual port of a unit that neither is a resource nor the system's."""
    if not units.is_foreign(failure.store, step, failure.subject) or not step.unit:
        return False
    servers = " ".join(unit for port in failure.error.list_values("port") for unit in list_port_units(port))
    words = {stem for text in (*failure.error.messages, servers) for stem in find_stems(text)}
    return step.unit.endswith(".service") and units.is_named(step, words - failure.subject.programs)


def _suspect_unit(failure: Failure, entry: str, step: UnitChange, proof: Line) -> Suspect:
    values = {"unit": step.unit, "place": step.node, "resource": failure.name}
    claim = Concluded(kind=entry, values=tuple(values.items()), **cite("inferred", proof, None, step.node))
    return Suspect(PROVEN, [claim], fix=[make_remedy(entry, failure.finding, values)], gives_way=True)

"""List the units and storage layers that the causes of an incident name."""

from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.common import packaged
from pcmklog.incidents.catalogue import get_entry
from pcmklog.incidents.claims.base import Claim
from pcmklog.incidents.claims.concluded import Concluded, UnitStartedLate
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.state.host.boots.sequence_steps import TASKS
from pcmklog.state.sequences.record import SequenceRecord


class NeededUnit(NamedTuple):
    """A unit that a resource turned out to need, with the claim that says so.

    For storage, `layer` is a key of `layers.toml` and takes the place of the unit.  With `is_holder`, the dependency is
    reversed: the unit uses the resource, so the unit has to stop first.
    """

    unit: str
    resource: str
    claim: Claim
    layer: str = ""
    is_holder: bool = False

    @property
    def logged_name(self) -> str:
        """The name or description under which the steps of the unit are found."""
        return getattr(self.claim, "logged_as", "") or self.unit

    @property
    def was_never_started(self) -> bool:
        """Whether the boot left the unit out, so that the time of the claim is not that of a start."""
        return isinstance(self.claim, UnitStartedLate) and self.claim.how in ("dropped", "not started")

    def name_step(self, sequence: SequenceRecord) -> str:
        """Return its step in a sequence."""
        if not self.layer:
            return name_step(sequence, self.unit)
        layer = packaged.table("pcmklog.state.storage", "layers.toml")["layer"][self.layer]
        return str(layer.get(sequence.kind, self.layer))


def list_needs(incident: IncidentReport) -> Iterator[NeededUnit]:
    """Yield the units and storage layers that the causes of an incident name."""
    for claim in (*incident.cause, *incident.nearby):
        if unit := getattr(claim, "unit", ""):
            yield NeededUnit(unit, getattr(claim, "resource", ""), claim)
        elif isinstance(claim, Concluded) and (order := get_entry(claim.kind).order):
            values = dict(claim.values)
            name, layer = values.get("name", ""), values.get("layer", "")
            yield NeededUnit(name, values["resource"], claim, layer, is_holder=order == "within")


def name_step(sequence: SequenceRecord, subject: str) -> str:
    """Return the step in which a sequence starts or stops a unit or a resource."""
    return f"{TASKS[sequence.kind]} of {subject}"

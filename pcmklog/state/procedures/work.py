"""The planned work of a bundle, with what was done wrong, and the outages that belong to it."""

from pcmklog.database.once import once_per_bundle
from pcmklog.state.procedures.deviations import find_missteps
from pcmklog.state.procedures.deviations.inspection import Inspection
from pcmklog.state.procedures.model import Work
from pcmklog.state.procedures.recognition import recognise_work
from pcmklog.state.procedures.witnesses.cib import list_cib_steps
from pcmklog.state.procedures.witnesses.commands import add_command
from pcmklog.state.procedures.witnesses.corosync import list_corosync_steps
from pcmklog.state.procedures.witnesses.links import list_link_steps
from pcmklog.state.procedures.witnesses.nodes import list_node_steps
from pcmklog.state.procedures.witnesses.services import list_service_steps
from pcmklog.store import Store

MAX_WORK, MAX_STEPS = 50, 1000  # the latest are examined


@once_per_bundle
def list_work(store: Store) -> list[Work]:
    """Return the pieces of work in order of time."""
    steps = list_node_steps(store)
    steps += [*list_cib_steps(store, steps), *list_corosync_steps(store, steps)]
    steps += [*list_service_steps(store, steps), *list_link_steps(store)]
    latest = sorted(steps, key=lambda step: step.ts)[-MAX_STEPS:]
    found = recognise_work(add_command(store, step) for step in latest)[-MAX_WORK:]
    return [work._replace(missteps=tuple(find_missteps(Inspection(store, work, found)))) for work in found]

"""What the witnesses ask about the past of the CIB."""

from math import inf
from typing import TYPE_CHECKING

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.state.config.updates import list_updates
from pcmklog.state.config.updates.logged import CibUpdate
from pcmklog.state.membership.members import map_member_names
from pcmklog.state.placement.history import list_inputs, load_cib
from pcmklog.state.procedures.model import WorkStep
from pcmklog.state.procedures.witnesses.nodes import date_first_start
from pcmklog.state.resources.tables import NO_SERVICES, index_services, list_runs
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib

FIRST_CONFIGURATION_S = 600.0  # after a cluster's first start, in which a new CIB is part of its setup


def load_cib_before(store: Store, at: float) -> Cib | None:
    """Return the CIB that was in force just before a time; the scheduler's inputs have only whole seconds."""
    earlier = (saved for saved in reversed(list_inputs(store)) if saved.is_exact and (saved.ts or inf) <= at - 1)
    return load_cib(store, saved.source) if (saved := next(earlier, None)) else None


def map_updates(store: Store) -> dict[tuple[float, str], CibUpdate]:
    """Return the updates by the time and version that their changes have."""
    return {(update.ts, update.version): update for update in list_updates(store)}


def name_node(store: Store, key: str, at: float) -> str:
    """Return the name of a node whose id a change has."""
    if not key.isdecimal():
        return key
    known = map_member_names(store).get(key, "")
    cib = None if known else load_cib_before(store, at)
    return known or next((node.name for node in (cib.nodes.values() if cib else ()) if node.id == key), key)


def is_first_configuration(store: Store, step: WorkStep) -> bool:
    """Return whether resources were created in a cluster that had just started, and had not run a service yet."""
    if step.kind not in ("created", "replaced") or step.ts - date_first_start(store) > FIRST_CONFIGURATION_S:
        return False
    services = {name for name, service in index_services(store).items() if service.form not in NO_SERVICES}
    return not any(run.resource in services and run.first_seen < step.ts - SAME_MOMENT_S for run in list_runs(store))

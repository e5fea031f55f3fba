"""What would follow from the changes that an advised command makes in the configuration."""

from math import inf

from pcmklog.common import packaged
from pcmklog.rules.advice.edits import MAY_UNFENCE, UNFENCING_UNKNOWN, Edit, Forecast
from pcmklog.state.nodes.run_index import has_pacemaker_started
from pcmklog.state.placement.history import find_input
from pcmklog.state.resources.held_stops import HeldStop, find_failed_stop
from pcmklog.state.unfencing import judge_unfencing
from pcmklog.store import Store

ENABLE_FENCING = Edit("set-property", ("stonith-enabled", "true"))


def forecast_edits(store: Store, edits: tuple[Edit, ...]) -> Forecast:
    """Return what the edits of a step would do to the newest configuration of a bundle."""
    if edits[-1].is_of_fence_device and find_input(store) is None:
        unfencing = judge_unfencing(store)
        if unfencing.is_no:
            return Forecast()
        return Forecast(additions=(MAY_UNFENCE if unfencing.is_yes else UNFENCING_UNKNOWN,))
    if edits[-1] == ENABLE_FENCING and (stop := find_stop_beyond_cib(store)):
        words = packaged.table("pcmklog.rules.advice", "trial.toml")["fences-by-logs"]
        return Forecast(words.format(node=stop.node or "a node", resource=stop.resource))
    if not store.has("setting"):
        return Forecast()
    from pcmklog.rules.advice.trial import load_model  # noqa: PLC0415 - logs alone do not need the checks

    return load_model(store).forecast(edits)


def find_stop_beyond_cib(store: Store) -> HeldStop | None:
    """Return an open failed stop that the newest CIB cannot show, because it has no status or is older."""
    newest = find_input(store)
    shown_until = (newest.ts or inf) if newest and newest.has_status else -inf
    stop = find_failed_stop(store, None, shown_until)
    return stop if stop and not has_pacemaker_started(store, stop.node, stop.ts) else None

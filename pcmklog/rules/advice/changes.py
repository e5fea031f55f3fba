"""What would follow from the changes that an advised command makes in the configuration."""

from __future__ import annotations

from pcmklog.rules.advice.edits import MAY_UNFENCE, Edit, Forecast
from pcmklog.state.placement.history import find_input
from pcmklog.store import Store


def forecast_edits(store: Store, edits: tuple[Edit, ...]) -> Forecast:
    """Return what the edits of a step would do to the newest configuration of a bundle."""
    if edits[-1].is_of_fence_device and find_input(store) is None:
        return Forecast(additions=(MAY_UNFENCE,))
    if not store.has("setting"):
        return Forecast()
    from pcmklog.rules.advice.trial import load_model  # noqa: PLC0415 - logs alone do not need the checks

    return load_model(store).forecast(edits)

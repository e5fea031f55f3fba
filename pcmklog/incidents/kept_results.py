"""Keep what is computed from the findings of a cached bundle, so that later commands do not compute it again."""

from collections.abc import Callable, Mapping, Sequence
from typing import TYPE_CHECKING

from pcmklog.database.internal_errors import list_failed_parts
from pcmklog.database.results import pickle_value, unpickle_value
from pcmklog.incidents.findings.saved import FINDINGS, INCIDENTS
from pcmklog.model import Finding
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.incidents.incident import Incident


def is_cached_analysis(store: Store, findings: Sequence[Finding], incidents: Sequence[Incident]) -> bool:
    """Return whether these are the findings and incidents in the cache, before any baseline or time range."""
    results = store.results
    return FINDINGS in results and findings is results[FINDINGS] and incidents is results[INCIDENTS]


def load_or_compute[Value](
    store: Store, name: str, compute: Callable[[], Value], shared: Mapping[str, object] | None = None
) -> Value:
    """Return the result that the store has under a name, or else compute it and keep a copy.

    The name must identify all that the result depends on, apart from the bundle and the options of the cache's key.
    The objects in `shared` are not copied, so they keep their identity.  An incomplete analysis keeps nothing.
    """
    shared = shared or {}
    if name in store.results and not list_failed_parts(store):
        kept: Value = unpickle_value(store.results[name], shared)
        return kept
    value = compute()
    if FINDINGS in store.results and not list_failed_parts(store):
        names = {id(one): key for key, one in shared.items()}
        if pickled := pickle_value(value, names):
            store.results[name] = pickled
    return value

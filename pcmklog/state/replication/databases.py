"""The promotable resources of a cluster that have one primary."""

from collections.abc import Iterable, Mapping
from contextlib import suppress
from typing import TYPE_CHECKING

from pcmklog.state.placement.history import load_latest_cib
from pcmklog.store import Store, once

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Resource


@once
def index_databases(store: Store) -> Mapping[str, Resource]:
    """Return them by name, as the newest CIB has them."""
    cib = load_latest_cib(store)
    resources = cib.resources.values() if cib else ()
    promotable = (one for one in resources if one.kind == "primitive" and one.is_promotable)
    return {one.id: one for one in promotable if one.meta.number("promoted-max", 1) == 1}


def find_port(database: Resource) -> str:
    """Return the TCP port on which its primary replicates; empty if that is not known."""
    values = {name: one.value for name, one in database.parameters.items()}
    forms: Iterable[str] = database.software.replication.get("ports", ())
    for form in forms:
        with suppress(KeyError):
            return form.format_map(values)
    return ""

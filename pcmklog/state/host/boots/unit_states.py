"""Which units a node starts at boot, according to the lists in the bundle.

Source: the plugins systemd, services and pacemaker of sos; bin/supportconfig of supportutils.
"""

from collections.abc import Mapping

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.rows import sort_rows
from pcmklog.model import Line
from pcmklog.parsers.inventory.units import UnitState, parse_unit_states
from pcmklog.store import Store, once

LISTS = compile_lazily(r"(?:list-unit-files|chkconfig|pcs[_ -]?status|systemctl[^/!]*status)[^/!]*$")
WANTED = compile_lazily(r"(?:^|[/!])etc/systemd/system/[^/!]+\.(?:wants|requires)/([^/!]+)$")
MAX_LINES = 20_000  # of one output


@once
def map_unit_states(store: Store) -> Mapping[str | None, Mapping[str, UnitState]]:
    """Return the states by node and unit; nothing is known of a unit that is not among them."""
    states: dict[str | None, dict[str, UnitState]] = {}
    for source in sort_rows({*store.find_sources(WANTED), *store.find_sources(LISTS)}, "id"):
        if link := WANTED.search(source.path):
            found = [UnitState(link[1], is_enabled=True, proof=Line(source.id, 1))]
        else:
            lines = enumerate(store.raw_lines(source.id, 1, MAX_LINES), 1)
            found = [*parse_unit_states((Line(source.id, number), text) for number, text in lines)]
        for state in found:
            states.setdefault(source.node, {}).setdefault(state.unit, state)
    return states

"""Which units a node starts at boot, according to the lists in the bundle, and which package enabled them.

Source: the plugins systemd, services and pacemaker of sos; bin/supportconfig of supportutils.
"""

from collections.abc import Iterator, Mapping

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.rows import sort_rows
from pcmklog.model import Line
from pcmklog.parsers.inventory.unit_properties import UnitState, parse_unit_states
from pcmklog.state.host.collected.outputs import number_lines
from pcmklog.store import Store, once

LISTS = compile_lazily(r"(?:list-unit-files|chkconfig|pcs[_ -]?status|systemctl[^/!]*status)[^/!]*$")
WANTED = compile_lazily(r"(?:^|[/!])etc/systemd/system/[^/!]+\.(?:wants|requires)/([^/!]+)$")
MAX_LINES = 20_000  # of one output

TERMINAL_LOG = compile_lazily(r"(?:^|[/!])apt/term\.log$")
LINK = compile_lazily(
    r"(?P<verb>Created symlink|Removed) ['\"]?/etc/systemd/system/[^/]+\.wants/(?P<unit>[^\s'\"]+\.service)"
)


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


def list_enabling_lines(store: Store, unit: str) -> Iterator[tuple[str, Line]]:
    """Yield each node on which the last package script that touched a unit enabled it, with that line."""
    for source in store.find_sources(TERMINAL_LOG):
        links = ((proof, LINK.match(text)) for proof, text in number_lines(store, source))
        own = [(proof, link["verb"]) for proof, link in links if link and link["unit"] == unit]
        if source.node and own and own[-1][1] != "Removed":
            yield source.node, own[-1][0]

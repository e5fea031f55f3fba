"""Find the installation of a package that enabled a unit.  apt keeps the output of systemctl in `term.log`."""

from collections.abc import Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line
from pcmklog.state.host.collected.outputs import number_lines
from pcmklog.store import Store

TERMINAL_LOG = compile_lazily(r"(?:^|[/!])apt/term\.log$")
LINK = compile_lazily(
    r"(?P<verb>Created symlink|Removed) ['\"]?/etc/systemd/system/[^/]+\.wants/(?P<unit>[^\s'\"]+\.service)"
)


def list_enabling_lines(store: Store, unit: str) -> Iterator[tuple[str, Line]]:
    """Yield each node on which the last package script that touched a unit enabled it, with that line."""
    for source in store.find_sources(TERMINAL_LOG):
        links = ((proof, LINK.match(text)) for proof, text in number_lines(store, source))
        own = [(proof, link["verb"]) for proof, link in links if link and link["unit"] == unit]
        if source.node and own and own[-1][1] != "Removed":
            yield source.node, own[-1][0]

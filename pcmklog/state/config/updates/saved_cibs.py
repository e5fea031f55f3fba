"""The configurations that a bundle has as a whole: inputs of the scheduler, cib.xml and its older generations."""

from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line
from pcmklog.parsers.cib import tree
from pcmklog.parsers.pasted.cib import CibText
from pcmklog.state.config.updates.edit import Element, format_step
from pcmklog.store import Query, Store

ALL_LINES = 1 << 40  # lines
VERSIONS = Query(
    requires="setting:cib.xml | setting:scheduler input",
    sql="""
select source, coalesce(try_cast(any_value(value) filter (path = 'cib.admin_epoch') as bigint), 0) as admin,
  try_cast(any_value(value) filter (path = 'cib.epoch') as bigint) as epoch
from setting where file in ('cib.xml', 'scheduler input') and path in ('cib.admin_epoch', 'cib.epoch')
  and source in (select source from chunk)
group by source having epoch is not null order by source
""",
)
EPOCH = compile_lazily(r' ((?:admin_)?epoch)="(\d{1,18})"')
Elements = dict[str, Element]
Version = tuple[int, int]
"""admin_epoch and epoch."""


class SavedConfiguration(NamedTuple):
    """The elements of a configuration and their lines, both by the paths of the elements."""

    elements: Elements
    lines: dict[str, Line]


def map_saved_versions(store: Store) -> dict[Version, int]:
    """Return a source for each version of the configuration that the bundle has."""
    sources = {(row.admin, row.epoch): row.source for row in store.rows(VERSIONS)}
    for row in store.sources:
        if row.format == "older CIB" and row.same_as is None:
            numbers = dict(EPOCH.findall(" ".join(store.raw_lines(row.id, 1, 2))))
            if "epoch" in numbers:
                sources.setdefault((int(numbers.get("admin_epoch", 0)), int(numbers["epoch"])), row.id)
    return sources


def read_configuration(store: Store, source: int) -> Elements:
    """Return the elements of a CIB's configuration by their paths; none if it is damaged."""
    return read_saved_configuration(store, source).elements


def read_saved_configuration(store: Store, source: int) -> SavedConfiguration:
    """Return the elements of a CIB's configuration together with their lines."""
    text = "\n".join(store.raw_lines(source, 1, ALL_LINES)).lstrip("\0")
    root, errors = tree.read_elements(CibText(text.encode("utf-8", "replace")))
    sections = [] if errors else root.find_all("configuration")
    above = f"{format_step(root.tag, root.attributes)}/configuration"
    found = {path: element for one in sections for path, element in _walk(one, above)}
    return SavedConfiguration(
        {path: (element.tag, element.attributes) for path, element in found.items()},
        {path: Line(source, element.line) for path, element in found.items()},
    )


def _walk(parent: tree.Element, path: str) -> Iterator[tuple[str, tree.Element]]:
    for child in parent.children:
        own = path + format_step(child.tag, child.attributes)
        yield own, child
        yield from _walk(child, own)

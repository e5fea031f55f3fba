"""Find where the messages of a log come from: source file, function and releases of each recognised line."""

from collections.abc import Iterable, Iterator, Mapping
from itertools import islice

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.catalog import Catalog, Template
from pcmklog.ingest.time.raw_lines import RawLine
from pcmklog.store import Store

FUNCTION = compile_lazily(
    r"\((\w+)(?:[:@][^)]*)?\)\s*(?:\w+:\s*)?$|\b(?:debug|info|notice|warning|error|crit): (\w+):\s*$"
)
"""Pacemaker logs the function before the message, in both of its formats."""
BATCH_LINES = 2000
TEMPLATES = """
select path, wanted.line, template, text
from (select unnest(?::varchar[]) as path, unnest(?::bigint[]) as line) wanted
join source s using (path) join raw_event r on r.source = s.id and r.line = wanted.line - s.first_line + 1
where template >= 0
"""
FileLine = tuple[str, int]
"""A file and the number of a line."""


def find_origins(
    store: Store, catalog: Catalog, lines: Mapping[FileLine, str], *, functions: bool = False
) -> dict[FileLine, str]:
    """Return the origin of each of these lines that is recognised.

    With `functions` also that of lines that name none.
    """
    templates = {template.id: template for template in catalog.templates}
    rows = store.rows(TEMPLATES, [path for path, _ in lines], [line for _, line in lines])
    found = {}
    for row in rows:
        if template := templates.get(row.template):  # those of users have no source that is known
            named = find_function(lines[row.path, row.line], row.text, template if functions else None)
            found[row.path, row.line] = describe_origin(template, named)
    return found


def add_origins(store: Store, catalog: Catalog, lines: Iterable[RawLine]) -> Iterator[RawLine]:
    """Yield the same lines with their origins."""
    rest = iter(lines)
    while some := list(islice(rest, BATCH_LINES)):
        known = find_origins(store, catalog, {(line.file, line.line): line.text for line in some}, functions=True)
        yield from (line._replace(origin=known.get((line.file, line.line), "")) for line in some)


def find_function(line: str, message: str, template: Template | None) -> str:
    """Return the function that a line names before its message, or else that of the template."""
    found = FUNCTION.search(line[: max(line.find(message), 0)])
    named = next(filter(None, found.groups()), "") if found else ""
    return named or (template.function if template else "")


def describe_origin(template: Template, called: str) -> str:
    """Name file, function and releases: `pacemaker lib/ais/plugin.c, spawn_child(), releases 1.0.0-1.0.13`."""
    called = f"{called}()" if called.isidentifier() else called
    parts = [template.origin, called, template.versions and f"releases {template.versions}"]
    return ", ".join(filter(None, parts))

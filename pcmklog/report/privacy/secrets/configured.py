"""Collect the secrets of a bundle's configuration: its CIBs, their changes, and the environment of the daemons."""

import html
import re
from collections import defaultdict
from collections.abc import Container, Iterable, Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.config import pacemaker_env
from pcmklog.parsers.secret_names import Rating, is_secret_setting, rate_name
from pcmklog.report.privacy.secrets.environment import find_loose_secrets, split_line
from pcmklog.report.privacy.secrets.known_values import ValueInContext
from pcmklog.report.privacy.secrets.parameters import list_parameters
from pcmklog.state.config.pair_names import map_pair_names
from pcmklog.state.config.secret_values import find_secrets, find_variable_secrets, looks_generated
from pcmklog.state.config.updates import list_updates
from pcmklog.state.config.values import name_element
from pcmklog.state.host.peers.plain_values import Span
from pcmklog.store import Store, once

CIBS = """
select s.id, coalesce(min(t.line) filter (t.path = 'node_state[0].id'), s.lines) as last
from source s left join setting t on s.id = t.source and t.path = 'node_state[0].id'
where s.format in ('cib.xml', 'older CIB') or s.id in (select source from setting where path = 'primitive[0].id')
group by s.id, s.lines
"""
"""Each with the line at which its configuration has ended."""
CONTEXT = compile_lazily(r"\S{1,20}\s{0,3}\Z")
CONTEXT_CHARS = 23


def collect_configured_secrets(store: Store, names: Container[str]) -> set[str]:
    """Return the secrets of the configuration; `names` are the hosts and resources, in lower case.

    A secret that could also be an ordinary word is returned only together with the text that precedes it.
    """
    found = collect_parameter_secrets({*_read_cibs(store), *_read_changes(store)}, names)
    return found.union(_read_environment(store, names))


def collect_parameter_secrets(parameters: Iterable[tuple[str, str]], names: Container[str]) -> set[str]:
    """The same for parameters that are given by name and value."""
    return {form for name, value in parameters for form in _list_forms(name, value, find_secrets(name, value), names)}


def is_secret_path(store: Store, path: str) -> bool:
    """Return whether the values of a setting of this bundle are hidden entirely."""
    return is_secret_setting(path) or path in _list_secret_variables(store)


@once
def _list_secret_variables(store: Store) -> frozenset[str]:
    rows = (row for row in store.settings(pacemaker_env.FILE) if row.value)
    return frozenset(row.path for row in rows if find_variable_secrets(row.path, row.value) == ((0, len(row.value)),))


def _list_forms(
    name: str, value: str, spans: Iterable[Span], names: Container[str], operator: str = "="
) -> Iterator[str]:
    """Yield the forms in which other texts may repeat the secrets of a parameter."""
    for begin, end in spans:
        secret = value[begin:end]
        if begin == 0:
            contexts = [f"{name}{operator}{quote}" for quote in ("", '"', "'")] + [f"name={name}, value="]
        else:
            contexts = CONTEXT.findall(value, max(begin - CONTEXT_CHARS, 0), begin)
        is_timeout = name == "token" and secret.isdecimal()  # Corosync's setting has the same name
        if not is_timeout:
            yield from (ValueInContext(context, secret) for context in contexts)
        if rate_name(name) is Rating.SECRET:
            yield secret
        for part in {secret, *re.split(r"[\s:=,;]", secret)}:
            if looks_generated(part) and part.lower() not in names:
                yield part
        if begin > 0 and secret.lower() not in names:
            yield secret


def _read_cibs(store: Store) -> Iterator[tuple[str, str]]:
    lines = {
        line
        for cib in store.rows(CIBS)
        for line in store.raw_lines(cib.id, 1, cib.last)
        if "value=" in line or "options=" in line or "description=" in line
    }
    for line in lines:
        for parameter in list_parameters(line):
            yield parameter.name, html.unescape(line[slice(*parameter.span)])


def _read_changes(store: Store) -> Iterator[tuple[str, str]]:
    """Yield the old and the new values; a change that has only an id is read under each name of that id."""
    values: dict[str, set[str]] = defaultdict(set)
    names: dict[str, set[str]] = defaultdict(set)
    # A query of DuckDB's catalogue would also touch the cache's database, which another thread may be failing to write.
    is_analysed = "node" in store.relations  # the changes are only known once the nodes and their times are
    for update in list_updates(store) if is_analysed else ():
        for edit in (inner for outer in update.edits for inner in (outer, *outer.inside)):
            if edit.tag in ("nvpair", "recipient"):
                values[edit.id].update(filter(None, (edit.values.get("value"), (edit.old or {}).get("value"))))
                names[edit.id].add(name_element(edit) if edit.tag == "nvpair" else edit.tag)
    for element_id, own_values in values.items():
        known = map_pair_names(store).get(element_id) or names[element_id]
        yield from ((name, value) for name in known for value in own_values)


def _read_environment(store: Store, names: Container[str]) -> Iterator[str]:
    sources = (source for source in store.sources if source.format == pacemaker_env.FILE)
    for line in {line for source in sources for line in store.raw_lines(source.id, 1, source.lines)}:
        variables, rest = split_line(line)
        yield from find_loose_secrets(rest)
        for name, operator, value in variables:
            yield from _list_forms(name, value, find_variable_secrets(name, value), names, operator)

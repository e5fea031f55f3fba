"""Find changes of the configuration by comparing the inputs of the scheduler, each of which holds a whole CIB.

They tell of changes that no log has: the CIB's daemon logs its differences at level info only.
"""

from collections.abc import Callable, Iterator, Sequence
from functools import lru_cache, partial
from itertools import pairwise

from pcmklog.state.config.updates.edit import Edit
from pcmklog.state.config.updates.logged import CibUpdate
from pcmklog.state.config.updates.saved_cibs import SavedConfiguration, read_saved_configuration
from pcmklog.store import Query, Store

# The first run with each configuration, by the clock of the cluster.
INPUTS = Query(
    requires="setting:scheduler input",
    sql="""
with input as (
  select i.source, any_value(i.node) as node,
    any_value(i.value) filter (i.path = 'cib.admin_epoch') as admin,
    any_value(i.value) filter (i.path = 'cib.epoch') as epoch,
    try_cast(any_value(i.value) filter (i.path = 'execution_date') as double) as ran,
    any_value(i.value) filter (i.path = 'cib.update-origin') as origin,
    any_value(i.value) filter (i.path = 'cib.update-client') as client,
    any_value(i.value) filter (i.path = 'cib.update-user') as "user"
  from setting i where i.file = 'scheduler input' group by i.source
)
select i.admin || '.' || i.epoch as version, min(i.ran - coalesce(c.offset_s, 0)) as ts,
  min(i.source) filter (i.source in (select source from chunk)) as source, arg_min(i.node, (i.ran, i.source)) as node,
  any_value(i.origin) as origin, any_value(i.client) as client, any_value(i."user") as "user"
from input i left join clock c on c.node = i.node
where i.ran is not null and i.epoch is not null
group by i.admin, i.epoch having source is not null order by ts, try_cast(i.epoch as bigint)
""",
)


def compare_inputs(
    store: Store, is_known: Callable[[float, float], bool] = lambda *_: False
) -> Iterator[tuple[float, CibUpdate]]:
    """Yield each change with the time of the input before it: it was made between the two.

    Two inputs are not parsed if `is_known` says that the change between their times is known from elsewhere.
    """
    parse = lru_cache(2)(partial(read_saved_configuration, store))
    for old, new in pairwise(store.rows(INPUTS)):
        if is_known(old.ts, new.ts):
            continue
        before, now = parse(old.source), parse(new.source)
        edits = [*_list_edits(before, now)] if before.elements and now.elements else []
        if edits:
            yield old.ts, CibUpdate(
                f"{new.version}.0", new.ts, new.node, new.source, 1, edits,
                new.origin or "", new.client or "", new.user or "", is_logged=False, origin_line=1,
            )  # fmt: skip


def _list_edits(earlier: SavedConfiguration, later: SavedConfiguration) -> Iterator[Edit]:
    before, now = earlier.elements, later.elements
    for path, inside in _group_subtrees([path for path in before if path not in now]):
        yield _make_edit("removed", earlier, path, inside)
    for path, inside in _group_subtrees([path for path in now if path not in before]):
        yield _make_edit("added", later, path, inside)
    for path in (path for path in now if path in before):
        changed = {name: value for name, value in now[path][1].items() if before[path][1].get(name) != value}
        if changed:
            kept = {"name": now[path][1]["name"]} if "name" in now[path][1] else {}
            proof, old_proof = later.lines[path], earlier.lines[path]
            yield Edit("set", path, kept | changed, old=before[path][1], proof=proof, old_proof=old_proof)


def _make_edit(how: str, saved: SavedConfiguration, path: str, inside: Sequence[str] = ()) -> Edit:
    """Return the addition or removal of an element of the configuration that has it."""
    children = [_make_edit(how, saved, child) for child in inside]
    return Edit(how, path, saved.elements[path][1], children, proof=saved.lines[path])


def _group_subtrees(paths: Sequence[str]) -> list[tuple[str, list[str]]]:
    """Elements that stand in none of the others, each with those in it, which come right behind it."""
    found: list[tuple[str, list[str]]] = []
    for path in paths:
        if found and path.startswith(f"{found[-1][0]}/"):
            found[-1][1].append(path)
        else:
            found.append((path, []))
    return found

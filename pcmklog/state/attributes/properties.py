"""Find when a cluster property was set or deleted: by the updates of the CIB, and the transitions that they aborted."""

from collections.abc import Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.once import once_per_arguments
from pcmklog.model import Line
from pcmklog.parsers.cib.values import list_property_names
from pcmklog.state.config.updates import list_updates
from pcmklog.state.config.updates.edit import Edit
from pcmklog.store import Query, Store, once

SET = "cluster_property_set"
USUAL_SET = "cib-bootstrap-options"
ABORTS = Query(
    requires="transition.aborted",
    sql=r"""
select id, ts, text from event
where kind = 'transition.aborted' and not contains(text, 'ransient attribute') and (
  regexp_matches(text, 'aborted by (\S+ doing \w+|\S+,) [\w-]+=|deletion of (nvpair|cluster_property_set)\[')
)
order by ts nulls first, id
""",
)
ASSIGNED = compile_lazily(r"aborted by (?P<id>[^\s,]+)(?: doing \w+|,) (?P<name>[\w-]+)=(?P<value>[^\s:]*)")
DELETED = compile_lazily(r"deletion of (?P<tag>\w+)\[@id='(?P<id>[^']*)'\]")
VERSION = compile_lazily(r"\bcib=(\d+)\.(\d+)\.")


class PropertyChange(NamedTuple):
    """From `ts` on a property has `value`; None is its default.  `version` is admin_epoch and epoch of the CIB."""

    ts: float
    value: str | None
    proof: int | Line
    version: tuple[int, ...] = ()


class _Step(NamedTuple):
    """What was done to an nvpair or to a whole set; `name` and `parent` are empty where the line lacks them."""

    change: PropertyChange
    tag: str
    id: str
    name: str = ""
    parent: str = ""


@once_per_arguments
def list_changes(store: Store, name: str) -> list[PropertyChange]:
    """Return the changes of a property under its present and former name, once for each line that shows them."""
    return _follow_property(store, list_property_names(name))


@once
def list_changed_names(store: Store) -> list[str]:
    """Return the properties that were changed.  An abort does not say whose option it names; only its id shows that."""
    pairs = (one for one in _list_steps(store) if one.tag == "nvpair" and (one.parent or one.id.startswith(USUAL_SET)))
    return sorted({one.name or one.id.removeprefix(f"{one.parent or USUAL_SET}-") for one in pairs})


def _follow_property(store: Store, names: Sequence[str]) -> list[PropertyChange]:
    """Return the changes of one property in order of time; of its `names` the first that is set counts."""
    steps = _list_steps(store)
    known = {step.id: step.name for step in steps if step.name}
    pairs: dict[str, _Step] = {}
    found = []
    for step in steps:
        if step.tag == SET:
            kept = {key: pair for key, pair in pairs.items() if (pair.parent or USUAL_SET) != step.id}
            if len(kept) == len(pairs):
                continue
            pairs = kept
        else:
            # Tools end the id with the name.
            name = known.get(step.id) or next((name for name in names if step.id.endswith(f"-{name}")), "")
            if name not in names:
                continue
            before = pairs.pop(step.id, step)
            if step.change.value is not None:
                pairs[step.id] = step._replace(name=name, parent=step.parent or before.parent)
        winner = min(pairs.values(), key=lambda pair: names.index(pair.name), default=None)
        found.append(step.change._replace(value=winner.change.value if winner else None))
    return found


@once
def _list_steps(store: Store) -> list[_Step]:
    steps = [*_read_aborts(store)]
    for update in list_updates(store):
        version = tuple(int(number) for number in update.version.split(".")[:2] if number.isdigit())
        change = PropertyChange(update.ts, None, Line(update.source, update.line), version)
        steps += (step for edit in update.edits if "/crm_config" in edit.path for step in _read_edit(edit, change))
    return sorted(steps, key=lambda step: step.change.ts)


def _read_edit(edit: Edit, change: PropertyChange) -> Iterator[_Step]:
    for pair in (one for one in (edit, *edit.inside) if one.tag == "nvpair" and one.how != "unset"):
        if edit.how == "removed" or "value" in pair.values:
            value = None if edit.how == "removed" else pair.values["value"]
            parent = dict(pair.steps).get(SET, "")
            yield _Step(change._replace(value=value), "nvpair", pair.id, pair.values.get("name", ""), parent)
    if edit.tag == SET and edit.how == "removed":
        yield _Step(change, SET, edit.id)


def _read_aborts(store: Store) -> Iterator[_Step]:
    for row in store.rows(ABORTS):
        numbers = VERSION.search(row.text)
        version = tuple(map(int, numbers.groups())) if numbers else ()
        change = PropertyChange(-inf if row.ts is None else row.ts, None, row.id, version)
        if deleted := DELETED.search(row.text):
            yield _Step(change, deleted["tag"], deleted["id"])
        elif assigned := ASSIGNED.search(row.text):
            yield _Step(change._replace(value=assigned["value"]), "nvpair", assigned["id"], assigned["name"])

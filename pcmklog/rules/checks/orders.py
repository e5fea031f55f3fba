"""Resources that run beside the file system or address that their parameters name, but not after it."""

import re
from collections.abc import Iterator
from pathlib import PurePosixPath
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.cib.model import Cib, Resource
from pcmklog.rules.checks.colocations import choose_promotion_order
from pcmklog.rules.checks.setup import Setup, Trap, Traps
from pcmklog.state.placement.needs import (
    collect_reachable,
    list_provided,
    map_predecessors,
    map_primaries,
    share_primary,
)

PATH = compile_lazily(r"(?:^|(?<=[\s=,'\"]))/[^\s,;:'\"]+")  # not that of another host, as in `server:/export`
ADDRESS = compile_lazily(
    r"(?<![\w.])\d+(?:\.\d+){3}(?![\w.])|(?<![\w:])[\da-f]*(?::[\da-f]*){2,7}(?![\w:])", re.IGNORECASE
)
MAX_VALUE_LENGTH = 1000


class Need(NamedTuple):
    """A parameter of a resource that names a `thing`, an address or a folder, which other resources provide."""

    resource: Resource
    parameter: str
    kind: str
    thing: str
    providers: list[str]


def check_colocations_ordered(setup: Setup) -> Traps:
    """Find the resources that may start before what they need; an order the other way round is taken as meant."""
    needs = [*_list_needs(setup)]
    if not needs:
        return None
    earlier, primaries = map_predecessors(setup.cib), map_primaries(setup.cib)
    traps: dict[tuple[str, str], Trap] = {}
    for need in needs:
        name = need.resource.id
        if not collect_reachable(earlier, name).isdisjoint(need.providers):
            continue
        for first in (one for one in need.providers if share_primary(primaries, name, one)):
            if name not in collect_reachable(earlier, first):
                traps.setdefault((name, first), _report_need(setup, need, first))
    return list(traps.values())


def _list_needs(setup: Setup) -> Iterator[Need]:
    """Yield the needs; of nested mount points the innermost counts.  Paths in a container are not the host's."""
    on_host = [one for one in setup.primitives if not one.is_fence_device and setup.cib.units(one.id) == (one.id,)]
    provided: dict[tuple[str, str], list[str]] = {}
    for resource in on_host:
        for thing in list_provided(resource):
            provided.setdefault(thing, []).append(resource.id)
    for resource in on_host if provided else ():
        own = set(list_provided(resource))
        for parameter, value in resource.parameters.items():
            for things in list_named_things(value.value):
                if found := next((thing for thing in things if thing in provided and thing not in own), None):
                    yield Need(resource, parameter, *found, provided[found])


def list_named_things(text: str) -> Iterator[list[tuple[str, str]]]:
    """Yield each address in a value, and each path with the folders around it."""
    text = text[:MAX_VALUE_LENGTH]
    yield from ([("address", address)] for address in ADDRESS.findall(text))
    for path in map(PurePosixPath, PATH.findall(text)):
        yield [("path", str(one)) for one in (path, *path.parents)]


def _report_need(setup: Setup, need: Need, first: str) -> Trap:
    """Agents that route or filter an address, and replicas that connect to it, start without it: that is a remark."""
    resource = need.resource
    is_remark = need.kind == "address" and (need.parameter == "ip" or resource.is_cloned)
    ids = (*resource.parameters.ids(need.parameter), resource.id, first)
    text = (
        f"{resource.id} is colocated with {first} and names its {need.thing} in {need.parameter}, "
        "but no order or group starts it afterwards."
    )
    order = choose_promotion_order(setup.cib, resource.id, first)
    if order == "order-address-of-primary":
        text = f"{first} follows the promoted instance of {resource.id}, but no order starts it after the promotion."
    values = {"resource": _name_in_constraint(setup.cib, resource.id), "first": _name_in_constraint(setup.cib, first)}
    return Trap(text, setup.locate(*ids), ids, values, cause=order or "", is_remark=is_remark)


def _name_in_constraint(cib: Cib, name: str) -> str:
    """A constraint has to name the clone, not what is inside it."""
    return next((one.id for one in cib.ancestors(cib.resources[name]) if one.kind == "clone"), name)

"""Tie a unit to a failure through the path, address, socket, name or device that both of them mention.

A similar name or a coincidence in time is no tie.
"""

import posixpath
import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from ipaddress import ip_address, ip_network
from operator import attrgetter
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.causes.suspects.ordering.lacks import Lack, UsedThing, load_lacks
from pcmklog.incidents.failures.reasons import list_named_things
from pcmklog.parsers.software.facts import list_port_units
from pcmklog.state.history.change import is_within
from pcmklog.state.host.boots.unit_survey import SurveyedUnit, UnitText

STANDARD_PATH = compile_lazily(
    r"/|/(?:etc|run|srv|mnt|opt|tmp|home|data|dev|var|usr)"
    r"|/var/(?:lib|log|run|tmp|spool|cache|opt|www)|/etc/(?:default|sysconfig|ssl(?:/\w+)?|pki|opt)|/usr/(?:local|share)"
    r"|/dev/(?:null|zero|shm|std\w+|u?random|mapper|disk(?:/by-\w+)?)|/(?:proc|sys)(?:/.*)?"
    r"|(?:/usr(?:/local)?)?/(?:s?bin|lib(?:64|exec)?)(?:/[^/]+)?|/usr/lib/ocf(?:/.*)?"
)
"""Paths that every host has, so that two texts can share them by chance."""
NETWORK = compile_lazily(r"(?<![\w.:/])[\da-fA-F.:]{3,45}/\d{1,3}\b")
WAITER = compile_lazily(r"wait-(?:online|for)")  # such a unit names what it waits for, but does not provide it
SMALLEST_PREFIX = 8  # a wider network contains almost any address


class Tie(NamedTuple):
    """The link between a unit and a thing that was lacking.

    `texts` are those of the unit that mention the thing. There are none if the thing is the standard port of the
    unit's software. `is_of_kind` is set if the unit is described as a provider of such things.
    """

    unit: SurveyedUnit
    thing: UsedThing
    texts: tuple[UnitText, ...]
    is_of_kind: bool

    @property
    def is_shown(self) -> bool:
        """Whether the unit's file or one of its messages mentions the thing."""
        return any(text.origin != "description" for text in self.texts)

    @property
    def rank(self) -> tuple[bool, ...]:
        """What decides between two units. A unit that only uses a thing mentions it too, but is not of its kind."""
        return self.thing.is_in_error, self.is_of_kind, self.is_shown

    @property
    def provided_name(self) -> str:
        """The path, address or name that the unit provides; empty if `provided_service` describes that."""
        return "" if self.provided_service else self.thing.value

    @property
    def provided_service(self) -> str:
        """What the unit provides in words, where that is not simply the thing."""
        if self.thing.kind == "port":
            return f"port {self.thing.value}"
        is_remote = not any(self.thing.value in text.text for text in self.texts)
        if self.thing.kind == "address" and is_remote:
            return f"the network path to {self.thing.value}"
        return f"the resolution of {self.thing.value}" if self.thing.kind == "host" else ""

    @property
    def inferred_from(self) -> str:
        """What the tie rests on, unless the unit's file or a message shows it."""
        if self.is_shown:
            return ""
        return "its description" if self.texts else "the standard port of its software"


def tie_units(units: Iterable[SurveyedUnit], things: Sequence[UsedThing], lacks: Sequence[Lack]) -> list[Tie]:
    """Return the best tie of each unit that has one. If the error shows a kind of lack, only such things count."""
    kinds = {kind for lack in lacks for kind in lack.things}
    wanted = [thing for thing in things if (not lacks or thing.kind in kinds) and not _is_common(thing)]
    is_error_specific = any(thing.is_in_error for thing in wanted)
    best = (max(_list_ties(unit, wanted, lacks), key=attrgetter("rank"), default=None) for unit in units)
    return [tie for tie in best if tie and _is_distinct(tie, is_error_specific=is_error_specific)]


def _list_ties(unit: SurveyedUnit, things: Sequence[UsedThing], lacks: Sequence[Lack]) -> Iterator[Tie]:
    is_of_kind = any(_provides_kind(unit, lack) for lack in lacks or _list_network_lacks(things))
    # The loopback address is not among the things, so any address in the error may belong to another host.
    is_local = not any(thing.is_in_error and thing.kind in ("address", "host") for thing in things)
    for thing in things:
        texts = tuple(text for text in unit.texts if names_thing(text.text, thing) or _is_mount_of(unit, text, thing))
        if texts or (is_local and _is_standard_port(unit, thing)):
            yield Tie(unit, thing, texts, is_of_kind)


def _list_network_lacks(things: Sequence[UsedThing]) -> list[Lack]:
    """Return what a service can lack that gives no reason, but whose configuration has an address or a host."""
    kinds = {thing.kind for thing in things}
    return [lack for lack in load_lacks().values() if lack.is_of_network and kinds.intersection(lack.things)]


def _is_standard_port(unit: SurveyedUnit, thing: UsedThing) -> bool:
    """Return whether an error mentions the port on which the software of a unit is known to listen."""
    name = re.split("[@.]", unit.step.unit)[0]
    return thing.kind == "port" and thing.is_in_error and name in list_port_units(thing.value)


def _is_distinct(tie: Tie, *, is_error_specific: bool) -> bool:
    """Return whether a tie shows that the unit provides what was lacking."""
    if tie.thing.is_in_error:
        return True
    # Any monitoring tool may log an address or a path of the configuration.
    is_provider = tie.is_of_kind or any(text.origin != "log" for text in tie.texts)
    return is_provider and not is_error_specific


def select_best(ties: Sequence[Tie]) -> list[Tie]:
    """Return the ties that no other one outranks."""
    best = max((tie.rank for tie in ties), default=None)
    return [tie for tie in ties if tie.rank == best]


def _is_common(thing: UsedThing) -> bool:
    if thing.kind == "path":
        return not thing.value.startswith("/") or STANDARD_PATH.fullmatch(_normalize(thing.value)) is not None
    return thing.value in ("0.0.0.0", "::", "lo", "127.0.0.1", "::1", "localhost")  # noqa: S104


def _is_mount_of(unit: SurveyedUnit, text: UnitText, thing: UsedThing) -> bool:
    """Return whether a text is the mount point of a unit, and holds a path; that may be a standard directory too."""
    is_mount_point = unit.step.unit.endswith(".mount") and text.origin == "file" and text.text.strip("/")
    return bool(is_mount_point) and thing.kind == "path" and is_within(thing.value, text.text)


def _provides_kind(unit: SurveyedUnit, lack: Lack) -> bool:
    texts = (unit.step.unit.replace("-", " "), *(text.text for text in unit.texts))
    return any(re.search(lack.words, text, re.IGNORECASE) for text in texts)


def names_thing(text: str, thing: UsedThing) -> bool:
    """Return whether a text names a thing, or the directory, network or domain that contains it.

    >>> names_thing("mounted /srv/shop", UsedThing("path", "/srv/shop/a.db"))
    True
    >>> names_thing("added a route to 192.0.2.0/24", UsedThing("address", "192.0.2.7"))
    True
    """
    if thing.kind == "path":
        paths = (_normalize(value) for kind, value in list_named_things(text) if kind == "path" and value[0] == "/")
        return any(_share_directory(path, _normalize(thing.value)) for path in paths)
    if thing.kind == "port":
        return (
            re.search(rf"(?i)(?:\b(?:port|listen)\W{{1,3}}|(?:[\d*\]]|localhost):){thing.value}(?![\w/:])", text)
            is not None
        )
    if thing.kind == "address" and any(_is_in_network(thing.value, network) for network in NETWORK.findall(text)):
        return True
    spellings = _list_domains(thing.value) if thing.kind == "host" else [thing.value]
    return any(re.search(rf"(?<![\w.-]){re.escape(name)}(?![\w-]|\.\w)", text) for name in spellings)


def _normalize(path: str) -> str:
    return re.sub(r"^/var/run(?=/)", "/run", posixpath.normpath(path))


def _share_directory(named: str, used: str) -> bool:
    """Return whether one path is, or lies in, the other, unless the outer one is a standard directory."""
    outer, inner = sorted((named, used), key=len)
    return is_within(inner, outer) and STANDARD_PATH.fullmatch(outer) is None


def _is_in_network(address: str, network: str) -> bool:
    with suppress(ValueError):
        parsed = ip_network(network, strict=False)
        return parsed.prefixlen >= SMALLEST_PREFIX and ip_address(address) in parsed
    return False


def _list_domains(host: str) -> Iterator[str]:
    """Yield a host name, and each of its domains that has at least two labels."""
    yield host
    while "." in (host := host.partition(".")[2]):
        yield host

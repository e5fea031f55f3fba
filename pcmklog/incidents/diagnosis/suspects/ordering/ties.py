"""Tie a unit to a failure through the path, address, socket, name or device that both of them name."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from enum import IntEnum
from ipaddress import ip_address, ip_network
from typing import NamedTuple

from pcmklog.incidents.diagnosis.suspects.ordering.lacks import Lack, UsedThing, load_lacks
from pcmklog.incidents.diagnosis.suspects.owners.units import COMMON_STEMS, LOOPBACK
from pcmklog.incidents.failures.reasons import list_named_things
from pcmklog.incidents.failures.subjects import find_stems
from pcmklog.parsers.software.facts import list_port_units
from pcmklog.state.history.change import is_within
from pcmklog.state.host.boots.unit_survey import SurveyedUnit, UnitText

STANDARD_PATH = re.compile(
    r"/|/(?:etc|run|srv|mnt|opt|tmp|home|data|dev|var|usr)"
    r"|/var/(?:lib|log|run|tmp|spool|cache|opt|www)|/etc/(?:default|sysconfig|ssl(?:/\w+)?|pki|opt)|/usr/(?:local|share)"
    r"|/dev/(?:null|zero|shm|std\w+|u?random|mapper|disk(?:/by-\w+)?)|/(?:proc|sys)(?:/.*)?"
    r"|(?:/usr(?:/local)?)?/(?:s?bin|lib(?:64|exec)?)(?:/[^/]+)?|/usr/lib/ocf(?:/.*)?"
)
"""Paths that every host has, so that two texts can share them by chance."""
NETWORK = re.compile(r"(?<![\w.:/])[\da-fA-F.:]{3,45}/\d{1,3}\b")
WAITER = re.compile(r"wait-(?:online|for)")  # such a unit names what it waits for, but does not provide it
SMALLEST_PREFIX = 8  # a wider network contains almost any address
PATH_STEMS = frozenset({"data", "conf", "config", "sock", "site", "share", "disk", "mapper", "corosync", "pacemaker"})


class Strength(IntEnum):
    """How well a unit is tied to a failure."""

    SIMILAR = 1  # It provides things of the missing kind, or its name occurs in a missing thing.
    INFERRED = 2  # Its description names the thing, or its name and kind both fit.
    SHOWN = 3  # Its file or one of its messages names the thing.


class Tie(NamedTuple):
    """The link between a unit and what was lacking.  `texts` are those of the unit that show the link."""

    unit: SurveyedUnit
    strength: Strength
    thing: UsedThing | None
    texts: tuple[UnitText, ...] = ()
    lack: Lack | None = None
    is_of_subnet: bool = False  # the unit names another address in the network of the thing

    @property
    def rank(self) -> tuple[bool, ...]:
        """What decides between two units.  A unit that only uses a thing names it too, but is not of its kind."""
        is_in_error = self.thing is not None and self.thing.is_in_error
        is_shown = self.strength is Strength.SHOWN
        is_named = self.thing is not None
        is_of_kind = self.lack is not None
        return self.strength >= Strength.INFERRED, is_named, not self.is_of_subnet, is_in_error, is_of_kind, is_shown

    @property
    def provided_name(self) -> str:
        """The path, address or name that the unit provides; empty if `provided_service` describes that."""
        return self.thing.value if self.thing and not self.provided_service else ""

    @property
    def provided_service(self) -> str:
        """What the unit provides in words, where that is not simply the thing."""
        if self.thing is None:
            return self.lack.subject if self.lack else ""
        if self.thing.kind == "port":
            return f"port {self.thing.value}"
        is_remote = not any(self.thing.value in text.text for text in self.texts)
        if self.thing.kind == "address" and is_remote:
            return f"the network path to {self.thing.value}"
        return f"the resolution of {self.thing.value}" if self.thing.kind == "host" else ""

    @property
    def inferred_from(self) -> str:
        """What the tie rests on, unless the unit's file or a message shows it."""
        if self.strength is Strength.SHOWN:
            return ""
        if self.is_of_subnet:
            return "an address that it names in the same network"
        if self.texts:
            return "its description"
        return "its name" if self.thing else "its name, description or messages"


def tie_unit(unit: SurveyedUnit, things: Sequence[UsedThing], lacks: Sequence[Lack]) -> Tie | None:
    """Return the best tie of a unit.  If the error shows a kind of lack, only things of that kind count."""
    kinds = {kind for lack in lacks for kind in lack.things}
    wanted = [thing for thing in things if (not lacks or thing.kind in kinds) and not _is_common(thing)]
    own_lack = next((lack for lack in lacks if _provides_kind(unit, lack)), None)
    ties = [tie for thing in wanted if (tie := _tie_to_thing(unit, thing, own_lack))]
    if load_lacks()["address"] in lacks:
        ties += _list_ties_to_subnet(unit, wanted)
    if own_lack and not (wanted and _provides_other_thing(unit, own_lack)):
        ties.append(Tie(unit, Strength.INFERRED if own_lack.is_single else Strength.SIMILAR, None, lack=own_lack))
    return max(ties, key=lambda tie: tie.rank, default=None)


def select_best(ties: Sequence[Tie]) -> list[Tie]:
    """Return the ties that no other one outranks."""
    best = max((tie.rank for tie in ties), default=None)
    return [tie for tie in ties if tie.rank == best]


def _is_common(thing: UsedThing) -> bool:
    if thing.kind == "path":
        return not thing.value.startswith("/") or STANDARD_PATH.fullmatch(_normalize(thing.value)) is not None
    return thing.value in ("0.0.0.0", "::", "lo") or LOOPBACK.fullmatch(thing.value) is not None  # noqa: S104


def _tie_to_thing(unit: SurveyedUnit, thing: UsedThing, own_lack: Lack | None) -> Tie | None:
    naming = tuple(text for text in unit.texts if names_thing(text.text, thing) or _is_mount_of(unit, text, thing))
    if naming:
        is_shown = any(text.origin != "description" for text in naming)
        return Tie(unit, Strength.SHOWN if is_shown else Strength.INFERRED, thing, naming, own_lack)
    words = _list_words(thing)
    names = [stems for name in (unit.step.unit.partition("@")[0], *unit.programs) if (stems := _find_own_stems(name))]
    if any(stems <= words for stems in names) and thing.is_in_error:
        return Tie(unit, Strength.INFERRED, thing, lack=own_lack)
    if thing.is_in_error and any(stems & words for stems in (*names, _find_own_stems(unit.step.description))):
        return Tie(unit, Strength.INFERRED if own_lack else Strength.SIMILAR, thing, lack=own_lack)
    return None


def _list_ties_to_subnet(unit: SurveyedUnit, things: Sequence[UsedThing]) -> Iterator[Tie]:
    """Yield the ties of a unit that names an IPv4 address next to one whose network the node lacked."""
    for thing in things:
        subnet = thing.value.rpartition(".")[0]
        if thing.kind == "address" and subnet and not thing.proofs:
            neighbour = re.compile(rf"(?<![\d.]){re.escape(subnet)}\.\d+")
            if texts := tuple(text for text in unit.texts if neighbour.search(text.text)):
                yield Tie(unit, Strength.INFERRED, thing, texts, load_lacks()["address"], is_of_subnet=True)


def _is_mount_of(unit: SurveyedUnit, text: UnitText, thing: UsedThing) -> bool:
    """Return whether a text is the mount point of a unit, and holds a path; that may be a standard directory too."""
    is_mount_point = unit.step.unit.endswith(".mount") and text.origin == "file" and text.text.strip("/")
    return bool(is_mount_point) and thing.kind == "path" and is_within(thing.value, text.text)


def _list_words(thing: UsedThing) -> set[str]:
    """Return the words in a thing that may be the name of its provider."""
    text = " ".join(list_port_units(thing.value)) if thing.kind == "port" else thing.value
    return _find_own_stems(text) - PATH_STEMS


def _find_own_stems(name: str) -> set[str]:
    return {stem.removesuffix("d") for stem in find_stems(name) - COMMON_STEMS}


def _provides_kind(unit: SurveyedUnit, lack: Lack) -> bool:
    texts = (unit.step.unit.replace("-", " "), *(text.text for text in unit.texts))
    return any(re.search(lack.words, text, re.IGNORECASE) for text in texts)


def _provides_other_thing(unit: SurveyedUnit, lack: Lack) -> bool:
    """Return whether a unit that is not tied to a missing address names addresses of its own."""
    named = (kind for text in unit.texts for kind, _ in list_named_things(text.text))
    return "address" in lack.things and "path" not in lack.things and "address" in named


def weaken_rivals(ties: Sequence[Tie]) -> list[Tie]:
    """Return the ties of all units.  The kind of a unit identifies it only if no other unit is of that kind."""
    of_kind = [tie for tie in ties if tie.lack and tie.lack.is_single and not WAITER.search(tie.unit.step.unit)]
    return [tie if tie.thing or of_kind == [tie] else tie._replace(strength=Strength.SIMILAR) for tie in ties]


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
        return re.search(rf"(?i)(?:\bport\W{{1,3}}|(?:[\d*\]]|localhost):){thing.value}(?![\w/:])", text) is not None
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
    """Yield a host name, and its domain if that has at least two labels."""
    yield host
    if "." in (domain := host.partition(".")[2]):
        yield domain

"""Tie a unit to a failure through the path, address, socket, name or device that both of them name."""

import posixpath
import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from enum import IntEnum
from ipaddress import ip_address, ip_network
from operator import attrgetter
from typing import NamedTuple

from pcmklog.incidents.diagnosis.suspects.ordering.lacks import Lack, UsedThing, load_lacks
from pcmklog.incidents.diagnosis.suspects.owners.units import COMMON_STEMS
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
GENERAL_WORDS = frozenset({
    "data", "conf", "config", "sock", "site", "share", "mapper", "corosync", "pacemaker", "agent", "current", "live",
    "resource", "client", "internal", "example", "test", "prod", "node", "host", "main", "base", "cache", "temp",
})  # fmt: skip
"""Stems that occur in many paths and names."""
LONG_WORD = 6  # letters, from which a word is also recognised at the beginning of a longer name


class Strength(IntEnum):
    """How well a unit is tied to a failure."""

    SIMILAR = 1  # It provides things of the missing kind, or shares a word with a missing thing.
    INFERRED = 2  # Its description names the thing, or a distinctive word of the thing singles it out.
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
        if any(text.origin == "mount" for text in self.texts):
            return "the end of that mount during its stop"
        return "its description" if self.texts else "its name, description or messages"


def tie_units(
    units: Iterable[SurveyedUnit], things: Sequence[UsedThing], lacks: Sequence[Lack], own_names: Iterable[str]
) -> list[Tie]:
    """Return the best tie of each unit that has one.  If the error shows a kind of lack, only such things count.

    The `own_names` of the failed service occur in the names of its helpers too, so they identify no provider.
    """
    kinds = {kind for lack in lacks for kind in lack.things}
    wanted = [thing for thing in things if (not lacks or thing.kind in kinds) and not _is_common(thing)]
    own_words = {word for name in own_names for word in _find_own_stems(name)}
    ties = (max(_list_ties(unit, wanted, lacks, own_words), key=attrgetter("rank"), default=None) for unit in units)
    return _weaken_ambiguous([tie for tie in ties if tie], wanted)


def _list_ties(
    unit: SurveyedUnit, things: Sequence[UsedThing], lacks: Sequence[Lack], own_words: set[str]
) -> Iterator[Tie]:
    own_lack = next((lack for lack in lacks or _guess_lacks(things) if _provides_kind(unit, lack)), None)
    for thing in things:
        yield from filter(None, [_tie_by_text(unit, thing, own_lack) or _tie_by_word(unit, thing, own_lack, own_words)])
    if load_lacks()["address"] in lacks:
        yield from _list_ties_to_subnet(unit, things)
    if own_lack and not (things and _provides_other_thing(unit, own_lack)):
        is_identified = own_lack.is_single and own_lack in lacks
        yield Tie(unit, Strength.INFERRED if is_identified else Strength.SIMILAR, None, lack=own_lack)


def _guess_lacks(things: Sequence[UsedThing]) -> list[Lack]:
    """Return what a service may lack that gives no reason, but whose configuration names an address or a host."""
    kinds = {thing.kind for thing in things}
    return [lack for lack in load_lacks().values() if lack.subject and kinds.intersection(lack.things)]


def _weaken_ambiguous(ties: Sequence[Tie], things: Sequence[UsedThing]) -> list[Tie]:
    """Return the ties, of which those are only similarities that do not single their unit out."""
    of_kind = [tie for tie in ties if tie.lack and tie.lack.is_single and not WAITER.search(tie.unit.step.unit)]
    by_word = [tie for tie in ties if tie.thing and not tie.texts and tie.strength is Strength.INFERRED]
    is_error_specific = any(thing.is_in_error for thing in things)

    def is_distinct(tie: Tie) -> bool:
        if tie.thing is None:
            return of_kind == [tie]
        if not tie.texts:
            return by_word == [tie]
        if tie.thing.is_in_error:
            return True
        # Any monitoring tool may log an address or a path of the configuration.
        is_provider = tie.lack is not None or any(text.origin != "log" for text in tie.texts)
        return is_provider and not is_error_specific

    return [tie if is_distinct(tie) else tie._replace(strength=Strength.SIMILAR) for tie in ties]


def select_best(ties: Sequence[Tie]) -> list[Tie]:
    """Return the ties that no other one outranks."""
    best = max((tie.rank for tie in ties), default=None)
    return [tie for tie in ties if tie.rank == best]


def _is_common(thing: UsedThing) -> bool:
    if thing.kind == "path":
        return not thing.value.startswith("/") or STANDARD_PATH.fullmatch(_normalize(thing.value)) is not None
    return thing.value in ("0.0.0.0", "::", "lo", "127.0.0.1", "::1", "localhost")  # noqa: S104


def _tie_by_text(unit: SurveyedUnit, thing: UsedThing, own_lack: Lack | None) -> Tie | None:
    naming = tuple(text for text in unit.texts if names_thing(text.text, thing) or _is_mount_of(unit, text, thing))
    is_shown = any(text.origin in ("log", "file") for text in naming)
    return Tie(unit, Strength.SHOWN if is_shown else Strength.INFERRED, thing, naming, own_lack) if naming else None


def _tie_by_word(unit: SurveyedUnit, thing: UsedThing, own_lack: Lack | None, own_words: set[str]) -> Tie | None:
    """Return the tie of a unit whose name has a word of a thing that the error names, as in /run/tokend/api.sock."""
    if not thing.is_in_error:
        return None
    words = _find_own_stems(" ".join(list_port_units(thing.value)) if thing.kind == "port" else thing.value)
    names = [unit.step.unit.rpartition(".")[0].partition("@")[0], *unit.programs]
    joined = [re.sub(r"[\W_]", "", name.lower()) for name in names]
    in_name = {word for word in words - GENERAL_WORDS if any(_is_part(word, name) for name in (*names, *joined))}
    # A word in another path shows only that the unit works on another thing of the same application.
    prose = " ".join(word for text in unit.texts for word in text.text.split() if "/" not in word)
    in_texts = (words - GENERAL_WORDS) & _find_own_stems(prose)
    if in_name - own_words or (own_lack and in_name):
        return Tie(unit, Strength.INFERRED, thing, lack=own_lack)
    # A word such as "keys" shows the kind of a unit, so it cannot also single the unit out.
    if own_lack and any(not re.search(own_lack.words, word) for word in in_texts - own_words):
        return Tie(unit, Strength.INFERRED, thing, lack=own_lack)
    return Tie(unit, Strength.SIMILAR, thing, lack=own_lack) if in_name or in_texts else None


def _is_part(word: str, name: str) -> bool:
    return word in _find_own_stems(name) or (len(word) >= LONG_WORD and name.startswith(word))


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


def _find_own_stems(name: str) -> set[str]:
    return {stem.removesuffix("d") for stem in find_stems(name) - COMMON_STEMS}


def _provides_kind(unit: SurveyedUnit, lack: Lack) -> bool:
    texts = (unit.step.unit.replace("-", " "), *(text.text for text in unit.texts))
    return any(re.search(lack.words, text, re.IGNORECASE) for text in texts)


def _provides_other_thing(unit: SurveyedUnit, lack: Lack) -> bool:
    """Return whether a unit that is not tied to a missing address names addresses of its own."""
    named = (kind for text in unit.texts for kind, _ in list_named_things(text.text))
    return "address" in lack.things and "path" not in lack.things and "address" in named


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

"""The documented options of Pacemaker, Corosync and sbd, with their defaults by release: one TOML file for each scope.

An entry has `what` it does, its `type`, and its `default`, which is empty if there is none or `default_text` says how
it is computed.  `before` has earlier defaults, by the first release that no longer had each.  `since` and `until` are
the first and last release with the option, `aliases` its other names, and `values` the meaning of each choice, by
its name in lower case.  One `is_common` if tools or guides set it in many clusters, so that its being set tells little.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cache
from typing import Literal, get_args

from pcmklog.common import packaged
from pcmklog.common.table_keys import read_record
from pcmklog.parsers.cib.values import BOOLEANS, parse_duration_ms, parse_role, parse_score

Scope = Literal[
    "cluster", "node", "resource", "group", "clone", "remote", "operation", "location", "colocation", "order", "set",
    "ticket", "device", "totem", "quorum", "sbd",
]  # fmt: skip
ValueType = Literal["boolean", "choice", "role", "number", "score", "duration", "milliseconds", "text"]
SCOPES: tuple[Scope, ...] = get_args(Scope)
PRODUCTS: Mapping[Scope, str] = {"totem": "corosync", "quorum": "corosync", "sbd": "sbd"}


@dataclass(frozen=True, eq=False)
class Option:
    """An entry of the table.  A `duration` without a unit has seconds."""

    scope: Scope
    name: str
    what: str
    type: ValueType = "text"
    default: str = ""
    default_text: str = ""
    before: Mapping[str, str] = field(default_factory=dict)
    since: str = ""
    until: str = ""
    aliases: tuple[str, ...] = ()
    values: Mapping[str, str] = field(default_factory=dict)
    is_common: bool = False

    @property
    def product(self) -> str:
        """The software whose releases its defaults refer to."""
        return PRODUCTS.get(self.scope, "pacemaker")

    def get_default(self, release: tuple[int, ...]) -> str | None:
        """Return the default of a release; None if that is not known, and the default has changed."""
        if not release:
            return None if self.before else self.default
        return self.list_defaults(release, release)[0]

    def get_default_seconds(self) -> float:
        """Return the default of a time in the newest release; 0 if it has none."""
        return self.parse_seconds(self.default) or 0

    def list_defaults(self, low: tuple[int, ...] = (), high: tuple[int, ...] = ()) -> list[str]:
        """Return the defaults of the releases from `low` to `high`, oldest first; an empty end is open."""
        return [value for value, _ in self._list_periods(low, high)]

    def describe_default(self, low: tuple[int, ...] = (), high: tuple[int, ...] = ()) -> str:
        """Return the default of these releases in words, with its earlier values if it changed among them."""
        *earlier, (last, _) = self._list_periods(low, high)
        unit = " ms" * (self.type == "milliseconds")
        parts = [f"{last}{unit}"] if last else []
        return "; ".join([*parts, *(f"{value}{unit} before {end}" for value, end in reversed(earlier))])

    def _list_periods(self, low: tuple[int, ...], high: tuple[int, ...]) -> list[tuple[str, str]]:
        """Return each default of these releases with the first release that no longer had it."""
        periods = []
        for first, end in sorted(((*map(int, end.split(".")),), end) for end in self.before):
            if low < first:
                periods.append((self.before[end], end))
                if high and high < first:
                    return periods
        return [*periods, (self.default, "")]

    def parse_value(self, text: str) -> object:
        """Return a value in a form in which its spellings are equal."""
        text = text.strip().lower()
        match self.type if text else "text":
            case "boolean":
                return BOOLEANS.get(text, text)
            case "role":
                return parse_role(text)
            case "number" | "score" | "milliseconds":
                return parse_score(text) if self.type == "score" or not text.isdecimal() else int(text[:18])
            case "duration":
                # A negative time has a meaning of its own, and a list by node is no single time.
                return ms if (ms := parse_duration_ms(text.upper(), -1)) >= 0 else text
        return text

    def parse_seconds(self, text: str) -> float | None:
        """Return the time that a value stands for; None if the option is no time."""
        value = self.parse_value(text) if self.type in ("duration", "milliseconds") else None
        return value / 1000 if isinstance(value, int) else None


@cache
def load_options(scope: Scope) -> dict[str, Option]:
    """Return the options of a scope by their names."""
    options = {}
    for name, entry in packaged.table(__name__, f"{scope}.toml").items():
        keys = entry | {"aliases": tuple(entry.get("aliases", ()))}
        options[name] = read_record(Option, keys, f"{scope}.toml, [{name}]", scope=scope, name=name)
    return options


def get_option(scope: Scope, name: str) -> Option:
    """Return an option that the table has."""
    return load_options(scope)[name]


def find_options(name: str) -> list[Option]:
    """Return the options of all scopes that have or had a name, in any case."""
    options = (option for scope in SCOPES for option in load_options(scope).values())
    return [option for option in options if name.lower() in map(str.lower, (option.name, *option.aliases))]

"""Load the known problems: those of the package, and the user's from the folders of `--rules`."""

import re
from collections.abc import Iterable, Iterator, Mapping
from functools import cache
from pathlib import Path
from typing import Any, Literal, NamedTuple, cast

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import PcmklogError
from pcmklog.parsers.config.packages import NAMES as PRODUCTS
from pcmklog.rules.engine.strict_toml import Section, read_section
from pcmklog.rules.known.wording import MIN_ANCHOR, find_anchor
from pcmklog.state.releases.compatibility import PRODUCT_NAMES
from pcmklog.words import version_key

Kind = Literal["bug", "setup", "harmless"]
"""A release mends it; a setting, a file or the environment is wrong; nothing has to be done."""
KINDS = ("bug", "setup", "harmless")
ID = compile_lazily(r"[a-z0-9]+(?:-[a-z0-9]+)*")
TEXTS = ("title", "what", "remedy", "check", "command", "on")
DEFAULT_RANK = 5
COLLECTED_STATES = ("subnet-present", "interface-present", "ring-address-present")
"""The states of a node that can refute a problem; `incidents/causes/known_problems.py` checks them."""


class Symptom(NamedTuple):
    """The wording of a line, perhaps only of some programs; `anchor` is a text that each such line has."""

    text: str
    anchor: str
    programs: tuple[str, ...] = ()
    harmless_if: str = ""  # the condition under which such a line needs no action


class Condition(NamedTuple):
    """One of: a line nearby, an agent in use, or a setting (`file:path`) with one of some values."""

    line: Symptom | None = None
    agent: str = ""
    setting: str = ""
    values: tuple[str, ...] = ()


class Releases(NamedTuple):
    """The upstream releases that have a problem: `since` the first, up to but not including `fixed`."""

    product: str
    since: str = ""
    fixed: str = ""
    only_if_known: bool = False
    agent: str = ""  # the agent of the package that has the bug

    @property
    def product_name(self) -> str:
        """The product as its makers spell it."""
        return PRODUCT_NAMES.get(self.product, self.product)

    def includes(self, version: str) -> bool:
        """Return whether a release, with or without the build of a distribution, is among them."""
        return self.overlaps(version, version)

    def overlaps(self, low: str | None, high: str | None) -> bool:
        """Return whether some release from `low` to `high` is among them; None leaves that end open."""
        is_fixed = bool(low and self.fixed) and version_key(low) >= version_key(self.fixed)
        return not is_fixed and not (high and self.since and version_key(high) < version_key(self.since))


class Problem(NamedTuple):
    """A known problem; its `id` is the name of its file."""

    id: str
    kind: Kind
    title: str
    what: str
    remedy: str
    check: str
    command: str
    on: str
    sources: tuple[str, ...]
    rank: int
    is_stated: bool
    releases: Releases | None
    symptoms: tuple[Symptom, ...]
    requires: tuple[Condition, ...]
    confirm: tuple[Condition, ...]
    rule_out: tuple[Condition, ...]
    samples: tuple[str, ...]
    counter_samples: tuple[str, ...]
    packages: tuple[str, ...] = ()  # whose versions have to fit each other
    refuted_by: str = ""  # one of `COLLECTED_STATES`


_user_problems: dict[str, Problem] = {}


def list_problems() -> list[Problem]:
    """Return all known problems, the user's first; one of those replaces that of the package with its name."""
    return _add_user_problems(_read_packaged_tables())


def select_problems(folded_text: str) -> list[Problem]:
    """Return the problems of which a text has an anchor; the others of the package are not even built."""
    return _add_user_problems(dict.fromkeys(name for anchor, name in _list_anchors() if anchor in folded_text))


def _add_user_problems(names: Iterable[str]) -> list[Problem]:
    return [*_user_problems.values(), *(_load_problem(name) for name in names if name not in _user_problems)]


@cache
def _read_packaged_tables() -> dict[str, dict[str, Any]]:
    tables = packaged.read_folder(__package__, "problems")
    return {name.removesuffix(".toml"): tables[name] for name in sorted(tables)}


@cache
def _list_anchors() -> list[tuple[str, str]]:
    return [
        (find_anchor(one["text"]), name) for name, data in _read_packaged_tables().items() for one in data["symptom"]
    ]


@cache
def _load_problem(name: str) -> Problem:
    return parse_problem(_read_packaged_tables()[name], Path(f"{name}.toml"))


def use_user_problems(files: Iterable[tuple[Path, Mapping[str, Any]]]) -> None:
    """Use the problems of these parsed files in place of those that were given before."""
    _user_problems.clear()
    _user_problems.update((path.stem, parse_problem(data, path)) for path, data in files)


def parse_problem(data: Mapping[str, Any], path: Path) -> Problem:
    """Build a problem from parsed TOML; raise PcmklogError for a missing, unknown or mistyped key."""
    where = f"The known problem {path}"
    if not ID.fullmatch(path.stem):
        raise PcmklogError(f"{where}: the name of its file may have only small letters, digits and hyphens.")
    with (
        read_section(data, where) as table,
        read_section(table.get("problem", {}), f"{where}, [problem]") as head,
        read_section(table.get("samples", {}), f"{where}, [samples]") as samples,
    ):
        head.require("kind", "title", "what")
        table.require("symptom")
        kind = cast("Kind", head.choice("kind", KINDS))
        if re.search(r"[`\n]", head.get("command", "")):
            raise head.error("`command` must be one line without backticks")
        texts = {key: " ".join(head.get(key, "").split()) for key in TEXTS}
        return Problem(
            id=path.stem,
            kind=kind,
            **texts,
            sources=head.strings("sources"),
            packages=head.strings("packages"),
            refuted_by=head.choice("refuted_by", COLLECTED_STATES) if "refuted_by" in head.data else "",
            rank=head.get("rank", DEFAULT_RANK),
            is_stated=head.flag("is_stated"),
            releases=_read_releases(table),
            symptoms=tuple(map(_read_symptom, table.entries("symptom"))),
            requires=tuple(_read_conditions(table, "requires")),
            confirm=tuple(_read_conditions(table, "confirm")),
            rule_out=tuple(_read_conditions(table, "rule_out")),
            samples=samples.strings("match"),
            counter_samples=samples.strings("no_match"),
        )


def _read_releases(table: Section) -> Releases | None:
    data = table.get("releases", dict[str, Any]())
    if not data:
        return None
    with read_section(data, f"{table.where}, [releases]") as section:
        section.require("product")
        ends = {key: section.get(key, "") for key in ("since", "fixed")}
        if wrong := next((key for key, value in ends.items() if value and not value[0].isdigit()), None):
            raise section.error(f"`{wrong}` must be a release, such as 2.1.5")
        product, agent = section.choice("product", PRODUCTS), section.get("agent", "")
        return Releases(product, ends["since"], ends["fixed"], section.flag("only_if_known"), agent)


def _read_symptom(entry: Section) -> Symptom:
    entry.require("text")
    text = entry.get("text", "")
    if len(anchor := find_anchor(text)) < MIN_ANCHOR:
        raise entry.error(f"`text` needs {MIN_ANCHOR} characters in a row that are no placeholder")
    return Symptom(text, anchor, entry.strings("program"), entry.get("harmless_if", ""))


def _read_conditions(table: Section, key: str) -> Iterator[Condition]:
    for entry in table.entries(key):
        if sum(name in entry.data for name in ("text", "agent", "setting")) != 1:
            raise entry.error("it needs one of `text`, `agent` and `setting`")
        if "text" in entry.data:
            yield Condition(_read_symptom(entry))
        elif "agent" in entry.data:
            yield Condition(agent=entry.get("agent", ""))
        else:
            setting, values = entry.get("setting", ""), entry.get("value", list[Any]())
            if ":" not in setting or not values or not all(isinstance(one, str) for one in values):
                raise entry.error("`setting` must be FILE:PATH, and `value` a list of strings")
            yield Condition(setting=setting, values=tuple(one.lower() for one in values))

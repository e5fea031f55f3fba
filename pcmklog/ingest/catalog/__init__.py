"""The catalogue: what the daemons say, as templates with holes, and what each of them means.

    [[message]]
    kind     = "child.forked"
    template = "Forked child <pid:int> for process <child>"
    emitter  = ["pacemakerd", "pcmk"]
    from     = "pacemaker 1.1.10 mcp/pacemaker.c"
    function = "start_child"
    sample   = "Forked child 2143 for process cib"

`also` lists further wordings of the same fact, `detail` what may follow ` | `; an `emitter` at the top of a file holds
for all its entries.  `function` is the upstream function that writes the message, as of the newest release that has
the wording: one name, or a list with a name for `template` and one for each of `also` (empty where it is unknown).

The literals are known as soon as the files are read; an expression is compiled when a line first asks for it, for a
log uses few of them.  Our own files quote with '...', which `tomllib` reads faster than "...".

    >>> found = Catalog.load().find("Forked child 2143 for process cib")
    >>> found[0].kind, found[1]
    ('child.forked', {'pid': '2143', 'child': 'cib'})
"""

import re
import tomllib
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, fields
from fnmatch import fnmatchcase
from functools import cache, cached_property
from importlib import resources
from importlib.resources.abc import Traversable
from itertools import chain, count
from operator import attrgetter
from pathlib import Path
from typing import Any, NoReturn

from pcmklog.common.decoding import decode_part, read_text_file
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.packaged import USER_TOML, derive_cached
from pcmklog.common.table_keys import warn_once
from pcmklog.model import PcmklogError

KIND = compile_lazily(r"[a-z_]+\.[a-z_0-9]+")
HOLE = compile_lazily(r"<([a-z_][a-z_0-9]*)(?::(int|word))?>")
WITHOUT_BLANK = compile_lazily(r"[^ \t]*[ \t]*")
# Releases of the product that `from` names first: `1.0.8-1.0.13, 2.0.3, 2.1.7-`; the last may be open.
VERSION = r"\d+(?:\.\d+)*"
VERSIONS = compile_lazily(rf"(?:{VERSION}(?:-{VERSION})?(?:, (?!$)|$))*(?:{VERSION}-)?")
LEVELS = frozenset({"", "emerg", "alert", "crit", "error", "warning", "notice", "info", "debug"})
BLANKS = compile_lazily(r"[ \t]{2,}|\t")
ESCAPED_BLANKS = compile_lazily(r"(?:\\[ \t])+")
BLANK = r"(?>(?:[ \t]|#011)+)"
# Text may hold anything; the shortest run that lets the rest of the template match is taken.
TYPES = {None: r".*?", "int": r"-?\d+", "word": r"[^ \t]+?"}
# What may stand behind a message: blanks, full stops, a carriage return, the detail that 1.1.15 and later add.
TAIL = r"(?>(?:[ \t.\r]|#01[15])*)"
# `LOGSYS_PERROR`, `crm_perror` and `cl_perror` add the reason to any message: `: No space left on device (28)`.
REASON = r"(?:: [A-Za-z][^|:]*?\([0-9]+\)[ .\r]*+)?"
REASONED = compile_lazily(rb": [A-Za-z][^|:]*\([0-9]+\)[ .]*(?:\||$)")
# What these say of text without such a reason, tabs or two blanks in a row: the expression compiles in half the time.
PLAIN = ((REASON, ""), (BLANK, " "), (TAIL, "[ .]*+"), (r"[ \t]*+", ""), (r"(?<![ \t]) ", " "))
WORDS, LETTERS = 3, 20  # of a template that no sentence has by chance
LEADING = 6  # bytes from which a capital word at the beginning is distinct enough; others stand in many messages
TEXTS = ("kind", "template", "level", "versions", "sample", "detail", "from")
LISTS = ("also", "emitter")
COMMON = frozenset(
    ("Process", "Resource", "Performing", "Processed", ": Processing", "Received", "Ignoring", "Waiting",
     "CPG message", "not found", "Ignoring constraint")
)  # fmt: skip
Index = tuple[list[bytes], list[list[int]], list[bool], list[bool]]
"""The literals, and of each: the places of its templates, the most specific first; whether all begin with it; and
whether a blank follows it in all."""


@dataclass(frozen=True)
class Template:
    """A pattern for one wording of a known log message, with placeholders for its fields.

    `rank` is the length of all its literal text; of the templates that match, the highest wins.
    """

    id: int
    kind: str
    text: str
    emitter: tuple[str, ...]
    level: str
    versions: str
    sample: str
    literal: bytes
    rank: int
    anywhere: bool = False
    detail: str = ""
    origin: str = ""
    where: str = ""
    user: bool = False
    function: str = ""

    @property
    def product(self) -> str:
        """Whose releases `versions` counts: `pacemaker`, `corosync`, `redhat-cluster` ..., or nothing."""
        return self.origin.partition(" ")[0]

    @cached_property
    def leads(self) -> bool:
        """Whether a message begins with the literal."""
        return not self.anywhere and self.text.encode().startswith(self.literal)

    @cached_property
    def distinct(self) -> bool:
        """Whether no sentence has its words by chance."""
        words = " ".join(HOLE.split(self.text)[::3]).split()
        return len(words) >= WORDS and sum(map(len, words)) >= LETTERS

    @cached_property
    def object(self) -> bytes:
        """The JSON object of the holes, to be filled in with `%`."""
        used = self.plain if self.leads else self.pattern  # is compiled already
        return b"{" + b", ".join(b'"%s": "%%s"' % name.encode() for name in used.groupindex) + b"}"

    @cached_property
    def pattern(self) -> re.Pattern[bytes]:
        """Matches from where the message begins to the end of the line; the groups are the holes."""
        return self._compiled(self.text)

    @cached_property
    def words(self) -> tuple[list[bytes], list[bytes]]:
        """What stands in any line that it fits, before the literal and behind it; looking for a word costs little."""
        rest = _from_literal(self)
        parts = self.text[: len(self.text) - len(rest)], rest[len(self.literal) :]
        before, behind = (HOLE.sub(" ", part).encode().split() for part in parts)
        return before, behind

    def is_near(self, word: bytes) -> bool:
        """Whether no blank stands between a word before the literal and the one that the literal follows."""
        before = self.text[: len(self.text) - len(_from_literal(self))]
        bare = HOLE.sub(lambda hole: "<>" if hole[2] else " <> ", before)  # the name of a hole is no word of the text
        return bool(word) and WITHOUT_BLANK.fullmatch(bare.rpartition(word.decode())[2]) is not None

    @cached_property
    def tail(self) -> re.Pattern[bytes]:
        """Matches from where the literal stands to the end of the line, wherever the whole template fits."""
        return self.pattern if self.leads else self._compiled(_from_literal(self))

    @cached_property
    def plain(self) -> re.Pattern[bytes]:
        """The same as `tail` for text that `is_plain`."""
        expression = _expression(self, _from_literal(self))
        for part, simple in PLAIN:
            expression = expression.replace(part, simple)
        return re.compile(expression.encode())

    def _compiled(self, text: str) -> re.Pattern[bytes]:
        return re.compile(_expression(self, text).encode())


@dataclass(frozen=True, eq=False)  # by identity, so that it is a cheap key of caches
class Catalog:
    """All message templates, in the order of their files; of equal matches the earlier one wins."""

    templates: tuple[Template, ...]

    @classmethod
    def load(cls, folders: Sequence[Path] = ()) -> Catalog:
        """Load the packaged messages and those in the user's folders, which take precedence."""
        packaged = _load_packaged()
        files = [file for folder in folders for file in _list_files(folder)]
        if not files:
            return _get_packaged_catalog()
        ids = count(len(packaged))
        return cls(tuple(template for file in files for template in _parse_file(file, ids, user=True)) + packaged)

    @cached_property
    def index(self) -> Index:
        """The templates by their literals."""
        return _load_packaged_index() if self.templates == _load_packaged() else _build_index(self.templates)

    @cached_property
    def kinds(self) -> frozenset[str]:
        """Every kind that some template gives."""
        return frozenset(template.kind for template in self.templates)

    def find(self, message: str, emitter: str = "") -> tuple[Template, dict[str, str]] | None:
        """The most specific template for a bare message, and its fields; `emitter` leaves out what others say."""
        raw = message.encode("utf-8", "surrogateescape")
        groups = (group for literal, group in zip(*self.index[:2], strict=True) if raw.find(literal) >= 0)
        possible = (self.templates[place] for place in sorted(chain(*groups)))
        for template in sorted(possible, key=lambda t: -t.rank):
            if emitter and template.emitter and emitter not in template.emitter:
                continue
            if found := template.pattern.search(raw) if template.anywhere else template.pattern.match(raw):
                holes = found.groupdict().items()
                return template, {name: decode_part(value).strip() for name, value in holes if value is not None}
        return None


@cache
def _load_packaged() -> tuple[Template, ...]:
    """Load the packaged templates once per process, so that analyses share their compiled expressions."""
    return tuple(Template(*row) for row in _load_cached(".catalog", _parse_packaged))


@cache
def _get_packaged_catalog() -> Catalog:
    return Catalog(_load_packaged())


@cache
def _load_packaged_index() -> Index:
    index: Index = _load_cached(".index", lambda: _build_index(_load_packaged()))
    return index


def _parse_packaged() -> list[tuple[Any, ...]]:
    """Parse the packaged files into rows of plain values, which can be cached: the arguments of each `Template`."""
    ids, as_row = count(), attrgetter(*(field.name for field in fields(Template)))
    return [as_row(template) for file in _list_packaged_files() for template in _parse_file(file, ids, user=False)]


def _list_packaged_files() -> list[Traversable]:
    return _list_files(resources.files("pcmklog.parsers").joinpath("messages"))


def _load_cached(suffix: str, build: Callable[[], Any]) -> Any:
    """Return the result of `build`, cached on disk until this module or a packaged message file changes."""
    module = resources.files(__package__).joinpath(Path(__file__).name)
    return derive_cached([*_list_packaged_files(), module], suffix, build)


def _build_index(templates: Sequence[Template]) -> Index:
    places: dict[bytes, list[int]] = {template.literal: [] for template in templates}
    for place, template in sorted(enumerate(templates), key=lambda pair: -pair[1].rank):
        places[template.literal].append(place)
    groups = [[templates[place] for place in group] for group in places.values()]
    leading = [all(template.leads for template in group) for group in groups]
    return [*places], [*places.values()], leading, [all(map(_goes_on_with_blank, group)) for group in groups]


def _goes_on_with_blank(template: Template) -> bool:
    """Whether a blank (or a tab, or `#011`) follows the literal wherever the template fits."""
    return all(rest.startswith(" ") for rest in template.text.split(template.literal.decode())[1:])


def is_plain(text: bytes) -> bool:
    """Return whether a message has single spaces between its words and no appended reason, as nearly all do."""
    # `in` tries a byte string as a number first, which takes longer than to look for it.
    spaced = text.find(b"  ") >= 0 or ord("\t") in text or ord("\r") in text or text.find(b"#01") >= 0
    return not (spaced or (ord("(") in text and REASONED.search(text)))


def list_literals(text: str) -> list[str]:
    """Return the literal parts of a template: the text between its placeholders and runs of white space."""
    return [run for part in HOLE.split(text)[::3] for run in BLANKS.split(part.strip(" \t")) if run]


def _from_literal(template: Template) -> str:
    """The text of a template from its literal on; names of holes are no text."""
    literal, text, begin = template.literal.decode(), template.text, 0
    if template.leads:
        return text
    for hole in (*HOLE.finditer(text), None):
        if (at := text.find(literal, begin, hole.start() if hole else None)) >= 0:
            return text[at:]
        begin = hole.end() if hole else 0
    return text


def _expression(template: Template, text: str) -> str:
    body = _holes(text)
    ends_open = text.endswith(">")
    if template.anywhere:
        return f"{body}{TAIL}$" if ends_open else body
    detail = rf"(?:{BLANK})?{_holes(template.detail)}(?:[ \t].*)?$|.*" if template.detail else ".*"
    # A hole at the end may hold a bar of its own: there only a bar behind a blank begins the detail.
    tail = (
        rf"(?<![ \t.\r]){TAIL}(?:(?<=[ \t])\|(?:{detail}))?$" if ends_open else rf"{TAIL}{REASON}(?:\|(?:{detail}))?$"
    )
    return rf"[ \t]*+{body}{tail}"


def _holes(text: str) -> str:
    """The expression of a template.

    Bundles are not trusted, and a line may be long: a hole of any text ends at the first place where what follows it
    fits, and that choice is final (`(?>...)`), so that no line takes more than one pass for each hole.
    """
    parts = HOLE.split(text)
    segments = [_escape(parts[0])]
    for name, type_, after in zip(parts[1::3], parts[2::3], parts[3::3], strict=True):
        hole = f"(?P<{name}>{TYPES[type_ or None]}){_escape(after, behind_hole=True)}"
        if type_ == "int":
            segments[-1] += hole
        else:
            segments.append(hole)
    return "".join([segments[0], *(f"(?>{segment})" for segment in segments[1:-1]), *segments[1:][-1:]])


def _escape(text: str, *, behind_hole: bool = False) -> str:
    first = r"(?<![ \t])" if behind_hole and text[:1] in (" ", "\t") else ""
    return first + BLANK.join(ESCAPED_BLANKS.split(re.escape(text)))


def _list_files(folder: Traversable) -> list[Traversable]:
    if not folder.is_dir():
        raise PcmklogError(f"the folder of messages {folder} does not exist")
    return sorted((file for file in folder.iterdir() if fnmatchcase(file.name, USER_TOML)), key=lambda file: file.name)


def _parse_file(file: Traversable, ids: Iterator[int], *, user: bool) -> Iterator[Template]:
    """Yield the templates of a message file, numbered from `ids`."""
    try:
        data = tomllib.loads(read_text_file(file))
    except (OSError, tomllib.TOMLDecodeError) as error:
        raise PcmklogError(f"the message file {file.name} cannot be read: {error}") from error
    if user:
        data = _select_user_messages(data, file)
    yield from _parse_entries(data, file, ids, user=user)


def _select_user_messages(data: dict[str, Any], file: Traversable) -> dict[str, Any]:
    """Return the usable part of a user's message file; `pcmklog.rules.engine.tables` reads the other kinds of files."""
    from pcmklog.common import user_files  # noqa: PLC0415 - only for users' files

    kind = user_files.classify_user_file(data)
    if kind is None and (unknown := [key for key in data if key != "emitter"]):
        warn_once(
            f"The file {file} is of no known kind, so pcmklog ignores the whole file. It has the keys "
            f"{', '.join(f'`{key}`' for key in unknown)}. A service needs `agents`, `units` or `names`, a message file "
            "[[message]] tables, a rule table `code`, a known problem [problem], and a cause [cause.NAME]."
        )
    if kind is not user_files.MESSAGE_FILE:
        return {}

    def check(known: Mapping[str, Any]) -> list[Template]:
        return [*_parse_entries(known, file, count(), user=True)]

    return user_files.read_user_file(kind.form, data, f"{kind.title} {file}", check) or {}


def _parse_entries(data: Mapping[str, Any], file: Traversable, ids: Iterator[int], *, user: bool) -> Iterator[Template]:
    entries, emitter = data.get("message", []), data.get("emitter", [])
    if not isinstance(entries, list) or not all(isinstance(entry, dict) for entry in entries):
        raise PcmklogError(f"the message file {file.name} may hold an emitter and [[message]] tables only")
    for number, entry in enumerate(entries, 1):
        yield from _parse_entry({"emitter": emitter, **entry}, f"{file.name}, entry {number}", ids, user=user)


def _parse_entry(entry: Mapping[str, object], where: str, ids: Iterator[int], *, user: bool) -> Iterator[Template]:
    """Yield a template for each wording of an entry."""
    where = f"{where} ({entry.get('kind') or entry.get('template') or 'without kind'})"
    _validate_entry(entry, where)
    kind, template, level, versions, sample, detail, origin = (str(entry.get(name, "")) for name in TEXTS)
    also, emitter = (_get_list(entry, name) for name in LISTS)
    anywhere = bool(entry.get("anywhere"))
    wordings = (template, *also)
    for text, function in zip(wordings, _list_functions(entry, len(wordings), where), strict=True):
        runs = _runs(text, detail, where)
        yield Template(
            id=next(ids),
            kind=kind,
            text=text,
            emitter=emitter,
            level=level,
            versions=versions,
            sample=sample if text == template else "",
            literal=_literal(text, runs, anywhere=anywhere).encode(),
            rank=sum(map(len, runs)),
            anywhere=anywhere,
            detail=detail,
            origin=origin,
            where=where,
            user=user,
            function=function,
        )


def _list_functions(entry: Mapping[str, object], wordings: int, where: str) -> list[str]:
    """Return the name of the upstream function for each wording of an entry."""
    given = entry.get("function", "")
    names = [given] * wordings if isinstance(given, str) else given
    if not (isinstance(names, list) and len(names) == wordings and all(isinstance(name, str) for name in names)):
        _reject_entry(where, "function must be a string, or a list with one for template and one for each of also")
    return names


def _literal(text: str, runs: list[str], *, anywhere: bool) -> str:
    """The run that the automaton looks for: the longest, but rather the first where a message begins with it.

    Where such a literal stands tells at once whether it begins a message, and no header is parsed for it.
    """
    longest = max([run for run in runs if run not in COMMON] or runs, key=len)
    first = runs[0]
    distinct = first not in COMMON and len(first) >= (LEADING if first[0].isupper() else 2 * LEADING)
    return first if not anywhere and text.startswith(first) and distinct else longest


def _get_list(entry: Mapping[str, object], name: str) -> tuple[str, ...]:
    list_ = entry.get(name, [])
    return tuple(list_) if isinstance(list_, list) else ()


def _validate_entry(entry: Mapping[str, object], where: str) -> None:
    """Raise PcmklogError for a malformed value; users write entries too."""
    for name, value in entry.items():
        if name in TEXTS and not isinstance(value, str):
            _reject_entry(where, f"{name} is a text")
        if name in LISTS and not (isinstance(value, list) and all(isinstance(item, str) for item in value)):
            _reject_entry(where, f"{name} must be a list of strings")
        if name == "anywhere" and not isinstance(value, bool):
            _reject_entry(where, "anywhere must be true or false")
    if not KIND.fullmatch(str(entry.get("kind", ""))):
        _reject_entry(where, f"the kind {entry.get('kind', '')!r} does not have the form subject.what_happened")
    if entry.get("level", "") not in LEVELS:
        _reject_entry(where, f"unknown level {entry['level']!r}")
    if not VERSIONS.fullmatch(str(entry.get("versions", ""))):
        _reject_entry(where, f"versions {entry['versions']!r} does not have the form '1.1.3-1.1.9, 2.0.0, 2.1.7-'")


def _runs(text: str, detail: str, where: str) -> list[str]:
    """The literals of a wording, once it is known to be sound."""
    names = [name for name, _ in HOLE.findall(f"{text} {detail}")]
    if len(names) != len(set(names)):
        _reject_entry(where, f"two holes with the same name in {text!r}")
    runs = list_literals(text)
    if not runs:
        _reject_entry(where, f"no literal text in {text!r}" if text else "no template")
    return runs


def _reject_entry(where: str, why: str) -> NoReturn:
    raise PcmklogError(f"the message file {where} is wrong: {why}")

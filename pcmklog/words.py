"""Words for people: times, lists and counts as titles and explanations have them; and releases as numbers."""

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from datetime import UTC, datetime, tzinfo
from functools import lru_cache

from pcmklog.common.lazy_regex import compile_lazily

NUMBER = compile_lazily(r"\d+")
STEP = compile_lazily(r"\d+\. ")
ITEM = "- "
COMMAND = compile_lazily(r"`[^`]+`")
PLACEHOLDER = compile_lazily(r"<([a-z][\w ]*)>")
MANY, NAMED = 12, 10
"""Names in a sentence: of more than so many the first so many are named, and the rest is counted."""
RELEASE = compile_lazily(r"\d+(?:\.\d+)+")
NOBODY = "localhost"
"""What a node is called whose logs bear no name."""
UNNAMED = compile_lazily(r"(,? according to | on |(?<![\w.-]))localhost(?![\w-]|\.\w)")
UNNAMED_IN_PROSE = compile_lazily(r"`[^`]*`|(?<![^\s(])localhost(?![\w/-]|[.:]\w)")
"""The name as a word of its own, and commands, in which it has to stay."""
QUOTE_CONTEXT_CHARS = 10
MINUTES_FROM_S = 120  # a shorter duration is given in seconds
DAYS_FROM_S = 2 * 86400  # a shorter duration is given in hours
UNDATED = compile_lazily(r",? (?:starting )?(?:at|since) an unknown time| \(an unknown time\)")
Version = tuple[int, ...]
OPEN: Version = (1_000_000,)
"""The end of a range that has none: above every release."""


class Zone:
    """A time zone and the name that is printed beside its times.

    It is no tuple and no dataclass, because redaction rewrites the strings in those, and a host may be called Berlin.
    """

    __slots__ = ("name", "rules")

    def __init__(self, rules: tzinfo, name: str) -> None:
        self.rules = rules
        self.name = name

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Zone) and (self.rules, self.name) == (other.rules, other.name)

    def __hash__(self) -> int:
        return hash((self.rules, self.name))

    def __repr__(self) -> str:
        return f"Zone({self.rules!r}, {self.name!r})"

    @property
    def is_utc(self) -> bool:
        """Whether times are shown as they are computed."""
        return self.rules is UTC


IN_UTC = Zone(UTC, "UTC")
NODE_TIME = Zone(UTC, "node time")
"""Where nothing tells the zone of any node: what their clocks showed, reckoned as if it were UTC."""
_bound_zone: ContextVar[Zone] = ContextVar("display_zone", default=IN_UTC)
_written_times: ContextVar[dict[str, set[str]] | None] = ContextVar("written_times", default=None)
_bound_day: ContextVar[float | None] = ContextVar("day_told", default=None)


@contextmanager
def shown_in(zone: Zone) -> Iterator[None]:
    """Bind the display zone for a block, in this thread only.

    The zone belongs to an analysis (`Store.zone`) and is passed with its results.  It is bound only around code that
    cannot take it as an argument: rules, which call `clock(at)`, and the templates of the report.
    """
    with _bound_zone.set(zone):
        yield


@contextmanager
def told_on(ts: float | None) -> Iterator[None]:
    """Bind the day of which the sentences of a block speak: `clock` adds the date to a time of any other.

    >>> with told_on(0):
    ...     clock(60), clock(90000)
    ('00:01:00', '1970-01-02 01:00:00')
    """
    with _bound_day.set(ts):
        yield


@contextmanager
def record_times() -> Iterator[dict[str, set[str]]]:
    """Collect the times that `clock` writes in a block, each with its dates."""
    written: dict[str, set[str]] = {}
    with _written_times.set(written):
        yield written


def is_other_day(ts: float, zone: Zone | None = None) -> bool:
    """Return whether `told_on` has bound a day, and a time is not of it."""
    return (told := _bound_day.get()) is not None and day(ts, zone) != day(told, zone)


def display_zone() -> Zone:
    """Return the zone that `shown_in` has bound, or UTC outside of it."""
    return _bound_zone.get()


def in_utc() -> bool:
    """Return whether the bound zone shows times as they are computed."""
    return display_zone().is_utc


def local(ts: float, zone: Zone | None = None) -> datetime:
    """Convert a timestamp to `zone`, by default the bound one.  Like `format_iso`, it rounds to milliseconds."""
    return datetime.fromtimestamp(round(ts, 3), (zone or display_zone()).rules)


def clock(ts: float | None, zone: Zone | None = None) -> str:
    """Format the time of day, `14:03:22`, or `an unknown time`.  In a rule the zone is that of the analysis."""
    if ts is None:
        return "an unknown time"
    date, time = local(ts, zone).strftime("%Y-%m-%d %H:%M:%S").split()
    if (written := _written_times.get()) is not None:
        written.setdefault(time, set()).add(date)
    return f"{date} {time}" if is_other_day(ts, zone) else time


def dated(sentence: str, quoted: Sequence[str] = ()) -> str:
    """Remove phrases such as "at an unknown time" from a sentence, unless one of the `quoted` lines has them too.

    >>> dated("vip failed on node1 at an unknown time (twice).")
    'vip failed on node1 (twice).'
    """
    return UNDATED.sub(lambda found: found[0] if _is_quoted(sentence, found.span(), quoted) else "", sentence)


def hosted(sentence: str, quoted: Sequence[str] = ()) -> str:
    """Remove from a sentence the placeholder name of a host that the log does not name.

    The name stays where it stands with the same words around it in one of the `quoted` lines.

    >>> hosted("localhost lost node2, which localhost then fenced; no service ran on localhost.")
    'This node lost node2, which this node then fenced; no service ran.'
    >>> hosted("db failed on localhost: no server on localhost.", ["db: no server on localhost"])
    'db failed: no server on localhost.'
    """

    def replace(found: re.Match[str]) -> str:
        if _is_quoted(sentence, (found.end() - len(NOBODY), found.end()), quoted):
            return found[0]
        return "" if found[1] else "this node" if found.start() else "This node"

    return UNNAMED.sub(replace, sentence)


def format_node(name: object) -> str:
    """Return the name of a node for a sentence.

    >>> format_node("db1"), format_node(NOBODY)
    ('db1', 'this node')
    """
    return "this node" if name == NOBODY else str(name)


def name_this_node(text: str, quoted: Sequence[str] = (), *, only_as_place: bool = False) -> str:
    """Replace the placeholder name of a host by "this node", except in commands and in parts of the `quoted` lines.

    If the word may also be a value from the input, `only_as_place` limits this to where it has to be a node.

    >>> name_this_node("localhost is down. On localhost: `ping localhost` (http://localhost, localhost:80)")
    'This node is down. On this node: `ping localhost` (http://localhost, localhost:80)'
    >>> name_this_node("On localhost, host was changed to localhost.", only_as_place=True)
    'On this node, host was changed to localhost.'
    """

    def replace(found: re.Match[str]) -> str:
        if found[0] != NOBODY or _is_quoted(text, found.span(), quoted):
            return found[0]
        if found.start() == 0 or text.endswith((". ", "\n"), 0, found.start()):
            return "This node"
        is_place = text.endswith((" on ", "On ", "logs of "), 0, found.start())
        return "this node" if is_place or not only_as_place else NOBODY

    return UNNAMED_IN_PROSE.sub(replace, text)


def _is_quoted(sentence: str, span: tuple[int, int], lines: Sequence[str]) -> bool:
    """Return whether one of the lines has a part of a sentence, with the same words before or after it."""
    start, end = span
    around = sentence[max(start - QUOTE_CONTEXT_CHARS, 0) : end], sentence[start : end + QUOTE_CONTEXT_CHARS]
    return any(words in line for words in around if len(words) > end - start + 1 for line in lines)


def day(ts: float, zone: Zone | None = None) -> str:
    """Format the date, `2026-11-22`.  In a rule the zone is that of the analysis."""
    return local(ts, zone).strftime("%Y-%m-%d")


def duration(seconds: float) -> str:
    """Format seconds as a duration: `0.4 s`, `12 s`, `3 min 05 s`, `2 h 10 min`, `3 days 4 h`, `21 days`."""
    if seconds < 10:
        return f"{seconds:.1f} s"
    whole = round(seconds)
    if whole < MINUTES_FROM_S:
        return f"{whole} s"
    if whole < 7200:
        return f"{whole // 60} min {whole % 60:02d} s"
    if whole < DAYS_FROM_S:
        return f"{whole // 3600} h {whole % 3600 // 60:02d} min"
    days, hours = divmod(round(whole / 3600), 24)
    return f"{days} days {hours} h" if hours else f"{days} days"


def listing(names: Iterable[str]) -> str:
    """Join names into an English list: `a`, `a and b`, `a, b and c`.

    Names in alphabetical order are put into natural order, node2 before node10, and a long list of them is cut.
    For a sequence of events, use `join_in_order`.
    """
    known = list(dict.fromkeys(names))
    if known == sorted(known) and all(" " not in name for name in known):
        known.sort(key=natural)
        if len(known) > MANY:
            known = [*known[:NAMED], f"{len(known) - NAMED} more"]
    return join_in_order(known)


def join_in_order(names: Iterable[str]) -> str:
    """Join names whose order has a meaning into an English list, each once; none is moved or left out.

    >>> join_in_order(["pdu10", "pdu2"]), listing(["pdu10", "pdu2"])
    ('pdu10 and pdu2', 'pdu2 and pdu10')
    """
    known = list(dict.fromkeys(names))
    if len(known) < 2:
        return "".join(known)
    return f"{', '.join(known[:-1])} and {known[-1]}"


def join_first(items: Sequence[str], most: int, separator: str = ", ") -> str:
    """Join the first items and count the rest.

    >>> join_first("abcd", 2), join_first("abcd", 2, "; "), join_first("ab", 2)
    ('a, b and 2 more', 'a; b; and 2 more', 'a, b')
    """
    conjunction = " and" if separator == ", " else f"{separator}and"
    return separator.join(items[:most]) + (f"{conjunction} {len(items) - most:,} more" if len(items) > most else "")


def format_utc_offset(offset: float) -> str:
    """Format seconds east of Greenwich as `UTC+05:30`."""
    minutes = round(abs(offset) / 60)
    return f"UTC{'-' if offset < 0 else '+'}{minutes // 60:02d}:{minutes % 60:02d}"


def list_first(names: Sequence[str], most: int) -> str:
    """List the first names in the way of `listing`, and count the rest.

    >>> list_first("abcd", 2), list_first("ab", 2)
    ('a, b and 2 more', 'a and b')
    """
    return listing([*names[:most], *([f"{len(names) - most} more"] if len(names) > most else [])])


def natural(name: object) -> tuple[tuple[int, int, str], ...]:
    """Return a key for natural sorting, which puts node2 before node10."""
    parts = re.split(r"([0-9]+)", str(name).lower())
    return tuple((0, int(part), "") if at % 2 else (1, 0, part) for at, part in enumerate(parts) if part)


def fill_placeholders(
    text: str, values: Mapping[str, str] | Callable[[str], str | None], *, needs_all: bool = False
) -> str:
    """Replace each `<name>` in a text by its value, which comes from a mapping or from a function.

    The text is read once, so a value that contains `<name>` stays as it is.  A placeholder without a value stays too,
    or raises KeyError if the text `needs_all` its values.

    >>> fill_placeholders("<node> logged <line> at <time>", {"node": "n1", "line": "bad <node>"})
    'n1 logged bad <node> at <time>'
    """
    look_up = values if callable(values) else values.get

    def fill(found: re.Match[str]) -> str:
        value = look_up(found[1])
        if value is None and needs_all:
            raise KeyError(found[1])
        return found[0] if value is None else value

    return PLACEHOLDER.sub(fill, text)


def delimit_path(name: str, value: str) -> str:
    """Return the value of a placeholder for a sentence.  A path with a blank gets quotes, which show where it ends."""
    is_path_with_blank = name in ("path", "mount point") and value.startswith("/") and " " in value
    return f'"{value}"' if is_path_with_blank else value


def begin_sentence(clause: str) -> str:
    """Capitalise a clause that begins with an article or a pronoun; a name keeps its spelling.

    >>> begin_sentence("it had to wait"), begin_sentence("crmd gave up")
    ('It had to wait', 'crmd gave up')
    """
    return clause[0].upper() + clause[1:] if clause.startswith(("it ", "its ", "the ", "a ", "an ", "no ")) else clause


def full_stop(sentence: str) -> str:
    """End a sentence with exactly one punctuation mark; a line that it quotes may bring its own.

    >>> full_stop("It said: no DNS?."), full_stop("It failed")
    ('It said: no DNS?', 'It failed.')
    >>> full_stop("It said: no ....")
    'It said: no ...'
    """
    bare = sentence.rstrip(".")
    if sentence.startswith(" ...", len(bare) - 1):  # a quotation was shortened
        return f"{bare}..."
    return bare if bare.endswith(("?", "!", "…")) else f"{bare}."


def count_common_start(texts: Sequence[str]) -> int:
    """Return the number of characters with which all texts begin.

    >>> count_common_start(["node-a", "node-b", "node"]), count_common_start(["a", "b"])
    (4, 0)
    """
    for position, characters in enumerate(zip(*texts, strict=False)):
        if len(set(characters)) > 1:
            return position
    return min(map(len, texts), default=0)


def times(count: int) -> str:
    """Format a count of occurrences: `once`, `twice`, `7 times`."""
    return {1: "once", 2: "twice"}.get(count, f"{count} times")


def laid_out(text: str) -> str:
    """Unwrap the text of a manual page for a report, keeping each item, step and command on a line of its own."""
    lines: list[str] = []
    for line in (line.strip() for line in text.strip().splitlines()):
        if not line:
            lines += [""] if lines[-1].startswith(ITEM) else []
            continue
        if not lines or not lines[-1] or STEP.match(line) or line.startswith(ITEM):
            lines.append(line)
        elif (COMMAND.fullmatch(line) or COMMAND.fullmatch(lines[-1].strip())) and any(map(STEP.match, lines)):
            lines.append(f"   {line}")
        else:
            lines[-1] += f" {line}"
    return "\n".join(lines)


@lru_cache(1024)
def version_key(text: str | None) -> Version:
    """Parse a version into a tuple of numbers, so that 1.1.10 sorts after 1.1.9; () if there is none."""
    release = RELEASE.search(text or "")
    return tuple(int(number) for number in NUMBER.findall(release[0] if release else text or "")[:4])


def ranges(versions: str) -> list[tuple[Version, Version]]:
    """Parse version ranges into pairs of inclusive ends; a range without an end, `3.0.0-`, goes on to `OPEN`.

    >>> ranges("1.0.8-1.0.13, 2.0.3")
    [((1, 0, 8), (1, 0, 13)), ((2, 0, 3), (2, 0, 3))]
    """
    ends = (part.partition("-") for part in versions.split(", ") if part)
    return [(version_key(low), version_key(high or low) if high or not dash else OPEN) for low, dash, high in ends]


@lru_cache(4096)
def format_iso(ts: float | None) -> str | None:
    """Format seconds since 1970 as ISO 8601 in UTC with milliseconds."""
    if ts is None:
        return None
    return datetime.fromtimestamp(round(ts, 3), UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def count_failed_checks(names: Iterable[str]) -> str:
    """Return how many different checks of the configuration fail, as a clause; nothing if none does."""
    count = len({*names})
    return f"The configuration fails {count} {'check' if count == 1 else 'checks'}" if count else ""


def capitalize_clause(clause: str) -> str:
    """Begin a sentence with a clause; a name, such as that of a node or a path, keeps its spelling."""
    return (
        clause[0].upper() + clause[1:]
        if re.match(
            r"(?:at|in|on|no|new|the|its|both|during|neither|another|fencing|constraint|maintenance(?= mode)"
            r"|(?:ordering|location|colocation)(?= constraint )|group(?= \S+ starts )|resources(?= must )"
            r"|an?(?! (?:was|is|has|had|could|did|and|ran)\b)) ",
            clause,
        )
        else clause
    )

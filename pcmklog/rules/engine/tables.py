"""Load the table of a rule: a TOML file beside its module, or alone.  See `docs/contribute/writing-rules.md`."""

import tomllib
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cache, partial
from importlib.resources import files
from pathlib import Path
from typing import Any, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.decoding import read_text_file
from pcmklog.common.packaged import USER_TOML
from pcmklog.model import ONLY_QUOTED, SEVERITIES, Event, Finding, PcmklogError
from pcmklog.parsers import daemons
from pcmklog.parsers.user_patterns import forget_patterns
from pcmklog.rules import NO_FAMILIES
from pcmklog.rules.engine.event_patterns import TimelinePattern, read_event_pattern
from pcmklog.rules.engine.needs import Need, read_needs
from pcmklog.rules.engine.patterns import Context, EventPattern, read_contexts
from pcmklog.rules.engine.strict_toml import Section, read_section
from pcmklog.rules.engine.user_causes import parse_causes, use_user_causes
from pcmklog.rules.engine.user_services import check_service, use_user_services
from pcmklog.rules.known.table import parse_problem, use_user_problems
from pcmklog.state.nodes.stacks import WITHOUT_PACEMAKER

SCOPES = ("any", "paste", "excerpt", "undated")
RESTART = ("startup", "shutdown")
STATUS_FIELDS = ("name", "node", "on", "from_", "at")
IMPACT_FIELDS = ("nodes", "at", "was")
LOWEST_RANK = 1_000_000
CLAIMING_KEYS = (
    "title", "why", "advice", "extra", "variant", "variant_by_text", "operation", "daemon", "node_field", "witness",
    "peer_only", "superseded_by", "fallback", "says_why",
)  # fmt: skip
"""The keys of a `[[line]]` entry that say what its line means; one with a `subject` has none."""


class LineEntry(NamedTuple):
    """A `[[line]]` entry: a fault that one log line states, or lines that are only quoted."""

    code: str
    pattern: EventPattern
    title: str
    priority: int
    scope: str
    severity: str | None
    why: str
    advice: str
    extra: tuple[str, ...]
    variant: str
    variant_by_text: Mapping[str, str]
    operation: str
    daemon: str
    node_field: str
    witness: bool
    peer_only: bool
    ignore_near: tuple[Context, ...]
    info_near: tuple[Context, ...]
    transient: bool
    min_burst: int
    superseded_by: tuple[str, ...]
    fallback: bool
    says_why: bool = False
    is_of_user: bool = False

    @property
    def only_quotes(self) -> bool:
        """Whether its findings claim nothing."""
        return self.variant == ONLY_QUOTED

    def match(self, event: Event) -> dict[str, str] | None:
        """Return the fields of an event that states this fault, else None.  Our own entries ignore scripts."""
        is_ignored = not self.is_of_user and daemons.get_role(event.daemon) == "script"
        if is_ignored or (self.scope == "undated" and event.ts is not None):
            return None
        return self.pattern.match(event)


class StatusEntry(NamedTuple):
    """A `[[status]]` entry: a fault that one fact of status output states."""

    subject: str
    state: str
    title: str
    severity: str | None
    why: str
    advice: str
    variant: str
    name_is: str
    unnamed: str
    without_logs: bool
    superseded_by: tuple[str, ...]


class StatementEntry(NamedTuple):
    """A `[[statement]]` entry: what a variant says in the diagnosis, proved by its first evidence of these kinds."""

    variant: str
    role: str
    kinds: tuple[str, ...]
    text: str
    because: str = ""


CHART_ROWS = ("membership", "host", "corosync", "pacemaker", "none")
LESSON_TEXTS = (
    "variant", "prevent", "repair", "impact", "risk", "phrase",
    "event", "cause", "because", "mechanism", "explanation", "possible", "proof", "daemon", "operation", "source",
)  # fmt: skip
GENERAL_TEXTS = ("explanation", "mechanism", "possible", "impact", "risk", "prevent")
"""The keys of a lesson that say how the software behaves.  The other keys describe what the logs show."""


class Lesson(NamedTuple):
    """A `[[lesson]]` entry: what the post-mortem says of a variant or operation, or without one of any finding."""

    variant: str
    prevent: str
    repair: str
    impact: str
    risk: str
    silent: bool
    in_cause: bool
    blind: bool = False
    phrase: str = ""
    # The sentences of a post-mortem, and which further variants, daemon and operation they are for.
    event: str = ""
    cause: str = ""
    because: str = ""
    mechanism: str = ""
    explanation: str = ""
    possible: str = ""
    proof: str = ""
    also: tuple[str, ...] = ()
    daemon: str = ""
    operation: str = ""
    # Where its general statements were checked, and the versions and stacks for which they hold.
    source: str = ""
    needs: tuple[Need, ...] = ()

    def get(self, key: str, finding: Finding) -> Any:
        """Return the value of a key; nothing for a general statement that does not hold on the finding's nodes."""
        is_ruled_out = key in GENERAL_TEXTS and any(need.name in finding.unmet_needs for need in self.needs)
        return "" if is_ruled_out else getattr(self, key)


class ChartEntry(NamedTuple):
    """A `[[chart]]` entry: where a chart draws a finding that no other bar shows."""

    row: str
    label: str = ""
    lasts: bool = False
    is_reset: bool = False
    variant: str = ""


class Impact(NamedTuple):
    """What a fault means for the service, as a phrase of the summary; a lower `rank` matters more."""

    text: str = ""
    rank: int = LOWEST_RANK
    without_node: str = ""
    at_end: bool = False
    blocks_recovery: bool = False
    merges_nodes: bool = False

    def overridden(self, other: Impact) -> Impact:
        """Return a user's impact if it has a text, and otherwise this one with the keys that the user has set."""
        if other.text:
            return other
        changed = {key: value for key, value in other._asdict().items() if value != self._field_defaults[key]}
        return self._replace(**changed)


class Declaration(NamedTuple):
    """The `[rule]` section: name, severity and manual page of a rule that has no module."""

    name: str
    severity: str
    summary: str
    what: str
    why: str
    advice: str
    reads: tuple[str, ...] = ()  # the kinds of events without which the rule can find nothing


DECLARATION_TEXTS = ("name", "severity", "summary", "what", "why", "advice")


@dataclass(frozen=True)
class RuleTable:
    """What a rule has as data.  `variants` and `stacks` map a name to a `why` and an `advice` of their own."""

    code: str
    impact: Impact = field(default_factory=Impact)
    lines: tuple[LineEntry, ...] = ()
    statuses: tuple[StatusEntry, ...] = ()
    variants: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    stacks: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    statements: tuple[StatementEntry, ...] = ()
    lessons: tuple[Lesson, ...] = ()
    declaration: Declaration | None = None
    chart: tuple[ChartEntry, ...] = ()
    events: tuple[TimelinePattern, ...] = ()

    def list_unmet_needs(self, satisfies: Callable[[Mapping[str, Any]], bool | None]) -> tuple[str, ...]:
        """Return the names of the lessons' conditions that are known to be false in an environment."""
        needs = dict.fromkeys(need for lesson in self.lessons for need in lesson.needs)
        return tuple(need.name for need in needs if satisfies({need.key: need.wanted}) is False)

    def extended(self, other: RuleTable) -> RuleTable:
        """Return this table with the entries of a user's table, which come first."""
        return replace(
            self,
            impact=self.impact.overridden(other.impact),
            lines=(*(entry._replace(is_of_user=True) for entry in other.lines), *self.lines),
            statuses=(*other.statuses, *self.statuses),
            variants={**self.variants, **other.variants},
            stacks={**self.stacks, **other.stacks},
            statements=(*other.statements, *self.statements),
            lessons=(*other.lessons, *self.lessons),
            chart=(*other.chart, *self.chart),
            events=(*other.events, *self.events),
            declaration=self.declaration or other.declaration,
        )


_user_tables: dict[str, RuleTable] = {}


def find_table(code: str) -> RuleTable:
    """Return the table of a rule with what the user has added; an empty one if it has none."""
    return _user_tables.get(code) or packaged_tables().get(code) or RuleTable(code)


def get_advice(code: str, variant: str) -> str:
    """Return the advice of a `[variant.NAME]`, for a finding whose own variant says something else of it."""
    return find_table(code).variants[variant]["advice"]


@cache
def packaged_tables(*, thorough: bool = False) -> Mapping[str, RuleTable]:
    """Return the tables of the package by code."""
    tables = (
        parse_table(packaged.table(f"pcmklog.rules.{family.name}", file.name), file.name, thorough=thorough)
        for family in files("pcmklog.rules").iterdir()
        if family.is_dir() and family.name not in NO_FAMILIES
        for file in family.iterdir()
        if file.name.endswith(".toml")
    )
    return {table.code: table for table in tables}


def list_declarations() -> dict[str, Declaration]:
    """Return the rules that tables declare, those of the package and the user's, by code."""
    tables = {**packaged_tables(), **_user_tables}
    return {code: table.declaration for code, table in tables.items() if table.declaration}


def load_user_tables(folders: Sequence[Path], codes: Sequence[str]) -> None:
    """Use the tables, problems, causes and services of these folders in place of others; modules declare `codes`."""
    _user_tables.clear()
    forget_patterns()
    declared = {*codes, *list_declarations()}
    parsed = _read_user_files(folders, declared) if folders else _UserFiles([], [], [], [])
    use_user_problems(parsed.problems)
    use_user_causes(parsed.causes)
    use_user_services(parsed.services)
    tables = [(path, _parse_user_table(data, path)) for path, data in parsed.tables]
    for path, table in tables:
        if table.declaration and table.code in declared:
            raise PcmklogError(
                f"The rule table {path}: {table.code} is declared already; leave out [rule] to add to it."
            )
        declared |= {table.code} if table.declaration else set()
    for path, table in tables:
        _require_declaration(table, path, declared)
        _user_tables[table.code] = find_table(table.code).extended(table)


def _parse_user_table(data: Mapping[str, Any], path: Path) -> RuleTable:
    return parse_table(data, f"The rule table {path}", thorough=True)


def _require_declaration(table: RuleTable, path: Path, declared: Container[str]) -> None:
    if table.code not in declared:
        raise PcmklogError(f"The rule table {path}: no module declares a rule {table.code}, and no [rule] section.")


class _UserFiles(NamedTuple):
    """The paths and the contents of the user's files, by their kinds."""

    problems: list[tuple[Path, dict[str, Any]]]
    causes: list[tuple[Path, dict[str, Any]]]
    services: list[tuple[Path, dict[str, Any]]]
    tables: list[tuple[Path, dict[str, Any]]]


def _read_user_files(folders: Sequence[Path], declared: Iterable[str]) -> _UserFiles:
    """Return the files without their unknown keys.  The catalogue reads message files, and reports those of no kind."""
    from pcmklog.common import user_files  # noqa: PLC0415 - only for users' files

    parsed, usable = [*_parse_user_files(folders)], _UserFiles([], [], [], [])
    codes = {*declared, *(str(data.get("code")) for _, data in parsed if "rule" in data)}

    def check_user_service(data: Mapping[str, Any], path: Path) -> None:
        check_service(data, f"The service file {path}", is_of_user=True)

    def check_user_table(data: Mapping[str, Any], path: Path) -> None:
        _require_declaration(_parse_user_table(data, path), path, codes)

    readers: dict[user_files.UserFile, tuple[Callable[..., object], list[tuple[Path, dict[str, Any]]]]] = {
        user_files.PROBLEM_FILE: (parse_problem, usable.problems),
        user_files.CAUSE_FILE: (parse_causes, usable.causes),
        user_files.SERVICE_FILE: (check_user_service, usable.services),
        user_files.TABLE_FILE: (check_user_table, usable.tables),
    }
    for path, data in parsed:
        kind = user_files.classify_user_file(data)
        if kind is None or kind not in readers:
            continue
        check, of_kind = readers[kind]
        if known := user_files.read_user_file(kind.form, data, f"{kind.title} {path}", partial(check, path=path)):
            of_kind.append((path, known))
    return usable


def _parse_user_files(folders: Sequence[Path]) -> Iterator[tuple[Path, dict[str, Any]]]:
    """Yield the TOML files: rule tables, known problems, causes, and message files, which the catalogue reads."""
    for path in (path for folder in folders for path in sorted(folder.glob(USER_TOML))):
        try:
            data = tomllib.loads(read_text_file(path))
        except (OSError, tomllib.TOMLDecodeError) as error:
            raise PcmklogError(f"The file {path} cannot be read: {error}.") from error
        yield path, data


def parse_table(data: Mapping[str, Any], where: str, *, thorough: bool) -> RuleTable:
    """Build a table from parsed TOML; raise PcmklogError for a missing, unknown or mistyped key."""
    with read_section(data, where, thorough=thorough) as table:
        table.require("code")
        code = table.get("code", "")
        stacks = {name: _read_texts(entry) for name, entry in table.named_entries("stack")}
        if stacks.keys() - WITHOUT_PACEMAKER:
            raise table.error(f"[stack.NAME] is for {', '.join(sorted(WITHOUT_PACEMAKER))}")
        declaration = _read_declaration(table)
        scope = "any" if declaration else "paste"  # whole logs are the job of the function, if there is one
        return RuleTable(
            code,
            _read_impact(table),
            tuple(_read_line(code, entry, scope) for entry in table.entries("line")),
            tuple(_read_status(entry) for entry in table.entries("status")),
            {name: _read_texts(entry) for name, entry in table.named_entries("variant")},
            stacks,
            tuple(_read_statement(entry) for entry in table.entries("statement")),
            tuple(_read_lesson(entry) for entry in table.entries("lesson")),
            declaration,
            tuple(_read_chart_entry(entry) for entry in table.entries("chart")),
            tuple(read_event_pattern(entry) for entry in table.entries("event")),
        )


def _read_chart_entry(entry: Section) -> ChartEntry:
    row = entry.get("row", "")
    if row not in CHART_ROWS:
        raise entry.error(f"`row` must be one of {', '.join(CHART_ROWS)}")
    return ChartEntry(
        row, entry.get("label", ""), entry.flag("lasts"), entry.flag("is_reset"), entry.get("variant", "")
    )


def _read_declaration(table: Section) -> Declaration | None:
    data = table.get("rule", dict[str, Any]())
    if "rule" not in table.data:
        return None
    with read_section(data, f"{table.where}, [rule]") as section:
        section.require(*DECLARATION_TEXTS)
        section.choice("severity", SEVERITIES)
        if not any(table.data.get(key) for key in ("event", "line", "status")):
            raise section.error("a rule without a module needs an [[event]], [[line]] or [[status]] entry")
        return Declaration(
            **{key: section.get(key, "").strip() for key in DECLARATION_TEXTS}, reads=section.strings("reads")
        )


def _read_impact(table: Section) -> Impact:
    with read_section(table.get("impact", {}), f"{table.where}, [impact]", thorough=table.thorough) as impact:
        return Impact(
            text=impact.template("text", IMPACT_FIELDS),
            rank=impact.get("rank", LOWEST_RANK),
            without_node=impact.template("without_node", IMPACT_FIELDS),
            at_end=impact.flag("at_end"),
            blocks_recovery=impact.flag("blocks_recovery"),
            merges_nodes=impact.flag("merges_nodes"),
        )


def _read_statement(entry: Section) -> StatementEntry:
    entry.require("role", "text")
    role = entry.choice("role", ("cause", "worse"))
    texts = entry.get("text", ""), entry.get("because", "")
    return StatementEntry(entry.get("variant", ""), role, entry.strings("kinds"), *texts)


def _read_lesson(entry: Section) -> Lesson:
    texts = {key: entry.get(key, "") for key in LESSON_TEXTS}
    return Lesson(
        **texts,
        silent=entry.flag("silent"),
        in_cause=entry.flag("in_cause"),
        blind=entry.flag("blind"),
        also=entry.strings("also"),
        needs=read_needs(entry),
    )


def _read_texts(entry: Section) -> dict[str, str]:
    return {key: text for key in ("why", "advice") if (text := entry.get(key, ""))}


def _read_line(code: str, entry: Section, default_scope: str) -> LineEntry:
    scope = entry.choice("scope", SCOPES, default_scope)
    line = LineEntry(
        code=code,
        pattern=EventPattern.read(entry),
        title=entry.template("title"),
        priority=entry.get("priority", 0),
        scope=scope,
        severity=entry.choice("severity", SEVERITIES) or None,
        why=entry.get("why", ""),
        advice=entry.get("advice", ""),
        extra=entry.strings("extra"),
        variant=entry.get("variant", ""),
        variant_by_text=entry.regexes("variant_by_text"),
        operation=entry.get("operation", ""),
        daemon=entry.template("daemon"),
        node_field=entry.get("node_field", ""),
        witness=entry.flag("witness"),
        peer_only=entry.flag("peer_only"),
        ignore_near=read_contexts(entry, "ignore_near", () if scope == "any" else RESTART),
        info_near=read_contexts(entry, "info_near"),
        transient=entry.flag("transient"),
        min_burst=entry.get("min_burst", 1),
        superseded_by=entry.strings("superseded_by"),
        fallback=entry.flag("fallback"),
        says_why=entry.flag("says_why"),
    )
    if "subject" not in entry.data:
        entry.require("title")
        return line
    if key := next((key for key in CLAIMING_KEYS if key in entry.data), None):
        raise entry.error(f"an entry with a `subject` only quotes its line, and cannot have `{key}`")
    about = f" about {subject}" if (subject := entry.template("subject", ())) else ""
    title = f"{{by}} on {{node}} logged {{level}}{about} at {{time}}: {{text}}"
    return line._replace(title=title, variant=ONLY_QUOTED, daemon="{by}", fallback=True)


def _read_status(entry: Section) -> StatusEntry:
    entry.require("subject", "state", "title")
    subject, state = entry.get("subject", ""), entry.get("state", "")
    return StatusEntry(
        subject=subject,
        state=state,
        title=entry.template("title", STATUS_FIELDS),
        severity=entry.choice("severity", SEVERITIES) or None,
        why=entry.get("why", ""),
        advice=entry.get("advice", ""),
        variant=entry.get("variant", f"{subject} {state}".lower().replace(" ", "-")),
        name_is=entry.choice("name_is", ("node", "resource", "daemon")),
        unnamed=entry.get("unnamed", ""),
        without_logs=entry.flag("without_logs"),
        superseded_by=entry.strings("superseded_by"),
    )

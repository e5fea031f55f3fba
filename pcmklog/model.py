"""The values that the stages hand to each other.

Everything here is small, and frozen but for the bundle, which is read meanwhile; this module imports nothing of ours.
Times are seconds since 1970-01-01 UTC (float).  `ts` is on the cluster's common clock, `logged` is what the node
itself wrote.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import IO, Any, Literal, NamedTuple, Protocol


class PcmklogError(Exception):
    """What the user gave cannot be analysed; the text is one sentence for standard error (exit status 2)."""


def interrupted(error: Exception) -> bool:
    """Return whether an exception is a library's way of reporting a signal, such as Ctrl-C.

    DuckDB says so of a query; hyperscan puts the exception of the signal's handler into the text of its own.
    Other extension modules make it the cause of their own exception.
    """
    if isinstance(error.__cause__, KeyboardInterrupt):
        return True
    return any(word in str(error) for word in ("Query interrupted", "KeyboardInterrupt"))


@dataclass(frozen=True)
class Member:
    """One file of the bundle, opened once, as a stream.

    `path` is where it stands inside the bundle, with `outer.tar.gz!inner/path` for archives in archives;
    `size` is in bytes (None when not known before reading), `mtime` in seconds since 1970 or None.  `first_line` is
    above 1 for a section of a text (`ha.txt!etc/corosync/corosync.conf`): the number of its first line in that text.
    `file` is the file itself where it stands on the disk as it is.  `is_named` means that the user named this very
    file, and not a directory or archive that contains it.
    """

    path: str
    size: int | None
    mtime: float | None
    stream: IO[bytes]
    first_line: int = 1
    file: IO[bytes] | None = None
    is_named: bool = False


UNREAD_CIB, INCOMPLETE_CIB = "cib-unread", "cib-incomplete"
"""The codes of notes on a CIB that cannot be used, and on one of which something was left out."""
READ_ERROR, UNREAD_FILE = "read-error", "file-unread"
"""The codes of notes on an error of the system, and on a file that a password, a missing tool or a limit kept shut."""
UNUSED_FILE = "file-unused"
"""The code of a note on a log, configuration or status that pcmklog could read, but chose not to analyse."""
INTERNAL_ERROR = "internal-error"
"""The code of a note on a part of the analysis that raised an exception; its path names the part."""


class Note(NamedTuple):
    """A notice about a file that could not be read or was left out: a code such as LOG003 or "", path and text."""

    code: str
    path: str
    text: str


@dataclass
class Bundle:
    """The interface of the user's input: iterate once over its files; a stream is valid until the next step.

    `kind` is crm_report, hb_report, crmsh_report, sosreport, supportconfig or logs; `links` tells for a link which
    member it means.  They, `notes` and `bytes_read` grow while the bundle is read.
    """

    name: str
    bytes_total: int = 0
    bytes_read: int = 0
    kind: str = "logs"
    notes: list[Note] = field(default_factory=list)
    links: dict[str, str] = field(default_factory=dict)
    members: Iterator[Member] = field(default=iter(()), repr=False)
    inputs: int = 1  # the files and folders that the user named
    has_system_error: bool = False  # a read, open, stat or listing failed, so another try may give more
    # Skipped files that pcmklog wrote.  They get no note, so that a second run writes the same report as the first.
    own_outputs: list[str] = field(default_factory=list)

    def __iter__(self) -> Iterator[Member]:
        return self.members

    def count(self, read: int) -> None:
        """Counts bytes that were read from the disk; those that a zip has to read twice not above the total."""
        self.bytes_read = min(self.bytes_read + read, self.bytes_total)


class Line(NamedTuple):
    """The address of a log or configuration line: the source's id and the 1-based number."""

    source: int
    line: int


@dataclass(frozen=True)
class Given:
    """The year, time zones and clock offsets that the user specified, which override what the bundle shows.

    `year` is that of the newest line without one, `zones` are names or offsets of zones by node (the empty name means
    every node), `offsets` the seconds by which the clock of a node was ahead of the others.
    """

    year: int | None = None
    zones: Mapping[str, str] = field(default_factory=dict)
    offsets: Mapping[str, float] = field(default_factory=dict)


class Evidence(NamedTuple):
    """A line that proves something: where it stands in the bundle, and what it says.

    The number is that in the file on the disk: of a section of a text, in that text.
    """

    node: str | None
    file: str
    line: int
    text: str


COLUMNS = (
    "line", "year", "local", "zone", "digits", "host", "daemon", "subsystem", "pid",
    "kind", "template", "level", "text", "fields",
)  # fmt: skip
"""What is known of an event when its line was read: the columns of the table raw_event."""
Columns = dict[str, list[object]]
SHAPE_COLUMNS = (
    "line", "last_line", "lines", "host", "program", "level", "shape",
    "first_local", "first_zone", "first_zone_name", "last_local", "last_zone", "last_zone_name",
)  # fmt: skip
ShapeRow = tuple[int, int, int, str, str, str, int, float, float | None, str, float, float | None, str]
"""The SHAPE_COLUMNS of a row of the table `raw_shape`, with lines counted from 0 in their block."""


class FrameSecrets(NamedTuple):
    """The secrets of a frame of text, and its two ends, where one may go on in the neighbouring frame."""

    values: set[str]
    has_words: bool  # that stand beside secrets
    head: bytes
    tail: bytes
    guesses: frozenset[str] = frozenset()  # arguments of commands that look like passwords


@dataclass
class Block:
    """A parsed block of log lines: `columns` as in COLUMNS, the text as a zstd frame, and its `signs`."""

    first_line: int
    lines: int
    z: bytes
    columns: Columns
    signs: int
    secrets: FrameSecrets | None = None
    shapes: Sequence[ShapeRow] = ()
    commands: Mapping[int, bytes] | None = None  # its lines with commands by their index, if they were sought


class Event(NamedTuple):
    """A log line that a message template recognised, counted once however many files hold it.

    `daemon` is the program (`pacemakerd`, `crmd`, `corosync`, `kernel` ...); `subsystem` is Corosync's (`TOTEM`,
    `pcmk`) or an empty string; `level` is one of emerg, alert, crit, error, warning, notice, info, debug, trace or an
    empty string when the format does not tell; `fields` are the holes of the template.
    """

    id: int
    node: str | None
    ts: float | None
    logged: float | None
    daemon: str
    subsystem: str
    pid: int | None
    kind: str
    level: str
    text: str
    fields: Mapping[str, str]
    source: int
    line: int


class DatedEvent(Event):
    """An event that is known to have a time.  Only the type checker uses this class; see `common/times.py`."""

    ts: float


class Setting(NamedTuple):
    """A value of a configuration or inventory file.

    `file` is its kind (corosync.conf, cluster.conf, cib.xml, packages, hosts ...), `path` the dotted way to it
    with counters for repeated sections (`service[0].ver`, `nodelist.node[1].ring0_addr`), `line` 1-based.
    """

    file: str
    path: str
    value: str
    line: int


class ConfigError(NamedTuple):
    """Where a configuration file is wrong: 1-based line and column, and what was expected."""

    line: int
    column: int
    text: str


@dataclass(frozen=True)
class ConfigResult:
    """The result of parsing a configuration file: the settings that could be read and the errors that stopped it."""

    settings: tuple[Setting, ...] = ()
    errors: tuple[ConfigError, ...] = ()


class ConfigParser(Protocol):
    """A module in `pcmklog.parsers.config`: says which files it reads and reads them."""

    def wants(self, path: str, head: bytes) -> bool: ...

    def settings(self, data: bytes) -> ConfigResult: ...


class Link(NamedTuple):
    """How a finding is tied to its cause: `basis` is logged or inferred, `by` the id or name that both share."""

    basis: str
    by: str


class EntryName(NamedTuple):
    """What identifies an entry of the timeline: its kind, its node and its time."""

    kind: str
    node: str | None
    ts: float


class Goal(NamedTuple):
    """What a step leaves to the runbook of this `name`; the `values` are for the placeholders of one `form` of that."""

    name: str
    nodes: tuple[str, ...] = ()
    form: str = "default"
    values: tuple[tuple[str, str], ...] = ()

    @property
    def node(self) -> str:
        """The first of its nodes; empty if it names none."""
        return next(iter(self.nodes), "")

    def get(self, name: str) -> str:
        """Return a value; empty if it is not known."""
        return dict(self.values).get(name, "")


class Premise(NamedTuple):
    """What a step assumes about some nodes at the end of the logs; rules/advice/premises.py checks it."""

    name: str
    nodes: tuple[str, ...] = ()


class AdviceStep(NamedTuple):
    """A step of an advice: sentences, and commands in backticks on lines of their own.

    `commands` are the names of these in the table of commands, with "" for one that the table does not have, and
    `command_lines` the commands as they are typed.
    A step is not safe if it forces an operation, resets a node or discards data.
    Its `effect` is the gravest of its marks and commands: reads, changes, interrupts or loses-data; else it is empty.
    `changes` are those that do more than read: each with its command line, its `on` as in the table, and the nodes
    that it names.  A sentence that asks for a change has no command line.
    It `is_harmless` if all of these are declared not to touch a service or its data.  Its `goals` are not in
    the text, which can be empty.
    """

    text: str
    commands: tuple[str, ...] = ()
    is_safe: bool = True
    is_numbered: bool = True
    command_lines: tuple[str, ...] = ()
    effect: str = ""
    changes: tuple[tuple[str, str, str], ...] = ()
    is_harmless: bool = False
    goals: tuple[Goal, ...] = ()
    has_guide: bool = False  # it leaves the recovery to one
    template: str = ""  # of a step that reads a log, until it is known which logs the bundle has
    additions: tuple[str, ...] = ()  # its last lines, on what else the change needs in this cluster
    instructions: tuple[str, ...] = ()  # its own lines, without the commands, places and cautions that rendering adds
    instructions_to_change: int = 0  # how many of them lead up to and include its first change
    retries: bool = False  # it lets the cluster start a failed resource again, so it follows the other repairs
    premises: tuple[Premise, ...] = ()
    is_inquiry: bool = False  # it begins with the mark `[asks]`


KNOWN_LINE = "known-line"
"""The variant of a finding that says no more than that a known problem fits its line."""
SAYS_WHY = "says why"
"""A finding has this key in `extra`, with an empty value, if its title gives a reason."""
ONLY_REPORTED = "only reported"
"""A finding has this key in `extra`, with an empty value, if the node that it calls fenced was seen running."""
ONLY_QUOTED = "only-quoted"
"""The variant of a finding that quotes a line whose meaning is not known; its code only says where it is filed."""


@dataclass(frozen=True)
class Finding:
    """One fault, on one node (or between nodes), at one moment, with the lines that prove it.

    `evidence` holds event ids (all witnesses of the event count) and `Line` addresses, the strongest proof first.
    `severity` is critical, error, warning or info; None means the rule's default.
    `at` and `until` are cluster times.  `extra` has values for the placeholders of the advice.

    The last fields say what it is about, so that nobody has to read the title: the `resources` and their `operation`,
    the `daemon` with its `pid` (`other_pids` where it names more processes), and the `variant`, which is the form of
    the fault where a rule knows several.  The engine fills `ids`, the ids in its evidence, and `link`, which goes with
    `caused_by`.  `quote` is the part of the title that repeats what a log or an agent said, and `lead` the sentence
    without the quote or other detail.  The engine turns the template in `advice` into `steps`, and prints there
    what passes the gate.
    """

    node: str | None
    title: str
    at: float | None = None
    until: float | None = None
    evidence: tuple[int | Line, ...] = ()
    nodes: tuple[str, ...] = ()
    explanation: str = ""
    advice: str = ""
    severity: str | None = None
    confidence: float = 0.9
    code: str = ""
    name: str = ""
    id: str = ""
    caused_by: tuple[str, ...] = ()
    extra: Mapping[str, str] = field(default_factory=dict)
    resources: tuple[str, ...] = ()
    operation: str = ""
    daemon: str = ""
    pid: int | None = None
    other_pids: tuple[int, ...] = ()
    variant: str = ""
    link: Link | None = None
    ids: frozenset[tuple[str, str]] = field(default=frozenset(), compare=False, repr=False)
    quote: str = ""
    lead: str = ""
    names_end: bool = False  # the time in the title is `until`
    steps: tuple[AdviceStep, ...] = ()
    omits_node: bool = False  # the title names none of its nodes; set by the engine
    spared: tuple[str, ...] = ()  # resources that it is known not to have reached; it causes no failure of theirs
    is_of_line: bool = False  # an entry of a table made it from one log line or status line; set by the engine
    unmet_needs: tuple[str, ...] = ()  # the conditions of its rule's lessons that its nodes fail; set by the engine
    entry: EntryName | None = None  # the entry of the timeline, if the finding reports an event

    @property
    def is_only_quoted(self) -> bool:
        """Whether it claims nothing: it is not the fault of its rule, has no cause or effect, and is in no incident."""
        return self.variant == ONLY_QUOTED


class DatedFinding(Finding):
    """A finding that is known to have a time.  Only the type checker uses this class; see `common/times.py`."""

    at: float


LINK_TEST = "link-test"
"""The variant of a link failure that commands brought about and ended."""
EFFECT_AT, IS_OVER = "effect at", "is over"
"""Keys of `Finding.extra`: the time of the harm if that is later than `at`, and whether the fault ended at `until`."""
Section = dict[str, Any]
"""An object of the JSON report."""
STATUS_FORMAT = "status output"
UNKNOWN_FORMAT = "The format of this file was not recognised."
"""The format of a source that has the output of commands and no log lines."""
WorkOutcome = Literal["finished", "deviated", "unfinished", "incident"]
"""How a piece of planned work ended."""
SEVERITIES = ("info", "warning", "error", "critical")
GRAVE = frozenset({"error", "critical"})
"""The severities that fail a command and lead a report."""

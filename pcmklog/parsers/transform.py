"""The one type of all steps that turn the text of a file into lines that a parser knows."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from enum import Enum, auto


class Stage(Enum):
    """When a transform runs, and what it may do to lines."""

    EXTRACT = auto()
    """Gets the whole text and gives each record a line. Its result replaces the file, so it may renumber lines."""
    UNWRAP = auto()
    """Gets blocks of whole lines and yields as many line feeds, with each record on one line under a known header."""
    CLEAN = auto()
    """Repairs the lines of one block of any format, before and after each unwrapping step."""


@dataclass(frozen=True)
class Context:
    """What a transform knows of a file beside its text."""

    when: float | None = None
    """When the file was written, in seconds since 1970."""
    sample: bytes = b""
    """The lines from which to learn the form of the file, if those are not its first ones."""
    limits: list[str] = field(default_factory=list)
    """A transform appends a sentence for each limit that made it leave something unread."""


def _describe_nothing(_head: bytes, _context: Context) -> str:
    return ""


@dataclass(frozen=True)
class Transform:
    """A step that rewrites input towards plain log lines; within a stage the lower `order` is tried first."""

    name: str
    stage: Stage
    order: int
    detect: Callable[[bytes], bool]
    """Tells by the first lines of a file whether it applies."""
    apply: Callable[[Iterator[bytes], Context], Iterator[bytes]]
    describe: Callable[[bytes, Context], str] = _describe_nothing
    """Says in a sentence what was removed or assumed; the report shows it beside the file."""
    binary: bool = False
    """Whether it wants the bytes of the file, with terminal escapes and not cleaned."""
    sampled: bool = False
    """Whether it is also asked about the lines around the first record of a cluster, if that comes late."""
    marks: tuple[bytes, ...] = ()
    """A large log is cleaned only where the scanner finds one of these; without any, every block is."""
    is_for_copies: bool = False
    """Whether it undoes only what pasting, mailing or exporting does, which no collector does to its own files."""

    def apply_to(self, text: bytes, context: Context | None = None) -> bytes:
        """Apply it to a text that is in memory."""
        return b"".join(self.apply(iter([text]), context or Context()))


def make_cleaner(name: str, order: int, marks: tuple[bytes, ...], clean: Callable[[bytes], bytes]) -> Transform:
    """Make a transform of a function that repairs one block."""
    return Transform(name, Stage.CLEAN, order, lambda _head: True, lambda blocks, _: map(clean, blocks), marks=marks)

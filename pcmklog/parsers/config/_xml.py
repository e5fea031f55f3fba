"""Reading XML of unknown origin as a stream: with line numbers, without entities, without depth.

Expat does not recurse and reads nothing but what it is given.  Entities that the document declares are refused at their
declaration, so that a small file cannot expand (the "billion laughs").
"""

from collections.abc import Callable, Sequence
from typing import NoReturn, Protocol
from xml.parsers import expat

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import ConfigError, ConfigResult, Setting

# CIB and cluster.conf nest a dozen deep; beyond that the paths of settings would only grow.
DEEPEST = 64
ROOT = compile_lazily(rb"<([A-Za-z_][\w.-]*)")
BYTE_ORDER_MARK = b"\xef\xbb\xbf"
DECLARES_UTF_16 = compile_lazily(rb"(?i)<\?xml[^>]*utf-16")
"""`bundle/` has converted such a file to UTF-8, so its declaration is out of date.  Expat decodes all other files."""
UNKNOWN_ENCODING = expat.errors.codes[expat.errors.XML_ERROR_UNKNOWN_ENCODING]
PROLOGUE = ((b"<?", b"?>"), (b"<!--", b"-->"), (b"<!", b">"))


class _RefusedError(Exception):
    pass


class SettingsReader(Protocol):
    """Collects settings from the XML elements that are passed to it."""

    found: list[Setting]

    def opened(self, tag: str, attributes: dict[str, str], line: int, /) -> None: ...

    def closed(self, tag: str, /) -> None: ...


def collect_settings(data: bytes, reader: SettingsReader, lines: Sequence[int] = ()) -> ConfigResult:
    """Parse a document with a reader; return its settings, up to the error that stopped the parser."""
    errors = read(data, reader.opened, reader.closed, lines=lines)
    return ConfigResult(tuple(reader.found), errors)


def find_root_tag(head: bytes) -> str:
    """Return the name of the root element, or an empty string: `cib` of `<cib epoch="3">`."""
    rest = head.removeprefix(BYTE_ORDER_MARK).lstrip()
    while mark := next(((begin, end) for begin, end in PROLOGUE if rest.startswith(begin)), None):
        _, end, rest = rest.partition(mark[1])
        if not end:
            return ""
        rest = rest.lstrip()
    match = ROOT.match(rest)
    return match[1].decode() if match else ""


def read(
    data: bytes,
    opened: Callable[[str, dict[str, str], int], None],
    closed: Callable[[str], None],
    said: Callable[[str], None] | None = None,
    lines: Sequence[int] = (),
) -> tuple[ConfigError, ...]:
    """Parse XML as a stream with callbacks; return the error that stopped the parser, if any.

    Calls `opened(tag, attributes, line)` and `closed(tag)` for each element.

    `said` gets the text in the elements, in pieces.  `lines` has the number to give for each line, if not its own.
    """
    parser = expat.ParserCreate("utf-8" if DECLARES_UTF_16.match(data) else None)
    stack: list[str] = []

    def refuse(*_: object) -> NoReturn:
        raise _RefusedError("expected a document without entities of its own, found an entity declaration")

    def start(tag: str, attributes: dict[str, str]) -> None:
        if len(stack) >= DEEPEST:
            raise _RefusedError(f"expected at most {DEEPEST} elements within each other, found <{tag}> below them")
        stack.append(tag)
        line = parser.CurrentLineNumber
        opened(tag, attributes, lines[line - 1] if lines else line)

    def stop(tag: str) -> None:
        stack.pop()
        closed(tag)

    parser.EntityDeclHandler = refuse
    parser.StartElementHandler = start
    parser.EndElementHandler = stop
    parser.CharacterDataHandler = said
    try:
        parser.Parse(data, True)  # noqa: FBT003 - the C function takes no keywords
    except _RefusedError as error:
        return (ConfigError(parser.CurrentLineNumber, parser.CurrentColumnNumber + 1, str(error)),)
    except expat.ExpatError as error:
        return (ConfigError(error.lineno, error.offset + 1, _words(error, stack)),)
    except LookupError, ValueError:
        if parser.ErrorCode != UNKNOWN_ENCODING:
            raise
        return (ConfigError(1, 1, "expected UTF-8 or a single-byte encoding, found the declaration of another"),)
    return ()


def _words(error: expat.ExpatError, stack: list[str]) -> str:
    reason = expat.ErrorString(error.code)
    if reason == "no element found":
        missing = f"</{stack[-1]}>" if stack else "an element"
        return f"expected {missing}, found the end of the file"
    inside = f" inside <{stack[-1]}>" if stack else ""
    return f"expected well-formed XML{inside}, found: {reason}"

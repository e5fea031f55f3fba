"""Plain text of ours as HTML: paragraphs, lists, numbered steps, and commands that can be copied."""

import re
from collections.abc import Iterable
from functools import lru_cache

from markupsafe import Markup, escape

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report import wording
from pcmklog.report.blocks.code_blocks import split_code

BREAK = Markup("/<wbr>")
PLAIN = compile_lazily(r"[\w :./+-]*", re.ASCII)
ITEM = compile_lazily(r"(?m)^[ \t]*(?:[-*]|\d+\.) ")
NUMBERED = compile_lazily(r"[ \t]*\d+\. ")
COMMAND = compile_lazily(r"\s*`([^`\n]+)`\s*")


def format_prose(text: object) -> Markup:
    """Convert plain text to HTML paragraphs and lists; a command alone on its line gets a copy button."""
    pieces = split_code(wording.escape_controls(str(text or "")))
    return Markup("").join(format_command(own) if language else _format_paragraphs(own) for own, language in pieces)


def _format_paragraphs(text: str) -> Markup:
    blocks = re.split(r"\n\s*\n", text)
    return Markup("").join(_block(block) for block in blocks if block.strip())


def format_inline_code(text: object) -> Markup:
    """Convert one line of plain text to HTML, with text in backticks as code."""
    pieces = re.split(r"`([^`\n]+)`", wording.escape_controls(str(text or "")).strip())
    return Markup("").join(
        Markup("<code>{}</code>").format(piece) if at % 2 else escape(piece) for at, piece in enumerate(pieces)
    )


def format_command(words: object) -> Markup:
    """Return HTML for a command on a line of its own, with a button that copies it."""
    return Markup(
        '<div class="command"><code>{}</code><button type="button" class="copy" data-copy hidden>Copy</button></div>'
    ).format(wording.escape_controls(str(words)))


def format_path(text: object) -> Markup:
    """Return HTML for a path that may wrap after each slash."""
    return Markup(_escape_text(str(text or "")).replace("/", BREAK))  # noqa: S704 - escaped


def format_file_name(place: object) -> Markup:
    """Return a link that opens a cited line; it shows the folders only on request, on hover or in print."""
    text = str(place or "")
    return format_citation(text, text.rpartition("/")[2])


def format_citation(place: str, short: str) -> Markup:
    """Return a link that opens a line and shows its `short` form; the directories before that are shown on request."""
    has_folders = place.endswith(f"/{short}")
    hidden = _format_folders(wording.escape_controls(place.removesuffix(f"/{short}"))) if has_folders else ""
    title = _escape_text(place)
    link = f'<a class="file short" href="#log" data-place="{title}" title="{title}">{hidden}{_escape_text(short)}</a>'
    return Markup(link)  # noqa: S704 - escaped


def format_line_link(place: str | None, at: str | None = None) -> Markup:
    """Return the attributes of a link that opens a line, or else the log at a time."""
    values = {"href": "#log", "data-place": place, "data-around": at}
    return Markup("".join(f' {name}="{_escape_text(value)}"' for name, value in values.items() if value))  # noqa: S704 - escaped


def format_time(iso: str | None, after: str | None = None, *, is_coarse: bool = False) -> Markup:
    """Return HTML for a time that shows its date and zone on hover; it has no date if `after` is on the same day.

    A time that `is_coarse` is known only to the second.
    """
    short, full = wording.format_timestamp(iso, after), wording.format_timestamp(iso)
    if is_coarse:
        short, full = short.partition(".")[0], full.partition(".")[0]
    shown, title = _escape_text(short), _escape_text(f"{full} {wording.get_zone_name()}")
    attributes = f' datetime="{_escape_text(iso)}" title="{title}"' if iso else ""
    return Markup(f"<time{attributes}>{shown}</time>")  # noqa: S704 - escaped


def _escape_text(text: str) -> str:
    return text if PLAIN.fullmatch(text) else str(escape(wording.escape_controls(text)))


@lru_cache(256)
def _format_folders(folders: str) -> Markup:
    return Markup('<span class="folders">{}/</span>').format(format_path(folders))


@lru_cache(1024)  # like findings have the same advice
def _block(block: str) -> Markup:
    head, *items = ITEM.split(block)
    shown = _lines(head.splitlines(), "<p>{}</p>")
    if not items:
        return shown
    inside = Markup("").join(Markup("<li>{}</li>").format(_lines(item.splitlines(), "{}")) for item in items)
    first = ITEM.search(block)
    is_numbered = first is not None and NUMBERED.match(first[0]) is not None
    frame = Markup("<ol>{}</ol>") if is_numbered else Markup("<ul>{}</ul>")
    return shown + frame.format(inside)


def _lines(lines: Iterable[str], frame: str) -> Markup:
    """Give text in a frame, and each command that is alone on its line."""
    shown, words = Markup(""), []
    for line in [*lines, None]:
        alone = COMMAND.fullmatch(line) if line else None
        if line is not None and not alone:
            words.append(line)
            continue
        if "".join(words).strip():
            shown += Markup(frame).format(format_inline_code("\n".join(words)))  # noqa: S704 - a frame of ours
        words = []
        if alone:
            shown += format_command(alone[1])
    return shown

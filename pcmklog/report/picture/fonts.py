"""Choose the fonts for the texts of a PNG: Pillow's own, or a font of the system that has the other characters."""

import subprocess
from collections.abc import Iterator
from functools import cache
from itertools import groupby
from typing import NamedTuple

from PIL import ImageFont

BUILT_IN = ""
USUAL_FONTS = ("DejaVuSans.ttf", "NotoSans-Regular.ttf", "Arial.ttf", "Arial Unicode.ttf")
SUBSTITUTES = {"\u2026": "...", "\u2013": "-", "\u2014": "-", "\u2019": "'", "\u00d7": "x"}
"""How to write the punctuation of our own texts if no font has it."""
NONCHARACTER = "\U0010ffff"  # no font has it, so it shows what a font draws for a missing character
PROBE_SIZE = 24
FONTCONFIG_TIMEOUT_S = 20  # fontconfig may first have to build its cache

Font = ImageFont.FreeTypeFont | ImageFont.ImageFont


class FontRun(NamedTuple):
    """A part of a text, and the font that draws it."""

    text: str
    font: Font


def split_by_font(text: str, size: int) -> list[FontRun]:
    """Return a text in as few fonts as possible.  A character that no font has becomes a question mark."""
    text = "".join(one if _find_font(one) is not None else SUBSTITUTES.get(one, "?") for one in text)
    for name in (BUILT_IN, *USUAL_FONTS):
        if all(_has_character(name, one) for one in text):
            return [FontRun(text, _load_font(name, size))]
    return [FontRun("".join(run), _load_font(name or BUILT_IN, size)) for name, run in groupby(text, _find_font)]


def find_missing_characters(text: str) -> list[str]:
    """Return the characters of a text that cannot be drawn, each once."""
    return [one for one in dict.fromkeys(text) if one not in SUBSTITUTES and _find_font(one) is None]


_offered_fonts: list[str] = []
"""The files that fontconfig has offered.  One of them usually has all further characters of the same script."""


def _find_font(character: str) -> str | None:
    return next((name for name in _list_fonts(character) if _has_character(name, character)), None)


def _list_fonts(character: str) -> Iterator[str]:
    yield from (BUILT_IN, *USUAL_FONTS, *_offered_fonts)
    if name := _ask_fontconfig(character):
        if name not in _offered_fonts:
            _offered_fonts.append(name)
        yield name


@cache
def _ask_fontconfig(character: str) -> str:
    """Return the file of the best font for a character, which may still lack it, or "" without fontconfig."""
    command = ["fc-match", "--format=%{file}", f"sans-serif:color=false:charset={ord(character):x}"]
    try:
        return subprocess.run(command, capture_output=True, text=True, timeout=FONTCONFIG_TIMEOUT_S, check=True).stdout  # noqa: S603 - a fixed command
    except OSError, ValueError, subprocess.SubprocessError:
        return ""


@cache
def _has_character(name: str, character: str) -> bool:
    if not _can_load(name):
        return False
    if character.isascii() and name in (BUILT_IN, *USUAL_FONTS):
        return True
    font = _load_font(name, PROBE_SIZE)
    glyph, missing = ((font.getlength(one), bytes(font.getmask(one))) for one in (character, NONCHARACTER))
    return glyph != missing


@cache
def _can_load(name: str) -> bool:
    try:
        _load_font(name, PROBE_SIZE)
    except OSError:
        return False
    return True


@cache
def _load_font(name: str, size: int) -> Font:
    return ImageFont.load_default(size) if name == BUILT_IN else ImageFont.truetype(name, size)

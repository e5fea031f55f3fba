"""Split pasted text into lines and words, without colours, quoting and Markdown fences."""

from collections.abc import Callable, Iterator
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily

MAX_JOINED_LINES = 40  # of a value or a bracket that was wrapped
STYLING = compile_lazily(r"\x1b(?:\[[0-9;?]*+[A-Za-z]|\(B|\][^\x07\x1b\n]*+\x07)|[\x0f\ufeff\u200b]|(?<!\r)\r++(?=\n)")
CURLY_QUOTES = compile_lazily(r"=[\u201c\u201d\u2033]([^\u201c\u201d\u2033\n]*+)[\u201c\u201d\u2033]")
QUOTING = compile_lazily(r"(?>(?:[ \t]*+>)+) ?")
FENCE = compile_lazily(r"(?:```|~~~)[`~]*+\w*+|\{(?:code|noformat)[:\w]*+\}|[\[<]/?(?:code|pre|CODE)[\]>]")
PROMPT = compile_lazily(
    r"""(?x)(?:\[[^\]@]*+@[^\]]*+\]\ ?[\#$] | [\w.@-]++:[~/][^\s\#$]*+\ ?[\#$] | crm\([^)]*+\)\w*+\#
      | [\w.@-]*+\ ?[\#$](?=\ *+(?:sudo|pcs|crm\w*|cibadmin|cat|corosync-\w+|systemctl)\b)
      | (?=(?:sudo\ )?(?:pcs|crm)\ (?:conf|resource|stonith|constraint|property|status|node))
    )\s*+(?:sudo\ )?(?P<command>.*)"""
)
OMISSION = compile_lazily(
    r"(?i)[-\s.…\[(<*]*+(?:(?:snip|cut|trunc|omit|skip)[\w ]*+[-\s.…\])>*]*+|(?<=\.\.|.…)[\])>]?)|…"
)
WORD = compile_lazily(r"""(?>(?:"(?>(?:\\"|[^"])*)"?|='[^']*+'|=<[^<>=]{1,60}>|\S)+)""")
PAIR = compile_lazily(r"""(?s)("[^"]++"|[^\s="]++)=(.*)""")


class UnreadableError(Exception):
    """A part of a listing is not in any form that the shell prints."""


class Line(NamedTuple):
    """A line without its indentation.  `command` is what was typed, if the line is a prompt."""

    number: int
    indent: int
    text: str
    command: str | None = None

    @property
    def is_omission(self) -> bool:
        """Whether it says that lines were left out, as `[...]` does."""
        return OMISSION.fullmatch(self.text) is not None


class Word(NamedTuple):
    """A word as it was written; `name` and `value` are set for `name=value`, without quotes."""

    text: str
    line: int
    name: str = ""
    value: str = ""


def remove_styling(text: str) -> str:
    """Return the text without colour codes, carriage returns, and the spaces and quotes of word processors."""
    if "\x1b" in text or "\r" in text or not text.isascii():
        text = CURLY_QUOTES.sub(r'="\1"', STYLING.sub("", text)).replace("\xa0", " ")
    return text if "\n" in text else text.replace("\r", "\n")


def split_lines(text: str) -> list[Line]:
    """Return one entry for each line; a Markdown fence counts as an empty line."""
    lines = []
    for number, raw in enumerate(remove_styling(text).split("\n"), 1):
        rest = raw[quoting.end() :] if (quoting := QUOTING.match(raw)) else raw
        bare = rest.strip()
        indent = len(rest[: len(rest) - len(rest.lstrip())].expandtabs())
        prompt = PROMPT.match(bare)
        lines.append(Line(number, indent, "" if FENCE.fullmatch(bare) else bare, prompt["command"] if prompt else None))
    return lines


def join_open_quotes(lines: list[Line], begins_entry: Callable[[str], object]) -> Iterator[Line]:
    """Yield the lines that are not empty; a quoted value that was wrapped is joined to one line."""
    lines, place = [line for line in lines if line.text], 0
    while place < len(lines):
        line, end = lines[place], place + 1
        if line.command is None and '="' in line.text and _has_odd_quotes(line.text):
            for later in range(end, min(end + MAX_JOINED_LINES, len(lines))):
                if lines[later].command is not None or begins_entry(lines[later].text):
                    break
                if _has_odd_quotes(lines[later].text):
                    end = later + 1
                    line = line._replace(text=" ".join(each.text for each in lines[place:end]))
                    break
        yield line
        place = end


def _has_odd_quotes(text: str) -> bool:
    return (text.count('"') - text.count('\\"')) % 2 == 1


def split_words(text: str, line: int) -> list[Word]:
    """Return the words of a line; a quote that is not closed makes the rest one word without a name."""
    words = []
    for word in WORD.findall(text):
        pair = PAIR.fullmatch(word) if "=" in word else None
        if pair and not (pair[2].startswith('"') and not pair[2].endswith('"', 1)):
            words.append(Word(word, line, unquote(pair[1]), unquote(pair[2])))
        else:
            words.append(Word(word, line))
    return words


def unquote(text: str) -> str:
    """Return a value without the quotes that the shell put around it."""
    if len(text) > 1 and text[0] == text[-1] and text[0] in "\"'":
        return text[1:-1].replace('\\"', '"')
    return text


def read_pairs(words: list[Word]) -> dict[str, str]:
    """Return the values by name; raise UnreadableError if a word is no pair."""
    if not all(word.name for word in words):
        raise UnreadableError
    return {word.name: word.value for word in words}

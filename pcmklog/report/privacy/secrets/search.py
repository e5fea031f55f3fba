"""Search the raw text of a bundle for secrets, frame by frame; only lines with a word that suggests one are read."""

import re
from functools import cached_property

import numpy as np

from pcmklog.common.decoding import decode_part
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.rawtext import decompress_frame
from pcmklog.ingest.files.markers import (
    ABOVE_SECRETS,
    BEFORE_COMMANDS,
    BEFORE_USERS,
    CAPITALS,
    CASELESS,
    HARMLESS,
    ORDINARY_USER,
    SECRET_WORDS,
    SeenLines,
)
from pcmklog.ingest.scanner.matcher import Hits, Matcher
from pcmklog.model import FrameSecrets
from pcmklog.parsers.secret_names import IN_NAMES
from pcmklog.report.privacy.secrets import multiline
from pcmklog.report.privacy.secrets.arguments import MAX_COMMAND_CHARS, guess_in_sudo_command, guess_passwords
from pcmklog.report.privacy.secrets.line_sieve import may_show_secret, sieve_places
from pcmklog.report.privacy.secrets.masking import extract_secrets
from pcmklog.report.privacy.secrets.patterns import is_random
from pcmklog.report.privacy.secrets.web import PARAMETER

TELLS = compile_lazily(rb"""["'=:@,<%\x80-\xff]|\s-|\sis\s|\sto\s|\s\S+$""")
LOWER, UPPER = compile_lazily(rb"\s*<?\w*value[>:]|[^\n]*\bsent:", re.IGNORECASE), compile_lazily(rb"[+-]?[ \t\r]*\n")
BEFORE_VALUE = tuple(map(compile_lazily, ("value[>:]", "sent:", r":[ \t]*[|>][+-]?[ \t\r]*\n")))
"""One is part of each match of `multiline.BELOW`; one by one they are found in a fraction of its time."""
FIRST_ABOVE = len(SECRET_WORDS) - len(ABOVE_SECRETS)  # number of the first of those words
IN_QUERY = compile_lazily(
    rb"(?i)[?&](?:(\w{0,20}(?:token|password|secret)|sig)|%s)=([\w-]{8,})(?=[&\s\"])" % PARAMETER.encode()
)
"""An access log may have another token in each line; taken out of the whole block at once, they cost little."""
COMMAND = compile_lazily(rb"(?:PID=\d+ UID=\d+ |\[\d+\] )?([^\n]{0,%d})" % MAX_COMMAND_CHARS)
BEFORE_SUDO_COMMAND = b"; COMMAND="
USER_WORDS = [SECRET_WORDS.index(word.encode()) for word in BEFORE_USERS]
USER = compile_lazily(ORDINARY_USER.encode())
MANY_HITS = 200  # in a block, from which on that pays
SIEVED_HITS = 30  # from which on it pays to sieve all lines together
AROUND = 1000  # bytes before and behind a name in which its value is sought
LONGEST_LINE = 1 << 16
BLOCK_MARKS = (b'"tokens"', b"PRIVATE KEY", b"SECRET KEY", b"Private-Lines: ")
IN_BLOCK_MARKS = frozenset(
    map(SECRET_WORDS.index, (b'"tokens"', b"private key-", b"key block-", b"secret", b"private-lines: "))
)
"""Numbers of the words of which one is at the beginning of each key and each list of tokens."""


class SecretSearch:
    """Searches the frames of a bundle: `find` in any process, then `add` in one, in the order of the text.

    `values` are the secrets, and `chunks` the frames, by source and first line, that it takes to find them all again.
    `guesses` only look like passwords, and may be names.
    """

    def __init__(self) -> None:
        self.values: set[str] = set()
        self.guesses: set[str] = set()
        self.chunks: set[tuple[int, int]] = set()
        self._seen = SeenLines()
        self._before: tuple[tuple[int, int], FrameSecrets] | None = None

    @property
    def has_begun(self) -> bool:
        """Whether a frame was added."""
        return self._before is not None

    def find(self, text: bytes, hits: Hits | None = None) -> FrameSecrets:
        """Search the text of a frame; `hits` are those of SECRET_WORDS in it, if they are known."""
        numbers, ends = hits or self._find_words(text)
        head, tail = text[: text.find(b"\n", AROUND) + 1 or AROUND], text[-AROUND:]
        if not len(numbers):
            return FrameSecrets(set(), has_words=False, head=head, tail=tail, guesses=frozenset())
        is_command = numbers < len(BEFORE_COMMANDS)
        guesses = _guess_in_commands(text, ends[is_command].tolist())
        numbers, ends = hits = _drop_ordinary_users(text, (numbers[~is_command], ends[~is_command]))
        if all(text.startswith(HARMLESS, end) for end in ends.tolist()):
            return FrameSecrets(set(), has_words=False, head=head, tail=tail, guesses=guesses)
        found = self._find_in_lines(text, hits)
        if not IN_BLOCK_MARKS.isdisjoint(numbers.tolist()) and any(mark in text for mark in BLOCK_MARKS):
            decoded = _decode(text)
            found.update(multiline.find_key_material(decoded))
            if (begin := multiline.find_unterminated_key(decoded)) is not None:
                tail = decoded[min(begin, max(len(decoded) - AROUND, 0)) :].encode()
        return FrameSecrets(found, has_words=True, head=head, tail=tail, guesses=guesses)

    def sieve_twins(self, text: bytes, hits: Hits, originals: np.ndarray) -> Hits:
        """Return the hits that `find` needs; the line of each differs only in its numbers from that of its original."""
        numbers, ends = hits
        if b"\\" in text and (b"\\\n" in text or b"\\\r\n" in text):  # a line may continue the one above
            return hits
        is_kept = (numbers < len(BEFORE_COMMANDS)) | (numbers >= FIRST_ABOVE) | np.isin(numbers, [*IN_BLOCK_MARKS])
        places, owners = np.unique(originals - 1, return_inverse=True)
        is_kept |= np.isin(places, sieve_places(text, places), kind="sort")[owners]
        return numbers[is_kept], ends[is_kept]

    def add(self, chunk: tuple[int, int], secrets: FrameSecrets, frame: bytes, *, follows: bool = True) -> None:
        """Take over the secrets of a frame and, if it `follows` the last one, those that begin there."""
        if self._before and follows:
            last_chunk, last = self._before
            if last.has_words or secrets.has_words:
                self._keep(_find_across(last.tail, secrets.head, frame), last_chunk, chunk)
        self._keep(secrets.values, chunk)
        if not secrets.guesses <= self.guesses:
            self.guesses |= secrets.guesses
            self.chunks.add(chunk)
        self._before = chunk, secrets

    def _keep(self, values: set[str], *chunks: tuple[int, int]) -> None:
        if not values <= self.values:
            self.values |= values
            self.chunks.update(chunks)

    def _find_words(self, text: bytes) -> Hits:
        return self._finder.find_hits(text)

    @cached_property
    def _finder(self) -> Matcher:
        return Matcher(CAPITALS, CASELESS)

    def _find_in_lines(self, text: bytes, hits: Hits) -> set[str]:
        found: set[str] = set()
        numbers, ends = hits
        if len(ends) > MANY_HITS and (b"?" in text or b"&" in text) and (parameters := IN_QUERY.findall(text)):
            found.update(value.decode() for name, value in parameters if name or is_random(value.decode()))
            text = IN_QUERY.sub(b"?", text)
            numbers, ends = self._find_words(text)
        for end in ends[numbers >= FIRST_ABOVE].tolist():
            if text[end - 1 : end] == b"\n":
                found |= multiline.find_continued_secrets(*_read_pair(text, end - 1))
            elif LOWER.fullmatch(text, text.rfind(b"\n", 0, end) + 1, end) or UPPER.match(text, end):
                found.update(_find_below(_decode(text[max(end - AROUND, 0) : end + AROUND])))
        done, beside = -1, np.sort(ends[numbers < FIRST_ABOVE])
        for end in (sieve_places(text, beside - 1) + 1 if len(beside) > SIEVED_HITS else beside).tolist():
            if end <= done or text.startswith(HARMLESS, end):
                continue
            begin, done = _find_line(text, end - 1)
            is_continuation = text.endswith((b"\\\n", b"\\\r\n"), 0, begin)
            if not (is_continuation or may_show_secret(text[begin:done])):
                continue
            line, below = _read_pair(text, end - 1)
            if self._seen.is_new(text, end) and TELLS.search(text, max(begin, end - 20), done):
                found |= extract_secrets(line)
            found |= multiline.find_continued_secrets(line, below)  # a known line may have a new value below it
            if is_continuation:
                found |= multiline.find_continued_secrets(_read_command(text, begin), line)
        return found


def _guess_in_commands(text: bytes, begins: list[int]) -> frozenset[str]:
    """Return what looks like passwords in the commands that begin at these offsets; in JSON, other fields follow."""
    commands = {
        (found[1].partition(b'",')[0], text.endswith(BEFORE_SUDO_COMMAND, 0, begin))
        for begin in begins
        if (found := COMMAND.match(text, begin))
    }
    guesses: set[str] = set()
    for command, is_of_sudo in commands:
        guess = guess_in_sudo_command if is_of_sudo else guess_passwords
        guesses |= guess(_decode(command).rstrip('"} \r'))
    return frozenset(guesses)


def _drop_ordinary_users(text: bytes, hits: Hits) -> Hits:
    """Return the hits without the failed logins whose user name is plainly no password."""
    numbers, ends = hits
    is_dropped = np.isin(numbers, USER_WORDS)
    is_dropped[is_dropped] = [USER.match(text, end) is not None for end in ends[is_dropped].tolist()]
    return numbers[~is_dropped], ends[~is_dropped]


def _find_across(tail: bytes, head: bytes, frame: bytes) -> set[str]:
    """Return the secrets that begin in the tail of a frame and go on in the next one, which begins with `head`."""
    seam = tail + head
    found = set(multiline.find_continued_secrets(*_read_pair(seam, len(tail) - 1))) if tail else set()
    above = tail[-AROUND:].rstrip()  # a name and its value have nothing but empty lines between them
    end = head.find(b"\n", len(head) - len(head.lstrip()))
    found.update(_find_below(_decode(tail[-AROUND:][above.rfind(b"\n") + 1 :] + head[: end + 1 or None])))
    if b"-----BEGIN" in tail:
        rest = decompress_frame(frame)[: multiline.MAX_KEY_CHARACTERS]
        found.update(multiline.find_key_material(_decode(tail + rest)))
    return found


def _find_below(text: str) -> list[str]:
    low = text.lower()
    is_possible = any(sign.search(low) for sign in BEFORE_VALUE) and any(part in low for part in IN_NAMES)
    return multiline.BELOW.findall(text) if is_possible else []


def _find_line(text: bytes, position: int) -> tuple[int, int]:
    end = text.find(b"\n", position)
    return text.rfind(b"\n", 0, position) + 1, len(text) if end < 0 else end


def _read_pair(text: bytes, position: int) -> tuple[str, str]:
    """Return the line that has a position, and some text below it."""
    begin, end = _find_line(text, position)
    below = text[end + 1 : end + 1 + AROUND]
    return _decode(text[begin : min(end, begin + LONGEST_LINE)]), _decode(below)


def _read_command(text: bytes, end: int) -> str:
    """Return as one line those before `end` that end in a backslash."""
    lines = _decode(text[max(end - AROUND, 0) : end]).splitlines()
    first = max((number + 1 for number, line in enumerate(lines) if not line.endswith("\\")), default=0)
    return " ".join(line.removesuffix("\\") for line in lines[first:]) + "\\"


def _decode(text: bytes) -> str:
    return decode_part(text)

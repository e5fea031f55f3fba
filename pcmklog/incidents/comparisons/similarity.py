"""Decide whether two runs of a program logged the same message, and find the value in which the messages differ."""

from difflib import SequenceMatcher
from functools import lru_cache

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.timestamps.finder import find_timestamp

MAX_COMPARED = 400  # characters of a message
MAX_PREFIX = 24  # characters before a program's own timestamp, such as its process ID
LEAST_SIMILARITY = 0.8  # the share of words that two versions of a program keep when they reword a message
ANY_TIME = 4e9  # only the place of a timestamp matters, not its year
PROCESS_PREFIX = compile_lazily(r"^[\]:\s]*(?:(?:[A-Z]{3,4} )?\[(?:[\d:-]+|[pt]id [^]]+)\]:? |\d+(?:#\d+)?:? (?=\D))*")
WORD = compile_lazily(r"[a-z]+")
NUMBER = compile_lazily(r"\b(?:0x)?[0-9a-f]*\d[0-9a-f]*\b")
TOKEN = compile_lazily(r"[^\s,;()\[\]]+")
STABLE_VALUE = compile_lazily(r"\d+\.\d+\.\d|(?<![\w:])/[\w.-]+/|[\w.-]+:\d{2,5}\b(?!:)")
"""A version, an address, a path or a host with its port."""
STABLE_NAME = compile_lazily(r"(?i)\W*(?:version|release|port|uid|gid|user|group|mode|role|limit|max\w*|format)\b")
"""The names of values that stay the same from one run to the next, unlike counters and durations."""
TEMPORARY = compile_lazily(r"\btmp[/.]|/proc/\d|\d{5,}|[0-9a-f]{8}|/pe-[a-z]+-\d|/cib-\d+\.raw")


def strip_prefix(message: str) -> str:
    """Return a message without the timestamp and the process ID with which some programs begin it.

    >>> strip_prefix("1646:M 09 Jan 2027 16:31:18.769 # Server initialized")
    '# Server initialized'
    """
    stamp = find_timestamp(message, ANY_TIME)
    if stamp is not None and stamp.start <= MAX_PREFIX and len(message[: stamp.start].split()) <= 1:
        message = message[stamp.end :]
    return PROCESS_PREFIX.sub("", message)


@lru_cache(4096)
def list_message_words(message: str) -> tuple[str, ...]:
    """Return the words of a message without its prefix and its numbers.

    >>> list_message_words("[77] Loaded 12 keys in 0.003 seconds")
    ('loaded', 'keys', 'in', 'seconds')
    """
    return tuple(WORD.findall(NUMBER.sub(" ", strip_prefix(message[:MAX_COMPARED]).lower())))


def measure_similarity(message: str, other: str) -> float:
    """Return the share of words that two messages have in common, or 0 if they are different messages.

    >>> measure_similarity("Loaded 12 keys", "Loaded 7 keys"), measure_similarity("Loaded 12 keys", "Lost 12 keys")
    (1.0, 0.0)
    """
    words, other_words = list_message_words(message), list_message_words(other)
    if words == other_words:
        return 1.0
    matcher = SequenceMatcher(None, words, other_words, autojunk=False)
    if matcher.real_quick_ratio() < LEAST_SIMILARITY or matcher.quick_ratio() < LEAST_SIMILARITY:
        return 0.0
    ratio = matcher.ratio()
    return ratio if ratio >= LEAST_SIMILARITY else 0.0


def find_other_value(message: str, other: str) -> tuple[str, str] | None:
    """Return the first value that differs between two forms of one message, each with the word before it.

    Counters, durations and process IDs differ in every run, so they do not count.

    >>> find_other_value("Redis version=7.0.15, pid=16", "Redis version=8.0.2, pid=9")
    ('Redis version=7.0.15', 'Redis version=8.0.2')
    >>> find_other_value("Loaded 12 keys in 0.003 seconds", "Loaded 7 keys in 0.001 seconds") is None
    True
    >>> find_other_value("from /var/lib/pengine/pe-input-1.bz2", "from /var/lib/pengine/pe-input-0.bz2") is None
    True
    """
    tokens, other_tokens = (TOKEN.findall(strip_prefix(text[:MAX_COMPARED])) for text in (message, other))
    if len(tokens) != len(other_tokens):
        return None
    for place, (token, other_token) in enumerate(zip(tokens, other_tokens, strict=True)):
        previous = tokens[place - 1] if place else ""
        if token != other_token and _is_stable(previous, token) and _is_stable(previous, other_token):
            first = max(place - 1, 0)
            return " ".join(tokens[first : place + 1]), " ".join(other_tokens[first : place + 1])
    return None


def _is_stable(previous: str, token: str) -> bool:
    if STABLE_NAME.match(token if "=" in token else previous):
        return True
    return STABLE_VALUE.search(token) is not None and TEMPORARY.search(token) is None

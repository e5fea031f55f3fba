"""Find the message in each selected line, the lines that repeat it in another log, and those that are like it."""

from collections.abc import Iterable, Sequence

import numpy as np

from pcmklog.common.windows import ROUNDING_S
from pcmklog.ingest.time.message_order import LoggedLines
from pcmklog.report.data.lines.blocks import strip_variables

DETAIL = " | "  # Pacemaker's detail log has more behind it than syslog
SOUGHT_CHARS = 60


def count_header_words(text: str, message: str) -> int:
    """Count the words before the message; that stays right for like lines, and when names are replaced.

    >>> count_header_words("Nov  2 10:00:00 n1 sshd[8]: Accepted key", "Accepted key")
    5
    """
    begin = text.rfind(message)
    if begin < 0:
        begin = text.find(message[:SOUGHT_CHARS])
    return len(text[: begin + 1].split()) - 1 if message and begin > 0 else 0


def group_like_messages(messages: Iterable[tuple[str, str]]) -> np.ndarray:
    """Return a number for each program and message, which is the same where only numbers differ."""
    groups: dict[tuple[str, bytes], int] = {}
    keys = ((program, strip_variables(message.encode(errors="replace"))) for program, message in messages)
    return np.array([groups.setdefault(key, len(groups)) for key in keys])


def find_originals(
    texts: Sequence[str], headers: Sequence[int], nodes: Sequence[str | None], lines: LoggedLines, is_coarse: np.ndarray
) -> np.ndarray:
    """Return for each line the row that has the same message in another log of its node, or -1.

    A message that was logged twice stays two.  Of its copies, one with fractions of a second is the original.
    """
    keys = [hash((node, cut_message(text, words))) for text, words, node in zip(texts, headers, nodes, strict=True)]
    return pair_messages(keys, lines, is_coarse)


def cut_message(text: str, header_words: int) -> str:
    """Return the part of a line that is equal in all logs that have its message."""
    return (text.split(None, header_words) or [""])[-1].partition(DETAIL)[0].rstrip()


def pair_messages(keys: Sequence[int], lines: LoggedLines, is_coarse: np.ndarray) -> np.ndarray:
    """Return the same as `find_originals`, for lines whose `keys` are equal if their node and message are."""
    coarse, originals = is_coarse.tolist(), [-1] * len(keys)
    for copies in _pair_copies(_list_neighbours(np.array(keys), lines), keys, lines.file.tolist(), lines.ts.tolist()):
        best = next((row for row in copies if not coarse[row]), copies[0])
        for row in copies:
            if row != best:
                originals[row] = best
    return np.array(originals, np.int64)


def _list_neighbours(keys: np.ndarray, lines: LoggedLines) -> list[int]:
    """Return the rows that have an equal message near them, sorted by message and time."""
    order = np.lexsort((lines.line, lines.file, lines.ts, keys))
    is_near = (np.diff(keys[order]) == 0) & (np.diff(lines.ts[order]) <= ROUNDING_S)
    return [*order[np.pad(is_near, (1, 0)) | np.pad(is_near, (0, 1))].tolist()]


def _pair_copies(
    rows: Sequence[int], keys: Sequence[int], files: Sequence[int], times: Sequence[float]
) -> list[list[int]]:
    """Put each row with the earliest near occurrence of its message that has no line of its file yet."""
    occurrences: list[list[int]] = []
    next_free: dict[int, int] = {}
    oldest = 0
    for row in rows:
        while oldest < len(occurrences):
            first = occurrences[oldest][0]
            if keys[first] == keys[row] and times[row] - times[first] <= ROUNDING_S:
                break
            oldest += 1
        place = max(next_free.get(files[row], 0), oldest)
        if place == len(occurrences):
            occurrences.append([])
        occurrences[place].append(row)
        next_free[files[row]] = place + 1
    return occurrences

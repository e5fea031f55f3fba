"""Limit what a very repetitive log costs, however it was compressed.

The analysis takes time and memory for each event, so most events of a long flood are kept only as text.  The other
lines between and after them are still analysed.  Reading stops only if the flood goes on far longer.

A log is read in blocks, and can repeat itself in three ways:

- In a *flood*, a few messages make up almost all events of a block.
- *Duplicates* are exact copies of earlier events, including their timestamps.
- A *stalled* block ends like an earlier block, so the log makes no progress.
"""

from collections import Counter
from collections.abc import Hashable, Iterator, Sequence
from dataclasses import replace

from zstandard import frame_content_size

from pcmklog.bundle.limits import LimitNote, format_size
from pcmklog.database.rawtext import decompress_frame
from pcmklog.ingest.files.journal import Readable
from pcmklog.model import UNREAD_FILE, Block

MIN_BLOCK_EVENTS = 500  # a block has 1 to 3 MB
FLOOD_SHARE = 0.9  # of the events in a block
FLOOD_MESSAGES = 5  # a loop of more messages is a recurring fault, and each of its rounds is analysed
ANALYSED_REPEATS = 10_000
# Each of these limits takes up to about 20 seconds to reach.
MAX_FLOOD_EVENTS, MAX_DUPLICATE_EVENTS, MAX_STALLED_BYTES = 1_000_000, 100_000, 512 << 20
MAX_REMEMBERED_EVENTS = 300_000
COMPARED_BYTES = 2048
MAX_LINE_END_BYTES = 1 << 16
WITHOUT_DIGITS = str.maketrans("", "", "0123456789")


class FloodGuard:
    """The stream of one log.  It ends early if its blocks repeat themselves for too long."""

    def __init__(self, stream: Readable) -> None:
        self._stream = stream
        self._known_events: set[int] = set()
        self._known_ends: set[int] = set()
        self._flood_events = self._duplicate_events = self._stalled_bytes = 0
        self._dropped_events = 0
        self._reason_to_stop = ""

    def read(self, size: int = -1, /) -> bytes:
        """Return the next bytes of the log, or none if it has reached a limit."""
        if self._flood_events > MAX_FLOOD_EVENTS:
            reason = f"It repeats the same few messages more than {MAX_FLOOD_EVENTS:,} times"
        elif self._duplicate_events > MAX_DUPLICATE_EVENTS:
            reason = f"It has more than {MAX_DUPLICATE_EVENTS:,} exact copies of earlier lines"
        elif self._stalled_bytes > MAX_STALLED_BYTES:
            reason = f"It repeats itself for more than {format_size(MAX_STALLED_BYTES)}"
        else:
            return self._stream.read(size)
        if self._reason_to_stop:
            return b""
        rest_of_line, newline, following = self._stream.read(MAX_LINE_END_BYTES).partition(b"\n")
        has_unread_data = bool(following or (rest_of_line and not newline))
        if has_unread_data:  # a log that ends with this line is complete, and needs no note
            self._reason_to_stop = reason
        return rest_of_line + newline  # half a message could be taken for another message

    def count_progress(self, block: Block, last_time: float | None = None) -> None:
        """Count a block as stalled if an earlier one ended at the same time or, without a time, with the same text."""
        end = hash(decompress_frame(block.z)[-COMPARED_BYTES:] if last_time is None else last_time)
        if end in self._known_ends:
            self._stalled_bytes += frame_content_size(block.z)
        self._known_ends.add(end)

    def thin(self, block: Block) -> Block:
        """Return a block without the events that only continue a flood."""
        count = len(block.columns.get("line", ()))
        if count < MIN_BLOCK_EVENTS:
            return block
        if (kept := _select_without_flood(block.columns["host"], block.columns["text"])) is not None:
            self._flood_events += count - len(kept)
        elif len(kept := self._select_new(block)) <= count * (1 - FLOOD_SHARE):
            self._duplicate_events += count - len(kept)
        else:
            return block
        if self._flood_events + self._duplicate_events <= ANALYSED_REPEATS:
            return block
        self._dropped_events += count - len(kept)
        columns = {name: [values[index] for index in kept] for name, values in block.columns.items()}
        return replace(block, columns=columns)

    def list_notes(self, path: str) -> Iterator[LimitNote]:
        """Yield a note for each limit that the log has reached."""
        if self._dropped_events:
            text = f"{self._dropped_events:,} repeated messages were not analysed, so the report's counts are too low."
            yield LimitNote("", path, text)
        if self._reason_to_stop:
            yield LimitNote(UNREAD_FILE, path, f"{self._reason_to_stop}, so the rest was left out.")

    def _select_new(self, block: Block) -> list[int]:
        """Return the indexes of the events that are no exact copy of an earlier one, including its timestamp."""
        if len(self._known_events) > MAX_REMEMBERED_EVENTS:
            self._known_events.clear()
        events = zip(*(block.columns[name] for name in ("local", "host", "pid", "text")), strict=True)
        new = []
        for index, key in enumerate(map(hash, events)):
            if key not in self._known_events:
                self._known_events.add(key)
                new.append(index)
        return new


def _select_without_flood(hosts: Sequence[object], texts: Sequence[object]) -> list[int] | None:
    """Return the indexes of the events to keep if a few messages fill a block; None if they do not.

    These are the first and the last of each frequent message, and all other events.
    """
    messages: list[Hashable] = [*zip(hosts, texts, strict=True)]
    frequent = _find_flood_messages(messages)
    if not frequent:
        # A message can count its attempts.  Digits are ignored only now, because they also tell `web1` from `web2`.
        messages = [(host, str(text).translate(WITHOUT_DIGITS)) for host, text in zip(hosts, texts, strict=True)]
        frequent = _find_flood_messages(messages)
    if not frequent:
        return None
    last = {message: index for index, message in enumerate(messages)}
    ends = {index for message in frequent for index in (messages.index(message), last[message])}
    return [index for index, message in enumerate(messages) if message not in frequent or index in ends]


def _find_flood_messages(messages: Sequence[Hashable]) -> set[Hashable]:
    """Return the few messages that make up almost all of these, if there are such messages."""
    frequent: set[Hashable] = set()
    covered = 0
    for message, count in Counter(messages).most_common(FLOOD_MESSAGES):
        frequent.add(message)
        covered += count
        if covered >= FLOOD_SHARE * len(messages):
            return frequent
    return set()

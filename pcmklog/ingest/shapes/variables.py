"""Reduce log lines to their shapes: the text without numbers, dates and random tokens.

A word of ASCII letters and digits is variable if it has a digit, or changes its case as no name does (`AbC`, `aBCd`).
`make_shape` is the definition.  `mask_block` does most of that for all lines of a block at once, so that only one of
each group of equal results needs a closer look.
"""

from hashlib import blake2b

import numpy as np

from pcmklog.common.lazy_regex import compile_lazily

MARK = "#"
PIECE_BYTES = 1 << 20  # whose sets of bits stay in the processor's cache
COMPACTED_BYTES = 1 << 16  # at once; numpy makes an index of eight times their size
ALL_BITS = ~np.uint64(0)
MIRRORED_BYTES = bytes(int(f"{byte:08b}"[::-1], 2) for byte in range(256))
VARIABLE_WORD = compile_lazily(r"(?<![A-Za-z0-9])[A-Za-z]*?(?:[0-9]|[A-Z][a-z][A-Z]|[a-z][A-Z]{2}[a-z])[A-Za-z0-9]*")
# What has no digit by chance: a part of an id or an address, and the end of a temporary name.
RANDOM = r"([-.:])(?:[a-f]{2,4}|(?![A-Z]?[a-z]{2,}(?:[A-Z][a-z]{2,})*\b|[A-Z]+\b)[A-Za-z]{6,})\b"
RANDOM_IN_TEXT, RANDOM_IN_BYTES = compile_lazily(f"(?a){RANDOM}"), compile_lazily(RANDOM.encode())
VARIABLE_LETTERS = compile_lazily(
    r"\b(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|[a-f]{8,}|[a-f]{2}(?=:#))\b"
)
VARIABLE_RUN = compile_lazily(r"-?#(?:[-+/.,: ]*#)*")


def make_shape(message: str) -> str:
    """Return a message with one mark for each run of variable words.

    >>> make_shape("Wrote 12 kB from 192.0.2.7:514 to /tmp/cib.XbQrtZ on Mon Nov  2")
    'Wrote # kB from # to /tmp/cib.# on #'
    """
    masked = RANDOM_IN_TEXT.sub(rf"\1{MARK}", VARIABLE_WORD.sub(MARK, " ".join(message.split())))
    return VARIABLE_RUN.sub(MARK, VARIABLE_LETTERS.sub(MARK, masked))


def identify_shape(message: str) -> int:
    """Return the number that stands for the shape of a message in the tables; it is the same in each run."""
    return int.from_bytes(blake2b(make_shape(message).encode(errors="replace"), digest_size=8).digest(), signed=True)


def mask_block(block: bytes, names: np.ndarray) -> bytes:
    r"""Return a block of lines with a NUL for each variable word.

    At each of the offsets `names` stand a host and a program, which keep their digits.

    >>> mask_block(b"10:15 n1 db2[77]: job x7f done\n", np.array([6]))
    b'\x00:\x00 n1 db2[\x00]: job \x00 done\n'
    """
    data, pieces, begin = np.frombuffer(block, np.uint8), [], 0
    while begin < len(block):
        end = block.find(b"\n", begin + PIECE_BYTES) + 1 or len(block)
        first, stop = names.searchsorted((begin, end))
        pieces += _mask_piece(data[begin:end], names[first:stop] - begin)
        begin = end
    return b"".join(pieces)


def _mask_piece(data: np.ndarray, names: np.ndarray) -> list[memoryview]:
    digit, upper, lower = _find_range(data, b"09"), _find_range(data, b"AZ"), _find_range(data, b"az")
    word = digit | upper | lower
    rise = _shift(lower) & upper
    seeds = digit | (_shift(_shift(upper)) & rise) | (_shift(_shift(rise) & upper) & lower)
    variable = _mirror(_spread(_mirror(_spread(seeds, word)), _mirror(word)))
    if len(names):
        variable &= ~_find_names(data, names)
    masked, is_kept = _unpack(~variable, len(data)), _unpack(~(variable & _shift(variable)), len(data)).view(bool)
    masked *= data
    parts = (slice(begin, begin + COMPACTED_BYTES) for begin in range(0, len(data), COMPACTED_BYTES))
    return [masked[part].compress(is_kept[part]).data for part in parts]


def blank_numbers(block: bytes) -> bytes:
    r"""Return a text with a NUL for each digit, and for the letters a to f around it; these are all variable.

    >>> blank_numbers(b"face 12 sdb c0fe")
    b'face \x00\x00 sdb \x00\x00\x00\x00'
    """
    data, pieces = np.frombuffer(block, np.uint8), []
    for begin in range(0, len(data), PIECE_BYTES // 2):
        piece = data[begin : begin + PIECE_BYTES // 2]
        digit = _find_range(piece, b"09")
        hexadecimal = digit | _find_range(piece, b"af")
        number = _spread(digit, hexadecimal)
        for step in (1, 2, 4):  # up to seven letters in front of the first digit
            number |= _shift_back(number, step) & hexadecimal
            hexadecimal &= _shift_back(hexadecimal, step)
        blanked = _unpack(~number, len(piece))
        pieces.append(np.multiply(blanked, piece, out=blanked).data)
    return b"".join(pieces)


def find_numbers_in_names(block: bytes, names: np.ndarray) -> np.ndarray:
    """Return the offsets that `blank_numbers` blanks, and `mask_block` keeps as a part of a host or program."""
    is_name = _unpack(_find_names(np.frombuffer(block, np.uint8), names), len(block)).view(bool)
    return np.flatnonzero(is_name & (np.frombuffer(blank_numbers(block), np.uint8) == 0))


def mask_tokens(masked: bytes) -> bytes:
    """Return a line of `mask_block` with a NUL for those random tokens too that only their place gives away."""
    return RANDOM_IN_BYTES.sub(lambda token: token[1] + b"\0", masked)


# The functions below work on sets of offsets with one bit a byte, 64 to a number.


def _find_range(data: np.ndarray, bounds: bytes) -> np.ndarray:
    return _pack(data - np.uint8(bounds[0]) <= bounds[1] - bounds[0])


def _find_names(data: np.ndarray, offsets: np.ndarray) -> np.ndarray:
    """Return the two words from each offset on, without a process id in brackets."""
    visible = _pack(data > ord(" "))
    begins, letters = np.zeros_like(visible), visible & _pack(data != ord("["))
    _view_bytes(begins)[offsets >> 3] = 1 << (offsets & 7)  # each stands behind a timestamp, so none share a byte
    first = _spread(begins & letters, letters)
    return np.asarray(first | _spread(_shift(_shift(first) & ~visible) & letters, letters))


def _pack(flags: np.ndarray) -> np.ndarray:
    packed = np.packbits(flags, bitorder="little").tobytes()
    return np.frombuffer(packed + bytes(-len(packed) % 8), "<u8")


def _unpack(bits: np.ndarray, count: int) -> np.ndarray:
    return np.unpackbits(_view_bytes(bits), count=count, bitorder="little")


def _view_bytes(bits: np.ndarray) -> np.ndarray:
    return np.asarray(bits, "<u8").view(np.uint8)


def _shift(bits: np.ndarray) -> np.ndarray:
    """Return the offsets that follow these."""
    shifted: np.ndarray = bits << np.uint64(1)
    shifted[1:] |= bits[:-1] >> np.uint64(63)
    return shifted


def _shift_back(bits: np.ndarray, step: int) -> np.ndarray:
    """Return the offsets that stand so far in front of these."""
    shifted: np.ndarray = bits >> np.uint64(step)
    shifted[:-1] |= bits[1:] << np.uint64(64 - step)
    return shifted


def _mirror(bits: np.ndarray) -> np.ndarray:
    """Return the offsets as counted from the end."""
    return np.frombuffer(_view_bytes(bits).tobytes().translate(MIRRORED_BYTES), ">u8")[::-1].astype("<u8")


def _spread(seeds: np.ndarray, runs: np.ndarray) -> np.ndarray:
    """Extend each seed to the end of the run that it lies in: that is how far the carry of an addition goes."""
    total = runs + seeds
    carries = total < runs
    passes = total == ALL_BITS
    if np.count_nonzero(passes[1:] & carries[:-1]):  # a run of more than 64 hands the carry on
        carries = carries[np.maximum.accumulate(np.where(passes, 0, np.arange(len(total))))]
    total[1:] += carries[:-1]
    return np.asarray(runs & ~total | seeds)

"""How much of a bundle is read, so that a hostile one costs no more than time."""

from dataclasses import dataclass

from pcmklog.model import Note


class LimitNote(Note):
    """A note that names a limit beyond which data were not read."""


def format_size(size: int) -> str:
    """Format a limit in its binary unit.

    >>> format_size(1 << 16), format_size(8 << 20), format_size(8 << 30)
    ('64 KiB', '8 MiB', '8 GiB')
    """
    shift, unit = next(pair for pair in ((30, "GiB"), (20, "MiB"), (10, "KiB"), (0, "bytes")) if size >> pair[0])
    return f"{size >> shift} {unit}"


@dataclass(frozen=True)
class Limits:
    """Limits on how much of a bundle is read; whatever exceeds them is left out, with a note.

    `unpacked` counts every byte that a decompressor gives, whatever the layer.  One compressed file may give
    `expansion` times what it takes, once it gave `expansion_from` bytes: logs reach 200 times, gzip 1032, bzip2 and xz
    more.  `layers` are archives and compressions within each other; a .tar.gz has two.  `spooled` is the size
    of a zip, 7z or rar in an archive, which has to be copied aside before it can be read.  `repeats` is the number of
    lines in a row without a new one, in data that expand more than `expansion` times.
    """

    members: int = 1_000_000
    unpacked: int = 256 << 30
    expansion: int = 500
    expansion_from: int = 1 << 30
    layers: int = 10
    spooled: int = 8 << 30
    notes: int = 1000
    repeats: int = 200_000


@dataclass
class UnpackBudget:
    """The bytes that may still be unpacked, and the compressed bytes that were consumed so far."""

    left: int
    packed: float = 0
    packed_before: float = 0  # without the latest input, whose output may still be coming

    def count_packed(self, size: float) -> None:
        """Count compressed bytes that a decompressor was given."""
        self.packed_before, self.packed = self.packed, self.packed + size

    def grant(self, size: int) -> int:
        """Takes up to `size` bytes; gives how many may be used."""
        granted = min(size, max(self.left, 0))
        self.left -= size
        return granted

    @property
    def spent(self) -> bool:
        """Whether more was asked for than there was."""
        return self.left < 0

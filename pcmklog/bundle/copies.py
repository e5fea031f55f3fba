"""Copies in the temporary folder of what comes as a stream, for readers that need a file."""

from collections.abc import Callable
from contextlib import suppress
from typing import IO

from pcmklog.bundle.streams import CHUNK
from pcmklog.common.write_errors import describe_temporary_error
from pcmklog.model import PcmklogError


def copy_aside(read: Callable[[int], bytes], create: Callable[[], IO[bytes]], limit: int, label: str) -> IO[bytes]:
    """Return a new temporary file with up to `limit` bytes; raise PcmklogError if it cannot be written."""
    copy = None
    try:
        copy = create()
        while copy.tell() < limit and (part := read(CHUNK)):
            copy.write(part)
        copy.flush()
    except OSError as error:
        with suppress(OSError):  # closing writes the buffer again
            if copy:
                copy.close()
        raise PcmklogError(f"{label} cannot be unpacked: {describe_temporary_error(error)}.") from error
    return copy

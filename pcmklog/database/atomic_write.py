"""Write files atomically: under a temporary name in the same folder first, then by renaming.

Temporary names contain the host and the process id (`.pcmklog-<host>-<pid>-...`), so the next process that writes into
the folder can remove what a killed one left behind.
"""

import errno
import os
import re
import shutil
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import IO

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.write_errors import NO_TEMPORARY, describe_error, describe_temporary_error
from pcmklog.model import PcmklogError

PRIVATE = 0o600
"""The mode of files that may contain passwords."""
TEMPORARY_NAME = compile_lazily(r"\.?pcmklog-([\w.-]+)-(\d+)-\w+")
MAX_LINKS = 40  # as many as Linux follows


def make_temporary_prefix() -> str:
    """Return the prefix of this process's temporary names; it includes the host because folders may be shared."""
    return f"pcmklog-{re.sub(r'[^a-zA-Z0-9]', '', os.uname().nodename)}-{os.getpid()}-"


def remove_leftovers(folder: Path) -> None:
    """Remove the temporary files that this user's killed pcmklog processes on this host left in a folder."""
    machine = make_temporary_prefix().split("-")[1]
    with suppress(OSError), os.scandir(folder) as entries:
        for entry in entries:
            ours = TEMPORARY_NAME.fullmatch(entry.name)
            with suppress(OSError):  # another process may have removed it
                if ours and ours[1] == machine and not _is_alive(int(ours[2])) and _is_own(entry):
                    _remove(Path(entry.path))


@contextmanager
def report_write_errors(path: Path) -> Iterator[None]:
    """Turn an OSError in the block into a PcmklogError that says why `path` cannot be written."""
    try:
        yield
    except OSError as error:
        raise PcmklogError(f"{path} cannot be written: {describe_error(error, path.absolute().parent)}.") from error


def open_special_file(path: Path) -> IO[bytes] | None:
    """Open a pipe, a device or an inherited descriptor such as `/dev/stdout`; return None for any other path."""
    link = path
    for _ in range(MAX_LINKS):
        if link.name.isdecimal() and os.path.realpath(link.parent) == os.path.realpath("/dev/fd"):
            # Opening it by name would empty a file to which the shell appends.
            return os.fdopen(os.dup(int(link.name)), "wb")
        if not link.is_symlink():
            return path.open("wb") if path.exists() and not path.is_file() else None
        link = link.parent / link.readlink()
    raise OSError(errno.ELOOP, os.strerror(errno.ELOOP))


@contextmanager
def open_file(path: Path, mode: int | None = None) -> Iterator[IO[bytes]]:
    """Open a temporary file that replaces `path` when the block ends without an error.

    Raises PcmklogError if it cannot be written.  Anything but a regular file, such as `/dev/stdout` or a pipe, is
    written directly.  This is for pcmklog's own state; `report/output/` writes the files that users ask for.
    """
    with report_write_errors(path):
        if direct := open_special_file(path):
            with direct:
                yield direct
            return
        target = Path(os.path.realpath(path))  # the file that a link means
        remove_leftovers(target.parent)
        number, name = tempfile.mkstemp(prefix=f".{make_temporary_prefix()}", dir=target.parent)
        try:
            with os.fdopen(number, "wb") as stream:
                yield stream
                stream.flush()
                os.fchmod(number, _mode(target) if mode is None else mode)
                os.fsync(number)
            Path(name).replace(target)
        except BaseException:
            Path(name).unlink(missing_ok=True)
            raise


def write_file(path: Path, content: bytes, mode: int | None = None) -> None:
    """Write a file atomically; raises PcmklogError if it cannot be written."""
    with open_file(path, mode) as stream:
        stream.write(content)


@contextmanager
def staging_folder(parent: Path) -> Iterator[Path]:
    """Create a private temporary folder in `parent`, from which finished files can be renamed into place."""
    remove_leftovers(parent)
    # TemporaryDirectory leaves its folder behind if a signal arrives while that is made or removed.
    folder = parent / f".{make_temporary_prefix()}{os.urandom(8).hex()}"
    try:
        try:
            folder.mkdir(0o700)
            yield folder
        finally:
            shutil.rmtree(folder, ignore_errors=True)
    except KeyboardInterrupt:
        shutil.rmtree(folder, ignore_errors=True)
        raise


def make_temporary_folder() -> str:
    """Create a private folder in the system's temporary folder; raises PcmklogError if that is impossible."""
    try:
        remove_leftovers(Path(tempfile.gettempdir()))
        return tempfile.mkdtemp(prefix=make_temporary_prefix())
    except FileNotFoundError as error:
        raise PcmklogError(f"{NO_TEMPORARY[0].upper()}{NO_TEMPORARY[1:]}.") from error
    except OSError as error:
        raise PcmklogError(f"No temporary folder can be created: {describe_temporary_error(error)}.") from error


def _mode(target: Path) -> int:
    """Return the mode of the file that is replaced, or the default mode of a new file."""
    with suppress(OSError):
        return target.stat().st_mode & 0o777
    mask = os.umask(0o077)
    os.umask(mask)
    return 0o666 & ~mask


def _is_alive(pid: int) -> bool:
    try:
        os.kill(pid, 0)
    except ProcessLookupError:
        return False
    except OSError:
        return True
    return True


def _is_own(entry: os.DirEntry[str]) -> bool:
    return entry.stat(follow_symlinks=False).st_uid == os.getuid()


def _remove(path: Path) -> None:
    if path.is_dir() and not path.is_symlink():
        shutil.rmtree(path, ignore_errors=True)
    else:
        path.unlink(missing_ok=True)

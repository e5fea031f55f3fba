"""Write the output files of a command.  All are complete before the first one gets its name."""

import fcntl
import os
import time
from collections.abc import Iterable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import IO, TYPE_CHECKING

from pcmklog.database import atomic_write
from pcmklog.model import PcmklogError
from pcmklog.report.output import earlier, readers, stamps

if TYPE_CHECKING:
    from pcmklog.store import Store

LOCK_ATTEMPTS, LOCK_PAUSE_S = 100, 0.05


@dataclass
class OutputWriter:
    """Writes files that are derived from `inputs`.

    A new file always gets the requested name.  An earlier file of that name is replaced only if it has the same
    `origin` and is unchanged, and is otherwise moved aside.  Only those who can read all inputs can read the new file.
    """

    inputs: Sequence[Path] = ()
    is_private: bool = False  # only the owner may read the files, whoever can read the inputs
    is_repeatable: bool = True  # if not, no later run replaces the files
    origin: str | None = None  # a hash of the input; no file is replaced while it is unknown

    def identify(self, store: Store) -> None:
        """Take the logs in a store as the origin of the files."""
        self.origin = stamps.hash_logs(store)

    @contextmanager
    def open_batch(self, name: Path, companions: Iterable[Path] = ()) -> Iterator[OutputBatch]:
        """Yield a batch whose files get their names when the block ends without an error; raises PcmklogError.

        `name` is the file, the directory, or the common part of the files' paths.  `companions` are files that readers
        would take for a part of the batch, so they are moved aside if they were written for another input.
        """
        with ExitStack() as cleanup:
            batch = OutputBatch(cleanup)
            yield batch
            if batch.staged:
                with atomic_write.report_write_errors(name):
                    self._publish(batch.staged, name, companions)

    @contextmanager
    def open_file(self, path: Path) -> Iterator[IO[bytes]]:
        """Open a single output file in an existing directory; raises PcmklogError."""
        with self.open_batch(path) as batch, batch.open_file(path, creates_folders=False) as stream:
            yield stream

    def write_file(self, path: Path, content: bytes) -> None:
        """Write a single output file in an existing directory; raises PcmklogError."""
        with self.open_file(path) as stream:
            stream.write(content)

    def _publish(self, staged: dict[Path, Path], name: Path, companions: Iterable[Path]) -> None:
        targets = {path: Path(os.path.realpath(path)) for path in staged}
        folder = Path(os.path.commonpath([target.parent for target in targets.values()]))
        allowed = readers.OWNER_ONLY if self.is_private else readers.find_readers(self.inputs, folder)
        contents = {path: stamps.hash_content(new) for path, new in staged.items()}
        for path, new in staged.items():
            if self.is_repeatable and self.origin and (content := contents[path]):
                stamps.write_stamp(new, stamps.Stamp(self.origin, content))
            targets[path].parent.mkdir(parents=True, exist_ok=True)
        with _lock_folder(folder):
            for path, new in staged.items():
                if targets[path].exists():
                    readers.inherit_access(new, targets[path])
                readers.restrict_access(new, allowed)
            reasons = {path: earlier.find_reason_to_keep(targets[path], self.origin, contents[path]) for path in staged}
            for path in companions:
                if path not in staged and earlier.is_of_other_input(path, self.origin):
                    reasons[path] = earlier.Reason.OTHER_INPUT
            to_keep = {path: reason for path, reason in reasons.items() if reason}
            earlier.keep_files(to_keep, name.name.lstrip(".") or folder.name)
            for path, new in staged.items():
                stamps.move_stamped(new, targets[path])


class OutputBatch:
    """Files that are written together.  `staged` has the temporary file for each requested path."""

    def __init__(self, cleanup: ExitStack) -> None:
        self._cleanup = cleanup
        self.staged: dict[Path, Path] = {}

    @contextmanager
    def open_file(self, path: Path, *, creates_folders: bool = True) -> Iterator[IO[bytes]]:
        """Open a file of the batch; raises PcmklogError.  A pipe, a device or `/dev/stdout` is written directly."""
        with atomic_write.report_write_errors(path):
            if path.is_dir():
                raise PcmklogError(f"{path} cannot be written: it is a folder.")
            if direct := atomic_write.open_special_file(path):
                with direct:
                    yield direct
                return
            target = Path(os.path.realpath(path))
            parent = next(folder for folder in target.parents if folder.is_dir()) if creates_folders else target.parent
            new = self._cleanup.enter_context(atomic_write.staging_folder(parent)) / target.name
            with new.open("wb") as stream:
                yield stream
                stream.flush()
                os.fsync(stream.fileno())
            self.staged[path] = new


@contextmanager
def _lock_folder(folder: Path) -> Iterator[None]:
    """Keep other runs from replacing a file between its examination and its replacement.

    The wait is limited, because the caller's script may hold a lock on the same directory.
    """
    with ExitStack() as cleanup:
        with suppress(OSError):  # some network file systems cannot lock a directory
            descriptor = os.open(folder, os.O_RDONLY)
            cleanup.callback(os.close, descriptor)
            for _ in range(LOCK_ATTEMPTS):
                with suppress(BlockingIOError):
                    fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
                    break
                time.sleep(LOCK_PAUSE_S)
        yield

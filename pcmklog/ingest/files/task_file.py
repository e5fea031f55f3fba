"""Hold the tasks that wait for a worker in a temporary file, so that a long queue takes no memory of the process."""

import os
import pickle
import shutil
import tempfile
from collections.abc import Callable
from functools import partial

SLOT_BYTES = 1 << 23
"""The distance between two tasks in the file.  The part of a slot that was never written takes no disk space."""
SHARE_OF_FREE_SPACE = 0.25  # the text of the bundle and the tables need the same directory


class TaskFile[Task]:
    """A file without a name that has `capacity` slots, which are reused.  Creating it may raise OSError."""

    def __init__(self, max_tasks: int) -> None:
        free_bytes = shutil.disk_usage(tempfile.gettempdir()).free
        self.capacity = min(max_tasks, int(free_bytes * SHARE_OF_FREE_SPACE) // SLOT_BYTES)
        self._file = tempfile.TemporaryFile(buffering=0, prefix="pcmklog-")  # noqa: SIM115 - see `close`
        self._free = [slot * SLOT_BYTES for slot in reversed(range(self.capacity))]

    def put(self, task: Task) -> Callable[[], Task] | None:
        """Store a task, and return the function that takes it out again; None if the task could not be stored."""
        data = pickle.dumps(task, pickle.HIGHEST_PROTOCOL)
        if not self._free or len(data) > SLOT_BYTES:
            return None
        try:
            written = os.pwrite(self._file.fileno(), data, self._free[-1])
        except OSError:
            return None
        return partial(self._take, self._free.pop(), written) if written == len(data) else None

    def _take(self, offset: int, size: int) -> Task:
        task: Task = pickle.loads(os.pread(self._file.fileno(), size, offset))  # noqa: S301 - written by this process
        self._free.append(offset)
        return task

    def close(self) -> None:
        """Free the disk space."""
        self._file.close()

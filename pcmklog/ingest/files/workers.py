"""Share out one kind of work among several processes, and return the results in order.

The processes are forked, so that they have the automaton and the catalogue at once.  Where a system does not fork
safely (macOS, Windows) there are no workers, and the work is done by the process itself.
"""

import os
import pickle
import shutil
import signal
import sys
import tempfile
import threading
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from mmap import mmap
from pathlib import Path
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from multiprocessing.connection import Connection

MAX_WAITING_RESULTS = 16  # results that wait for an earlier one
TASKS_PER_WORKER = 3  # tasks that a process has: enough for the time in which this one does a slow task, or stores rows
SLOT_BYTES = 1 << 22  # bytes of memory for a task, and then for what became of it

FILE_SLOT_BYTES = 1 << 23
"""The distance between two tasks in the file.  The part of a slot that was never written takes no disk space."""
SHARE_OF_FREE_SPACE = 0.25  # the text of the bundle and the tables need the same directory


def can_fork() -> bool:
    """Return whether this platform can fork workers."""
    return sys.platform != "darwin" and hasattr(os, "fork")


def count_processors() -> int:
    """Return the number of processors that this process may use; 1 if it cannot fork."""
    if not can_fork():
        return 1
    return len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1


def count_threads() -> int:
    """Return the number of threads of this process: a fork beside others may inherit a lock that nobody releases."""
    try:
        return len([*Path("/proc/self/task").iterdir()])
    except OSError:
        return threading.active_count()


class _Job[Task, Result]:
    """A task, what became of it, who takes that, and what is to be done afterwards."""

    def __init__(self, task: Task, take: Callable[[Result], None]) -> None:
        self.take = take
        self.actions: list[Callable[[], None]] = []
        self._task = task
        self._load: Callable[[], Task] | None = None  # while the task is in a file
        self.results: list[Result | Exception] = []  # one when it is done

    @property
    def task(self) -> Task:
        """The task, which is in memory from now on."""
        if self._load:
            self._task, self._load = self._load(), None
        return self._task

    def move_to(self, file: TaskFile[Task]) -> bool:
        """Move the task from memory to a file; return whether the file has taken it."""
        self._load = file.put(self._task)
        if self._load:
            del self._task
        return self._load is not None

    def finish(self, result: Result | Exception) -> None:
        """Keep the result in place of the task, which is far larger."""
        self.results.append(result)
        del self._task


class _Channel:
    """A pipe with memory beside it that both ends see: a megabyte through a pipe alone holds up both."""

    def __init__(self, pipe: Connection, slots: list[mmap]) -> None:
        self.pipe = pipe
        self._slots = slots

    def send(self, place: int, value: object, *, whole: bool = False) -> bool:
        """Send a value by its place in memory; one for which there is no room only as a `whole` through the pipe."""
        slot = self._slots[place]
        slot.seek(0)
        try:
            pickle.dump(value, slot, pickle.HIGHEST_PROTOCOL)
        except ValueError:  # the slot is full
            if whole:
                self.pipe.send((place, pickle.dumps(value, pickle.HIGHEST_PROTOCOL)))
            return whole
        self.pipe.send((place, b""))
        return True

    def receive(self) -> tuple[int, object]:
        """Return what was sent, and its place; EOFError or OSError if the other end is gone."""
        place, data = self.pipe.recv()
        return place, pickle.loads(data or self._slots[place])  # noqa: S301 - a process of ours made it


class _Worker[Task, Result]:
    """Another process, and what it was given, in that order."""

    def __init__(self, line: _Channel) -> None:
        self._line = line
        self._free = [*range(TASKS_PER_WORKER)]
        self._given: deque[_Job[Task, Result]] = deque()

    @property
    def load(self) -> int:
        """The number of tasks that it has."""
        return len(self._given)

    def takes(self, given: _Job[Task, Result]) -> bool:
        """Give it the task, unless it has enough to do, is gone, or the task is too large."""
        if not self._free:
            return False
        try:
            taken = self._line.send(self._free[-1], given.task)
        except OSError:  # it is gone, killed for memory, say: the others go on
            self._free = []
            return False
        if taken:
            self._free.pop()
            self._given.append(given)
        return taken

    def collect(self, *, until: _Job[Task, Result] | None = None) -> None:
        """Take over what is done; waits for one task if it has that.  If it is gone, nobody does its tasks."""
        with suppress(EOFError, OSError):
            while self._given and (until in self._given or self._line.pipe.poll()):
                place, result = self._line.receive()
                self._free.append(place)
                self._given.popleft().finish(result)  # type: ignore[arg-type]
            return
        self._free = []
        self._given.clear()

    def close(self) -> None:
        """Let the process end."""
        self._line.pipe.close()


class Workers[Task, Result]:
    """This process and `count - 1` more that do `work`; those end with `close` or with this process."""

    def __init__(self, work: Callable[[Task], Result], count: int) -> None:
        self._work = work
        self._backlog = TASKS_PER_WORKER  # the tasks that may wait before this process does one
        self._file: TaskFile[Task] | None = None  # for a longer backlog
        self._waiting: deque[_Job[Task, Result]] = deque()  # all whose results were not taken yet
        self._own: deque[_Job[Task, Result]] = deque()  # those of them that no process has begun
        import multiprocessing  # noqa: PLC0415 - small bundles have no workers

        context = multiprocessing.get_context("fork")
        pipes: list[Connection] = []
        self._hands: list[_Worker[Task, Result]] = []
        for _ in range(count - 1):
            slots = [mmap(-1, SLOT_BYTES) for _ in range(TASKS_PER_WORKER)]
            ours, theirs = context.Pipe()
            pipes.append(ours)
            process = context.Process(target=self._serve, args=(_Channel(theirs, slots), pipes), daemon=True)
            process.start()
            theirs.close()
            self._hands.append(_Worker(_Channel(ours, slots)))

    def allow_backlog(self, max_tasks: int) -> None:
        """Let more tasks wait, which keep the other processes busy while this one has other work.

        These tasks wait in a temporary file, so the backlog is shorter if there is little disk space.
        """
        if self._file is None:
            with suppress(OSError):
                self._file = TaskFile(max_tasks)
                self._backlog = max(TASKS_PER_WORKER, self._file.capacity - 1)

    def submit(self, task: Task, take: Callable[[Result], None]) -> None:
        """Add a task.  `take` gets its result in the order of the tasks, within this or a later call, or `wait`."""
        self._waiting.append(job := _Job(task, take))
        self._own.append(job)
        self._share(self._backlog)
        if self._file and len(self._own) > TASKS_PER_WORKER and not job.move_to(self._file):
            self._end_backlog()
        self._deliver_finished()

    def _end_backlog(self) -> None:
        """Work off the backlog and allow none again, because its tasks would stay in memory."""
        self._backlog = TASKS_PER_WORKER
        while len(self._own) > self._backlog:
            self._share(self._backlog)

    def call_after(self, action: Callable[[], None]) -> None:
        """Call a function as soon as the results of all tasks so far were taken; meanwhile, hand out more."""
        if not self._waiting:
            action()
            return
        self._waiting[-1].actions.append(action)
        if self._hand_out(keeps_share=False):
            self._deliver_finished()
        else:
            self.wait()

    def wait(self) -> None:
        """Finish all tasks, and deliver their results."""
        while self._waiting:
            self._deliver_next()

    def _deliver_finished(self) -> None:
        while self._waiting and (self._waiting[0].results or len(self._waiting) > self._backlog + MAX_WAITING_RESULTS):
            self._deliver_next()

    def _deliver_next(self) -> None:
        job = self._waiting.popleft()
        while self._own and not job.results:
            self._share(len(self._own) - 1)
        job.take(self._result(job))
        for action in job.actions:
            action()

    def _share(self, most: int) -> None:
        """Hand out tasks, and do one if more than `most` are left."""
        self._hand_out(keeps_share=True)
        if len(self._own) > most:
            job = self._own.popleft()
            job.finish(self._work(job.task))

    def _hand_out(self, *, keeps_share: bool) -> bool:
        """Collect results and give the others new tasks; return whether one of them is busy.

        If this process `keeps_share`, it is left as many as each of them has, so that all come to the end together.
        """
        own = self._own
        for hand in self._hands:
            hand.collect()
            while len(own) > (hand.load + 1 if keeps_share else 0) and hand.takes(own[0]):
                own.popleft()
        return any(hand.load for hand in self._hands)

    def close(self) -> None:
        """Let the processes end."""
        for hand in self._hands:
            hand.close()
        self._hands = []
        if self._file:
            self._file.close()

    def _result(self, given: _Job[Task, Result]) -> Result:
        """Return what became of the task; if its process is gone the work is done here."""
        for hand in self._hands:
            if not given.results:
                hand.collect(until=given)
        result = given.results[0] if given.results else self._work(given.task)
        if isinstance(result, Exception):
            raise result
        return result

    def _serve(self, line: _Channel, others: list[Connection]) -> None:
        signal.signal(signal.SIGINT, signal.SIG_IGN)  # the process that asked decides
        for other in others:  # else the end of the asking process would not be seen
            other.close()
        with suppress(EOFError, OSError):  # it has ended
            while True:
                place, task = line.receive()
                try:
                    result: object = self._work(task)  # type: ignore[arg-type]
                except Exception as error:  # noqa: BLE001 - it is raised where the result is asked for
                    result = error
                line.send(place, result, whole=True)


class TaskFile[Task]:
    """A file without a name that has `capacity` slots, which are reused.  Creating it may raise OSError."""

    def __init__(self, max_tasks: int) -> None:
        free_bytes = shutil.disk_usage(tempfile.gettempdir()).free
        self.capacity = min(max_tasks, int(free_bytes * SHARE_OF_FREE_SPACE) // FILE_SLOT_BYTES)
        self._file = tempfile.TemporaryFile(buffering=0, prefix="pcmklog-")  # noqa: SIM115 - see `close`
        self._free = [slot * FILE_SLOT_BYTES for slot in reversed(range(self.capacity))]

    def put(self, task: Task) -> Callable[[], Task] | None:
        """Store a task, and return the function that takes it out again; None if the task could not be stored."""
        data = pickle.dumps(task, pickle.HIGHEST_PROTOCOL)
        if not self._free or len(data) > FILE_SLOT_BYTES:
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

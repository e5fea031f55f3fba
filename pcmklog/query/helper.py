"""Let a second core compute results of a store that this process will need later.

The helper is a fork, with its own copy of the tables.  If there can be none, or it fails, they are computed here.
"""

import marshal
import os
import signal
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import NoReturn

from pcmklog.database import tuning
from pcmklog.ingest.files.workers import count_processors, count_threads
from pcmklog.store import Store


@contextmanager
def compute_beside(store: Store, compute: Callable[[], object]) -> Iterator[None]:
    """Call a function in a helper while the block runs, and then take over what it has added to `store.results`."""
    if (started := _start_helper(store, compute)) is None:
        yield
        return
    pid, descriptor = started
    try:
        with os.fdopen(descriptor, "rb") as pipe:
            yield
            with suppress(EOFError):  # it has failed, or was killed
                store.results.add_pickled(marshal.loads(pipe.read()))  # noqa: S302 - from our own process
    finally:
        with suppress(OSError):  # where SIGCHLD is ignored, it is gone already
            if not os.waitpid(pid, os.WNOHANG)[0]:
                os.kill(pid, signal.SIGKILL)
                os.waitpid(pid, 0)


def _start_helper(store: Store, compute: Callable[[], object]) -> tuple[int, int] | None:
    """Return the pid of a helper and the pipe from it; None unless the store is in memory, and no thread is left."""
    if count_processors() < 2 or tuning.has_spilled(store.connection):
        return None
    store.join_background()
    with tuning.pause_threads(store.connection):
        can_fork = count_threads() == 1 and not tuning.has_spilled(store.connection)
        return _fork(store, compute) if can_fork else None


def _fork(store: Store, compute: Callable[[], object]) -> tuple[int, int] | None:
    reading, writing = os.pipe()
    try:
        if (pid := os.fork()) == 0:
            os.close(reading)
            _help(store, compute, writing)
    except OSError:
        os.close(reading)
        return None
    finally:
        os.close(writing)
    return pid, reading


def _help(store: Store, compute: Callable[[], object], descriptor: int) -> NoReturn:
    try:
        store.connection.execute("set temp_directory = ''")  # the folder is the parent's
        known = store.results.list_names()
        compute()
        with os.fdopen(descriptor, "wb") as pipe:
            pipe.write(marshal.dumps(store.results.pickle_new(known)))
    finally:
        os._exit(0)  # without the cleanup of the parent's files

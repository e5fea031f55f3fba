"""Compute a value once for all tests and workers of one run of pytest."""

import fcntl
import hashlib
import pickle
from collections.abc import Callable
from contextlib import AbstractContextManager, contextmanager, nullcontext
from functools import cache, wraps

_folders = []  # the folder of this run, while there is one
_suspensions = []  # one entry for each open `suspend_sharing`
observe: Callable[[str], AbstractContextManager] = nullcontext
"""Surrounds each use of a shared result.  `tools.select_tests` replaces it to learn which tests share which work."""


@contextmanager
def share_in(folder):
    """Exchange results through a folder that is new in each run, so that none outlives the code that made it."""
    folder.mkdir(exist_ok=True)
    _folders.append(folder)
    try:
        yield
    finally:
        _folders.pop()


@contextmanager
def suspend_sharing():
    """Compute all values anew and keep none, because the code is patched."""
    _suspensions.append(True)
    try:
        yield
    finally:
        _suspensions.pop()


def get_shared_folder():
    """Return the folder of this run; None outside pytest, and while sharing is suspended."""
    return _folders[-1] if _folders and not _suspensions else None


def shared(function):
    """Call a function once for the same arguments; each caller gets a copy of the result."""

    @cache
    def pickle_result(*arguments):
        if not _folders:
            return pickle.dumps(function(*arguments))
        key = hashlib.sha256(_name_call(function, arguments).encode()).hexdigest()
        with (_folders[-1] / f"{key}.lock").open("wb") as lock:
            fcntl.lockf(lock, fcntl.LOCK_EX)  # unlike `flock`, not inherited by the processes that an analysis forks
            if not (file := _folders[-1] / key).exists():
                file.write_bytes(pickle.dumps(function(*arguments)))
            return file.read_bytes()

    @wraps(function)
    def copy_result(*arguments):
        if _suspensions:
            return function(*arguments)
        with observe(_name_call(function, arguments)):
            pickled = pickle_result(*arguments)
        return pickle.loads(pickled)  # noqa: S301 - written above

    return copy_result


def _name_call(function, arguments):
    return f"{function.__module__}.{function.__qualname__}{arguments!r}"

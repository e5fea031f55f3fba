"""Run calls on a Dask cluster, and give up with one sentence when its scheduler is lost or has no workers."""

import logging
import signal
from collections.abc import Callable, Iterator
from concurrent.futures import CancelledError
from contextlib import ExitStack, contextmanager, suppress
from itertools import islice
from queue import Empty, SimpleQueue
from time import monotonic
from typing import Any

from distributed import Client, Future, LocalCluster
from distributed.scheduler import KilledWorker

from pcmklog.model import PcmklogError

Arguments = tuple[Any, ...]
LOOPBACK = "127.0.0.1"
MAX_SUBMITTED = 500  # calls that Dask knows of at a time
CONNECT_TIMEOUT_S = 10  # that the scheduler of a fleet analysis may take to answer
RESULT_POLL_S = 1.0  # between two checks for finished bundles
RESUME = "the results so far are saved, and the same command continues from there"


@contextmanager
def connect(scheduler: str | None, jobs: int | None, timeout: float) -> Iterator[Client]:
    """Connect to a Dask scheduler, or start a local Dask cluster that only this machine can reach."""
    with ExitStack() as stack:
        # They log tracebacks for what we report in a sentence; Dask gives the client's logger a level of its own.
        for logger in map(logging.getLogger, ("distributed", "distributed.client")):
            stack.callback(logger.setLevel, logger.level)
            logger.setLevel(logging.CRITICAL)
        if scheduler:
            try:
                client = Client(scheduler, timeout=min(timeout, CONNECT_TIMEOUT_S))
            except (OSError, ValueError) as error:
                raise PcmklogError(f"No Dask scheduler answers at {scheduler}: {error}.") from error
        else:
            with _defer_interruption():
                local = LocalCluster(
                    n_workers=jobs,
                    threads_per_worker=1,
                    host=LOOPBACK,
                    dashboard_address=f"{LOOPBACK}:0",
                    silence_logs=logging.CRITICAL,
                )
                stack.enter_context(local)
            client = Client(local)
        try:
            yield client
        finally:
            with suppress(OSError):  # the scheduler may be gone; a TimeoutError is one too
                client.close(timeout=min(timeout, CONNECT_TIMEOUT_S))


@contextmanager
def _defer_interruption() -> Iterator[None]:
    """Handle Ctrl-C only after the block, because Dask cannot close a cluster that has half started.

    The workers inherit the blocked signal, so that only this process decides when they end.
    """
    received: list[int] = []
    handler = signal.signal(signal.SIGINT, lambda number, _: received.append(number))  # for threads without the mask
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGINT])
    try:
        yield
    finally:
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)
        signal.signal(signal.SIGINT, handler)
    if received:
        signal.raise_signal(signal.SIGINT)


def run_all[Result](
    client: Client, function: Callable[..., Result], calls: Iterator[Arguments], timeout: float
) -> Iterator[tuple[Arguments, Result | None]]:
    """Yield the arguments and the result of each call as it completes; None if it killed its worker on every try.

    Raises PcmklogError if the scheduler is lost, or is silent or without workers for `timeout` seconds.
    """
    address = client.scheduler.address
    pending: dict[Future, Arguments] = {}
    completed: SimpleQueue[Future] = SimpleQueue()
    lost = PcmklogError(f"The connection to the Dask scheduler at {address} was lost; {RESUME}.")
    try:
        while True:
            if client.status != "running":
                raise lost
            for arguments in islice(calls, MAX_SUBMITTED - len(pending)):
                future = client.submit(function, *arguments, pure=False)
                pending[future] = arguments
                future.add_done_callback(completed.put)
            if not pending:
                return
            future = _wait_for_one(client, completed, timeout)
            yield pending.pop(future), _fetch_result(future, timeout)
    except (CancelledError, OSError) as error:
        raise lost from error


def _wait_for_one(client: Client, completed: SimpleQueue[Future], timeout: float) -> Future:
    """Wait as long as the scheduler answers and has workers: an analysis may take any time."""
    deadline = monotonic() + timeout
    while True:
        with suppress(Empty):
            return completed.get(timeout=RESULT_POLL_S)
        if client.status != "running":
            raise ConnectionError(client.status)
        if client.nthreads(callback_timeout=timeout):
            deadline = monotonic() + timeout
        elif monotonic() >= deadline:
            raise PcmklogError(
                f"The Dask scheduler at {client.scheduler.address} has had no workers for {timeout:g} s: start some, "
                f"or raise --timeout; {RESUME}."
            )


def _fetch_result(future: Future, timeout: float) -> Any:
    try:
        return future.result(timeout)
    except KilledWorker:
        return None

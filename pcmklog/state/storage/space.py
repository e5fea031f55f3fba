"""When a file system of the cluster was full, according to any program that wrote to it."""

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.state.storage.stacks import Stack
from pcmklog.store import Store

NO_SPACE = "No space left on device"
OTHER_LIMITS = compile_lazily(r"(?i)inotify|\bwatch|semget|shmget|semaphore|mutex")  # they have the same errno
PATH = compile_lazily(r"(?<![\w.])/[\w./@+-]+")


def list_failed_writes(
    store: Store, node: str, stacks: list[Stack], since: float, until: float
) -> list[tuple[Stack, str, LogLine]]:
    """Return the lines of a time range that found no space for a path, each with its file system and that path."""
    mounts = sorted((stack for stack in stacks if stack.mount_point), key=lambda stack: -len(stack.mount_point))
    writes = []
    for line in read_lines(store, node, since, until, having=compile_lazily(NO_SPACE.encode())) if mounts else ():
        if NO_SPACE in line.message and line.node == node and not OTHER_LIMITS.search(line.message):
            written = PATH.findall(line.message)[-1:]  # a copy names its source first
            writes += [(stack, path, line) for path in written for stack in mounts if stack.contains(path)][:1]
    return writes

"""Entry point of the command: settings that only a process of our own may make, then the command line."""

import gc

GC_THRESHOLD = 1_000_000
"""Allocations between two runs of the garbage collector; an analysis makes many objects and few reference cycles."""
LARGEST_HEAP_BLOCK_BYTES = 31 << 20
"""Just below glibc's DEFAULT_MMAP_THRESHOLD_MAX (malloc.c), the largest block that it adapts to."""


def command() -> None:
    """Run the command line."""
    gc.set_threshold(GC_THRESHOLD)
    raise_mmap_threshold()
    from pcmklog import cli  # noqa: PLC0415 - imports make most of the objects

    try:
        cli.main()
    finally:
        gc.freeze()  # spares the interpreter a search for cycles among all objects when it exits


def raise_mmap_threshold() -> None:
    """Make glibc reuse the memory of large buffers instead of mapping each anew.

    Freeing a mapped block raises its threshold to that size (mallopt(3), M_MMAP_THRESHOLD).  This halves the page
    faults of reading a large log.  The block is never touched, so it costs nothing, with other allocators either.
    """
    bytes(LARGEST_HEAP_BLOCK_BYTES)


if __name__ == "__main__":
    command()

"""`dmesg`: the kernel's ring buffer with wall clock stamps (`-T`), with or without levels (`-x`).

[Mon Nov  2 10:15:01 2026] Out of memory: Killed process 2306 (corosync)
[Mon Nov  2 10:15:01] Out of memory: Killed process 2306 (corosync)
kern  :err   : [Mon Nov  2 10:15:01 2026] Out of memory: Killed process 2306 (corosync)
"""

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.logs.system.kernel_boot import JOURNAL, LEVEL

NAME = "kernel-ring"
HEADER = compile_lazily(
    LEVEL
    + rb"\[(?:[A-Z\x80-\xff][a-z\x80-\xff]{1,5}\.? )?(?P<ts>[A-Z][a-z]{2} [ 0-3]\d \d\d:\d\d:\d\d(?: \d{4})?)\]"
    + JOURNAL
)
STAMP = "ctime"
PROG = "kernel"
ORDER = 70

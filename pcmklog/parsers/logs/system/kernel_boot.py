"""Plain `dmesg` and the console: seconds since boot, so the lines have an order and no time.

[12345.678901] Out of memory: Killed process 2306 (corosync)
<3>[   12.678901] Out of memory: Killed process 2306 (corosync)
kern  :err   : [   12.678901] Out of memory: Killed process 2306 (corosync)
"""

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers._parts import CLUSTER

NAME = "kernel-boot"
LEVEL = rb"(?:<\d{1,3}>|[a-z]+ *:(?P<sev>[a-z]+) *: )?"
# A host and a program, or one of the cluster alone, are for `journal_monotonic.py`.
JOURNAL = rb"(?! [^\s:\[\]]+ (?:kernel|[^\s\[\]:]+\[\d+\]):| (?:" + CLUSTER + rb")\[\d+\]:)"
HEADER = compile_lazily(LEVEL + rb"\[ *\d+\.\d{6}\](?=[ \t])" + JOURNAL)
STAMP = "none"
PROG = "kernel"
ORDER = 72

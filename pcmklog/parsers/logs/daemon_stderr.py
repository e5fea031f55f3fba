"""What the C library and the dynamic loader print when a program of the cluster aborts on a terminal.

corosync: totemsrp.c:1320: memb_consensus_agreed: Assertion `token_memb_entries >= 1' failed.
/usr/sbin/pacemakerd: error while loading shared libraries: libqb.so.0: cannot open shared object file
"""

from pcmklog.common.lazy_regex import compile_lazily

NAME = "daemon-stderr"
# The name of the program is part of the message, as it is where syslog has such a line.
HEADER = compile_lazily(
    rb"(?:[./][\w./-]{0,80}/|\./)?(?:lt-)?(?=(?P<prog>corosync(?:-qdevice|-qnetd)?|pacemakerd|pacemaker-[a-z]+d|cib"
    rb"|stonithd|lrmd|attrd|pengine|crmd|sbd|dlm_controld|pmxcfs): "
    rb"(?:\S+ \S+ Assertion `|error while loading shared libraries: |symbol lookup error: |\S+ version `))"
)
STAMP = "none"
ORDER = 83

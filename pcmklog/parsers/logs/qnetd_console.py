"""What `corosync-qnetd -f` writes to a terminal (corosync-qdevice 3.0.4, log.c).

Nov 02 10:15:01 debug   New client connected
Nov 02 10:15:01 error   ffsplit: Received empty membership node list for client ::ffff:10.20.0.12:40112
"""

from pcmklog.common.lazy_regex import compile_lazily

NAME = "qnetd-console"
# Any program may write such a header, so only lines with words of qnetd count.
HEADER = compile_lazily(
    rb"(?P<ts>[A-Z][a-z]{2} [0-3]\d \d\d:\d\d:\d\d) (?P<sev>crit|error|warning|notice|info|debug) +"
    rb"(?=QNetd |ffsplit: |New client connected|Client \S+ (?:\(cluster |doesn't sent )"
    rb"|[A-Z][^\n]{0,200}\. (?:Sending error reply|Sending back error message|Disconnecting client))"
)
STAMP = "bsd"
PROG = "corosync-qnetd"
ORDER = 17

"""Syslog by a template that names facility and priority, and puts no blank before the message.

Mar 12 10:15:02 alpha <daemon.info> systemd[1]:Starting Corosync Cluster Engine...
"""

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers._parts import HOST, PROGRAM

NAME = "syslog-priority"
HEADER = compile_lazily(rb"(?P<ts>[A-Z][a-z]{2} [ 0-3]\d \d\d:\d\d:\d\d) " + HOST + rb"<[a-z\d]+\.[a-z]+> " + PROGRAM)
STAMP = "bsd"
ORDER = 61

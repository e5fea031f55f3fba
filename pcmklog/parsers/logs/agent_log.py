"""What resource agents write into Pacemaker's log themselves, since resource-agents 4.1: no host, and often two blanks.

Nov 02 10:15:01  IPaddr2(vip)[2306]:    ERROR: Unable to find nic or netmask.
Nov 02 10:15:01 podman(rabbitmq-podman-1)[2307]: INFO: monitor cmd failed (rc=255)
"""

from pcmklog.common.lazy_regex import compile_lazily

NAME = "agent-log"
HEADER = compile_lazily(
    rb"(?P<ts>[A-Z][a-z]{2} [ 0-3]\d \d\d:\d\d:\d\d)[ \t]+(?P<prog>[\w.-]+\([\w.:-]+\))\[(?P<pid>\d+)\]:"
    rb"(?=[ \t]+(?:EMERG|ALERT|CRIT|ERROR|WARN(?:ING)?|INFO|NOTICE|DEBUG|info|notice|debug):[ \t])"
)
STAMP = "bsd"
ORDER = 42

"""What resource agents write into a file themselves (`ha_log` of resource-agents): program first, time behind it.

IPaddr2(vip)[2306]:	Nov 02 10:15:01 ERROR: Unable to find nic or netmask.
pgsqlms(pgsqld)[2306]: Nov 02 10:15:01  INFO: Promoting instance on node "alpha"
"""

from pcmklog.common.lazy_regex import compile_lazily

NAME = "agent-file"
HEADER = compile_lazily(
    rb"(?P<prog>[\w.-]+\([\w.:-]+\))\[(?P<pid>\d+)\]:[ \t]+(?P<ts>[A-Z][a-z]{2} [ 0-3]\d \d\d:\d\d:\d\d)"
    rb"(?=[ \t]+(?:EMERG|ALERT|CRIT|ERROR|WARN(?:ING)?|INFO|NOTICE|DEBUG|info|notice|debug):[ \t])"
)
STAMP = "bsd"
ORDER = 41

"""The detail log of Pacemaker 1.1.7 (with libqb) to 1.1.24; the third line was copied without its time.

Nov 02 10:15:01 [2300] alpha pacemakerd:   notice: main: 	Starting Pacemaker 1.1.10
Nov 02 10:15:02 [2306] alpha       crmd:     info: do_state_transition:	State transition S_STARTING -> S_PENDING
[2306] alpha       crmd:     info: do_state_transition:	State transition S_STARTING -> S_PENDING
"""

from pcmklog.common.lazy_regex import compile_lazily

NAME = "pacemaker11"
HEADER = compile_lazily(
    rb"(?:(?P<ts>[A-Z][a-z]{2} [ 0-3]\d \d\d:\d\d:\d\d(?:\.\d{1,6})?) )?\[(?P<pid>\d+)\] (?P<host>\S+)[ \t]+"
    rb"(?P<prog>[\w.-]+):[ \t]+(?:\([^)\n]*\)[ \t]+)?"
    rb"(?P<sev>emerg|alert|crit|error|warning|notice|info|debug|trace):(?=[ \t])"
)
STAMP = "bsd"
ORDER = 12

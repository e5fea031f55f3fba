"""What supervisord writes, which starts the daemons of a container: a time with a comma, and a level of four letters.

2026-11-02 10:15:03,129 WARN exited: corosync-qnetd (exit status 1; not expected)
2026-11-02 10:15:10,184 INFO gave up: corosync-qnetd entered FATAL state, too many start retries too quickly
"""

from pcmklog.common.lazy_regex import compile_lazily

NAME = "supervisord"
# Many programs write such a time and level: the words have to be those of supervisord.
HEADER = compile_lazily(
    rb"(?P<ts>\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3}) (?P<sev>CRIT|ERRO|WARN|INFO|DEBG) "
    rb"(?=(?:exited|gave up|spawned|spawnerr|stopped|success): "
    rb"|(?:supervisord started|Set uid to user) |received SIG|waiting for )"
)
STAMP = "iso"
PROG = "supervisord"
ORDER = 51

"""Logs of daemons that give up, as a few pasted lines or as the system log of a node."""

import re

from pcmklog.analyze import analyze
from pcmklog.report import use_report_zone
from pcmklog.report.text import full_text
from tests.support.documents import fold

COROSYNC = """
00.0 systemd[1]: Starting corosync.service - Corosync Cluster Engine...
00.1 corosync[70]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up
00.1 corosync[70]:   [MAIN  ] Could not set SCHED_RR at priority 99: Operation not permitted (1)
00.1 corosync[70]:   [MAIN  ] Could not increase RLIMIT_MEMLOCK, not locking memory: Operation not permitted (1)
"""
PACEMAKER = f"""{COROSYNC}
00.3 corosync[70]:   [TOTEM ] A new membership (1.5) was formed. Members joined: 1
00.3 corosync[70]:   [QUORUM] This node is within the primary component and will provide service.
00.3 corosync[70]:   [MAIN  ] Completed service synchronization, ready to provide service.
00.4 systemd[1]: Started corosync.service - Corosync Cluster Engine.
00.5 systemd[1]: Started pacemaker.service - Pacemaker High Availability Cluster Manager.
00.6 pacemakerd[80]:  notice: Starting Pacemaker 2.1.5
"""


def end_unit(name, status, second="01.5"):
    return f"""
{second} systemd[1]: {name}.service: Main process exited, code=exited, status={status}/n/a
{second} systemd[1]: {name}.service: Failed with result 'exit-code'.
"""


def fail_corosync(status, *errors):
    last = f"[MAIN  ] Corosync Cluster Engine exiting with status {status} at main.c:1608."
    return f"""{COROSYNC}{"".join(f"{chr(10)}01.0 corosync[70]:   {error}" for error in (*errors, last))}
{end_unit("corosync", status)}
01.5 systemd[1]: Failed to start corosync.service - Corosync Cluster Engine.
01.5 systemd[1]: Dependency failed for pacemaker.service - Pacemaker High Availability Cluster Manager.
"""


def read_screen(folder, lines, *, is_whole=False):
    """Return the summary, on one line, for lines that begin with their second; a whole log has routine around them."""
    text = re.sub(r"(?m)^(\d\d\.\d) ", r"2026-03-12T14:10:\g<1>00000+00:00 n1 ", re.sub(r"\n+", "\n", lines).lstrip())
    path = folder / ("n1/var/log/syslog" if is_whole else "paste.txt")
    if is_whole:
        ticks = [f"2026-03-12T{at // 60:02}:{at % 60:02}:59.000000+00:00 n1 ticker[9]: tick\n" for at in range(860)]
        text = "".join([*ticks[:850], text, *ticks[850:]])
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    return summarise(folder)


def summarise(path):
    report = analyze([path], jobs=1, page=False, stories=False)
    with use_report_zone(report):
        return fold(full_text.render(report))

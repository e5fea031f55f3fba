"""Write a syslog as if rsyslog had come up after Corosync at each boot."""

import re
from datetime import datetime, timedelta

STAMP = re.compile(rb"\d{4}-\d\d-\d\dT[\d:]{8}\.\d{6}[+-]\d\d:\d\d")
RSYSLOG_START = re.compile(rb" rsyslogd(?:\[\d+\])?: \[origin .*\] start")
MAX_WAIT = timedelta(seconds=30)


def _read_time(line):
    return datetime.fromisoformat(STAMP.match(line)[0].decode())


def _set_time(line, time):
    return STAMP.sub(time.isoformat(timespec="microseconds").encode(), line, count=1)


def delay_rsyslog(data, random):
    """Move each start of rsyslog behind some lines of Corosync.

    The first lines waited, and get the time of that start.  The last ones keep theirs, and so step back.
    """
    lines = data.splitlines(keepends=True)
    if not all(map(STAMP.match, lines)):
        return data
    for start in [place for place, line in enumerate(lines) if RSYSLOG_START.search(line)]:
        began = _read_time(lines[start])
        of_corosync = []
        for place, line in enumerate(lines[start + 1 :], start + 1):
            if _read_time(line) - began > MAX_WAIT or RSYSLOG_START.search(line) or b" pacemakerd[" in line:
                break
            if b" corosync[" in line:
                of_corosync.append(place)
        if len(of_corosync) < 2:
            continue
        first_prompt, end = random.choice(of_corosync[1:]), of_corosync[-1] + 1
        read_at = _read_time(lines[end - 1]) + timedelta(milliseconds=random.randrange(1, 40))
        waited = [_set_time(line, read_at + timedelta(microseconds=200)) for line in lines[start + 1 : first_prompt]]
        lines[start:end] = [*waited, *lines[first_prompt:end], _set_time(lines[start], read_at)]
    return b"".join(lines)

"""Mix into the syslogs of a bundle what happens at the time of its faults and has nothing to do with them."""

import re
from bisect import bisect_left
from datetime import datetime
from itertools import pairwise

from tests.properties.stamps import read_stamp, shift_stamps
from tests.properties.variations import HEADER, SYSLOG, list_logs

COMMANDS = (
    "/usr/sbin/iptables -L -n -v",
    "/usr/sbin/nft list ruleset",
    "/usr/bin/firewall-cmd --list-all",
    "/usr/sbin/ip link show up",
    "/usr/sbin/pcs status --full",
    "/usr/sbin/crm configure show",
    "/usr/sbin/crm_mon -1",
    "/usr/sbin/corosync-cfgtool -s",
    "/usr/bin/systemctl status pacemaker corosync",
    "/usr/bin/journalctl -u corosync",
    "/usr/bin/systemctl restart thumbnailer",
    "/usr/bin/pkill -9 thumbnailer",
    "/usr/bin/chmod 600 /srv/zoe/notes.txt",
)
OTHERS = (
    "sshd[{pid}]: Accepted publickey for zoe from 198.51.100.77 port 50022 ssh2: ED25519 SHA256:x",
    "systemd[1]: Reloading thumbnailer.service - Thumbnails of holiday pictures...",
    "thumbnailer[{pid}]: error: cannot open /srv/zoe/pictures/7.png: Permission denied",
    "thumbnailer[{pid}]: fatal: cannot connect to 127.0.0.1:7999: Connection refused",
)
SUDO = "sudo:      zoe : TTY=pts/7 ; PWD=/srv/zoe ; USER=root ; COMMAND="
LEAD_S = 8  # by which a decoy comes before a fault, at most
PERIOD_S, AROUND_S = 180, 1800  # of the frequent job, and how long before and after a fault it runs
BOOTING = re.compile(rb"(?:kernel|r?syslogd?|syslog-ng|systemd[\w-]*)\b")
NOT_SCHEDULED = re.compile(rb"was not scheduled .*?for (\d+)")


def _run_job(at, name, pid):
    return [(at, f"CROND[{pid}]: (zoe) CMD ({name})"), (at + 1, f"CROND[{pid}]: (zoe) CMDEND ({name})")]


def _list_decoys(faults, random):
    """Return pairs of a time and a message."""
    decoys = _run_job(faults[0] - random.randint(2, LEAD_S), "/srv/zoe/bin/water-plants", 39999)
    for at in faults:
        texts = (*(SUDO + command for command in COMMANDS), *OTHERS)
        decoys += ((at - random.randint(1, LEAD_S), text.format(pid=random.randrange(40000, 50000))) for text in texts)
    phase = faults[0] - random.randint(2, LEAD_S)
    runs = {
        phase + (at + far - phase) // PERIOD_S * PERIOD_S for at in faults for far in range(-AROUND_S, AROUND_S, 60)
    }
    for number, at in enumerate(sorted(runs)):
        decoys += _run_job(at, "/srv/zoe/bin/fetch-weather", 50000 + number)
    return decoys


def _list_pauses(lines, dated):
    """Return the time ranges in which Corosync did not run, and the log has no line: the machine stood still."""
    pauses = (
        (before, at)
        for (before, _), (at, place) in pairwise(dated)
        if (found := NOT_SCHEDULED.search(b"".join(lines[place : place + 5]))) and at - before >= int(found[1]) // 1000
    )
    return [*pauses]


def _mix(lines, faults, near, random):
    """Put each decoy between two lines of one host; not before a boot or in a pause, when the host could not log."""
    dated = [(at, place) for place, line in enumerate(lines) if HEADER.match(line) and (at := read_stamp(line, near))]
    added, pauses = {}, _list_pauses(lines, dated)
    for at, text in sorted(_list_decoys(faults, random)):
        if any(since <= at < until for since, until in pauses):
            continue
        after = bisect_left(dated, (at + 1,))
        if 0 < after < len(dated) and dated[after - 1][0] <= at < dated[after][0]:
            (earlier, before), (_, place) = dated[after - 1 : after + 1]
            header, following = HEADER.match(lines[before]), HEADER.match(lines[place])
            if header["host"] == following["host"] and not BOOTING.match(lines[place], following.end()):
                added.setdefault(place, []).append(
                    shift_stamps(header[0], near, at - earlier, None) + f"{text}\n".encode()
                )
    return b"".join(text for place, line in enumerate(lines) for text in (*added.get(place, ()), line))


def add_decoys(files, report, random):
    """Return the files with decoys before the root and the headline of each incident."""
    ids = {incident[part] for incident in report["incidents"] for part in ("root", "headline")}
    findings = [one for one in report["findings"] if one["id"] in ids and one["at"]]
    mixed = dict(files)
    for name in filter(SYSLOG.search, list_logs(files, report)) if findings else ():
        times = {int(datetime.fromisoformat(one["at"]).timestamp()) for one in findings}
        near = min(times)
        quoted = (proof["text"].encode() for one in findings for proof in one["evidence"][:1])
        times |= {at for text in quoted if (at := read_stamp(text, near))}  # by the node's own clock
        mixed[name] = _mix(files[name].splitlines(keepends=True), sorted(times), near, random)
    return mixed

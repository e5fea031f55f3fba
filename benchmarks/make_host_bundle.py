"""python -m benchmarks.make_host_bundle FILE.tar.gz [--size 500M] [--seed 2010]: a fault after 30 days of routine.

The fault is that of a sample, in which Corosync is killed and its node fenced.  Nine tenths of the bytes are made-up
lines of the hosts and their applications, in some hundred shapes with numbers and random tokens; one line in 5,000 is
like no other.  Same arguments, same lines.
"""

import argparse
import heapq
import io
import random
import string
import tarfile
from collections.abc import Iterator, Sequence
from datetime import UTC, datetime
from functools import lru_cache
from itertools import accumulate
from pathlib import Path
from typing import NamedTuple

from benchmarks.make_bundle import bytes_of

SAMPLE = Path(__file__).parents[1] / "sample_logs/bundles/corosync3-killed-and-fenced.tar.gz"
NODES = ("pcmk-1", "pcmk-2", "pcmk-3")
YEAR, SPAN_S = 2026, 30 * 86400
SHAPES, SINGLE_EVERY = 150, 5000  # made-up shapes of a file; lines of which one is like no other
PROGRAMS = ("dockerd", "filebeat", "named", "postfix/smtpd", "salt-minion", "snmpd", "sssd_be", "zabbix_agent2")
SUBJECTS = ("cache", "worker", "queue", "upload", "index", "lease", "report", "listener", "snapshot", "mailbox")
VERBS = ("opened", "closed", "refreshed", "flushed", "renewed", "skipped", "queued", "verified", "failed", "resumed")
DETAILS = (
    "in {small} ms", "for 192.0.2.{small}:{large}", "with id {hex}", "as /var/tmp/part.{token}", "by request {uuid}",
    "after {large} bytes", "on attempt {small} of 300", "(trace {hex}, {large} items)",
)  # fmt: skip
SYSLOG = (
    "systemd[1]: Started session-{large}.scope - Session {large} of User deploy.",
    "systemd[1]: session-{large}.scope: Deactivated successfully.",
    "kernel: [{large}.{milli}000] IN=eth0 OUT= SRC=192.0.2.{small} DST=192.0.2.1 LEN=60 PROTO=TCP SPT={large} DPT=23",
    "CRON[{large}]: (root) CMD (/usr/local/bin/collect-metrics --batch {small})",
    "snmpd[812]: Cannot statfs /run/user/{small}/doc: Permission denied",
)
AUTH = (
    "sshd[{large}]: Accepted publickey for deploy from 192.0.2.{small} port {large} ssh2",
    "sshd[{large}]: pam_unix(sshd:session): session opened for user deploy(uid=1001) by (uid=0)",
    "sshd[{large}]: pam_unix(sshd:session): session closed for user deploy",
    "sshd[{large}]: Disconnected from user deploy 192.0.2.{small} port {large}",
    "systemd-logind[610]: New session {large} of user deploy.",
    "systemd-logind[610]: Removed session {large}.",
    "sudo:   nagios : PWD=/ ; USER=root ; COMMAND=/usr/sbin/crm_mon -1",
)
REQUESTS = tuple(
    f'"{method} /{subject}/{tail} HTTP/1.1" 200 {{large}} "-" "curl/7.88.1"'
    for method in ("GET", "POST") for subject in SUBJECTS for tail in ("{large}", "{uuid}", "list?page={small}")
)  # fmt: skip
DAEMONS = (
    (
        "pacemaker-based     [80] (cib_process_request) \tinfo: Completed cib_query operation for section nodes: OK "
        "(rc=0, origin=local/crm_mon/{small}, version=0.5.{small})"
    ),
    "pacemaker-execd     [82] (log_finished) \tdebug: vip monitor (call {small}, PID {large}) exited with status 0",
)


class Log(NamedTuple):
    """A file of each node: its part of all bytes, the form of its times, what begins its lines, and what follows.

    Made-up messages come behind each of the `writers`.
    """

    path: str
    share: float
    time_format: str
    header: str
    messages: Sequence[str] = ()
    writers: Sequence[str] = ()


BSD, ISO = "%b %e %H:%M", "%Y-%m-%d %H:%M"
LOGS = (
    Log("syslog", 0.45, BSD, "{time} {node} ", SYSLOG, [f"{program}[{{large}}]: " for program in PROGRAMS]),
    Log("auth.log", 0.05, BSD, "{time} {node} ", AUTH),
    Log("nginx/access.log", 0.15, "%d/%b/%Y:%H:%M", "192.0.2.{small} - - [{time} +0000] ", REQUESTS),
    Log("postgresql/postgresql-15-main.log", 0.1, ISO, "{time}.{milli} UTC [{large}] ", (), ["LOG:  "]),
    Log("shop/shop.log", 0.15, ISO, "{time},{milli} ", (), ["INFO  [pool-{small}] shop.Orders - ", "WARN  [main] "]),
    Log("pacemaker/pacemaker.log.1", 0.1, "%b %d %H:%M", "{time}.{milli} {node} ", DAEMONS),
)


class Values:
    """The values of the holes of a line; all but node and time are drawn when they are asked for."""

    def __init__(self, chance: random.Random, node: str) -> None:
        self.time = ""
        bits, letters = chance.getrandbits, string.ascii_letters + string.digits
        self._makers = {
            "node": lambda: node,
            "time": lambda: self.time,
            "small": lambda: bits(8),
            "large": lambda: bits(16),
            "milli": lambda: 100 + bits(9),
            "hex": lambda: f"{bits(64):016x}",
            "uuid": lambda: f"{bits(32):08x}-{bits(16):04x}-4{bits(12):03x}-a{bits(12):03x}-{bits(48):012x}",
            "token": lambda: "".join(chance.choices(letters, k=10)),
        }

    def __getitem__(self, name: str) -> object:
        return self._makers[name]()


@lru_cache(1)
def format_minute(minute: int, time_format: str) -> str:
    return datetime.fromtimestamp(minute * 60, UTC).strftime(time_format)


def read_time(line: str) -> float:
    return datetime.strptime(f"{YEAR} {line[:15]} +0000", "%Y %b %d %H:%M:%S %z").timestamp()


def make_lines(log: Log, node: str, size: float, end: float, seed: int) -> Iterator[tuple[float, str]]:
    """Yield time and text of lines with `size` bytes, up to the time `end`; all nodes have the same shapes."""
    chance = random.Random(f"{seed} {log.path}")
    parts = (log.writers, SUBJECTS, VERBS, DETAILS)
    made = ("{}{} {} {}".format(*map(chance.choice, parts)) for _ in range(SHAPES if log.writers else 0))
    forms = [f"{log.header}{message}\n" for message in (*log.messages, *made)]
    weights = [*accumulate(1 / rank for rank in range(5, len(forms) + 5))]
    chance.seed(f"{seed} {log.path} {node}")
    values, written = Values(chance, node), 0
    while True:
        chosen = chance.choices(forms, cum_weights=weights, k=SINGLE_EVERY)
        if log.writers:
            chosen[-1] = f"{log.header}{chance.choice(log.writers)}{' '.join(chance.sample(SUBJECTS + VERBS, 6))}\n"
        for form in chosen:
            if written >= size:
                return
            at = int(end - SPAN_S * (1 - written / size))
            values.time = f"{format_minute(at // 60, log.time_format)}:{at % 60:02}"
            line = form.format_map(values)
            written += len(line)
            yield at, line


def make_bundle(target: Path, size: int, seed: int = 2010) -> Path:
    """Write the sample with `size` bytes of routine as the archive `target`, and return its path."""
    with tarfile.open(SAMPLE) as sample:
        files = {member.name: file.read() for member in sample if (file := sample.extractfile(member))}
        collected = max(member.mtime for member in sample)
    with tarfile.open(target, "w:gz", compresslevel=3) as archive:

        def add_file(path: str, data: bytes) -> None:
            member = tarfile.TarInfo(path)
            member.size, member.mtime = len(data), collected
            archive.addfile(member, io.BytesIO(data))

        for node in NODES:
            folder = f"web-logs/{node}/var/log/"
            times = [*map(read_time, files[f"{folder}syslog"].decode().splitlines())]
            for log in LOGS:
                real = files.pop(folder + log.path, b"").decode().splitlines(keepends=True)
                end = times[0] if log.messages is DAEMONS else times[-1]
                routine = make_lines(log, node, size * log.share / len(NODES), end, seed)
                lines = heapq.merge(routine, ((read_time(line), line) for line in real))
                add_file(folder + log.path, "".join(line for _, line in lines).encode())
        for path, data in files.items():
            add_file(path, data)
    return target


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("file", type=Path, help="name of the bundle, which ends in .tar.gz")
    parser.add_argument("--size", type=bytes_of, default=500_000_000, help="of the logs, unpacked (default 500 MB)")
    parser.add_argument("--seed", type=int, default=2010)
    wanted = parser.parse_args()
    print(make_bundle(wanted.file, wanted.size, wanted.seed))


if __name__ == "__main__":
    main()

"""python -m benchmarks.make_sosreports FOLDER [--scale 1] [--as gz]: two sosreports of the size that customers send.

The `--fault` is that of a sample.  Each of its sosreports keeps what it has, and gets what one of RHEL has after four
weeks.  `--scale` multiplies all five amounts.  Same arguments, same content.
"""

import argparse
import bz2
import gzip
import heapq
import io
import os
import re
import tarfile
from bisect import bisect
from collections.abc import Iterable, Iterator
from datetime import UTC, datetime, timedelta, timezone
from itertools import accumulate, chain, product
from pathlib import Path
from random import Random
from typing import NamedTuple

from benchmarks.make_host_bundle import BSD, format_minute
from tests.support.aging.routine import Values, draw_routine, load_routine

LAB = Path(__file__).parents[1] / "sample_logs/lab"
SAMPLE = LAB / "service_start/haproxy_certificate_not_copied"
DELETION = (
    "sudo[4711]:      ops : TTY=pts/0 ; PWD=/root ; USER=root ; COMMAND=/usr/bin/rm /etc/haproxy/certs/shop-2027.pem"
)
FAULTS = {
    "certificate": (SAMPLE, {}),
    "old-deletion": (SAMPLE, {"lb02": DELETION}),
    "reset": (LAB / "nodes/silent_hardware_reset", {}),
    "standby": (LAB / "placement/still_standby", {}),
}
"""The sample, and by node a line that is added three weeks before it."""
HOUR_S, DAY_S, WEEK_S = 3600, 86400, 7 * 86400
ROTATED_WEEKS, SAR_DAYS = 3, 28
POOL_BITS = 13  # values are reused, apart from times, processes and ids, which saves time
WORDS = {"user": ["root", "batch", "monitor"], "part": [1, 249], "size": [1024, 65000], "milli": [100, 999]}
FRAMES = "".join(
    f"\nshop-web[2304]:     from /opt/shop/vendor/{part}/lib/{step}.rb:{{part}}:in `{step}_request'"
    for part, step in product(("router", "session", "render", "store"), ("wrap", "dispatch", "guard", "time", "finish"))
)
SETTINGS = ", ".join(f"'option_{number}': '{{token}}'" for number in range(250))
# The weight and the lines of one occurrence; the words are those of tests/support/aging/routine.toml and WORDS.
ROUTINE = (
    (50, """systemd-logind[911]: New session {pid} of user {user}.
systemd[1]: Started Session {pid} of User {user}.
systemd[1]: session-{pid}.scope: Deactivated successfully.
systemd-logind[911]: Removed session {pid}."""),
    (40, """su[{pid}]: (to {user}) root on none
systemd[1]: Started Session c{pid} of User {user}.
systemd[1]: session-c{pid}.scope: Deactivated successfully."""),
    (20, """systemd[1]: Starting system activity accounting tool...
systemd[1]: Finished system activity accounting tool."""),
    (220, ("haproxy[1412]: 10.20.{part}.{part2}:{port} [front] www~ app/app{n} 0/0/1/{part3}/{part3} 200 {size} - - "
          '---- 9/9/0/0/0 0/0 "GET /api/items/{pid} HTTP/1.1"')),
    (100, ("kernel: FINAL_REJECT: IN=eth0 OUT= MAC= SRC=10.30.{part}.{part2} DST=10.30.255.255 LEN={part3} TOS=0x00 "
          "PREC=0x00 TTL=64 ID={size} PROTO=UDP SPT=137 DPT=137 LEN=58")),
    (120, ('filebeat[1290]: {{"log.level":"info","message":"Harvester started for file","harvester_id":"{hex}",'
          '"offset":{pid},"service.name":"filebeat"}}')),
    (80, "java[2210]: INFO  [pool-3-thread-{n}] c.e.orders.Worker - batch {hex} done in {size} ms"),
    (10, "java[2210]: WARN  [pool-3-thread-{n}] c.e.orders.Client - retry {n2} of request {hex}"),
    (50, "snmpd[1302]: Connection from UDP: [10.40.0.{part}]:{port}->[10.40.0.2]:161"),
    (30, "podman[{pid}]: container health_status {hex}{hex2} (name=exporter, health_status=healthy)"),
    (10, "chronyd[870]: Selected source 10.0.0.{part}"),
    (20, "rsyslogd[1011]: imjournal: journal files changed, reloading...  [v8.2102.0-117.el9]"),
    # Kinds that public system logs of clusters have: jobs of cron with their sessions, leases, reloads of systemd,
    # records of the audit, udev and D-Bus, a second timestamp in the message, stack traces, and lines of kilobytes.
    (25, """crond[{pid}]: pam_unix(crond:session): session opened for user {user}(uid={n}) by (uid=0)
CROND[{pid2}]: ({user}) CMD (/opt/site/bin/poll-queue --shard {n2})
crond[{pid}]: pam_unix(crond:session): session closed for user {user}"""),
    (12, """lease-client[802]: eth3: asking 10.50.0.1 to extend 10.50.0.{part}
lease-client[802]: eth3: 10.50.0.{part} is ours for another {size} s
lease-client[802]: eth3: the routes of the lease are unchanged"""),
    (3, """systemd[1]: Reloading requested from client PID {pid} ('systemctl')...
systemd[1]: /etc/systemd/system/site-agent.service:{n}: Unknown key name 'Owner' in section 'Unit', ignoring."""),
    (10, ("kernel: audit: type=1400 audit({epoch}.{milli}:{count}): avc:  granted  {{ read }} for  pid={pid} "
         'comm="site-agent" name="state{n}" dev="dm-0" ino={pid2} tclass=file')),
    (5, "systemd-udevd[{pid}]: veth{token}: no rule gives this link a lasting name"),
    (5, """dbus-daemon[790]: [system] :1.{count} asks for org.example.Inventory, which is started now
dbus-daemon[790]: [system] org.example.Inventory answers"""),
    (50, ("stock-api[{pid}]: {date}.{milli} {pid} INFO stock.access [call-{hex}-{hex2} - -] 10.20.0.{part} "
         "listed {n} shelves in 0.{milli2} s")),
    (2, "shop-web[2304]: a basket of {n} items has no price (ArgumentError)" + FRAMES),
    (0.3, "site-agent[1350]: effective settings: {{" + SETTINGS + "}}"),
)  # fmt: skip
REBOOT = (
    "systemd-logind[911]: System is rebooting.",
    "systemd[1]: Stopped target Multi-User System.",
    "systemd[1]: Reached target System Shutdown.",
    "systemd[1]: Shutting down.",
)
# The percentage of the small files, their folder, the names in it, and their content; None is a link.
SMALL_FILES = (
    (24, "sys/devices/pci0000:00/0000:00:15.0/host2/target2:0:{n}/block/sd{word}/queue",
     "scheduler nr_requests rotational read_ahead_kb max_sectors_kb nomerges iostats", "{small}\n"),
    (14, "sys/module/mod_{word}/parameters", "debug timeout max_queues enable", "N\n"),
    (8, "sys/class/scsi_device/2:0:{n}:0", "device subsystem", None),
    (8, "sys/fs/cgroup/system.slice/unit{n}.service", "memory.max cpu.weight cgroup.procs pids.max", "max\n"),
    (10, "proc/sys/net/ipv4/conf/veth{word}",
     "forwarding rp_filter arp_filter arp_ignore accept_redirects log_martians", "0\n"),
    (6, "proc/irq/{n}", "smp_affinity smp_affinity_list node spurious", "{small}\n"),
    (14, "proc/{pid}", "status limits cgroup cpuset oom_score stack",
     "Name:\tworker{n}\nState:\tS (sleeping)\nPid:\t{pid}\nPPid:\t1\nUid:\t0\t0\t0\t0\nVmRSS:\t{large} kB\n"
     "Threads:\t{small}\nSigBlk:\t0000000000{pid}0\n" * 6),
    (4, "usr/lib/systemd/system", "tool-{word}.service",
     ("[Unit]\nDescription=Tool {n}\nAfter=network.target\n\n[Service]\nExecStart=/usr/libexec/tool-{word}\n\n"
     "[Install]\nWantedBy=multi-user.target\n")),
    (2, "usr/lib/udev/rules.d", "60-{word}.rules",
     '# rules of {word}\nACTION=="add", SUBSYSTEM=="usb", ATTR{{idVendor}}=="{n}", MODE="0660"\n' * 9),
    (6, "etc/vendor{n}", "main.conf logging.conf defaults.ini",
     "# settings of the agent\nworkers = 4\ninterval = 60\nlogfile = /var/log/vendor{n}.log\n" * 8),
    (4, "sos_commands/block", "udevadm_info_-a_.dev.sd{word} parted_-s_.dev.sd{word}_unit_s_print",
     '  looking at device sd{word}:\n    KERNEL=="sd{word}"\n    SUBSYSTEM=="block"\n'
     '    ATTR{{size}}=="{large}"\n' * 20),
)  # fmt: skip
CPU_COLUMNS = ("%usr", "%nice", "%sys", "%iowait", "%steal", "%irq", "%soft", "%guest", "%gnice", "%idle")
DISK_COLUMNS = ("tps", "rkB/s", "wkB/s", "dkB/s", "areq-sz", "aqu-sz", "await", "%util")


class Amounts(NamedTuple):
    """What each sosreport gets."""

    files: float = 40_000
    mb: float = 300
    rotated_mb: float = 100
    inputs: float = 4000
    sar: float = SAR_DAYS

    def scale(self, factor: float) -> Amounts:
        return Amounts(*(amount * factor for amount in self))


HELP = {
    "files": "small files and links below sys/, proc/, etc/, usr/ and sos_commands/",
    "mb": "of var/log/messages: a week of routine, an orderly reboot, then the sample's syslog",
    "rotated_mb": "of each of the three messages-DATE.gz, for the weeks before",
    "inputs": "of the scheduler, over those four weeks",
    "sar": "days of var/log/sa, binary and as text",
}


class File(NamedTuple):
    """A file of a sosreport; a `content` that is a str is the target of a link."""

    path: str
    content: bytes | str
    mtime: float


class Host(NamedTuple):
    """A node, the seconds by which its clock is ahead of UTC, and the time at which its routine ends."""

    name: str
    offset: int
    end: int

    def format_time(self, at: float, time_format: str = BSD) -> str:
        minute, second = divmod(int(at) + self.offset, 60)
        return f"{format_minute(minute, time_format)}:{second:02}"

    def find_day(self, at: float) -> datetime:
        return datetime.fromtimestamp(at + self.offset, UTC)


def draw_frequent_lines(host: Host, begin: int, size: float) -> Iterator[tuple[float, str]]:
    """Yield time and text of the occurrences of ROUTINE in a week, with `size` bytes."""
    chance, words = Random(f"{host.name} {begin}"), load_routine()["words"] | WORDS
    forms = ["".join(f"{{head}}{line}\n" for line in lines.split("\n")) for _, lines in ROUTINE]
    weights = [*accumulate(weight for weight, _ in ROUTINE)]
    pool = [Values(chance, words, {}) for _ in range(1 << POOL_BITS)]
    written, last, given = 0, 0, {}
    while written < size:
        if (at := int(begin + WEEK_S * written / size)) != last:
            date = f"{host.find_day(at):%F %T}"
            last, given = at, {"head": f"{host.format_time(at)} {host.name} ", "epoch": at, "date": date}
        values = pool[chance.getrandbits(POOL_BITS)]
        values.update(given, pid=2000 + chance.getrandbits(20), hex=f"{chance.getrandbits(48):012x}")
        text = forms[bisect(weights, chance.random() * weights[-1])].format_map(values)
        written += len(text)
        yield at, text


def draw_rare_lines(host: Host, share: float) -> list[tuple[float, str]]:
    """Return the logins, jobs, harmless errors and changes of the last three weeks, for a share of their hours."""
    end = host.end - HOUR_S
    lines = draw_routine(2010, {host.name: host.offset}, (end, end, end), "")[host.name]
    return [
        (at, f"{host.format_time(at)} {host.name} {message}\n")
        for at, facility, message in lines
        if facility != "dpkg" and at // HOUR_S * share % 1 < share
    ]


def make_messages(host: Host, syslog: str, amounts: Amounts, old_line: str) -> Iterator[File]:
    """Yield var/log/messages, which ends with the lines of `syslog`, and its rotated parts."""
    rare = draw_rare_lines(host, amounts.mb / Amounts().mb)
    if old_line:
        at = host.end - 3 * WEEK_S - DAY_S / 2
        rare = sorted([*rare, (at, f"{host.format_time(at)} {host.name} {old_line}\n")], key=lambda line: line[0])

    def make_week(end: int, mb: float) -> bytes:
        frequent = draw_frequent_lines(host, end - WEEK_S, mb * 1e6)
        lines = heapq.merge(frequent, (line for line in rare if end - WEEK_S <= line[0] < end))
        text = io.BytesIO()
        text.writelines(line.encode() for _, line in lines)
        return text.getvalue()

    reboot = "".join(f"{host.format_time(host.end)} {host.name} {message}\n" for message in REBOOT)
    own = re.sub(r"(?m)^\d{4}-\S+", lambda found: f"{datetime.fromisoformat(found[0]):%b %e %T}", syslog)
    yield File("var/log/messages", make_week(host.end, amounts.mb) + (reboot + own).encode(), host.end + 390)
    for week in range(ROTATED_WEEKS if amounts.rotated_mb else 0):
        end = host.end - (week + 1) * WEEK_S
        packed = gzip.compress(make_week(end, amounts.rotated_mb), 1, mtime=0)
        yield File(f"var/log/messages-{host.find_day(end):%Y%m%d}.gz", packed, end)


def make_sar_files(host: Host, days: int) -> Iterator[File]:
    """Yield the binary data and the text of sar for each day."""
    chance = Random(host.name)
    times = [f"{minute // 60:02}:{minute % 60:02}:01" for minute in range(10, 1440, 10)]

    def format_row(time: str, name: object, values: Iterable[object], form: str = "10.2f") -> str:
        return f"{time}    {name:>9}" + "".join(format(value, form) for value in values)

    for at in range(host.end - DAY_S, host.end - (days + 1) * DAY_S, -DAY_S):
        day = host.find_day(at)
        lines = [f"Linux 5.14.0-427.el9.x86_64 ({host.name}) \t{day:%F} \t_x86_64_\t(16 CPU)"]
        lines += ["", format_row("00:00:01", "CPU", CPU_COLUMNS, ">10")]
        for time, cpu in product(times, ["all", *range(16)]):
            used = chance.uniform(2, 15)
            lines.append(format_row(time, cpu, (used, 0, 1, 0.1, 0, 0, 0, 0, 0, 98.9 - used)))
        lines += ["", format_row("00:00:01", "DEV", DISK_COLUMNS, ">10")]
        for time, disk in product(times, range(24)):
            lines.append(format_row(time, f"dev8-{16 * disk}", (chance.uniform(0, 9) for _ in DISK_COLUMNS)))
        data = b"".join(chance.randbytes(3) + bytes(13) for _ in range(40_000))
        yield File(f"var/log/sa/sa{day:%d}", b"\x96\xd5\x75\x21" + data, at)
        yield File(f"var/log/sa/sar{day:%d}", "\n".join([*lines, ""]).encode(), at)


def make_scheduler_inputs(host: Host, cib: str, count: int) -> Iterator[File]:
    """Yield copies of a CIB as the inputs of four weeks."""
    for number in range(count):
        at = host.end - 4 * WEEK_S * (1 - number / count)
        version = f' epoch="1" num_updates="{number}" execution-date="{at:.0f}"'
        text = re.sub(r' epoch="\d+" num_updates="\d+"', version, cib, count=1)
        yield File(f"var/lib/pacemaker/pengine/pe-input-{100 + number}.bz2", bz2.compress(text.encode()), at)


def make_small_files(host: Host, count: float) -> Iterator[File]:
    """Yield about `count` files and links of SMALL_FILES."""
    chance = Random(host.name)
    for percent, folder, names, form in SMALL_FILES:
        for n in range(round(count * percent / 100 / len(names.split()))):
            word = "".join(chr(ord("a") + int(digit)) for digit in str(n))
            values = {"n": n, "pid": 20_000 + n, "word": word}
            values |= {"small": chance.randrange(256), "large": chance.randrange(99_999)}
            content = form.format_map(values).encode() if form else "../../../devices"
            for name in names.split():
                yield File(f"{folder}/{name}".format_map(values), content, host.end + 90)


def read_sosreport(path: Path) -> tuple[str, dict[str, File]]:
    """Return the name of a sosreport's folder, and the files and links below it."""
    files = {}
    with tarfile.open(path) as archive:
        for member in archive:
            top, _, name = member.name.partition("/")
            if member.issym() and not member.linkname.endswith("syslog"):
                files[name] = File(name, member.linkname, member.mtime)
            elif member.isfile() and (file := archive.extractfile(member)):
                files[name] = File(name, file.read(), member.mtime)
    return top, files


def grow_files(own: dict[str, File], amounts: Amounts, old_lines: dict[str, str]) -> Iterator[File]:
    """Return the files of a sosreport behind the added ones; its syslog becomes the end of var/log/messages."""
    texts = {path: file.content for path, file in sorted(own.items()) if isinstance(file.content, bytes)}
    syslog = texts["var/log/syslog"].decode()
    cib = next(text for path, text in texts.items() if path.endswith("cib.xml.live")).decode()
    if syslog[0].isdigit():
        stamp, name = syslog.split(maxsplit=2)[:2]
        first = datetime.fromisoformat(stamp)
    else:  # a classic timestamp; the file was last written a few minutes later
        written, name = datetime.fromtimestamp(own["var/log/syslog"].mtime, UTC), syslog.split(maxsplit=4)[3]
        local = datetime.strptime(f"{written.year} {syslog[:15]}", "%Y %b %d %H:%M:%S").replace(tzinfo=UTC)
        first = local.replace(tzinfo=timezone(timedelta(hours=round((local - written) / timedelta(minutes=30)) / 2)))
    host = Host(name, round(first.replace(tzinfo=UTC).timestamp() - first.timestamp()), int(first.timestamp()) - 90)
    return chain(
        make_messages(host, syslog, amounts, old_lines.get(name, "")),
        make_sar_files(host, min(SAR_DAYS, round(amounts.sar))),
        make_scheduler_inputs(host, cib, round(amounts.inputs)),
        make_small_files(host, amounts.files),
        (file for path, file in own.items() if path != "var/log/syslog"),
    )


def write_archive(target: Path, top: str, files: Iterable[File]) -> None:
    """Write files below the folder `top` of a tar archive, compressed quickly as its suffix says."""
    is_xz = target.suffix == ".xz"
    with tarfile.open(target, "w:xz", preset=0) if is_xz else tarfile.open(target, "w:gz", compresslevel=1) as archive:
        for path, content, mtime in files:
            member = tarfile.TarInfo(f"{top}/{path}")
            member.mtime = int(mtime)
            if isinstance(content, str):
                member.type, member.linkname = tarfile.SYMTYPE, content
                archive.addfile(member)
            else:
                member.size = len(content)
                archive.addfile(member, io.BytesIO(content))


def write_folder(target: Path, files: Iterable[File]) -> None:
    for path, content, mtime in files:
        (file := target / path).parent.mkdir(parents=True, exist_ok=True)
        file.unlink(missing_ok=True)
        if isinstance(content, str):
            file.symlink_to(content)
        else:
            file.write_bytes(content)
        os.utime(file, (mtime, mtime), follow_symlinks=False)


def make_sosreports(folder: Path, amounts: Amounts, form: str = "gz", fault: str = "certificate") -> list[Path]:
    """Write the grown sosreports into `folder` as `gz`, `xz` or `folders`, and return their paths."""
    folder.mkdir(parents=True, exist_ok=True)
    written, (case, old_lines) = [], FAULTS[fault]
    for sample in sorted(case.glob("sosreport-*.tar.xz")):
        top, own = read_sosreport(sample)
        written.append(folder / (top if form == "folders" else f"{top}.tar.{form}"))
        if form == "folders":
            write_folder(written[-1], grow_files(own, amounts, old_lines))
        else:
            write_archive(written[-1], top, grow_files(own, amounts, old_lines))
    return written


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path, help="into which the sosreports are written")
    parser.add_argument("--as", dest="form", choices=("gz", "xz", "folders"), default="gz")
    parser.add_argument("--fault", choices=FAULTS, default="certificate")
    parser.add_argument("--scale", type=float, default=1, help="of all amounts (default 1: 82,000 files, 1.4 GB)")
    for name, default in Amounts()._asdict().items():
        option = f"--{name.replace('_', '-')}"
        parser.add_argument(option, type=float, default=default, help=f"{HELP[name]} (default {default})")
    wanted = parser.parse_args()
    amounts = Amounts(*(getattr(wanted, name) for name in Amounts._fields)).scale(wanted.scale)
    print(*make_sosreports(wanted.folder, amounts, wanted.form, wanted.fault), sep="\n")


if __name__ == "__main__":
    main()

"""A job makes a node swap to a slow disk until a monitor times out, and only sar records the swapping."""

from xml.etree import ElementTree as ET

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("wiki", ["wiki1", "wiki2"], kind="guest", suite="bookworm", token_ms=20000, timezone="America/Chicago")
TRUTH = Truth(
    question="The monitor of the web server timed out on wiki1, although nobody changed anything. Why?",
    cause="A job outside the cluster used more memory than wiki1 has, so the node swapped to a slow disk."
    " The logs do not identify the job, but the report of sar shows the swapping.",
    fix="Find the job that used the memory on wiki1 and limit its memory, or add memory to the node.",
    cause_texts=["swapping"],
    fix_texts=["memory", "swap"],
    deciding_lines=["pswpout/s"],
    false_texts=["no lasting swapping", "recorded no failure"],
)
EVERY_20_SECONDS = "[Timer]\nOnCalendar=\nOnCalendar=*:*:00/20\nAccuracySec=1s\n"
JOB = """\
#!/usr/bin/perl
alarm 90;
my @tables = map { my $table; vec($table, 1 << 20, 8) = 1; \\$table } 1 .. 600;
while (1) { ${$tables[rand @tables]} =~ tr/\\0\\1/\\1\\0/ }
"""


def prepare(cluster: GuestCluster) -> None:
    cluster.guests[0].attach_disk(storage.create_disk(cluster, "swap", "", size_mb=512))
    cluster.install("/etc/default/sysstat", 'ENABLED="true"\n')
    cluster.install("/etc/systemd/system/sysstat-collect.timer.d/often.conf", EVERY_20_SECONDS)
    cluster.install("/usr/local/bin/build-index", JOB, 0o755)
    for guest in cluster.guests:
        guest.enable("sysstat.service")
        guest.enable("sysstat-collect.timer")
    web = resources.build_primitive("wiki-web", "ocf:heartbeat:nginx")
    probe = {"id": "wiki-web-probe", "name": "monitor", "interval": "0s", "timeout": "120s"}
    ET.SubElement(next(web.iter("operations")), "op", probe)
    cluster.define(
        resources.build_group(
            "wiki",
            resources.build_address("wiki-ip", 50),
            resources.set_operation(web, "monitor", interval="15s", timeout="10s"),
        ),
        resources.prefer_node("wiki", "wiki1"),
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    first.run(
        "modprobe dm-delay; dmsetup create swap --table '0 1048576 delay /dev/ubdb 0 300';"
        " mkswap /dev/mapper/swap; swapon /dev/mapper/swap; sysctl vm.swappiness=180"
    )
    cluster.watch("wiki-web", 50, 80)
    cluster.wait_until_idle(then_s=30)
    first.try_run("build-index")
    cluster.wait_until_idle(then_s=30)
    for guest in cluster.guests:
        guest.run("YESTERDAY=no /usr/lib/sysstat/sa2 -A")
    cluster.collect("tar", second)

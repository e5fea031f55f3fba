"""A report takes the rest of the memory, and the kernel kills the database."""

from tools.lab import GuestCluster, Setup, Truth, resources

SETUP = Setup("carts", ["carts1", "carts2"], kind="guest", suite="bookworm", token_ms=20000, memory_mb=704)
TRUTH = Truth(
    question="The database moved to carts2 and all sessions were lost. Its own log has no error, and nobody was"
    " logged in. Why?",
    cause="weekly-report.service, which is no resource, used up the memory of carts1. The kernel's OOM killer"
    " ended the largest process, the redis-server of carts-db, and with migration-threshold=1 the group"
    " moved.",
    fix="Limit the memory of weekly-report (MemoryMax), run it elsewhere or add memory; then clean up carts-db,"
    " or it cannot return to carts1.",
    cause_texts=["out of memory", "OOM killer", "oom-kill"],
    fix_texts=["weekly-report", "MemoryMax", "memory"],
    deciding_lines=["Starting weekly-report.service", "Out of memory: Killed process"],
    false_texts=["recorded no failure", "was fenced", "uncleanly"],
)
DATABASE = """\
[Unit]
Description=Session database

[Service]
ExecStart=redis-server --hz 1 --save ''
"""
JOB = "[Unit]\nDescription=Weekly report\n\n[Service]\nType=oneshot\nExecStart=/usr/local/bin/weekly-report\n"
REPORT = """\
#!/usr/bin/perl
open my $source, '<', '/dev/zero' or die;
sysread $source, my $rows, -s '/var/tmp/week.csv';
print "report written\\n";
"""


def prepare(cluster: GuestCluster) -> None:
    cluster.install("/etc/systemd/system/carts-db.service", DATABASE)
    cluster.install("/etc/systemd/system/weekly-report.service", JOB)
    cluster.install("/usr/local/bin/weekly-report", REPORT, 0o755)
    database = resources.build_primitive("carts-db", "systemd:carts-db")
    resources.set_operation(database, "monitor", interval="15s")
    cluster.define(
        resources.build_group(
            "carts",
            resources.build_address("carts-ip", 50),
            resources.set_meta(database, migration_threshold="1"),
        ),
        resources.prefer_node("carts", "carts1"),
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("carts-db", 50, 6379)
    cluster.wait_until_idle()
    free = int(first.run("grep MemAvailable /proc/meminfo").split()[1]) * 1024
    first.run(f"redis-cli setrange sessions {free * 70 // 100} x; truncate -s {free * 60 // 100} /var/tmp/week.csv")
    first.run("systemctl start --no-block weekly-report")
    second.wait_until_logged("Result of start operation for carts-db")
    cluster.wait_until_idle(then_s=3)
    cluster.collect("tar", second)

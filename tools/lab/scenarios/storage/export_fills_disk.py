"""An export fills the shared file system, so the database ends and starts on neither node."""

from time import sleep

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("orders", ["orders1", "orders2"], kind="guest", suite="bookworm", token_ms=20000)
TRUTH = Truth(
    question="The database stopped by itself and now starts on neither node. We changed nothing. Why?",
    cause="daily-export.service filled the shared file system /srv/orders with export/all.dump. The database"
    " could not write its log and ended, and each start fails for lack of space, on both nodes, as the disk"
    " moves with it.",
    fix="Free space in /srv/orders by removing the export, or grow it, and clean up orders-db. Have the export"
    " write elsewhere.",
    cause_texts=["No space left", "is full", "was full", "out of space", "disk full"],
    fix_texts=["free space", "free up", "make room", "df -", "all.dump", "daily-export"],
    deciding_lines=["all.dump': No space left on device", "No space left on device"],
    false_texts=["recorded no failure", "was fenced", "uncleanly", "out of memory"],
)
DATABASE = """\
[Unit]
Description=Order database

[Service]
ExecStartPre=mkdir -p /srv/orders/db
ExecStartPre=cp -rT /srv/orders/db /srv/orders/db.last-start
ExecStart=redis-server --hz 1 --dir /srv/orders/db --save '' --appendonly yes --appendfsync always
"""
JOB = "[Unit]\nDescription=Daily export\n\n[Service]\nType=oneshot\nExecStart=/usr/local/bin/daily-export\n"
EXPORT = "#!/bin/sh\nmkdir -p /srv/orders/export\ndd if=/dev/zero of=/srv/orders/export/all.dump bs=1M count=40\n"
WRITE = "head -c 2M /dev/zero | redis-cli -x rpush orders"


def prepare(cluster: GuestCluster) -> None:
    device = storage.attach_shared(cluster, storage.create_disk(cluster, "orders", size_mb=32))
    cluster.install("/etc/systemd/system/orders-db.service", DATABASE)
    cluster.install("/etc/systemd/system/daily-export.service", JOB)
    cluster.install("/usr/local/bin/daily-export", EXPORT, 0o755)
    database = resources.build_primitive("orders-db", "systemd:orders-db")
    resources.set_operation(database, "monitor", interval="15s")
    cluster.define(
        resources.build_group(
            "orders",
            resources.build_filesystem("orders-fs", device, "/srv/orders"),
            resources.build_address("orders-ip", 50),
            database,
        ),
        resources.prefer_node("orders", "orders1"),
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("orders-db", 50, 6379)
    cluster.wait_until_idle()
    first.run(WRITE)
    first.try_run("systemctl start daily-export")
    sleep(10)
    first.try_run(WRITE)
    second.wait_until_logged("Result of start operation for orders-db")
    cluster.wait_until_idle(then_s=3)
    cluster.collect("tar", second)

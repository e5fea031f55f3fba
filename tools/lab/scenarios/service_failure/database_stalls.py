"""PostgreSQL stands still for most of a minute, for a reason that no log shows; the monitor times out and it is restarted."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("lims", ["labdb-a", "labdb-b"], timezone="Asia/Tokyo")
TRUTH = Truth(
    kind="hidden cause",
    question="The cluster restarted the database in the middle of the day. Why?",
    cause="PostgreSQL on labdb-a did not answer for 45 s, so the monitor timed out and the cluster restarted it in"
    " place. Why it stood still is not in the bundle (the lab stopped its main process with a signal).",
    fix="Clear the failure, and look outside the bundle: storage, memory, the hypervisor.",
    cause_texts=["timed out", "did not answer", "timeout of 20"],
    fix_texts=["resource cleanup", "--cleanup", "storage"],
    false_texts=["PostgreSQL crashed", "out of memory", "was fenced", "max_connections"],
)


def run(cluster: Cluster) -> None:
    active, _ = cluster.nodes
    database = services.postgres(cluster, "lims-pg", "lims-fs", "/srv/lims")
    cluster.configure(
        services.filesystem(cluster, "lims-fs", "/srv/lims"),
        database.replace("interval=10s timeout=60s", "interval=10s timeout=20s"),
        services.address("lims-ip", 50),
        "group lims lims-fs lims-pg lims-ip",
        "location lims-home lims 50: labdb-a",
    )
    cluster.watch("lims-pg", 50, 5432)
    sleep(40)
    active.run("pid=$(head -1 /srv/lims/data/postmaster.pid); kill -STOP $pid; sleep 45; kill -CONT $pid")
    cluster.wait_until_idle(then_s=30)
    cluster.collect("tar", active)

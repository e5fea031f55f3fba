"""The active node shuts down in order and stays off, at a request whose sender no log shows."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("crm", ["vm-sql-01", "vm-sql-02"], suite="bullseye", timezone="America/Denver")
TRUTH = Truth(
    kind="hidden cause",
    question="The database was away for a moment and vm-sql-01 is off. Nobody of us did anything. What happened?",
    cause="vm-sql-01 was asked by a signal (as from a guest agent) to power off, and did so in order; the group moved to"
    " vm-sql-02. The bundle does not show who asked.",
    fix="Switch vm-sql-01 on, and look in the hypervisor's log for who shut it down.",
    cause_texts=["shut down", "powered off", "power-off", "SIGRTMIN+4"],
    fix_texts=["hypervisor", "power on", "switch on"],
    false_texts=["crashed", "was fenced", "recorded no failure"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "sql-fs", "/srv/sql"),
        services.mariadb(cluster, "sql-db", "sql-fs", "/srv/sql"),
        services.address("sql-ip", 71),
        "group sql sql-fs sql-db sql-ip",
        "location sql-home sql 50: vm-sql-01",
    )
    cluster.watch("sql-db", 71, 3306)
    sleep(40)
    first.try_run("kill -s RTMIN+4 1")
    sleep(40)
    cluster.wait_until_up("sql-db", 60)
    sleep(15)
    cluster.collect("tar", second)

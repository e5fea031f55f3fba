"""The hypervisor pauses the database's machine for 18 s; the others lose the token and fence it."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("billing", ["bill-db1", "bill-db2", "bill-db3"], timezone="America/New_York", site_seed=1001)
TRUTH = Truth(
    question="bill-db2 was rebooted by the cluster, and the database was away for a while. The network team sees nothing. Why?",
    cause="The whole machine bill-db2 stood still for 18 s, as in a snapshot, which is longer than the token timeout. Its Corosync"
    " says afterwards that it was not scheduled. The others fenced it and took over the database. The network was sound.",
    fix="Find what paused the machine on the hypervisor (snapshot, backup, migration), or raise the token timeout.",
    cause_texts=["not scheduled", "paused", "stalled", "frozen", "froze"],
    fix_texts=["hypervisor", "snapshot", "token timeout", "raise the token"],
    deciding_lines=["Corosync main process was not scheduled"],
    false_texts=["fencing failed", "lost its power", "bill-db1 was fenced", "bill-db3 was fenced"],
)


def run(cluster: Cluster) -> None:
    first, second, _ = cluster.nodes
    first.run("pcs stonith update fence-pdu pcmk_delay_base=15s")
    cluster.configure(
        services.filesystem(cluster, "bill-fs", "/srv/mysql"),
        services.address("bill-ip", 61),
        services.mariadb(cluster, "bill-mariadb", "bill-fs", "/srv/mysql"),
        "group bill bill-fs bill-ip bill-mariadb",
        "location bill-home bill 50: bill-db2",
    )
    cluster.watch("bill-mariadb", 61, 3306)
    sleep(45)
    freezer = second.cgroup / "cgroup.freeze"
    cluster.journal.add(second.name, "is paused")
    freezer.write_text("1")
    sleep(18)
    freezer.write_text("0")
    cluster.journal.add(second.name, "runs again")
    sleep(45)
    second.wait_until_joined()
    cluster.wait_until_idle(then_s=15)
    cluster.collect("crm_report", first)

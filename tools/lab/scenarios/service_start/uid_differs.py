"""The user postgres has another uid on the second node, so the data on the shared disk are not its own there; the first failover fails."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("billing", ["bill-db-a", "bill-db-b"], timezone="America/Sao_Paulo")
TRUTH = Truth(
    question="We put bill-db-a in standby, PostgreSQL did not start on bill-db-b, and that node was fenced. Why?",
    cause="postgres has uid 601 on bill-db-a and 602 on bill-db-b. The data directory on the shared disk belongs to 601"
    " with mode 700, so postgres cannot enter it on bill-db-b. The start fails, the stop fails for the same"
    " reason, and bill-db-b is fenced.",
    fix="Give postgres uid 601 on bill-db-b too (with its local files), and take bill-db-a out of standby.",
    cause_texts=["uid", "602", "owner of /srv/billing/data"],
    fix_texts=["usermod", "same uid", "id postgres"],
    deciding_lines=["postgres:x:602", "/srv/billing/data is not writable by postgres"],
    false_texts=["network", "disk is full", "not mounted"],
)


def run(cluster: Cluster) -> None:
    a, b = cluster.nodes
    b.boot_s = None  # it stays off when it is fenced
    for node, uid in zip(cluster.nodes, (601, 602), strict=False):
        node.run(f"sed -i -E 's/^postgres:x:[0-9]+/postgres:x:{uid}/' /etc/passwd")
        node.run("chown postgres /var/lib/postgresql; chown -R postgres /run/postgresql /var/log/postgresql")
    cluster.configure(
        services.filesystem(cluster, "billing-fs", "/srv/billing"),
        services.address("billing-ip", 45),
        services.postgres(cluster, "billing-pg", "billing-fs", "/srv/billing"),
        "group billing billing-fs billing-ip billing-pg",
        "location billing-home billing 50: bill-db-a",
    )
    cluster.watch("billing-pg", 45, 5432)
    sleep(30)
    a.sudo("pcs node standby bill-db-a")
    cluster.wait_until_idle(then_s=30)
    cluster.collect("tar", also=["/etc/passwd"])

"""A night of dumps, log rotation and checks on three nodes; one unrelated job fails."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("hr", ["hr1", "hr2", "hr3"], token_ms=10_000)
TRUTH = Truth(
    question="Did anything go wrong in the cluster during the night jobs?",
    cause=(
        "No. The database ran on hr1 throughout. The failed mail-report job on hr3 and one bad SQL query do not"
        " concern the cluster."
    ),
    kind="healthy",
    false_texts=["was fenced", "hr-db failed", "hr-db was down"],
)


def run(cluster: Cluster) -> None:
    hr1, hr2, hr3 = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "hr-fs", "/srv/hr"),
        services.postgres(cluster, "hr-db", "hr-fs", "/srv/hr"),
        services.address("hr-ip", 50),
        "group hr hr-fs hr-db hr-ip",
        "location hr-home hr 50: hr1",
    )
    cluster.watch("hr-db", 50, 5432)
    hr1.sudo("runuser -u postgres -- pg_dumpall -f /tmp/all.sql")
    hr1.sudo("runuser -u postgres -- psql -c 'select * from no_such_table'")
    hr3.sudo("systemd-run --unit mail-report /usr/bin/cat /etc/mail-report.conf")
    sleep(10)
    hr2.sudo("logrotate -f /etc/logrotate.d/dpkg")
    hr2.sudo("pcs status --full")
    hr3.sudo("corosync-cfgtool -s")
    hr1.sudo("pcs config backup /tmp/nightly")
    sleep(20)
    cluster.collect("tar")

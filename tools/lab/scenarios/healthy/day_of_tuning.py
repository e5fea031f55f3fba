"""Healthy: a restart of PostgreSQL in maintenance mode, a new address, and a test move that is cleared afterwards."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("lims", ["labdb-1", "labdb-2", "labdb-3"], timezone="Europe/Helsinki", site_seed=1012)
TRUTH = Truth(
    kind="healthy",
    question="A contractor worked on the cluster today. Did anything fail, or is anything left behind?",
    cause="Nothing failed. PostgreSQL was restarted by hand in maintenance mode, which was ended afterwards. A second address was"
    " added, and the group was moved to labdb-2 as a test; the constraint of the move was cleared.",
    false_texts=["was fenced", "crashed", "could not be started", "is still in maintenance"],
)


def run(cluster: Cluster) -> None:
    first, second, _ = cluster.nodes
    for node in cluster.nodes:
        node.write("/root/.bashrc", "HISTTIMEFORMAT='%F %T '\n", append=True)
    cluster.configure(
        services.filesystem(cluster, "lims-disk", "/srv/pg"),
        services.postgres(cluster, "lims-pg", "lims-disk", "/srv/pg"),
        services.address("lims-ip", 72),
        "group lims lims-disk lims-pg lims-ip",
        "location lims-home lims 50: labdb-1",
    )
    cluster.watch("lims-pg", 72, 5432)
    sleep(15)
    pg_ctl = (
        f"{services.find_postgres_programs(cluster)}/pg_ctl -D /srv/pg/data -l /var/log/postgresql/postgresql-ha.log"
    )
    cluster.type_as_root(
        first,
        "cd /tmp",
        "pcs property set maintenance-mode=true",
        "echo 'max_connections = 120' >> /srv/pg/data/postgresql.conf",
        "sleep 5",
        # A scope of its own, or the server would stay in the cgroup of sshd.
        f"systemd-run --scope --quiet runuser -u postgres -- {pg_ctl} -m fast restart",
        "pcs property set maintenance-mode=false",
    )
    cluster.wait_until_idle(then_s=15)
    second.sudo("pcs resource create lims-report-ip ocf:heartbeat:IPaddr2 ip=10.20.0.73 cidr_netmask=24 --group lims")
    cluster.wait_until_idle(then_s=15)
    second.sudo("crm resource move lims labdb-2")
    cluster.wait_until_idle(then_s=10)
    second.sudo("crm resource clear lims")
    cluster.wait_until_idle(then_s=20)
    cluster.collect("tar", also=["/root/.bash_history"])

"""The operator shuts MariaDB down behind the cluster's back to apply a setting; the group fails over."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("crm", ["sql-jhb-a", "sql-jhb-b"], timezone="Africa/Johannesburg", site_seed=908)
TRUTH = Truth(
    question="The database moved to sql-jhb-b in office hours, and the status shows a failed monitor. Did MariaDB crash?",
    cause="No. The user ops ran `mariadb-admin shutdown` through sudo on sql-jhb-a, outside the cluster. The monitor found"
    " the server stopped, and with migration-threshold=1 the group moved.",
    fix="Clean up crm-db, so that sql-jhb-a may run it again. Restart it through the cluster, or in maintenance mode.",
    cause_texts=["mariadb-admin shutdown", "Normal shutdown"],
    fix_texts=["resource cleanup", "--cleanup", "resource restart", "maintenance"],
    deciding_lines=["mariadb-admin shutdown"],
    false_texts=["was fenced", "out of memory", "No space left"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "crm-fs", "/srv/mysql"),
        services.address("crm-ip", 48),
        services.mariadb(cluster, "crm-db", "crm-fs", "/srv/mysql") + " meta migration-threshold=1",
        "group crmdb crm-fs crm-ip crm-db",
        "location crmdb-home crmdb 50: sql-jhb-a",
    )
    cluster.watch("crm-db", 48, 3306)
    sleep(35)
    first.sudo("sed -i '$a max_allowed_packet=64M' /etc/mysql/mariadb.conf.d/90-ha.cnf")
    sleep(8)
    first.sudo("mariadb-admin shutdown")
    sleep(15)
    cluster.wait_until_idle(then_s=35)
    cluster.collect("pcs", second)

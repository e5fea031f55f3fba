"""The password of MariaDB's monitoring account is rotated in the database but not in the resource; the monitor is refused and the database ends stopped on both nodes. Decoys: a dump and a new stickiness."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("shop", ["sql1", "sql2"], timezone="Australia/Sydney")
TRUTH = Truth(
    question="The shop's database was healthy, and now the cluster starts it on neither node. Why?",
    cause="ALTER USER gave the account clustercheck a new password, but test_passwd of shop-db has the old one. The"
    " agent's test query gets 'Access denied', in the monitor and at the end of each start. The dump and the change of"
    " stickiness are decoys.",
    fix="Set test_passwd of shop-db to the new password, and clean up the resource.",
    cause_texts=[
        "test_passwd",
        "Access denied for user 'clustercheck'",
        "ALTER USER clustercheck",
        "password of clustercheck",
    ],
    fix_texts=["test_passwd=", "test_passwd", "ALTER USER"],
    deciding_lines=["Access denied for user 'clustercheck'", "ALTER USER clustercheck"],
    false_texts=["crashed", "was fenced", "corrupt"],
)
ACCOUNT = """CREATE DATABASE shop; CREATE TABLE shop.heartbeat (id INT);
CREATE USER clustercheck@localhost IDENTIFIED BY 'example-old'; GRANT SELECT ON shop.* TO clustercheck@localhost;
"""


def run(cluster: Cluster) -> None:
    sql1, sql2 = cluster.nodes
    database = services.mariadb(cluster, "shop-db", "shop-fs", "/srv/mysql")
    cluster.configure(
        services.filesystem(cluster, "shop-fs", "/srv/mysql"),
        services.address("shop-ip", 33),
        database,
        "group shop shop-fs shop-ip shop-db",
        "location shop-home shop 50: sql1",
    )
    sql1.write("/root/account.sql", ACCOUNT)
    sql1.run("mariadb < /root/account.sql")
    sql1.run(
        "pcs resource update shop-db test_table=shop.heartbeat test_user=clustercheck test_passwd=example-old"
        " op monitor interval=10s timeout=60s OCF_CHECK_LEVEL=10"
    )
    cluster.wait_until_idle()
    cluster.watch("shop-db", 33, 3306)
    sleep(25)
    sql2.sudo("pcs resource meta shop resource-stickiness=200")
    sql1.sudo("mariadb-dump shop --result-file=/var/backups/shop.sql")
    sleep(5)
    sql1.sudo("mariadb -e \"ALTER USER clustercheck@localhost IDENTIFIED BY 'example-new'\"")
    sleep(20)
    cluster.wait_until_idle(then_s=20)
    cluster.collect("tar")

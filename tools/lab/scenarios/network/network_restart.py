"""A restart of networking flushes the cluster's address; the group with the database is restarted."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("crm", ["sql1", "sql2"], token_ms=10_000)
TRUTH = Truth(
    question="The database was unreachable for almost a minute and was restarted, without a failover. Why?",
    cause=(
        "ops ran 'systemctl restart networking' on sql1, which removed the cluster's address 10.20.0.50. The 45 s"
        " monitor of crm-ip noticed it late; then the whole group was restarted, as the address is its first member."
        " The failed inventory job and the cron restart are unrelated."
    ),
    fix="Put the node in standby before restarting networking; shorten the monitor interval.",
    cause_texts=[
        "restart networking",
        "networking.service",
        "networking was restarted",
        "restart of networking",
        "network restart",
    ],
    fix_texts=["standby", "maintenance", "networking", "monitor interval"],
    deciding_lines=["systemctl restart networking", "Stopping networking.service"],
    false_texts=["was fenced", "crm-db failed", "moved to sql2", "caused by inventory"],
)

NETWORKING_UNIT = """[Unit]
Description=Raise network interfaces
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/sbin/ip addr replace {address}/24 dev eth0
ExecStop=/usr/sbin/ip -4 addr flush dev eth0
"""
INVENTORY_UNIT = """[Unit]
Description=Upload hardware inventory
[Service]
Type=oneshot
ExecStart=/usr/bin/cat /etc/inventory/token
"""


def run(cluster: Cluster) -> None:
    sql1, _ = cluster.nodes
    sql1.write("/etc/systemd/system/networking.service", NETWORKING_UNIT.format(address=sql1.address))
    sql1.write("/etc/systemd/system/inventory.service", INVENTORY_UNIT)
    sql1.run("systemctl daemon-reload; systemctl start networking")
    cluster.configure(
        services.address("crm-ip", 50).replace("interval=10s", "interval=45s"),
        services.filesystem(cluster, "crm-fs", "/srv/crm"),
        services.mariadb(cluster, "crm-db", "crm-fs", "/srv/crm"),
        "group crm crm-ip crm-fs crm-db",
        "location crm-home crm 50: sql1",
    )
    cluster.watch("crm-db", 50, 3306)
    sleep(42)
    sql1.sudo("systemctl restart networking")
    sleep(4)
    sql1.try_run("systemctl start inventory")  # a decoy, which fails
    sql1.sudo("systemctl restart cron")  # a decoy
    cluster.wait_until_down("crm-db", 10)
    cluster.wait_until_up("crm-db", 90)
    cluster.wait_until_idle(then_s=10)
    cluster.collect("tar")

"""The PDU is not reachable; when the active node crashes, nothing fails over until its fencing is confirmed by hand."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services
from tools.lab.node import wait_until

SETUP = Setup("crm", ["sql1", "sql2"], token_ms=10_000)
TRUTH = Truth(
    question="sql1 crashed and the database did not move to sql2 until we confirmed the fencing by hand. Why?",
    cause=(
        "fence-pdu could not connect or log in to the PDU; its start had already failed on sql2 half a minute"
        " before the crash. So every attempt to fence sql1 failed, and recovery was blocked until pcs stonith"
        " confirm. The change of stickiness is unrelated; why sql1 crashed is not in the bundle."
    ),
    fix="Mend the address or login of the device, clean it up, test it, and add a second fencing level.",
    cause_texts=[
        "Unable to connect/login",
        "could not be fenced",
        "fencing of sql1 failed",
        "Fencing of sql1 failed",
        "fencing failed",
        "Fencing failed",
        "failed to fence",
        "could not fence",
    ],
    fix_texts=["fence-pdu", "fence_pdu", "fence device", "fencing device"],
    deciding_lines=[
        "Unable to connect/login to fencing device",
        "targeting sql1 using fence-pdu returned 1",
        "Received manual confirmation that sql1 has been fenced",
    ],
    false_texts=[
        "sql1 was fenced by sql2",
        "because of resource-stickiness",
        "caused by pcs resource defaults",
        "no fence device is configured",
    ],
)


def run(cluster: Cluster) -> None:
    sql1, sql2 = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "crm-fs", "/srv/db"),
        services.address("crm-ip", 50),
        services.mariadb(cluster, "crm-db", "crm-fs", "/srv/db"),
        "group crm crm-fs crm-ip crm-db",
        "location crm-home crm 50: sql1",
    )
    cluster.watch("crm-db", 50, 3306)
    cluster.power_switch.set_reachable(reachable=False)
    wait_until(lambda: "Failed" in sql1.try_run("crm_mon -1").stdout, 130, every_s=5)
    sleep(25)
    sql2.sudo("pcs resource defaults update resource-stickiness=200")  # a decoy
    sleep(4)
    sql1.cut_power()
    sleep(70)
    sql2.sudo("pcs stonith confirm sql1 --force")
    cluster.wait_until_up("crm-db", 60)
    sleep(10)
    cluster.collect("pcs", sql2)

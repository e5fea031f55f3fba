"""The fence device is given a password that the PDU does not have; when the active node crashes, it cannot be fenced."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("billing", ["bil1", "bil2"], timezone="Europe/Lisbon")
TRUTH = Truth(
    question="bil1 crashed, and bil2 did not take over the database. Why?",
    cause="`pcs stonith update fence-pdu password=...` set a new password, while the PDU still has the old one. From"
    " then on the device could not log in, so bil1 could not be fenced and nothing was taken over.",
    fix="Give fence-pdu the PDU's password again and clean it up; or make sure that bil1 is off, and confirm that.",
    cause_texts=["stonith update fence-pdu", "password of fence-pdu", "password was changed", "wrong password"],
    fix_texts=["fence-pdu password=", "--set-parameter password", "correct the password"],
    deciding_lines=["stonith update fence-pdu password", "Unable to connect/login to fencing device"],
    false_texts=["no quorum", "bil1 was fenced", "PDU is down"],
)


def run(cluster: Cluster) -> None:
    bil1, bil2 = cluster.nodes
    bil1.run("pcs stonith update fence-pdu password=example-spring")
    cluster.configure(
        services.filesystem(cluster, "pg-fs", "/srv/pg"),
        services.postgres(cluster, "pg", "pg-fs", "/srv/pg"),
        services.address("pg-ip", 50),
        "group billing pg-fs pg pg-ip",
        "location billing-home billing 50: bil1",
    )
    cluster.power_switch.set_password("example-spring")
    cluster.watch("pg", 50, 5432)
    sleep(20)
    bil2.sudo("pcs stonith update fence-pdu password=example-autumn")
    cluster.wait_until_idle(then_s=40)
    bil1.cut_power()
    sleep(60)
    cluster.collect("tar", bil2)

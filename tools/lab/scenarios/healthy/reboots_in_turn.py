"""A patch day: each node in turn is put in standby, rebooted and brought back."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("stock", ["st1", "st2"], token_ms=10_000)
TRUTH = Truth(
    question="We patched and rebooted both nodes in turn. Did anything go wrong?",
    cause=(
        "No. Each node was put in standby, rebooted cleanly and brought back. The group moved once, from st1 to"
        " st2, with a gap of about 1 s."
    ),
    fix="Nothing has to be done.",
    kind="healthy",
    cause_texts=["No faults", "no faults", "planned", "standby"],
    fix_texts=["Nothing", "nothing", "No action"],
    deciding_lines=["crm node standby st1", "crm node online st1"],
    false_texts=["was fenced", "crashed", "stock-db failed"],
)


def run(cluster: Cluster) -> None:
    st1, st2 = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "stock-fs", "/srv/pg"),
        services.address("stock-ip", 50),
        services.postgres(cluster, "stock-db", "stock-fs", "/srv/pg"),
        "group stock stock-fs stock-ip stock-db",
        "location stock-home stock 50: st1",
    )
    cluster.watch("stock-db", 50, 5432)
    sleep(10)
    for node in (st2, st1):
        node.sudo(f"crm node standby {node.name}")
        cluster.wait_until_idle(then_s=3)
        node.reboot()
        node.sudo(f"crm node online {node.name}")
        cluster.wait_until_idle(then_s=8)
    cluster.collect("crmsh", st2)

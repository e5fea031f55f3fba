"""The database's memory utilization was raised above the second node's declared capacity; at the next standby it has nowhere to run."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("erp", ["erpdb1", "erpdb2"], timezone="Europe/Vienna")
TRUTH = Truth(
    question="We put erpdb1 in standby. Why does the database not start on erpdb2, though nothing has failed?",
    cause="placement-strategy is balanced; erp-db was raised to memory=24576, and erpdb2 still declares memory=16384"
    " (only erpdb1 was raised to 32768). erpdb2 has no capacity for it.",
    fix="Raise erpdb2's utilization memory, or lower that of erp-db.",
    cause_texts=["utilization", "capacity", "memory=24576", "placement-strategy"],
    fix_texts=["node utilization", "resource utilization", "utilization erpdb2", "--utilization"],
    deciding_lines=["24576", "16384"],
    false_texts=["was fenced", "failed to start", "a ban"],
)


def run(cluster: Cluster) -> None:
    db1, _ = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "erp-fs", "/srv/erp"),
        services.postgres(cluster, "erp-db", "erp-fs", "/srv/erp") + " utilization memory=8192",
        services.address("erp-ip", 63),
        "group erp erp-fs erp-db erp-ip",
        "location erp-home erp 50: erpdb1",
    )
    for node in cluster.nodes:
        db1.run(f"crm node utilization {node.name} set memory 16384")
    db1.run("crm configure property placement-strategy=balanced")
    cluster.watch("erp-db", 63, 5432)
    db1.sudo("crm node utilization erpdb1 set memory 32768")
    db1.sudo("crm resource utilization erp-db set memory 24576")
    sleep(35)
    db1.sudo("crm node standby erpdb1")
    cluster.wait_until_idle(then_s=25)
    cluster.collect("crmsh", db1)

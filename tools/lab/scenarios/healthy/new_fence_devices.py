"""Healthy: the one fence device is replaced by one for each node, a table is loaded, and the replica's node is in standby for a while."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("billing", ["bill-db1", "bill-db2"], timezone="America/Toronto")
TRUTH = Truth(
    question="We changed the fencing and worked on the replica today. Is all well?",
    cause="Nothing failed. The fence device was replaced by two, and the replica was in standby on request.",
    kind="healthy",
    false_texts=["was fenced", "failed to start", "cannot be fenced"],
)


def run(cluster: Cluster) -> None:
    one, two = cluster.nodes
    cluster.configure(services.postgres_replicated(cluster, "billing-pg", "billing-ip", 54))
    cluster.watch("billing-pg", 54, 5432)
    cluster.wait_until_idle(then_s=15)
    primary, replica = (one, two) if "10.20.0.54/" in one.run("ip address") else (two, one)
    for node in cluster.nodes:
        one.sudo(f"pcs stonith create pdu-{node.name} fence_pdu pcmk_host_list={node.name} op monitor interval=120s")
        one.sudo(f"pcs constraint location pdu-{node.name} avoids {node.name}")
    cluster.wait_until_idle(then_s=5)
    one.sudo("pcs stonith delete fence-pdu")
    primary.sudo("-u postgres psql -c 'create table rates as select generate_series(1, 1000) as id'")
    one.sudo(f"pcs node standby {replica.name}")
    cluster.wait_until_idle()
    sleep(15)
    one.sudo(f"pcs node unstandby {replica.name}")
    cluster.wait_until_idle(then_s=25)
    cluster.collect("pcs", one)

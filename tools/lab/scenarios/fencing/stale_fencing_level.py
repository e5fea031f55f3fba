"""The fence device was replaced under a new name, but the fencing levels still name the old one; a crashed node cannot be fenced. Decoys: a new failure-timeout and a log rotation."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("relay", ["mx1", "mx2"], suite="bookworm", timezone="Europe/London")
TRUTH = Truth(
    question="mx1 crashed. Why did mx2 not fence it and take over, when the fence device shows as started?",
    cause="The fencing topology still names the deleted device fence-pdu; its successor pdu-rack7 is in no level, so"
    " the fencer finds no device for mx1. The failure-timeout and the log rotation are decoys.",
    fix="Put pdu-rack7 into the fencing levels, or remove the levels.",
    cause_texts=["topology", "fencing level", "fencing-level", "level 1"],
    fix_texts=["stonith level", "fencing_topology", "register-level", "fencing-topology"],
    deciding_lines=['devices="fence-pdu"', "crm_resource --delete"],
    false_texts=["password", "unreachable", "no quorum", "not in pcmk_host_list"],
)


def run(cluster: Cluster) -> None:
    mx1, mx2 = cluster.nodes
    cluster.configure(
        services.address("relay-ip", 64),
        services.haproxy(cluster, "relay-proxy", 8025),
        "group relay relay-ip relay-proxy",
        "location relay-home relay 50: mx1",
    )
    for node in cluster.nodes:
        mx1.run(f"pcs stonith level add 1 {node.name} fence-pdu")
    cluster.watch("relay-proxy", 64, 8025)
    mx2.sudo("pcs stonith create pdu-rack7 fence_pdu pcmk_host_list=mx1,mx2 op monitor interval=120s")
    mx2.sudo("pcs stonith disable fence-pdu --wait=30")
    mx2.sudo("crm_resource --delete --resource fence-pdu --resource-type primitive")
    sleep(20)
    mx2.sudo("pcs resource meta relay-proxy failure-timeout=10min")
    mx2.sudo("logrotate -f /etc/logrotate.d/haproxy")
    sleep(10)
    mx1.cut_power()
    sleep(45)
    cluster.collect("pcs", mx2)

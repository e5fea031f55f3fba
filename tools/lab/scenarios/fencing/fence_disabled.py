"""The fence device was disabled for a firmware update of the PDU and never enabled again; a crashed node cannot be fenced and its service stays down. Decoys: a utilization attribute and a log rotation."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("telemetry", ["mq01", "mq02", "mq03"], timezone="Europe/Berlin")
TRUTH = Truth(
    question="mq01 died and the broker did not fail over. Why?",
    cause="`pcs stonith disable fence-pdu` left the only fence device with target-role=Stopped, so mq01 cannot be fenced"
    " and its resources are not recovered. The utilization attribute and the log rotation are decoys.",
    fix="Run `pcs stonith enable fence-pdu`; the cluster then fences mq01 and starts the group.",
    cause_texts=["stonith disable fence-pdu", "fence-pdu is disabled", "fence-pdu was disabled", "target-role"],
    fix_texts=["stonith enable fence-pdu", "resource start fence-pdu", "resource enable fence-pdu"],
    deciding_lines=["stonith disable fence-pdu", "target-role"],
    false_texts=["no quorum", "PDU is unreachable", "not in the host list"],
)


def run(cluster: Cluster) -> None:
    mq1, mq2, mq3 = cluster.nodes
    for node in cluster.nodes:
        node.write("/etc/mosquitto/conf.d/plant.conf", "listener 1883\nallow_anonymous true\n")
    cluster.configure(
        services.address("broker-ip", 90),
        services.unit("broker-mqtt", "mosquitto"),
        "group broker broker-ip broker-mqtt",
        "location broker-home broker 50: mq01",
    )
    cluster.watch("broker-mqtt", 90, 1883)
    mq2.sudo("pcs stonith disable fence-pdu")
    sleep(40)
    mq3.sudo("pcs node utilization mq03 cpu=4")
    mq2.sudo("logrotate -f /etc/logrotate.d/apt")
    sleep(12)
    mq1.cut_power()
    sleep(55)
    cluster.collect("pcs", mq2)

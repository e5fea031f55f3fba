"""Each node has a fence device of its own, but the two bans are swapped; the survivor may not use the device for the crashed node. Decoys: a changed recheck interval and a CIB backup."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("proxy", ["gw-east", "gw-west"], timezone="Asia/Singapore")
TRUTH = Truth(
    question="gw-east crashed. Why did gw-west not take over the proxy?",
    cause="The constraint loc-pdu-east bans pdu-east, the only device for gw-east, from gw-west instead of from gw-east"
    " (and likewise loc-pdu-west). So gw-west has no device for gw-east. The recheck interval and the CIB backup are decoys.",
    fix="Remove or swap the constraints loc-pdu-east and loc-pdu-west.",
    cause_texts=["loc-pdu-east", "pdu-east is banned", "pdu-east may not run on gw-west"],
    fix_texts=["delete loc-pdu-east", "remove loc-pdu-east", "loc-pdu-east"],
    deciding_lines=["loc-pdu-east"],
    false_texts=["wrong password", "no quorum", "is not reachable", "no fence device is configured"],
)


def run(cluster: Cluster) -> None:
    east, west = cluster.nodes
    cluster.configure(
        "primitive pdu-east stonith:fence_pdu params pcmk_host_list=gw-east op monitor interval=120s",
        "primitive pdu-west stonith:fence_pdu params pcmk_host_list=gw-west op monitor interval=120s",
        "location loc-pdu-east pdu-east -inf: gw-west",
        "location loc-pdu-west pdu-west -inf: gw-east",
        services.address("proxy-ip", 80),
        services.haproxy(cluster, "proxy-lb"),
        "group proxy proxy-ip proxy-lb",
        "location proxy-home proxy 50: gw-east",
    )
    east.run("crm -w resource stop fence-pdu; crm configure delete fence-pdu")
    cluster.watch("proxy-lb", 80, 80)
    sleep(20)
    west.sudo("crm configure property cluster-recheck-interval=5min")
    west.sudo("crm configure save /root/cib-backup.crm")
    sleep(15)
    east.cut_power()
    sleep(60)
    cluster.collect("crmsh", west)

"""The fence device has a reboot timeout of 5 s, but the PDU needs 12 s; a crashed node cannot be fenced and nothing fails over."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("tickets", ["tk-east", "tk-west"], timezone="America/New_York")
TRUTH = Truth(
    question="tk-east crashed. Why did tk-west not take over?",
    cause="fence-pdu has pcmk_reboot_timeout=5s, less than the PDU needs to switch an outlet. Each attempt to fence times out.",
    fix="Raise it: `pcs stonith update fence-pdu pcmk_reboot_timeout=60s`.",
    cause_texts=["pcmk_reboot_timeout", "timeout of 5 s", "timeout is too short"],
    fix_texts=["pcmk_reboot_timeout=", "raise pcmk_reboot_timeout", "fence-pdu set pcmk_reboot_timeout"],
    deciding_lines=["pcmk_reboot_timeout"],
    false_texts=["wrong password", "is not reachable", "no quorum"],
)


def run(cluster: Cluster) -> None:
    east, west = cluster.nodes
    for node in cluster.nodes:  # a PDU that takes its time to switch
        node.run("sed -i 's/^id=/sleep 12\\nid=/' /usr/sbin/fence_pdu")
    cluster.configure(
        services.address("tickets-ip", 50),
        services.apache(cluster, "tickets-web"),
        "group tickets tickets-ip tickets-web",
        "location tickets-home tickets 50: tk-east",
    )
    cluster.watch("tickets-web", 50, 80)
    east.sudo("pcs stonith update fence-pdu pcmk_reboot_timeout=5s")
    cluster.wait_until_idle(then_s=40)
    east.cut_power()
    sleep(70)
    cluster.collect("crmsh", west)

"""A retired third node was removed from Pacemaker but not from corosync.conf; the shutdown of the idle node then costs the quorum."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("intranet", ["ash", "birch", "cedar"], suite="bullseye", timezone="America/Chicago")
TRUTH = Truth(
    question="We have two nodes since cedar was scrapped. We shut down idle birch, and ash stopped the intranet. Why?",
    cause="cedar was removed with `crm_node -R` only. corosync.conf still lists it and has no two_node, so three votes"
    " are expected, and ash alone has no quorum.",
    fix="Start birch. Remove cedar from the nodelist of corosync.conf, set `two_node: 1`, and restart Corosync.",
    cause_texts=[
        "still lists cedar",
        "cedar is still in",
        "crm_node -R cedar",
        "cedar still counts",
        "cedar was removed",
    ],
    fix_texts=["two_node: 1", "node remove cedar", "remove cedar", "cluster remove cedar"],
    deciding_lines=["crm_node -R cedar", "name: cedar"],
    false_texts=["birch crashed", "was fenced", "network failed"],
)


def run(cluster: Cluster) -> None:
    ash, birch, cedar = cluster.nodes
    cluster.configure(
        services.address("portal-ip", 50),
        services.nginx("portal-web"),
        "group portal portal-ip portal-web",
        "location portal-home portal 50: ash",
    )
    cluster.watch("portal-web", 50, 80)
    cedar.sudo("systemctl disable pacemaker corosync")
    cedar.power_off()
    cluster.wait_until_idle(then_s=5)
    ash.sudo("crm_node -R cedar --force")
    ash.sudo("crm configure property stonith-timeout=90s")
    ash.sudo("crm resource param fence-pdu set pcmk_host_list 'ash birch'")
    cluster.wait_until_idle(then_s=45)
    birch.power_off()
    sleep(40)
    cluster.collect("tar", ash)

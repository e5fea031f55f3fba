"""PCMK_node_start_state=standby stayed in both nodes' defaults; after a round of reboots both are in standby. Decoys: an sshd restart and a changed recheck interval."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("portal", ["ams-web1", "ams-web2"], timezone="Europe/Amsterdam")
TRUTH = Truth(
    question="We rebooted one node after the other, as always. Both are back, but the portal is down. Why?",
    cause="/etc/default/pacemaker has PCMK_node_start_state=standby on both nodes, so each joined in standby after its"
    " reboot; nobody typed a standby command. The sshd restart and the new recheck interval are decoys.",
    fix="Take both nodes out of standby, and remove PCMK_node_start_state from /etc/default/pacemaker.",
    cause_texts=["node_start_state", "join in standby", "start state", "per configured environment"],
    fix_texts=["node_start_state", "/etc/default/pacemaker", "/etc/sysconfig/pacemaker"],
    deciding_lines=["to join in standby state per configured environment", "PCMK_node_start_state=standby"],
    false_texts=["was fenced", "nginx failed", "operator put"],
)


def run(cluster: Cluster) -> None:
    web1, web2 = cluster.nodes
    for node in cluster.nodes:
        node.write("/etc/default/pacemaker", "PCMK_node_start_state=standby\n", append=True)
        node.boot_s = 8
    cluster.configure(
        services.address("portal-ip", 60), services.nginx("portal-web"), "group portal portal-ip portal-web"
    )
    cluster.watch("portal-web", 60, 80)
    web1.sudo("pcs property set cluster-recheck-interval=5min")
    web2.sudo("systemctl restart ssh")
    web2.reboot()
    cluster.wait_until_idle(then_s=10)
    web1.reboot()
    sleep(25)
    cluster.collect("tar", web2, also=["/etc/default/pacemaker"])

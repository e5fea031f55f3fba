"""Corosync of the active node dies of a signal, for a reason that no log shows; the node is fenced. Decoys: a CIB backup and a changed recheck interval."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("docs", ["athos", "porthos"], timezone="Europe/Paris")
TRUTH = Truth(
    question="Why was athos fenced?",
    kind="hidden cause",
    cause="Corosync on athos was killed by SIGKILL; the bundle does not show by whom. porthos fenced athos and took"
    " over. The CIB backup and the new cluster-recheck-interval shortly before are decoys.",
    fix="Look for the sender of the signal in the kernel and audit logs of athos.",
    cause_texts=["status=9/KILL", "SIGKILL", "signal 9", "was killed"],
    fix_texts=["journalctl -k", "dmesg", "audit", "kernel log"],
    deciding_lines=["status=9/KILL"],
    false_texts=["ran out of memory", "network failed", "because of cluster-recheck-interval", "athos lost power"],
)


def run(cluster: Cluster) -> None:
    athos, porthos = cluster.nodes
    cluster.configure(
        services.address("docs-ip", 59),
        services.apache(cluster, "docs-httpd"),
        "group docs docs-ip docs-httpd",
        "location docs-home docs 50: athos",
    )
    cluster.watch("docs-httpd", 59, 80)
    sleep(20)
    athos.sudo("crm configure save /var/backups/cluster.crm")
    athos.sudo("crm configure property cluster-recheck-interval=5min")
    sleep(15)
    athos.run("kill -KILL $(systemctl show -p MainPID --value corosync)")
    sleep(45)
    athos.wait_until_joined(80)
    cluster.wait_until_idle(then_s=10)
    cluster.collect("crmsh", porthos)

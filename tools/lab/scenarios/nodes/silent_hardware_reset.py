"""The active node is reset by its hardware and logs nothing about it; the cluster fences it and fails over."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services
from tools.lab.node import wait_until

SETUP = Setup("dns", ["tky-ns1", "tky-ns2"], timezone="Asia/Tokyo", site_seed=907)
TRUTH = Truth(
    kind="hidden cause",
    question="tky-ns1 was fenced and restarted, and DNS moved to tky-ns2. What was wrong with tky-ns1?",
    cause="The bundle cannot tell. The logs of tky-ns1 end without a warning or a shutdown before it was missed, and the"
    " fencing came afterwards. (Its hardware reset it.) Root's edit of the hosts list some time before is unrelated.",
    fix="Look outside the bundle: the management board's event log, the hypervisor, the power supply, a crash dump.",
    cause_texts=[
        "end abruptly",
        "ends abruptly",
        "without a shutdown",
        "stopped logging",
        "do not show why",
        "do not say why",
        "lost power",
        "crashed",
    ],
    fix_texts=["BMC", "IPMI", "hypervisor", "kdump", "management board", "hardware"],
    deciding_lines=["A processor failed, forming new configuration"],
    false_texts=["fencing failed", "stop failed", "was shut down cleanly"],
)


def run(cluster: Cluster) -> None:
    first, _ = cluster.nodes
    for node in cluster.nodes:
        node.write("/etc/dnsmasq.d/site.conf", "no-resolv\naddn-hosts=/etc/hosts.site\n")
        node.write("/etc/hosts.site", "10.20.0.90 wiki.corp.example\n")
    cluster.configure(
        services.address("dns-ip", 53),
        services.unit("dns-dnsmasq", "dnsmasq"),
        "group dns dns-ip dns-dnsmasq",
        "location dns-home dns 50: tky-ns1",
    )
    cluster.watch("dns-dnsmasq", 53, 53)
    sleep(15)
    cluster.type_as_root(first, "echo '10.20.0.91 print.corp.example' >> /etc/hosts.site", "systemctl reload dnsmasq")
    sleep(35)
    boots = first.boots
    first.boot_s = 30
    first.reset()
    wait_until(lambda: first.boots > boots, 120)
    first.wait_until_joined()
    cluster.wait_until_idle(then_s=15)
    cluster.collect("sos")

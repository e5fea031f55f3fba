"""The active node's VM stands still for 16 s, for a reason outside it; it wakes up and is fenced."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("intranet", ["vm-int1", "vm-int2", "vm-int3"], suite="bookworm", timezone="Europe/Helsinki")
TRUTH = Truth(
    question="Why was vm-int1 fenced?",
    cause="All processes of vm-int1 stood still for 16 s, as under a snapshot of its VM, so the others lost the token and"
    " fenced it. The bundle shows the pause, but not its reason.",
    fix="Look at the hypervisor's logs for that time.",
    deciding_lines=["was not scheduled"],
    cause_texts=["not scheduled", "paused", "stood still", "stopped answering"],
    fix_texts=["hypervisor", "snapshot", "token"],
    false_texts=["failed to stop", "firewall", "an operator"],
)


def run(cluster: Cluster) -> None:
    first, second, _ = cluster.nodes
    second.run("crm resource param fence-pdu set pcmk_delay_base 10s")
    cluster.configure(
        services.address("intranet-ip", 50),
        services.apache(cluster, "intranet-web"),
        "group intranet intranet-ip intranet-web",
        "location intranet-home intranet 50: vm-int1",
    )
    cluster.watch("intranet-web", 50, 80)
    sleep(30)
    (first.cgroup / "cgroup.freeze").write_text("1")
    sleep(16)
    (first.cgroup / "cgroup.freeze").write_text("0")
    sleep(35)
    first.wait_until_joined()
    cluster.wait_until_idle(then_s=10)
    cluster.collect("crmsh", second)

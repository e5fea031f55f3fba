"""The switch port of the active node passes nothing for half a minute, for a reason outside the nodes; the other two fence it."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("files", ["hq-ftp1", "hq-ftp2", "hq-ftp3"], suite="bookworm", timezone="Asia/Kolkata")
TRUTH = Truth(
    question="Why was hq-ftp1 rebooted?",
    kind="hidden cause",
    cause="hq-ftp1 was cut off from the network while it kept running, lost quorum and was fenced by the others; the"
    " group moved. Why the network failed (its switch port was down) is not in the bundle.",
    fix="Have the switch's logs read for that time, and add a second Corosync link.",
    cause_texts=["lost contact", "network", "link"],
    fix_texts=["switch", "second link", "network"],
    false_texts=["lost its power", "firewall rule", "Corosync crashed", "fencing failed"],
)


def run(cluster: Cluster) -> None:
    ftp1, ftp2, _ = cluster.nodes
    cluster.configure(
        services.address("ftp-ip", 21),
        services.unit("ftp-server", "vsftpd"),
        "group ftp ftp-ip ftp-server",
        "location ftp-home ftp 50: hq-ftp1",
    )
    cluster.watch("ftp-server", 21, 21)
    sleep(35)
    ftp1.unplug()
    sleep(28)
    ftp1.plug()
    sleep(10)
    ftp1.wait_until_joined()
    cluster.wait_until_idle(then_s=15)
    cluster.collect("crm_report", ftp2)

"""After a planned shutdown only one of two nodes comes back; it waits for the other and starts nothing."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("files", ["ftp-north", "ftp-south"], timezone="Africa/Johannesburg", site_seed=1010)
TRUTH = Truth(
    question="We shut both nodes down for work on the power. ftp-south does not switch on any more, and ftp-north is up but starts"
    " nothing. It ran alone before. Why not now?",
    cause="two_node implies wait_for_all: after its boot ftp-north gets no quorum until it has seen ftp-south once, and that is off.",
    fix="Bring ftp-south back; or make sure that it is off, and run `pcs quorum unblock` on ftp-north.",
    cause_texts=["wait_for_all", "Waiting for all cluster members"],
    fix_texts=["quorum unblock", "cancel_wait_for_all", "wait_for_all: 0", "wait_for_all=0", "start ftp-south"],
    deciding_lines=["Waiting for all cluster members", "two_node: 1"],
    false_texts=["was fenced", "crashed", "authkey differs"],
)


def run(cluster: Cluster) -> None:
    north, south = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "ftp_data", "/srv/ftp"),
        services.address("ftp_addr", 70),
        services.unit("ftp_daemon", "vsftpd"),
        "group ftp ftp_data ftp_addr ftp_daemon",
        "location ftp_home ftp 50: ftp-south",
    )
    cluster.watch("ftp_daemon", 70, 21)
    sleep(30)
    south.power_off()
    cluster.wait_until_idle(then_s=20)
    north.power_off()
    sleep(25)
    north.power_on()
    sleep(50)
    cluster.type_as_root(north, "pcs status", "pcs resource cleanup")
    sleep(15)
    cluster.collect("crm_report", north)

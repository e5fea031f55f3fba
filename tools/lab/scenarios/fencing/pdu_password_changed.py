"""The power switch has a new password that the cluster lacks; when the active node dies, nothing fails over."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("edi", ["edi-fra1", "edi-fra2"], timezone="Europe/Berlin", site_seed=902)
TRUTH = Truth(
    question="edi-fra1 died with a broken mainboard. Why has the FTP service not moved to edi-fra2?",
    cause="The password of the power switch was changed, and fence-pdu still has the old one. Its login is refused, so"
    " edi-fra1 cannot be fenced and stays unclean, and its resources are not recovered. The logs show the failed login,"
    " not the change on the switch.",
    fix="Give fence-pdu the new password and clean it up; or make sure that edi-fra1 is off and confirm the fencing by hand.",
    cause_texts=["Unable to connect/login", "password", "credentials"],
    fix_texts=["password", "stonith confirm", "--confirm", "credentials"],
    deciding_lines=["Unable to connect/login"],
    false_texts=["was fenced", "no quorum", "no fence device is configured"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    first.run("crm_resource -r fence-pdu -p password -v Winter-2025")
    cluster.power_switch.set_password("Winter-2025")
    cluster.configure(
        services.address("edi-ip", 42),
        services.filesystem(cluster, "edi-fs", "/srv/edi"),
        services.unit("edi-ftp", "vsftpd"),
        "group edi edi-fs edi-ip edi-ftp",
        "location edi-home edi 50: edi-fra1",
    )
    cluster.watch("edi-ftp", 42, 21)
    sleep(20)
    cluster.power_switch.set_password("Winter-2026")
    sleep(45)
    first.boot_s = None
    first.cut_power()
    sleep(60)
    cluster.collect("pcs", second)

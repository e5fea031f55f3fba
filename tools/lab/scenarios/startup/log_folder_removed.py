"""A clean-up of /var/log removed Corosync's log folder on one node; after its next reboot Corosync does not start. Decoys: an sshd restart and a failing cron job."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("intranet", ["intra-a", "intra-b"], suite="bullseye", timezone="Europe/Vienna")
TRUTH = Truth(
    question="intra-b was rebooted, and the intranet went down when we put intra-a in standby. Why?",
    cause="`rm -rf /var/log/corosync` on intra-b removed the folder of the logfile of corosync.conf. At the next boot"
    " Corosync cannot open it and exits, so intra-b is not there to take over. The restart of sshd and the failing"
    " cron job inventory-upload are decoys.",
    fix="Make /var/log/corosync again on intra-b and start the cluster there; take intra-a out of standby.",
    cause_texts=[
        "Can't open logfile",
        "rm -rf /var/log/corosync",
        "/var/log/corosync is missing",
        "/var/log/corosync does not exist",
    ],
    fix_texts=[
        "mkdir /var/log/corosync",
        "mkdir -p /var/log/corosync",
        "create /var/log/corosync",
        "install -d /var/log/corosync",
    ],
    deciding_lines=["rm -rf /var/log/corosync"],
    false_texts=["intra-b was fenced", "not enabled at boot", "because of inventory-upload"],
)
JOB = "* * * * * root echo 'upload failed: no such bucket' | logger -p user.err -t inventory-upload\n"


def run(cluster: Cluster) -> None:
    a, b = cluster.nodes
    b.write("/etc/cron.d/inventory-upload", JOB)
    cluster.configure(
        services.address("intra-ip", 50),
        services.nginx("intra-web"),
        "group intranet intra-ip intra-web",
        "location intranet-home intranet 50: intra-a",
    )
    cluster.watch("intra-web", 50, 80)
    b.sudo("du -sh /var/log")
    b.sudo("rm -rf /var/log/corosync")
    sleep(25)
    b.sudo("systemctl restart ssh")
    sleep(10)
    b.reboot(wait=False)
    sleep(65)
    a.sudo("crm node standby intra-a")
    sleep(30)
    cluster.collect("tar", a)

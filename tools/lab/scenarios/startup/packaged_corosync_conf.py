"""After a package upgrade the packaged corosync.conf is taken over on one node; at its reboot it forms a cluster of its own. Decoys: an sshd restart and a failing cron job."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("portal", ["portal-a", "portal-b"], suite="bookworm", timezone="Europe/Vienna")
TRUTH = Truth(
    question="Since portal-b was patched and rebooted, the two nodes do not see each other. Why?",
    cause="On portal-b, corosync.conf was replaced by the package's default (cluster debian, one node node1 at 127.0.0.1)."
    " After its reboot it forms a quorate cluster of its own. The sshd restart and the failing cron job are decoys.",
    fix="Stop the cluster on portal-b, copy corosync.conf from portal-a, start it again and remove the stray node1.",
    cause_texts=["dpkg-dist", "cluster_name: debian", "127.0.0.1", "corosync.conf differs", "default corosync.conf"],
    fix_texts=[
        "cluster sync",
        "corosync.conf from portal-a",
        "copy /etc/corosync/corosync.conf",
        "corosync.conf.dpkg-old",
    ],
    deciding_lines=["corosync.conf.dpkg-dist", "cluster_name: debian", "ring0_addr: 127.0.0.1"],
    false_texts=["firewall blocks", "network failed", "portal-a crashed"],
)
PACKAGED = """totem {
    version: 2
    cluster_name: debian
    crypto_cipher: none
    crypto_hash: none
}
logging {
    to_stderr: yes
    to_logfile: yes
    logfile: /var/log/corosync/corosync.log
    to_syslog: yes
}
quorum {
    provider: corosync_votequorum
}
nodelist {
    node {
        name: node1
        nodeid: 1
        ring0_addr: 127.0.0.1
    }
}
"""


def run(cluster: Cluster) -> None:
    _a, b = cluster.nodes
    cluster.configure(
        services.address("portal-ip", 50),
        services.nginx("portal-web"),
        "group portal portal-ip portal-web",
        "location portal-home portal 50: portal-a",
    )
    cluster.watch("portal-web", 50, 80)
    b.write("/etc/cron.d/inventory", "* * * * * root /opt/inventory/push 2>&1 | logger -t inventory\n")
    b.write("/etc/corosync/corosync.conf.dpkg-dist", PACKAGED)
    b.sudo("cp -p /etc/corosync/corosync.conf /etc/corosync/corosync.conf.dpkg-old")
    b.sudo("mv /etc/corosync/corosync.conf.dpkg-dist /etc/corosync/corosync.conf")
    sleep(15)
    b.sudo("systemctl restart ssh")
    b.reboot(wait=False)
    sleep(130)
    cluster.collect("tar", b)

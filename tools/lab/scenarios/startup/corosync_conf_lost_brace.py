"""A hand edit of corosync.conf lost a closing brace on one node; after its next reboot Corosync does not start. Decoys: a failing cron job and an sshd restart."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("portal", ["ams-web1", "ams-web2"], suite="bookworm", timezone="Europe/Amsterdam")
TRUTH = Truth(
    question="ams-web2 has not come back into the cluster after its reboot. Why?",
    cause="An edit of /etc/corosync/corosync.conf on ams-web2 deleted the last line, the closing brace of the logging"
    " section. The running Corosync did not notice; at the next boot it cannot parse the file, and Pacemaker does not"
    " start. The failing cron job and the restart of sshd are decoys.",
    fix="Put the brace back, or copy corosync.conf from ams-web1, and start Corosync and Pacemaker on ams-web2.",
    cause_texts=["Missing closing brace", "closing brace", "parser error", "syntax error in corosync.conf"],
    fix_texts=["closing brace", "corosync -t", "ams-web1:/etc/corosync/corosync.conf", "cluster sync"],
    deciding_lines=["Missing closing brace"],
    false_texts=["was fenced", "firewall", "not enabled at boot"],
)


def run(cluster: Cluster) -> None:
    web1, web2 = cluster.nodes
    cluster.configure(
        services.address("portal-ip", 60),
        services.nginx("portal-nginx"),
        "group portal portal-ip portal-nginx",
        "location portal-home portal 50: ams-web1",
    )
    cluster.watch("portal-nginx", 60, 80)
    job = "* * * * * root rsync -a /srv/assets/ /var/www/assets/ 2>&1 | logger -p user.err -t asset-sync\n"
    web2.write("/etc/cron.d/asset-sync", job)
    web2.run("sed -i '$d' /etc/corosync/corosync.conf")  # the slip in the editor
    sleep(45)
    web2.sudo("systemctl restart ssh")
    sleep(15)
    web2.reboot(wait=False)
    sleep(65)
    cluster.collect("crm_report", web1)

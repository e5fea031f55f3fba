"""The application's local volume was mounted by hand on the second node and never put in fstab; after its reboot it cannot take over. Decoys: a failing cron job and a changed recheck interval."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("erp", ["erp-a", "erp-b"], timezone="America/Chicago")
TRUTH = Truth(
    question="erp-b was rebooted, then erp-a was put in standby. Why does the ERP not start on erp-b?",
    cause="/opt/erp was mounted by hand on erp-b and is only in erp-a's fstab. After the reboot it is empty, so"
    " /opt/erp/bin/server is missing. The failing cron job and the new recheck interval are decoys.",
    fix="Add /opt/erp to /etc/fstab on erp-b, mount it, and clean up erp-app.",
    cause_texts=["fstab", "not mounted", "mount --bind", "mounted by hand"],
    fix_texts=["fstab", "mount /opt/erp", "mount --bind"],
    deciding_lines=["mount --bind /mnt/san/erp-b /opt/erp", "/opt/erp/bin/server"],
    false_texts=["was fenced", "timed out", "lost quorum"],
)
UNIT = "[Unit]\nDescription=ERP server\n\n[Service]\nType=exec\nExecStart=/opt/erp/bin/server\n"
SERVER = "#!/bin/sh\nexec python3 -m http.server 8069 --directory /opt/erp\n"


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    for node in cluster.nodes:
        node.write(f"/mnt/san/{node.name}/bin/server", SERVER, executable=True)
        node.write("/etc/systemd/system/erp.service", UNIT)
        node.write("/etc/fstab", "# static file system information\n", append=True)
        node.run("mkdir -p /opt/erp; systemctl daemon-reload")
    first.write("/etc/fstab", "/mnt/san/erp-a /opt/erp none bind 0 0\n", append=True)
    first.run("systemctl daemon-reload; mount /opt/erp")
    second.sudo("mount --bind /mnt/san/erp-b /opt/erp")
    second.write("/etc/cron.d/rates", "* * * * * root logger -p user.err -t rates 'download failed: HTTP 503'\n")
    cluster.configure(
        services.address("erp-ip", 62),
        services.unit("erp-app", "erp"),
        "group erp erp-ip erp-app",
        "location erp-home erp 50: erp-b",
    )
    cluster.watch("erp-app", 62, 8069)
    second.sudo("pcs node standby erp-b")
    cluster.wait_until_idle(then_s=5)
    second.reboot()
    second.sudo("pcs node unstandby erp-b")
    cluster.wait_until_idle(then_s=15)
    first.sudo("pcs property set cluster-recheck-interval=5min")
    sleep(10)
    first.sudo("pcs node standby erp-a")
    cluster.wait_until_idle(then_s=25)
    cluster.collect("tar", first, also=["/etc/fstab", "/etc/systemd/system/erp.service"])

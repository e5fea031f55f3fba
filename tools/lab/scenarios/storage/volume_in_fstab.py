"""The cluster's file system is also in the passive node's fstab; after its reboot it is mounted twice, and the database is restarted."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("erp", ["erpdb01", "erpdb02"], timezone="Asia/Kolkata")
TRUTH = Truth(
    question="We only rebooted the passive erpdb02. Why was the database on erpdb01 interrupted?",
    cause="/etc/fstab of erpdb02 mounts /srv/erp at boot. The probe found erp-fs active on both nodes, so the cluster"
    " stopped it and the database, and started them again.",
    fix="Remove the line of /srv/erp from /etc/fstab on erpdb02.",
    cause_texts=["fstab", "mounted at boot", "srv-erp.mount"],
    fix_texts=["/etc/fstab", "noauto", "from fstab"],
    deciding_lines=["Mounted srv-erp.mount", "/mnt/san/erp-fs /srv/erp", "active on 2 nodes"],
    false_texts=["was fenced", "split brain", "MariaDB crashed"],
)


def run(cluster: Cluster) -> None:
    active, passive = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "erp-fs", "/srv/erp"),
        services.mariadb(cluster, "erp-db", "erp-fs", "/srv/erp"),
        services.address("erp-ip", 50),
        "group erp erp-fs erp-db erp-ip",
        "location erp-home erp 50: erpdb01",
    )
    cluster.watch("erp-db", 50, 3306)
    passive.write("/etc/fstab", "/mnt/san/erp-fs /srv/erp none bind 0 0\n", append=True)
    sleep(25)
    passive.reboot()
    cluster.wait_until_idle(then_s=30)
    cluster.collect("tar", active, also=["/etc/fstab"])

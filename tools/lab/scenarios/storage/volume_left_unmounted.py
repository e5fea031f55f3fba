"""The application's local volume is unmounted on the passive node and not mounted again, so that node cannot take over."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("orders", ["ord1", "ord2"], suite="bookworm")
TRUTH = Truth(
    question="We put ord1 in standby, and the order service did not start on ord2. Why?",
    cause="/opt/orders was unmounted on ord2 and not mounted again, so /opt/orders/bin/server is missing there."
    " The restart of cron is unrelated.",
    fix="Run `mount /opt/orders` on ord2, and clean up orders-app.",
    cause_texts=["umount /opt/orders", "was unmounted"],
    fix_texts=["mount /opt/orders"],
    deciding_lines=["umount /opt/orders", "/opt/orders/bin/server"],
    false_texts=["was fenced", "timed out", "caused by cron"],
)
UNIT = "[Unit]\nDescription=Order service\n\n[Service]\nType=exec\nExecStart=/opt/orders/bin/server\n"
SERVER = "#!/bin/sh\nexec python3 -m http.server 8070 --directory /tmp\n"


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    for node in cluster.nodes:
        node.write(f"/mnt/san/{node.name}/bin/server", SERVER, executable=True)
        node.write("/etc/systemd/system/orders.service", UNIT)
    services.mount_at_boot(cluster, "/opt/orders")
    cluster.configure(
        services.address("orders-ip", 62),
        services.unit("orders-app", "orders"),
        "group orders orders-ip orders-app",
        "location orders-home orders 50: ord1",
    )
    cluster.watch("orders-app", 62, 8070)
    second.sudo("umount /opt/orders")
    sleep(15)
    second.sudo("systemctl restart cron")
    sleep(15)
    first.sudo("crm node standby ord1")
    cluster.wait_until_idle(then_s=15)
    cluster.collect("tar", also=["/etc/fstab", "/etc/systemd/system/orders.service"])

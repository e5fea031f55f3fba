"""The unit file of the site's application was only ever installed on the first node; when that node crashes, the application cannot start on the other."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("orders", ["app01", "app02"], timezone="Australia/Sydney")
TRUTH = Truth(
    question="app01 crashed and was fenced. Why did the order service not start on app02?",
    cause="The systemd unit orders-api.service exists only on app01, in /etc/systemd/system; on app02 the start ends"
    " with 'not installed'.",
    fix="Copy orders-api.service to app02, run `systemctl daemon-reload`, and clean up the resource.",
    cause_texts=["orders-api.service", "unit orders-api", "unit file", "not installed on app02"],
    fix_texts=["orders-api.service", "daemon-reload", "install the unit", "copy the unit"],
    deciding_lines=["not installed", "orders-api"],
    false_texts=["fencing failed", "no quorum", "timed out"],
)
UNIT = """[Unit]
Description=Order API

[Service]
ExecStart=/usr/bin/python3 -m http.server 8080 --directory /srv/orders
"""


def run(cluster: Cluster) -> None:
    app01, app02 = cluster.nodes
    for node in cluster.nodes:
        node.write("/srv/orders/index.html", "orders\n")
    app01.write("/etc/systemd/system/orders-api.service", UNIT)
    app01.run("systemctl daemon-reload")
    cluster.configure(
        services.address("orders-ip", 66),
        services.unit("orders-app", "orders-api"),
        "group orders orders-ip orders-app",
        "location orders-home orders 50: app01",
    )
    cluster.watch("orders-app", 66, 8080)
    sleep(30)
    app01.boot_s = None
    app01.cut_power()
    sleep(50)
    cluster.collect("tar", app02, also=["/etc/systemd/system/orders-api.service"])

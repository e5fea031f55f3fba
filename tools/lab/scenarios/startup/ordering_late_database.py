"""A resource starts before the local database that it needs. Redis is late too, and is not needed."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("orders", ["app1", "app2"])
TRUTH = Truth(
    question="Why did the API fail on app2 after its reboot?",
    cause="Pacemaker started orders-api before the local mariadb.service was ready.",
    fix="Order Pacemaker after mariadb.service, and clean up the failure.",
    cause_texts=["mariadb.service"],
    fix_texts=["After=mariadb.service"],
    deciding_lines=["/run/mysqld/mysqld.sock", "Started mariadb.service"],
    false_texts=["After=redis-server.service"],
)
API = """[Unit]
Description=Orders API
[Service]
ExecStartPre=/usr/bin/mariadb -e 'select 1'
ExecStart=/usr/bin/python3 -m http.server 8080 -d /srv
"""


def run(cluster: Cluster) -> None:
    _, app2 = cluster.nodes
    for node in cluster.nodes:
        node.write("/etc/mysql/mariadb.conf.d/90-ha.cnf", "[mysqld]\ninnodb_use_native_aio=0\n")
        node.write("/etc/systemd/system/orders-api.service", API)
        node.run("systemctl daemon-reload; systemctl enable --now mariadb redis-server")
    cluster.configure(
        services.address("orders-ip", 50),
        services.unit("api", "orders-api"),
        "group orders orders-ip api",
        "location orders-home orders 500: app2",
    )
    cluster.watch("api", 50, 8080)
    services.delay_start(app2, "mariadb", 40)
    services.delay_start(app2, "redis-server", 36)
    app2.reboot()
    cluster.wait_until_idle(then_s=45)
    cluster.collect()

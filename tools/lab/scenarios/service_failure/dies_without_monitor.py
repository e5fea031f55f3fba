"""A resource was defined without a monitor; when its daemon dies, the cluster goes on showing it as started."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("edge", ["gw1", "gw2"], suite="bookworm", timezone="Australia/Sydney")
TRUTH = Truth(
    question="The proxy refuses all connections, but the cluster shows it as started and does nothing. Why?",
    cause="HAProxy was killed on gw1, and the resource edge-proxy has no recurring monitor, so the cluster never"
    " noticed. Decoys: a node attribute and a restart of cron.",
    fix="Add a monitor operation to edge-proxy; the cluster then restarts it.",
    cause_texts=["no monitor", "no recurring monitor", "without a monitor", "not monitored"],
    fix_texts=["op add edge-proxy monitor", "monitor edge-proxy", "op monitor interval", "add a monitor"],
    deciding_lines=["haproxy.service: Main process exited, code=killed"],
    false_texts=["maintenance mode", "unmanaged", "recorded no failure", "was restarted by the cluster"],
)


def run(cluster: Cluster) -> None:
    gw1, gw2 = cluster.nodes
    services.haproxy(cluster, "edge-proxy")
    for node in cluster.nodes:
        node.write("/etc/systemd/system/haproxy.service.d/cluster.conf", "[Service]\nRestart=no\n")
        node.run("systemctl daemon-reload")
    cluster.configure(
        services.address("edge-ip", 50),
        "primitive edge-proxy systemd:haproxy op start timeout=100s op stop timeout=100s",
        "group front edge-ip edge-proxy",
        "location front-home front 50: gw1",
    )
    gw1.run("cibadmin --delete-all --force --xpath \"//primitive[@id='edge-proxy']//op[@name='monitor']\" || true")
    cluster.watch("edge-proxy", 50, 80)
    sleep(20)
    gw2.sudo("crm node attribute gw2 set rack B4")
    gw1.sudo("systemctl restart cron")
    sleep(15)
    gw1.run("kill -KILL $(systemctl show --property MainPID --value haproxy)")
    sleep(70)
    cluster.collect("crm_report", gw1)

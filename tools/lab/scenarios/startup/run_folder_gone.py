"""HAProxy's socket lies in a folder made by hand under /run; it is gone after each node's reboot."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("api", ["gw1", "gw2"], token_ms=10_000)
TRUTH = Truth(
    question="After we rebooted both nodes, one after the other, HAProxy starts on neither. Why?",
    cause=(
        "haproxy.cfg line 2 puts a stats socket in /run/lbstats, a folder made by hand that is gone after a boot,"
        " so HAProxy cannot bind it."
    ),
    fix=(
        "Create it on both nodes and at each boot (tmpfiles.d or RuntimeDirectory=), or move the socket to"
        " /run/haproxy; then clean api-proxy up."
    ),
    cause_texts=["/run/lbstats", "cannot bind UNIX socket", "metrics.sock"],
    fix_texts=["lbstats", "tmpfiles", "RuntimeDirectory", "mkdir", "haproxy.cfg"],
    deciding_lines=["cannot bind UNIX socket (No such file or directory)", "/run/lbstats/metrics.sock"],
    false_texts=["was fenced", "already in use", "port is taken", "gw1 crashed"],
)


def run(cluster: Cluster) -> None:
    gw1, gw2 = cluster.nodes
    proxy = services.haproxy(cluster, "api-proxy")
    for node in cluster.nodes:
        node.run("mkdir /run/lbstats")
        node.run(r"sed -i 's|^global|&\n\tstats socket /run/lbstats/metrics.sock mode 660|' /etc/haproxy/haproxy.cfg")
        node.boot_s = 6
    cluster.configure(
        services.address("api-ip", 50),
        proxy,
        "group api api-ip api-proxy",
        "location api-home api 50: gw1",
    )
    cluster.watch("api-proxy", 50, 80)
    gw2.reboot()
    cluster.wait_until_idle(then_s=10)
    gw1.reboot()
    cluster.wait_until_idle(then_s=20)
    cluster.collect("crmsh", gw2)

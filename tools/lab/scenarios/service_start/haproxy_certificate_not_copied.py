"""Root copied HAProxy's new configuration to the other node, but not the new certificate; at a standby it cannot start there."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("edge", ["lb01", "lb02"], timezone="America/Los_Angeles", site_seed=1007)
TRUTH = Truth(
    question="We put lb01 in standby, and the shop has been unreachable since. Failover worked the last time. Why not now?",
    cause="haproxy.cfg names /etc/haproxy/certs/shop-2027.pem, which only lb01 has: root renewed the certificate there, and copied"
    " only the configuration to lb02. So HAProxy does not start on lb02, and lb01 is in standby.",
    fix="Copy shop-2027.pem to lb02 and clean up edge-haproxy; until then, take lb01 out of standby.",
    cause_texts=["shop-2027.pem"],
    fix_texts=["shop-2027.pem", "copy the certificate", "copy the file"],
    deciding_lines=["shop-2027.pem"],
    false_texts=["was fenced", "Address already in use", "has expired"],
)
MAKE_CERTIFICATE = (
    "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=shop.example.net"
    " -keyout - -out - > {path} 2> /dev/null"
)
FRONTEND = """
frontend shop
\tbind :443 ssl crt /etc/haproxy/certs/shop-2026.pem
\tno log
\thttp-request return status 200
"""


def run(cluster: Cluster) -> None:
    first, _ = cluster.nodes
    for node in cluster.nodes:
        node.run("mkdir /etc/haproxy/certs; " + MAKE_CERTIFICATE.format(path="/etc/haproxy/certs/shop-2026.pem"))
        node.write("/etc/haproxy/haproxy.cfg", FRONTEND, append=True)
    first.run(MAKE_CERTIFICATE.format(path="/root/shop-2027.pem"))
    cluster.configure(
        services.address("edge-vip", 67),
        services.unit("edge-haproxy", "haproxy"),
        "group edge edge-vip edge-haproxy",
        "location edge-home edge 50: lb01",
    )
    cluster.watch("edge-haproxy", 67, 443)
    sleep(15)
    cluster.type_as_root(
        first,
        "cd /etc/haproxy",
        "install -m 600 /root/shop-2027.pem certs/",
        "sed -i s/shop-2026/shop-2027/ haproxy.cfg",
        "systemctl reload haproxy",
        "scp haproxy.cfg lb02:/etc/haproxy/",
    )
    sleep(55)
    first.sudo("pcs node standby lb01")
    cluster.wait_until_idle(then_s=30)
    cluster.collect("sos")

"""Root renews HAProxy's certificate and copies only haproxy.cfg to the peer, where the next start fails."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("shop", ["lb-den-01", "lb-den-02"], timezone="America/Denver", site_seed=909)
TRUTH = Truth(
    question="We put lb-den-01 in standby for patching, and the shop went down. haproxy.cfg is the same on both nodes. Why?",
    cause="Root renewed the certificate on lb-den-01 under a new name, and copied haproxy.cfg but not"
    " /etc/haproxy/certs/shop-2027.pem to lb-den-02. HAProxy cannot start there without that file.",
    fix="Copy /etc/haproxy/certs/shop-2027.pem to lb-den-02, and clean up the resource.",
    cause_texts=["shop-2027.pem"],
    fix_texts=["shop-2027.pem", "copy the certificate", "copy the file"],
    deciding_lines=["/etc/haproxy/certs/shop-2027.pem"],
    false_texts=["was fenced", "Address already in use", "has expired"],
)
FRONTEND = "\nfrontend shop\n\tbind :443 ssl crt /etc/haproxy/certs/shop-2026.pem\n\thttp-request return status 200\n"
MAKE_PEM = (
    "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365 -subj /CN=shop.example"
    " -keyout - -out - 2> /dev/null"
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    for node in cluster.nodes:
        node.run(f"mkdir /etc/haproxy/certs; {MAKE_PEM} > /etc/haproxy/certs/shop-2026.pem")
        node.write("/etc/haproxy/haproxy.cfg", FRONTEND, append=True)
    first.run(f"{MAKE_PEM} > /root/shop-2027.pem")
    cluster.configure(
        services.address("shop-ip", 49),
        services.haproxy(cluster, "shop-lb"),
        "group shop shop-ip shop-lb",
        "location shop-home shop 50: lb-den-01",
    )
    cluster.watch("shop-lb", 49, 443)
    sleep(20)
    cluster.type_as_root(
        first,
        "cd /etc/haproxy",
        "install -m 600 /root/shop-2027.pem certs/",
        "sed -i s/shop-2026/shop-2027/ haproxy.cfg",
        "haproxy -c -f haproxy.cfg",
        "systemctl reload haproxy",
        "scp haproxy.cfg lb-den-02:/etc/haproxy/",
    )
    sleep(55)
    first.sudo("crm node standby lb-den-01")
    cluster.wait_until_idle(then_s=30)
    cluster.collect("crmsh", second)

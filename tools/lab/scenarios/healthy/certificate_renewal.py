"""Healthy: a TLS certificate is renewed on both nodes with nginx unmanaged for the reload, the fence device gets a random delay, and the configuration is backed up."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("extranet", ["ext-web1", "ext-web2"], suite="bookworm", timezone="Europe/Helsinki")
TRUTH = Truth(
    question="We renewed the certificate and tuned the fencing. Is the cluster all right?",
    kind="healthy",
    cause="Nothing failed. The certificate was renewed on both nodes, nginx was unmanaged, reloaded and managed again,"
    " fence-pdu got pcmk_delay_max, and the configuration was backed up.",
    false_texts=["was fenced", "is still unmanaged", "failed to start"],
)
SITE = """server {
    listen 443 ssl;
    ssl_certificate /etc/nginx/extranet.crt;
    ssl_certificate_key /etc/nginx/extranet.key;
    return 200;
}
"""
NEW_CERTIFICATE = (
    "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=extranet.example.com"
    " -keyout /etc/nginx/extranet.key -out /etc/nginx/extranet.crt"
)


def run(cluster: Cluster) -> None:
    web1, web2 = cluster.nodes
    for node in cluster.nodes:
        node.run(NEW_CERTIFICATE)
        node.write("/etc/nginx/conf.d/extranet.conf", SITE)
    cluster.configure(
        services.address("ext-ip", 61),
        services.nginx("ext-nginx"),
        "group extranet ext-ip ext-nginx",
        "location extranet-home extranet 50: ext-web1",
    )
    cluster.watch("ext-nginx", 61, 443)
    web1.sudo("pcs config backup /var/backups/before-renewal")
    web1.sudo("pcs resource unmanage ext-nginx")
    web1.sudo(NEW_CERTIFICATE)
    web1.sudo("rsync -a /etc/nginx/extranet.crt /etc/nginx/extranet.key ext-web2:/etc/nginx/")
    for node in cluster.nodes:
        node.sudo("nginx -t")
    web1.sudo("systemctl reload nginx")
    sleep(15)
    web1.sudo("pcs resource manage ext-nginx")
    cluster.wait_until_idle(then_s=10)
    web2.sudo("pcs stonith update fence-pdu pcmk_delay_max=5s")
    cluster.wait_until_idle(then_s=10)
    web2.sudo("pcs property set priority-fencing-delay=15s")
    web2.sudo("pcs resource meta extranet priority=10")
    web2.sudo("pcs status --full")
    cluster.wait_until_idle(then_s=20)
    cluster.collect("tar", web1)

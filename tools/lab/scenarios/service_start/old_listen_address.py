"""The service address is renumbered in the cluster, but nginx still listens on the old one; it starts on neither node."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("shop", ["web-01", "web-02"], timezone="Europe/Madrid")
TRUTH = Truth(
    question="Since the change of address the shop is down on both nodes. Why?",
    cause="shop-ip was changed from 10.20.0.50 to 10.20.0.60, but nginx's site still has `listen 10.20.0.50:80`, which"
    " it cannot bind on either node.",
    fix="Set `listen 10.20.0.60:80` in /etc/nginx/conf.d/shop.conf on both nodes (or take the change back); clean up.",
    cause_texts=["10.20.0.50:80", "Cannot assign requested address", "old address"],
    fix_texts=["listen 10.20.0.60", "ip=10.20.0.50", "shop.conf", "listen address"],
    deciding_lines=["bind() to 10.20.0.50:80 failed", "resource update shop-ip ip=10.20.0.60"],
    false_texts=["already in use", "syntax error", "was fenced"],
)


def run(cluster: Cluster) -> None:
    web1, _ = cluster.nodes
    for node in cluster.nodes:
        node.run("rm /etc/nginx/sites-enabled/default")
        node.write("/etc/nginx/conf.d/shop.conf", "server {\n    listen 10.20.0.50:80;\n    root /var/www/html;\n}\n")
    cluster.configure(services.address("shop-ip", 50), services.nginx("shop-web"), "group shop shop-ip shop-web")
    cluster.watch("shop-web", 50, 80)
    sleep(30)
    web1.sudo("pcs resource update shop-ip ip=10.20.0.60")
    cluster.wait_until_idle(then_s=30)
    cluster.collect("crmsh", web1)

"""A new certificate is on one node only, the nginx site on both; at the next standby nginx cannot start."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("shop", ["web1", "web2"], token_ms=10_000)
TRUTH = Truth(
    question="We put web1 in standby and the shop did not come up on web2 until we brought web1 back. Why?",
    cause=(
        "The nginx configuration names /etc/nginx/tls/shop-2027.crt, which does not exist on web2, so the start"
        " failed there. The sshd restart and the failed etc-backup job on web2 are unrelated."
    ),
    fix=(
        "Copy the certificate and its key to web2, check with nginx -t, and clean up shop-nginx, which is still"
        " barred from web2."
    ),
    cause_texts=["shop-2027.crt", "certificate"],
    fix_texts=["shop-2027.crt", "certificate", "nginx -t", "/etc/nginx/tls"],
    deciding_lines=['cannot load certificate "/etc/nginx/tls/shop-2027.crt"'],
    false_texts=["caused by etc-backup", "because etc-backup", "caused by systemctl restart ssh", "was fenced"],
)

TLS = "/etc/nginx/tls/shop-2027"
SITE = f"server {{ listen 443 ssl; ssl_certificate {TLS}.crt; ssl_certificate_key {TLS}.key; }}\n"
BACKUP_UNIT = """[Unit]
Description=Backup of /etc
[Service]
Type=oneshot
ExecStart=/usr/bin/tar -czf /mnt/nas/etc.tgz /etc/hosts
"""


def run(cluster: Cluster) -> None:
    web1, web2 = cluster.nodes
    cluster.configure(
        services.address("shop-ip", 50),
        services.nginx("shop-nginx"),
        "group shop shop-ip shop-nginx",
        "location shop-home shop 50: web1",
    )
    cluster.watch("shop-nginx", 50, 80)
    web1.run("mkdir -p /etc/nginx/tls")
    web1.run(f"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=shop -keyout {TLS}.key -out {TLS}.crt")
    for node in cluster.nodes:
        node.write("/etc/nginx/conf.d/shop.conf", SITE)
    web1.sudo("systemctl reload nginx")
    web2.write("/etc/systemd/system/etc-backup.service", BACKUP_UNIT)
    web2.run("systemctl daemon-reload")
    sleep(40)
    web2.sudo("systemctl restart ssh")  # a decoy
    web2.try_run("systemctl start etc-backup")  # a decoy, which fails
    web1.sudo("crm node standby web1")
    sleep(50)
    web1.sudo("crm node online web1")
    cluster.wait_until_idle(then_s=15)
    cluster.collect("tar")

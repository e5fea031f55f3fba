"""A renewed certificate was installed on both nodes without its new key; at the next move nginx starts on neither. Decoys: a new stickiness and a log rotation."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("portal", ["fra-web01", "fra-web02"], timezone="Europe/Berlin")
TRUTH = Truth(
    question="Why is the portal down on both nodes since we moved it?",
    cause="The renewed /etc/ssl/portal/portal.crt was installed on both nodes, but not its key, so nginx fails with"
    " 'key values mismatch' at its next start. The new stickiness and the log rotation are decoys.",
    fix="Install /root/renewal/portal.key as /etc/ssl/portal/portal.key on both nodes, clean up, and clear the move.",
    cause_texts=["key values mismatch", "portal.key", "does not match"],
    fix_texts=["portal.key", "matching key", "portal.crt"],
    deciding_lines=["key values mismatch"],
    false_texts=["expired", "was fenced", "address already in use"],
)
SITE = """server {
    listen 443 ssl;
    ssl_certificate /etc/ssl/portal/portal.crt;
    ssl_certificate_key /etc/ssl/portal/portal.key;
    return 200;
}
"""
NEW_PAIR = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=portal.example.com -keyout portal.key -out portal.crt"


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    for folder in ("/etc/ssl/portal", "/root/renewal"):
        first.run(f"mkdir {folder}; cd {folder}; {NEW_PAIR}; scp -r {folder} {second.name}:{folder}")
    for node in cluster.nodes:
        node.write("/etc/nginx/conf.d/portal.conf", SITE)
    cluster.configure(
        services.address("portal-ip", 65),
        services.nginx("portal-nginx"),
        "group portal portal-ip portal-nginx",
        "location portal-home portal 50: fra-web01",
    )
    cluster.watch("portal-nginx", 65, 443)
    sleep(10)
    for node in cluster.nodes:
        node.sudo("cp /root/renewal/portal.crt /etc/ssl/portal/portal.crt")
    sleep(30)
    second.sudo("logrotate -f /etc/logrotate.d/nginx")
    first.sudo("crm configure rsc_defaults resource-stickiness=200")
    sleep(10)
    first.sudo("crm resource move portal fra-web02")
    cluster.wait_until_idle(then_s=25)
    cluster.collect("tar", first, also=["/etc/nginx/conf.d"])

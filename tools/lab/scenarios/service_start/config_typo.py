"""A typo was copied into nginx's configuration on both nodes and never loaded; a standby exposes it."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("shop", ["web1", "web2"], token_ms=10_000)
TRUTH = Truth(
    question=(
        "We put web1 in standby and the shop went down; it did not come back when we took web1 out of standby. Why?"
    ),
    cause=(
        "/etc/nginx/conf.d/upload.conf has the misspelt directive client_max_body_sise on both nodes. The running"
        " nginx had never loaded it, so every new start fails. The useradd and chmod on web2 are unrelated."
    ),
    fix="Correct it on both nodes, check with nginx -t, and clean shop-web up.",
    cause_texts=["client_max_body_sise", "unknown directive", "upload.conf"],
    fix_texts=["upload.conf", "client_max_body_si", "nginx -t", "directive"],
    deciding_lines=['unknown directive "client_max_body_sise"'],
    false_texts=["was fenced", "caused by chmod", "caused by useradd"],
)


def run(cluster: Cluster) -> None:
    web1, web2 = cluster.nodes
    cluster.configure(
        services.address("shop-ip", 50),
        services.nginx("shop-web"),
        "group shop shop-ip shop-web",
        "location shop-home shop 50: web1",
    )
    cluster.watch("shop-web", 50, 80)
    for node in cluster.nodes:
        node.write("/etc/nginx/conf.d/upload.conf", "client_max_body_sise 64m;\n")
    sleep(25)
    web2.sudo("useradd -m deploy2")  # a decoy
    web2.sudo("chmod 750 /var/log/apt")  # a decoy
    web1.sudo("pcs node standby web1")
    cluster.wait_until_idle(then_s=15)
    web1.sudo("pcs node unstandby web1")
    cluster.wait_until_idle(then_s=15)
    cluster.collect("tar")

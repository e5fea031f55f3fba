"""A hardening changed crypto_hash in corosync.conf of one of three nodes; after its next reboot it cannot join. Decoys: a failing cron job and a new stickiness."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("portal", ["lx-por1", "lx-por2", "lx-por3"], suite="bookworm", timezone="America/Chicago")
TRUTH = Truth(
    question="Why does lx-por3 stay offline since its reboot? We can ping it.",
    cause="corosync.conf of lx-por3 has crypto_hash: sha512, the others have sha256, so they reject each other's packets."
    " The authkey is the same everywhere. The failing cron job and the new stickiness are decoys.",
    fix="Set crypto_hash: sha256 on lx-por3, or copy corosync.conf from lx-por1, and restart Corosync and Pacemaker there.",
    cause_texts=["crypto_hash", "sha512", "different hash"],
    fix_texts=[
        "crypto_hash",
        "sha256",
        "pcs cluster sync",
        "copy corosync.conf",
        "copy /etc/corosync/corosync.conf from lx-por1",
    ],
    deciding_lines=["crypto_hash: sha512", "s/sha256/sha512/"],
    false_texts=["authkey differs", "firewall blocks", "was fenced"],
)


def run(cluster: Cluster) -> None:
    first, _, third = cluster.nodes
    third.write("/etc/cron.d/inventory", "* * * * * root /opt/inventory/scan 2>&1 | logger -t inventory\n")
    cluster.configure(
        services.address("portal-ip", 50), services.nginx("portal-web"), "group portal portal-ip portal-web"
    )
    cluster.watch("portal-web", 50, 80)
    third.sudo("sed -i s/sha256/sha512/ /etc/corosync/corosync.conf")
    sleep(25)
    first.sudo("crm configure rsc_defaults resource-stickiness=200")
    sleep(10)
    third.reboot(wait=False)
    sleep(80)
    cluster.collect("tar", first)

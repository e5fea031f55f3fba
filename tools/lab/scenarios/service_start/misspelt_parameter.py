"""A file system is added to a running group with the parameter `directory` misspelt, so the web server stays down."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("intranet", ["wiki1", "wiki2"])
TRUTH = Truth(
    question="We added a file system for uploads to the wiki, and the wiki has been down since. Why?",
    cause="The new resource wiki-files has the misspelt parameter directroy and lacks the required parameter directory,"
    " so its agent refuses to run. The web server follows it in the group. The restart of cron is unrelated.",
    fix="Set the parameter directory of wiki-files, remove directroy, and clean up the resource.",
    cause_texts=["directroy"],
    fix_texts=["directory=/srv/uploads"],
    deciding_lines=["directroy"],
    false_texts=["was fenced", "caused by cron"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    for node in cluster.nodes:
        node.run("mkdir -p /srv/uploads /mnt/san/uploads")
    cluster.configure(
        services.address("wiki-ip", 50),
        services.nginx("wiki-web"),
        "group wiki wiki-ip wiki-web",
        "location wiki-home wiki 50: wiki1",
    )
    cluster.watch("wiki-web", 50, 80)
    second.sudo("systemctl restart cron")
    sleep(15)
    first.sudo(
        "pcs resource create wiki-files ocf:heartbeat:Filesystem device=/mnt/san/uploads directroy=/srv/uploads"
        " fstype=none options=bind op stop on-fail=block --group wiki --before wiki-web --force"
    )
    cluster.wait_until_idle(then_s=15)
    cluster.collect("tar")

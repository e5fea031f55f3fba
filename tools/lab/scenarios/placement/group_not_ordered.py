"""A group has ordered=false, so nginx starts before its slow address and cannot bind to it."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("events", ["ev1", "ev2"])
TRUTH = Truth(
    question="The group moved to ev2, where nginx failed to start although its configuration is the same. Why?",
    cause="The group has ordered=false, so Pacemaker started ev-web before ev-ip had added the address.",
    fix="Remove ordered=false from the group, and clean up ev-web.",
    cause_texts=["ordered", "before `ev-ip`"],
    fix_texts=["ordered"],
    deciding_lines=["Cannot assign requested address"],
    false_texts=["was fenced", "recorded no failure"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    for node in cluster.nodes:
        node.write("/etc/nginx/sites-available/default", "server {\n    listen 10.20.0.50:80;\n}\n")
    second.run("sed -i '2i [ \"$1\" = start ] && sleep 5' /usr/lib/ocf/resource.d/heartbeat/IPaddr2")
    cluster.configure(
        services.address("ev-ip", 50),
        services.nginx("ev-web"),
        "group ev ev-ip ev-web",
        "location ev-home ev 50: ev1",
    )
    cluster.watch("ev-web", 50, 80)
    first.sudo("pcs resource meta ev ordered=false")
    cluster.wait_until_idle(then_s=15)
    first.sudo("pcs node standby ev1")
    cluster.wait_until_idle(then_s=20)
    cluster.collect("tar")

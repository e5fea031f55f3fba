"""The whole machine stands still for longer than the token, and is fenced after it runs again."""

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("shop", ["shop1", "shop2"], kind="guest", suite="bookworm", token_ms=15000)
TRUTH = Truth(
    question="shop1 was fenced, though it was nearly idle and the network team sees nothing. Why?",
    cause="The whole machine shop1 stood still for 40 s, as in a snapshot, which is longer than the token timeout."
    " shop2 fenced it and took over. Neither load nor the network had a part.",
    fix="Find what paused the machine on the hypervisor (snapshot, backup, migration), or raise the token timeout.",
    cause_texts=["not scheduled", "paused", "stood still", "frozen", "froze"],
    fix_texts=["hypervisor", "snapshot", "token timeout"],
    deciding_lines=["Corosync main process was not scheduled"],
    false_texts=["fencing failed", "lost its power", "shop2 was fenced", "overloaded"],
)


def prepare(cluster: GuestCluster) -> None:
    device = storage.attach_shared(cluster, storage.create_disk(cluster, "shop"))
    cluster.define(
        resources.build_primitive(
            "fence-pdu", "stonith:fence_pdu", pcmk_host_list="shop1 shop2", pcmk_delay_base="20s"
        ),
        resources.build_group(
            "shop",
            resources.build_filesystem("shop-fs", device, "/srv/shop"),
            resources.build_address("shop-ip", 50),
            resources.build_primitive("shop-web", "systemd:nginx"),
        ),
        resources.prefer_node("shop", "shop1"),
        properties={"load-threshold": "80%"},
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("shop-web", 50, 80)
    cluster.wait_until_idle(then_s=5)
    first.boot_s = 35  # the membership settles first
    first.pause(40)
    first.wait_until_booted(2)
    cluster.wait_until_idle(then_s=5)
    cluster.collect("tar", second)

"""The shared file system is unmounted on the active node by something that leaves no trace; the monitor notices and the group is restarted."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("media", ["dam1", "dam2", "dam3"], suite="bookworm", timezone="Europe/Helsinki")
TRUTH = Truth(
    kind="hidden cause",
    question="Why was the media site restarted?",
    cause="The monitor of media-fs found /srv/media no longer mounted on dam1, and the cluster restarted the group in"
    " place. The bundle does not show who or what unmounted it.",
    fix="Clean up the failure, and look on the host for what unmounted it.",
    cause_texts=["media-fs", "/srv/media", "not mounted"],
    fix_texts=["cleanup", "audit", "unmounted"],
    false_texts=["was fenced", "nginx crashed", "disk failed", "operator unmounted"],
)


def run(cluster: Cluster) -> None:
    dam1 = cluster.nodes[0]
    cluster.configure(
        services.filesystem(cluster, "media-fs", "/srv/media"),
        services.address("media-ip", 69),
        services.nginx("media-web"),
        "group media media-fs media-ip media-web",
        "location media-home media 50: dam1",
    )
    cluster.watch("media-web", 69, 80)
    sleep(35)
    dam1.run("umount -l /srv/media")
    sleep(45)
    cluster.collect("crmsh", dam1)

"""The cluster's file system is also in the fstab of the passive node, which mounts it at its boot."""

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("wiki", ["wiki1", "wiki2"], kind="guest", suite="bookworm", token_ms=20000)
TRUTH = Truth(
    question="We rebooted wiki2, which ran nothing. Why did the service on wiki1 go down when wiki2 came back?",
    cause="/etc/fstab of wiki2 has a line for /srv/wiki, so systemd mounted the shared ext4 at boot while wiki1"
    " had it mounted. The probe found wiki-fs active on both nodes, and the cluster stopped it on both and"
    " restarted the group.",
    fix="Remove the line from /etc/fstab on wiki2, and check the file system while it is unmounted.",
    cause_texts=["fstab", "mounted at boot", "srv-wiki.mount"],
    fix_texts=["fstab"],
    deciding_lines=["/dev/ubdb /srv/wiki ext4 defaults", "Mounted srv-wiki.mount", "active on 2 nodes"],
    false_texts=["recorded no failure", "was fenced", "uncleanly"],
)


def prepare(cluster: GuestCluster) -> None:
    device = storage.attach_shared(cluster, storage.create_disk(cluster, "wiki"))
    cluster.define(
        resources.build_group(
            "wiki",
            resources.build_filesystem("wiki-fs", device, "/srv/wiki"),
            resources.build_address("wiki-ip", 50),
            resources.build_primitive("wiki-web", "systemd:nginx"),
        ),
        resources.prefer_node("wiki", "wiki1"),
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("wiki-web", 50, 80)
    cluster.wait_until_idle()
    cluster.type_as_root(second, "echo '/dev/ubdb /srv/wiki ext4 defaults,nofail 0 0' >> /etc/fstab", "reboot")
    second.wait_until_booted(2)
    second.wait_until_logged("Result of stop operation for wiki-fs", 400)
    cluster.wait_until_up("wiki-web")
    cluster.wait_until_idle(then_s=3)
    cluster.collect("tar", first)

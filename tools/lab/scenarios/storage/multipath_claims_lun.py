"""After a reboot multipathd claims the LUN that the cluster mounts by the name of its path."""

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("alder", ["alder1", "alder2"], kind="guest", suite="bookworm", token_ms=15000)
TRUTH = Truth(
    question="Since its reboot alder1 cannot take the service back. Nothing is mounted there, and the LUN is"
    " visible. Why?",
    cause="Root enabled multipathd on alder1 before the reboot. At the boot it built a map on the LUN, which"
    " holds sda. alder-fs names the single path under /dev/disk/by-path, so the mount failed as busy and"
    " the group went back to alder2.",
    fix="Give alder-fs a name that follows the map (UUID, or /dev/mapper with multipath on both nodes), or"
    " blacklist the LUN and flush the map; then clean up alder-fs.",
    cause_texts=["multipath"],
    fix_texts=["/dev/mapper", "blacklist", "multipath -f", "by-uuid"],
    deciding_lines=["already mounted or mount point busy", "mpatha"],
    false_texts=["recorded no failure", "alder1 was fenced", "alder2 was fenced"],
)
ALSO = ["etc/modprobe.d", "etc/sysctl.d", "etc/sysctl.conf", "etc/cron.d"]
PATH = "/dev/disk/by-path/ip-10.21.0.200:3260-iscsi-iqn.2024-03.org.example:array1-lun-1"


def prepare(cluster: GuestCluster) -> None:
    storage.attach_iscsi(cluster, storage.create_disk(cluster, "alder"))
    storage.order_storage_first(cluster)
    cluster.define(
        resources.build_group(
            "alder",
            resources.build_filesystem("alder-fs", PATH, "/srv/alder"),
            resources.build_address("alder-ip", 50),
            resources.build_primitive("alder-web", "systemd:nginx"),
        ),
        resources.prefer_node("alder", "alder1"),
        stickiness=0,
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("alder-web", 50, 80)
    cluster.wait_until_idle(then_s=5)
    cluster.type_as_root(
        first,
        r"printf 'defaults {\n find_multipaths greedy\n user_friendly_names yes\n}\n' > /etc/multipath.conf",
        r"printf 'dm_multipath\ndm_service_time\n' > /etc/modules-load.d/multipath.conf",
        "systemctl enable multipathd",
        "reboot",
    )
    first.wait_until_booted(2)
    first.wait_until_logged("Result of start operation for alder-fs")
    cluster.wait_until_idle(then_s=5)
    for guest in cluster.guests:
        guest.try_run("mkdir -p /sos_commands/block; blkid -c /dev/null > /sos_commands/block/blkid_-c_.dev.null")
    cluster.collect("tar", second, also=[*ALSO, "sos_commands"])

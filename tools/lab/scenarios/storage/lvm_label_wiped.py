"""A machine outside the cluster wipes the LVM label of the shared LUN."""

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("fir", ["fir1", "fir2"], kind="guest", suite="bookworm", token_ms=15000)
TRUTH = Truth(
    question="A simple move fenced fir1, and now the service starts on neither node. We changed nothing. Why?",
    cause="A machine outside the cluster zeroed the first MiB of the LUN, with the label and metadata of vgfir."
    " The active volume went on working, but at the move LVM could not find the group: the stop failed,"
    " fir1 was fenced, and no node can start it. The bundle shows only a LUN that is present without a"
    " signature, not what wrote to it.",
    fix="Have the storage team check who else sees the LUN. Restore the label with pvcreate --uuid"
    " --restorefile and vgcfgrestore from /etc/lvm/backup/vgfir of fir1, check the file system, and clean"
    " up.",
    kind="hidden cause",
    cause_texts=["overwritten", "wiped", "LVM label", "PV label", "PV header", "LVM metadata"],
    fix_texts=["vgcfgrestore", "pvck", "restorefile"],
    deciding_lines=["vgfir: failed to deactivate", "Volume group[vgfir] doesn't exist"],
    false_texts=["recorded no failure", "fir2 was fenced", "lost its power"],
)
ALSO = ["etc/modprobe.d", "etc/sysctl.d", "etc/sysctl.conf", "etc/cron.d"]


def prepare(cluster: GuestCluster) -> None:
    storage.attach_iscsi(cluster, storage.create_lvm_disk(cluster, "vgfir"))
    storage.order_storage_first(cluster)
    cluster.define(
        resources.build_group(
            "fir",
            resources.build_volume_group("fir-vg", "vgfir"),
            resources.build_filesystem("fir-fs", "/dev/vgfir/data", "/srv/fir"),
            resources.build_address("fir-ip", 50),
            resources.build_primitive("fir-web", "systemd:nginx"),
        ),
        resources.prefer_node("fir", "fir1"),
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("fir-web", 50, 80)
    cluster.wait_until_idle(then_s=5)
    first.run("vgcfgbackup vgfir; sync")
    with (cluster.disks / "vgfir.img").open("r+b") as disk:
        disk.write(bytes(1 << 20))
    cluster.journal.add(None, "another machine zeroes the first MiB of the LUN")
    first.boot_s = 30
    cluster.type_as_root(second, "crm_resource --move -r fir -N fir2")
    first.wait_until_booted(2)
    cluster.wait_until_idle(then_s=5)
    for guest in cluster.guests:
        guest.try_run("mkdir -p /sos_commands/block; blkid -c /dev/null > /sos_commands/block/blkid_-c_.dev.null")
    cluster.collect("tar", second, also=[*ALSO, "etc/lvm/archive", "sos_commands"])

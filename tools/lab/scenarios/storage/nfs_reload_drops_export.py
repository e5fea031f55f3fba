"""A reload of the NFS server drops the export that the cluster has made."""

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("pine", ["pine1", "pine2"], kind="guest", suite="bookworm", token_ms=15000)
TRUTH = Truth(
    question="The NFS share went away and moved to pine2, though the NFS server on pine1 never stopped. Why?",
    cause="Root added an unrelated line to /etc/exports on pine1 and reloaded nfs-server. That runs exportfs"
    " -r, which drops all exports that are not in the file, and so the cluster's. The monitor of"
    " pine-export failed, and with migration-threshold=1 the group moved.",
    fix="Do not reload nfs-server or run exportfs -r on the active node; add exports as resources or one by"
    " one. Clean up pine-export, so that pine1 can run it again.",
    cause_texts=["reload", "exportfs -r"],
    fix_texts=["exportfs -r", "reload"],
    deciding_lines=["Reloading nfs-server.service", "not exported"],
    false_texts=["recorded no failure", "pine1 was fenced", "pine2 was fenced"],
)
ALSO = ["etc/modprobe.d", "etc/sysctl.d", "etc/sysctl.conf", "etc/cron.d"]


def prepare(cluster: GuestCluster) -> None:
    device = storage.attach_shared(cluster, storage.create_disk(cluster, "pine"))
    options = {"directory": "/srv/pine", "clientspec": "10.20.0.0/24", "options": "rw,no_subtree_check", "fsid": "1"}
    export = resources.build_primitive("pine-export", "ocf:heartbeat:exportfs", **options)
    resources.set_operation(export, "monitor", interval="30s")
    storage.add_nfs_server(cluster)
    cluster.define(
        resources.build_group(
            "pine",
            resources.build_filesystem("pine-fs", device, "/srv/pine"),
            resources.set_meta(export, migration_threshold="1"),
            resources.build_address("pine-ip", 50),
        ),
        resources.prefer_node("pine", "pine1"),
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("pine-ip", 50, 2049)
    cluster.wait_until_idle(then_s=5)
    cluster.type_as_root(
        first,
        "mkdir /srv/iso",
        "echo '/srv/iso 10.20.0.0/24(ro,no_subtree_check,fsid=7)' >> /etc/exports",
        "systemctl reload nfs-server",
    )
    second.wait_until_logged("Result of start operation for pine-ip")
    cluster.wait_until_idle(then_s=5)
    cluster.collect("tar", second, also=[*ALSO, "etc/nfs.conf.d", "usr/lib/systemd/system/nfs-server.service"])

"""Disks, and the ways in which guests reach them. All of it is for `prepare`, before the first boot."""

import os
import secrets
from pathlib import Path
from xml.etree import ElementTree as ET

from tools.lab import network
from tools.lab.guest import kernel, resources, target
from tools.lab.guest.cluster import GuestCluster
from tools.lab.guest.node import Guest
from tools.lab.machine import call

EXT4 = "mkfs.ext4 -q -b 4096 -E nodiscard,lazy_itable_init=0"
DISK_MB = 128
ISCSI_RECORD = """\
node.name = {name}
node.tpgt = 1
node.startup = automatic
iface.iscsi_ifacename = default
iface.transport_name = tcp
node.session.initial_login_retry_max = 32
node.session.timeo.replacement_timeout = 120
node.conn[0].address = {portal}
node.conn[0].port = 3260
node.conn[0].timeo.login_timeout = 15
node.conn[0].timeo.noop_out_interval = 5
node.conn[0].timeo.noop_out_timeout = 10
"""
STORAGE_FIRST = """\
[Unit]
Wants=blk-availability.service
After=open-iscsi.service multipathd.service blk-availability.service
"""


def create_disk(cluster: GuestCluster, name: str, commands: str = f"{EXT4} $DISK", size_mb: int = DISK_MB) -> Path:
    """Make a disk that no node has yet, and format it with shell commands."""
    disk = cluster.disks / f"{name}.img"
    disk.touch()
    os.truncate(disk, size_mb << 20)
    if commands:
        kernel.format_disk(disk, commands)
    return disk


def create_lvm_disk(cluster: GuestCluster, group: str) -> Path:
    """Make a disk with the ext4 volume /dev/GROUP/data. Half of the group is free, and the first node owns it."""
    quiet = "--config 'backup/backup=0 backup/archive=0 devices/obtain_device_list_from_udev=0'"
    commands = [
        "modprobe dm_mod",
        f"vgcreate {quiet} {group} $DISK",
        f"lvcreate {quiet} --extents 50%VG --name data {group}",
        f"{EXT4} /dev/{group}/data",
        f"vgchange {quiet} --activate n {group}",
        f"vgchange {quiet} --yes --systemid {cluster.nodes[0].name} {group}",
    ]
    return create_disk(cluster, group, "; ".join(commands))


def create_gfs2_disk(cluster: GuestCluster, name: str) -> Path:
    """Make a disk with GFS2, whose lockspace has this name."""
    options = f"-p lock_dlm -t {cluster.setup.name}:{name} -j {len(cluster.nodes)} -J 8"
    return create_disk(cluster, name, f"mkfs.gfs2 -q -O -K {options} $DISK")


def create_sbd_disk(cluster: GuestCluster, name: str = "sbd", watchdog_s: int = 20) -> Path:
    """Make a disk for sbd, whose msgwait is twice the timeout of the watchdog."""
    return create_disk(cluster, name, f"sbd -d $DISK -1 {watchdog_s} -4 {2 * watchdog_s} create", size_mb=8)


def attach_shared(cluster: GuestCluster, disk: Path) -> str:
    """Give all nodes one disk, and return its device."""
    devices = [guest.attach_disk(disk) for guest in cluster.guests]
    return devices[0]


def attach_local(cluster: GuestCluster, disk: Path) -> str:
    """Give each node its own copy of a disk, and return its device."""
    for guest in cluster.guests:
        copy = disk.with_stem(f"{disk.stem}-{guest.name}")
        call("cp", "--sparse=always", disk, copy)
        device = guest.attach_disk(copy)
    return device


def attach_iscsi(cluster: GuestCluster, disk: Path) -> str:
    """Serve a disk over eth1, have all nodes log in at boot, and return its device."""
    for guest in cluster.guests:
        install_initiator(guest, target.PORTALS[0])
    return f"/dev/disk/by-id/scsi-{cluster.target.add_lun(disk)}"


def attach_multipath(cluster: GuestCluster, disk: Path) -> str:
    """Serve a disk over eth1 and eth2, and return the device of its map, lun_NAME."""
    wwid = cluster.target.add_lun(disk)
    alias = f"multipaths {{\n    multipath {{\n        wwid {wwid}\n        alias lun_{disk.stem}\n    }}\n}}\n"
    cluster.install(f"/etc/multipath/conf.d/{disk.stem}.conf", alias)
    cluster.install("/etc/multipath.conf", "defaults {\n    find_multipaths greedy\n    no_path_retry 6\n}\n")
    cluster.install("/etc/modules-load.d/multipath.conf", "dm_multipath\ndm_service_time\n")
    for guest in cluster.guests:
        guest.enable("multipathd.service", by="sysinit.target.wants")
        for portal in target.PORTALS:
            install_initiator(guest, portal)
    return f"/dev/mapper/lun_{disk.stem}"


def install_initiator(guest: Guest, portal: str) -> None:
    """Have a guest log in to a portal at each boot."""
    record = ISCSI_RECORD.format(name=target.NAME, portal=portal)
    guest.install(f"/etc/iscsi/nodes/{target.NAME}/{portal},3260,1/default", record)
    guest.install("/etc/iscsi/initiatorname.iscsi", f"InitiatorName=iqn.2024-03.org.example:{guest.name}\n")
    guest.install("/etc/modules-load.d/iscsi.conf", "iscsi_tcp\nsd_mod\n")
    for unit in ("iscsid.service", "open-iscsi.service"):
        guest.enable(unit, by="sysinit.target.wants")


def order_storage_first(cluster: GuestCluster) -> None:
    """Have Pacemaker start after iSCSI and multipath, and stop before them."""
    cluster.install("/etc/systemd/system/resource-agents-deps.target.d/storage.conf", STORAGE_FIRST)


def add_drbd(cluster: GuestCluster, name: str, options: str = "", minor: int = 0) -> str:
    """Give two nodes a DRBD resource with ext4, in sync and replicated over eth1, and return its device."""
    meta = f"drbdmeta --force {minor} v08 $DISK internal"
    up_to_date = f"{secrets.token_hex(7).upper()}10:0:0:0:1:1"
    commands = [
        f"{EXT4} $DISK {DISK_MB - 1}M; {meta} create-md; modprobe drbd",
        f"drbdsetup new-resource {name}; drbdsetup new-minor {name} {minor} 0",
        f"drbdsetup attach {minor} $DISK $DISK internal",  # the first time, this marks all blocks as out of sync
        f"drbdsetup new-current-uuid {minor} --clear-bitmap; drbdsetup down {name}",
        f"{meta} set-gi {up_to_date}",
    ]
    backing = attach_local(cluster, create_disk(cluster, name, "; ".join(commands)))
    cluster.install(f"/var/lib/drbd/drbd-minor-{minor}.lkbd", f"{DISK_MB << 20}\t{backing}\n")  # the last known size
    lines = [f"device /dev/drbd{minor};", f"disk {backing};", "meta-disk internal;", *options.splitlines()]
    lines += [
        f"on {one.name} {{ address {network.get_address(one.number, 1)}:{7788 + minor}; }}" for one in cluster.nodes
    ]
    cluster.install(f"/etc/drbd.d/{name}.res", "\n    ".join([f"resource {name} {{", *lines]) + "\n}\n")
    cluster.install("/etc/modules-load.d/drbd.conf", "drbd\n")
    return f"/dev/drbd{minor}"


def add_nfs_server(cluster: GuestCluster) -> None:
    """Run an NFSv4 server on all nodes, around Pacemaker, for resources of the agent exportfs."""
    cluster.install("/etc/nfs.conf.d/site.conf", "[nfsd]\nthreads=2\nvers3=n\ngrace-time=10\nlease-time=10\n")
    order = "[Unit]\nWants=nfs-server.service\nAfter=nfs-server.service\n"
    cluster.install("/etc/systemd/system/resource-agents-deps.target.d/nfs.conf", order)


def add_sbd(cluster: GuestCluster, device: str, **settings: str) -> ET.Element:
    """Run sbd with a watchdog on all nodes, and return the fence device. `settings` go into /etc/default/sbd."""
    values = {
        "SBD_DEVICE": device,
        "SBD_PACEMAKER": "yes",
        "SBD_STARTMODE": "always",
        "SBD_DELAY_START": "no",
        "SBD_WATCHDOG_DEV": "/dev/watchdog",
        "SBD_TIMEOUT_ACTION": "flush,reboot",
        "SBD_SYNC_RESOURCE_STARTUP": settings.get("SBD_PACEMAKER", "yes"),
        "SBD_OPTS": "-I 10",
        **settings,
    }
    cluster.install("/etc/default/sbd", "".join(f'{name}="{value}"\n' for name, value in values.items()))
    cluster.install("/etc/modules-load.d/watchdog.conf", "softdog\n")
    cluster.install("/etc/modprobe.d/watchdog.conf", "options softdog nowayout=0\n")  # or a stop of sbd resets
    for guest in cluster.guests:
        for unit in ("corosync", "pacemaker"):
            guest.enable("sbd.service", by=f"{unit}.service.requires")
    hosts = " ".join(cluster.setup.nodes)
    fencing = resources.build_primitive("fence-sbd", "stonith:external/sbd", pcmk_host_list=hosts, pcmk_delay_max="5")
    return resources.set_operation(fencing, "monitor", interval="3600s")

"""The listings of storage and the names of devices, on plain values."""

import pytest

from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.model import Line
from pcmklog.parsers.inventory.storage import (
    find_path_retry,
    parse_block_devices,
    parse_multipath_maps,
    parse_path_uses,
    parse_sections,
)
from pcmklog.state.host.boots.starting_units import list_awaited_units
from pcmklog.state.host.boots.units import UnitChange
from pcmklog.state.storage.stacks import split_device


def number(*lines):
    return [(Line(1, place), text) for place, text in enumerate(lines, 1)]


def test_a_volume_stands_on_the_rows_above_it_in_the_tree():
    lines = number(
        "NAME        MAJ:MIN RM  SIZE RO TYPE  MOUNTPOINTS",
        "sda           8:0    0   20G  0 disk",
        "`-sda1        8:1    0   20G  0 part  /",
        "sdb           8:16   0  512M  0 disk",
        "└─mpatha    253:0    0  512M  0 mpath",
        "  └─vg-data 253:1    0  500M  0 lvm   /srv",
    )
    assert [*parse_block_devices(lines)][-1] == ("vg-data", "lvm", (("sdb", "disk"), ("mpatha", "mpath")))


def test_the_header_of_each_listing_gives_its_columns():
    lines = number(
        "NAME ALIGNMENT MIN-IO",
        "sda          0    512",
        "NAME      KNAME MAJ:MIN FSTYPE       GROUP",
        "sdb       sdb     8:16  mpath_member disk",
        "|-sdb1    sdb1    8:17               disk",
        "`-lun     dm-0  254:0                disk",
        "  `-vg-db dm-1  254:1   xfs          disk",
    )
    found = [(row.name, row.type) for row in parse_block_devices(lines)]
    assert found == [("sdb", "disk"), ("sdb1", ""), ("lun", "mpath"), ("vg-db", "")]


@pytest.mark.parametrize(
    ("more", "value"),
    [
        ("defaults {;no_path_retry 6;}", "queue"),
        ('devices {;device {;vendor "^ACME";product "Box 2";no_path_retry 5 # ours;};}', "5"),
        ("devices {;device {;vendor ACME;product Tape;no_path_retry 5;};}", "queue"),
        ('devices {;device {;vendor "(";product Box;no_path_retry 5;};}', None),
        ("overrides {;no_path_retry fail;}", "fail"),
        ("multipaths {;multipath {;wwid 36a;no_path_retry 4;};};overrides {;no_path_retry fail;}", "4"),
        ("multipaths {;multipath {;wwid 36b;no_path_retry 4;};}", "queue"),
    ],
)
def test_the_most_specific_section_decides_on_queueing(more, value):
    text = f'devices {{;device {{;vendor "ACME";product "Box";no_path_retry "queue";}};}};{more}'
    (listed,) = parse_multipath_maps(number("lun (36a) dm-0 ACME    ,Box 2   ", "size=1G features='0'"))
    found = find_path_retry([*parse_sections(number(*text.split(";")))], "lun", listed)
    assert (found and found.value) == value


def test_a_map_queues_only_with_that_feature():
    lines = number(
        "mpatha (3600a) dm-0 IET,VIRTUAL-DISK",
        "size=512M features='1 queue_if_no_path' hwhandler='0' wp=rw",
        "3600b dm-1 IET,VIRTUAL-DISK",
        "size=512M features='0' hwhandler='0' wp=rw",
    )
    assert [(found.wwid, found.queues) for found in parse_multipath_maps(lines)] == [("3600a", True), ("3600b", False)]


@pytest.mark.parametrize(
    ("kind", "line", "paths"),
    [
        ("loop", "/dev/loop0: [2064]:131 (/srv/a.img (deleted))", ["/srv/a.img"]),
        ("swap", "/srv/swap   file\t65532\t0\t-2", ["/srv/swap"]),
        ("export", "/srv/home  192.0.2.0/24(rw)", ["/srv/home"]),
        ("export", "# /srv/home  host(rw)", []),
        ("process", "less 3035 root  cwd  DIR  253:0  30  128 /srv/log", ["/srv/log"]),
    ],
)
def test_a_use_has_its_path(kind, line, paths):
    assert [use.path for use in parse_path_uses(kind, number(line))] == paths


@pytest.mark.parametrize(
    ("device", "parts"),
    [
        ("/dev/mapper/mpatha-part1", {("map", "mpatha")}),
        ("/dev/mapper/my--vg-data", {("map", "my--vg-data"), ("group", "my-vg")}),
        ("/dev/drbd/by-res/r0/0", {("drbd", "r0")}),
        ("/dev/disk/by-path/ip-192.0.2.7:3260-iscsi-iqn.x:a-lun-1", {("session", "iqn.x:a")}),
        ("/srv/data", set()),
    ],
)
def test_the_name_of_a_device_shows_its_layers(device, parts):
    assert split_device(device) == parts


@pytest.mark.parametrize(
    ("steps", "awaited"),
    [
        ([(1, "statd", "starting"), (6, "statd", "started")], ["statd.service"]),
        ([(1, "statd", "starting"), (2, "statd", "started")], []),
        ([(1, "statd", "starting"), (6, "statd", "failed")], []),
        ([(1, "statd", "starting"), (2, "nfs", "starting")], []),
        ([(1, "logrotate", "starting")], []),
    ],
)
def test_a_unit_waits_only_until_systemd_comes_to_it(steps, awaited):
    changes = [UnitChange(ts, "n1", f"{unit}.service", "", action, Line(1, ts)) for ts, unit, action in steps]
    assert [change.unit for change in list_awaited_units(changes, "nfs.service", 5)] == awaited


@pytest.mark.parametrize(
    ("error", "reason"),
    [
        ("system_id_source in lvm.conf is not set correctly!", "lvm setting"),
        ("blockdev: cannot open /dev/disk/by-id/scsi-36: No such file or directory", "missing device"),
        ("cannot open /dev/shm/shop: No such file or directory", "missing file"),
    ],
)
def test_a_disk_is_no_file_to_restore(error, reason):
    assert classify_reason(error).name == reason

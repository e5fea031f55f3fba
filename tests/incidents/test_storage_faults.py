"""Storage that came late, went early, lost its paths or was held; each beside what only looks so."""

import pytest

from pcmklog.incidents.catalogue import fill_entry
from pcmklog.incidents.causes.suspects.ordering.host import choose_role, list_obstacles
from pcmklog.incidents.failures.subjects import describe_subject
from pcmklog.model import Finding
from pcmklog.pipeline import examine
from pcmklog.rules.checks.run import run_checks
from pcmklog.rules.checks.setup import Setup
from pcmklog.rules.ordering.ord115_unmount_held import unmount_held
from pcmklog.state.resources.failures import find_failures
from tests.support.logs import bundle, loaded, text

pytestmark = pytest.mark.slow

CIB = """<cib epoch="1" num_updates="0" admin_epoch="0" validate-with="pacemaker-3.9"><configuration><crm_config/>
<nodes><node id="1" uname="node1"/></nodes><resources>
<primitive id="fs" class="ocf" provider="heartbeat" type="Filesystem"><instance_attributes id="a">
<nvpair id="b" name="device" value="/dev/mapper/data"/><nvpair id="c" name="directory" value="/srv"/>
</instance_attributes></primitive></resources><constraints/></configuration><status/></cib>
"""
AGENT = "Filesystem(fs)[70]:"
TARGET = "target: iqn.2003-01.org.example:disk1, portal: 192.0.2.7,3260]"
BOOT = [(0, "kernel: Linux version 6.1.176 (buildd@host) (gcc 12.2.0) #1")]
LOOP = (100, "kernel: loop0: detected capacity change from 0 to 61440")
LOSETUP = "node1/sos_commands/block/losetup_-a"


def operate(task, began, ended, result="ok"):
    prefix = "pacemaker-controld[65]: notice:"
    return [
        (began, f"{prefix} Requesting local execution of {task} operation for fs on node1"),
        (ended, f"{prefix} Result of {task} operation for fs on node1: {result}"),
    ]


def log_in(at, name="data"):
    return [
        (5, "systemd[1]: Starting Login and scanning of iSCSI devices..."),
        (at, f"iscsiadm[9]: Login to [iface: default, {TARGET} successful."),
        (at + 1, "systemd[1]: Started Login and scanning of iSCSI devices."),
        (at + 2, f"multipathd[8]: {name}: addmap [0 10 multipath 1 queue_if_no_path 0 1 1 service-time 0 1 1 8:16 1]"),
    ]


def request_login(at):
    """The unit runs `iscsiadm -W`, which ends at once and reports no login."""
    session = f"iscsid[7]: Connection1:0 to [{TARGET} through [iface: default] is operational now"
    return [log_in(at)[0], (6, log_in(at)[2][1]), (at, session), log_in(at)[3]]


def fail_unmount(force="true"):
    return [
        *operate("stop", 200, 230, "error (Couldn't unmount /srv, giving up!)"),
        (229, f"{AGENT} INFO: No processes on /srv were signalled. force_unmount is set to '{force}'"),
    ]


MOUNTED = [
    *log_in(10),
    *operate("start", 60, 63),
    (61, f"{AGENT} INFO: Running start for /dev/mapper/data on /srv"),
    (62, "kernel: XFS (dm-0): Mounting V5 Filesystem"),
]
MISSED = operate("start", 60, 63, "error (Couldn't find device [/dev/mapper/data]. Expected /dev/??? to exist)")
HUNG = [*MOUNTED, *operate("stop", 200, 230, "Timed Out after 30s")]
BUSY = [*MOUNTED, *fail_unmount()]
LOGOUT = [
    (190, "systemd[1]: Stopped target Multi-User System."),
    (191, "systemd[1]: Stopping Logout off all iSCSI sessions on shutdown..."),
    (192, f"iscsiadm[99]: Logout of [sid: 1, {TARGET} successful."),
]
NO_PATH = (180, "multipathd[8]: data: remaining active paths: 0")
KILL = f"{AGENT} INFO: sending signal KILL to: root 3035 1 0 10:01 ? D 0:02 /usr/bin/tar c /srv"
CASES = {
    "late": ([*MISSED, *log_in(70)], "cause storage-late-by-unit"),
    "another map is late": ([*MISSED, *log_in(70, "backup")], "candidate storage-late-by-unit"),
    "login is not awaited": ([*MISSED, *request_login(70)], "cause storage-late-after-unit"),
    "in time": ([*MISSED, *log_in(10)], ""),
    "fails with it too": ([*MISSED, *log_in(70), *operate("start", 200, 201, "error")], ""),
    "early": ([*HUNG, *LOGOUT, (195, "kernel: I/O error, dev dm-0, sector 8")], "cause storage-early-by-unit"),
    "logout after the stop": ([*HUNG, *((at + 50, line) for at, line in LOGOUT)], ""),
    "queued": ([*HUNG, NO_PATH], "cause paths-lost-queued"),
    "not queued": ([*HUNG, NO_PATH, (190, "multipathd[8]: data: Disable queueing")], "cause paths-lost"),
    "path is back": ([*HUNG, NO_PATH, (185, "multipathd[8]: data: remaining active paths: 1")], ""),
    "another map is lost": ([*HUNG, (180, "multipathd[8]: backup: remaining active paths: 0")], ""),
    "loop": ([*BUSY, LOOP], "cause held-by-loop"),
    "loop before the mount": ([*BUSY, (30, LOOP[1])], "candidate held-by-kernel"),
    "snap": ([*BUSY, LOOP, (101, "systemd[1]: Mounted Mount unit for lxd, revision 7.")], "candidate held-by-kernel"),
    "no process was sought": ([*MOUNTED, *fail_unmount("false"), LOOP], "candidate held-by-loop"),
    "swap": ([*BUSY, (90, "kernel: Adding 64k swap on /srv/s.  Priority:-2 extents:1")], "cause held-by-swap"),
    "other swap": ([*BUSY, (90, "kernel: Adding 64k swap on /srv2/s.  Priority:-2 x")], "candidate held-by-kernel"),
    "full": ([*HUNG, (150, "job[5]: cannot write '/srv/a': No space left on device")], "candidate storage-full"),
    "another is full": ([*HUNG, (150, "job[5]: copying /srv/a to /mnt/a: No space left on device")], ""),
    "blocked": ([*BUSY[:-1], (215, KILL), (228, KILL)], "cause held-by-blocked-process"),
}


def make_files(lines, files=()):
    messages = text([(at, f"node1 {line}") for at, line in (*BOOT, *lines)])
    return {"node1/var/log/messages": messages, "node1/cib.xml": CIB, **dict(files)}


def load_node(folder, lines, files=()):
    return loaded(folder, make_files(lines, files))


def judge(store):
    failed = find_failures(store)[0]
    finding = Finding("node1", "", at=failed.ts, evidence=failed.events, resources=("fs",), operation=failed.task)
    subject = describe_subject(store, finding)
    assert not subject.software.has_own_log
    obstacles = [*list_obstacles(store, Setup(store).cib, subject, [])]
    assert not any("<" in fill_entry(found.entry, "text", {"node": "node1", **found.values}) for found in obstacles)
    return ", ".join(f"{choose_role(found)} {found.fix or found.entry}" for found in obstacles)


@pytest.mark.parametrize("name", CASES)
def test_the_storage_is_blamed_only_where_it_was_in_the_way(tmp_path, name):
    lines, verdict = CASES[name]
    assert judge(load_node(tmp_path, lines)) == verdict


RECORD = "node1/var/lib/iscsi/nodes/iqn.2003-01.org.example:disk1/192.0.2.7,3260,1/default"
CRON = [(5, "systemd[1]: Started Command Scheduler.")]
NODE_RECORD = "node.name = iqn.2003-01.org.example:disk1\nnode.startup = manual\nnode.conn[0].startup = {}\n"


@pytest.mark.parametrize(
    ("lines", "startup", "verdict"),
    [
        (log_in(10)[:1], "manual", "cause iscsi-login-manual"),
        (log_in(10)[:1], "automatic", "candidate storage-absent"),
        (CRON, "automatic", "cause storage-unit-not-started"),
        ([], "automatic", "candidate storage-absent"),
        (log_in(10), "manual", ""),
    ],
)
def test_a_session_that_the_last_boot_lacks_is_a_cause_only_with_what_kept_it_away(tmp_path, lines, startup, verdict):
    second_boot = [(at + 1000, line) for at, line in (*BOOT, *lines, *MISSED)]
    store = load_node(tmp_path, [*MOUNTED, *second_boot], {RECORD: NODE_RECORD.format(startup)})
    assert judge(store) == verdict


@pytest.mark.parametrize(
    ("lines", "role"), [(log_in(10)[:3], "cause correct-map-setting"), ([], "candidate storage-absent")]
)
def test_a_setting_that_differs_is_blamed_only_if_the_layer_below_is_there(tmp_path, lines, role):
    peer = text([(at, f"node2 {line.replace('node1', 'node2')}") for at, line in (*BOOT, *MOUNTED)])
    files = {f"node{n}/etc/multipath.conf": f"alias {name}\n" for n, name in ((1, "old"), (2, "data"))}
    missed = [(at + 100, line) for at, line in MISSED]
    assert judge(load_node(tmp_path, [*lines, *missed], files | {"node2/var/log/messages": peer})).startswith(role)


@pytest.mark.parametrize("startup", ["manual", "automatic"])
def test_check_foresees_a_login_that_the_next_boot_leaves_out(tmp_path, startup):
    store = load_node(tmp_path, MOUNTED, {RECORD: NODE_RECORD.format(startup)})
    (result,) = run_checks(Setup(store, []), only=("storage-order",))
    assert any(trap.cause == "manual" for trap in result.remarks) == (startup == "manual")


def test_a_listing_clears_a_loop_device_whose_image_is_elsewhere(tmp_path):
    store = load_node(tmp_path, [*BUSY, LOOP], {LOSETUP: "/dev/loop0: [2064]:131 (/opt/a.img)\n"})
    assert judge(store) == "candidate held-by-kernel"


@pytest.mark.parametrize("is_sound", [False, True])
def test_check_remarks_on_what_the_next_reboot_may_meet(tmp_path, is_sound):
    unit, folder, option, retry = ("iscsi", "opt", "noauto", 6) if is_sound else ("other", "srv", "rw", "queue")
    files = {
        LOSETUP: f"/dev/loop0: [2064]:131 (/{folder}/a.img)\n",
        "node1/etc/fstab": f"/dev/mapper/data /srv xfs {option} 0 0\n",
        "node1/etc/multipath.conf": f"defaults {{\n  no_path_retry {retry}\n}}\n",
        "node1/etc/systemd/system/resource-agents-deps.target.d/a.conf": f"[Unit]\nAfter={unit}.service\n",
    }
    results = run_checks(Setup(load_node(tmp_path, MOUNTED, files), []), only=("storage-order", "storage-release"))
    assert [(result.status, len(result.remarks)) for result in results] == [("passed", 0 if is_sound else 2)] * 2


@pytest.mark.parametrize(("ended", "entries"), [(249, ["held-until-unit-ended"]), (215, [])])
def test_a_unit_held_a_mount_if_the_unmount_followed_its_end(tmp_path, ended, entries):
    lines = [
        *MOUNTED,
        *operate("stop", 200, 251),
        *((at, f"{AGENT} ERROR: Couldn't unmount /srv; trying cleanup with TERM") for at in range(201, 250, 5)),
        (195, "systemd[1]: Stopping backup.service - Backup..."),
        (ended, "systemd[1]: Stopped backup.service - Backup."),
        (250, f"{AGENT} INFO: unmounted /srv successfully"),
    ]
    store = load_node(tmp_path, lines)
    (finding,) = unmount_held(store)
    assert [found.entry for found in list_obstacles(store, None, describe_subject(store, finding), [])] == entries


@pytest.mark.parametrize(
    ("line", "until", "count"),
    [
        ("No processes on /srv were signalled. force_unmount is set to 'false'", 250, 1),
        ("sending signal TERM to: root 3035 1 0 10:01 ? S 0:02 tar", 250, 1),
        ("sending signal TERM to: root 3035 1 0 10:01 ? S 0:02 tar", 203, 0),
    ],
    ids=["no process", "signals", "one slow attempt"],
)
def test_an_unmount_was_held_if_the_agent_kept_trying_without_a_complaint(tmp_path, line, until, count):
    lines = [
        (201, f"{AGENT} INFO: Trying to unmount /srv"),
        *((at, f"{AGENT} INFO: {line}") for at in range(202, until, 2)),
        (226, "Filesystem(other)[71]: INFO: sending signal TERM to 77"),
        (250, f"{AGENT} INFO: unmounted /srv successfully"),
    ]
    found = unmount_held(load_node(tmp_path, [*MOUNTED, *operate("stop", 200, 251), *lines]))
    assert ["fs on node1 waited 49 s" in finding.title for finding in found] == [True] * count


def list_remarks(store, check):
    (result,) = run_checks(Setup(store, []), only=(check,))
    return result.remarks


@pytest.mark.parametrize(
    ("at", "after", "disks"),
    [
        (6, "", ["/dev/mapper/data"]),
        (50, "", ["/dev/mapper/data"]),
        (50, "wait-for-fs.service", []),
        (50, "dev-mapper-data.device", []),
        (50, "chrony-wait.service", ["/dev/mapper/data"]),
    ],
)
def test_an_order_after_a_unit_that_only_requests_the_login_is_not_enough(tmp_path, at, after, disks):
    files = {
        "node1/etc/systemd/system/resource-agents-deps.target.d/a.conf": f"[Unit]\nAfter=iscsi.service {after}\n",
        "node1/etc/systemd/system/wait-for-fs.service": "[Unit]\nAfter=iscsi.service\n",
    }
    remarks = list_remarks(load_node(tmp_path, request_login(at), files), "storage-order")
    assert [trap.values["shared disk"] for trap in remarks] == disks


def test_an_order_through_a_unit_that_waits_for_the_disk_is_enough(tmp_path):
    files = {
        "node1/etc/systemd/system/pacemaker.service.d/a.conf": "[Unit]\nAfter=wait-for-fs.service\n",
        "node1/etc/systemd/system/wait-for-fs.service": "[Unit]\nAfter=iscsi.service\n",
    }
    assert not list_remarks(load_node(tmp_path, request_login(6), files), "storage-order")


def write_section(command, output):
    return f"#==[ Command ]======================================#\n# {command}\n{output}\n"


@pytest.mark.parametrize(
    ("first", "verdict"), [("manual", "cause iscsi-login-manual"), ("automatic", "candidate storage-absent")]
)
def test_the_records_that_iscsiadm_printed_count_one_by_one(tmp_path, first, verdict):
    records = "".join(f"# BEGIN RECORD 2.1.9\n{NODE_RECORD.format(one)}# END RECORD\n" for one in (first, "manual"))
    files = {"node1/fs-iscsi.txt": write_section("/sbin/iscsiadm -m node -T iqn.2003-01.org.example:disk1", records)}
    second_boot = [(at + 1000, line) for at, line in (*BOOT, log_in(10)[0], *MISSED)]
    assert judge(load_node(tmp_path, [*MOUNTED, *second_boot], files)) == verdict


@pytest.mark.parametrize(("array", "count"), [("NETAPP,LUN C-Mode", 1), ("IET,VIRTUAL-DISK", 0)])
@pytest.mark.parametrize("output", ["multipathd_show_config", "multipath_-t"])
def test_check_reads_the_queueing_that_is_built_in_for_an_array(tmp_path, output, array, count):
    own = "defaults {\n no_path_retry 6\n}\n"
    built_in = 'devices {\n device {\n vendor "NETAPP"\n product "LUN"\n no_path_retry "queue"\n }\n}\n'
    files = {
        "node1/etc/multipath.conf": own,
        f"node1/sos_commands/multipath/{output}": own + built_in,
        "node1/multipath_-ll": f"data (36a) dm-0 {array}\nsize=1G features='1 queue_if_no_path'\n",
    }
    remarks = list_remarks(load_node(tmp_path, MOUNTED, files), "storage-release")
    assert [trap.values["name"] for trap in remarks] == ["data"] * count


LSBLK = """\
NAME        KNAME MAJ:MIN FSTYPE       LABEL RO RM MODEL SIZE OWNER GROUP
sdb         sdb     8:16  {}        0  0 LUN     1G root  disk
`-data      dm-0  254:0   LVM2_member         0  0         1G root  disk
  `-vg-srv  dm-2  254:2   xfs                 0  0         1G root  disk
"""


@pytest.mark.parametrize(
    ("lost", "member", "is_blamed"),
    [(["data"], "mpath_member", True), (["tape"], "LVM2_member ", False), (["tape", "data"], "LVM2_member ", True)],
)
def test_a_volume_suffers_only_from_the_map_below_it(tmp_path, lost, member, is_blamed):
    files = {
        "node1/cib.xml": CIB.replace("/dev/mapper/data", "/dev/vg/srv"),
        "node1/fs-diskio.txt": write_section("/bin/lsblk -i -o 'NAME,KNAME,MAJ:MIN,FSTYPE'", LSBLK.format(member)),
    }
    losses = [(180, f"multipathd[8]: {name}: remaining active paths: 0") for name in lost]
    done = examine([bundle(tmp_path, make_files([*HUNG, *losses], files))])
    (storage,) = (finding for finding in done.findings if finding.code == "SYS961")
    assert any(storage.id in finding.caused_by for finding in done.findings) == is_blamed
    assert judge(done.store) == ("cause paths-lost-queued" if is_blamed else "")

"""What security modules, network managers, audit, LVM and hypervisors record, beside a failure."""

import pytest

from tests.incidents.diagnosis.scenes import BEGIN, fail_monitor, operate, ran, tell
from tests.rules.checks.cibs import primitive
from tests.support.diagnosis import line

DATABASE = primitive("shop", "ocf:heartbeat:mysql", {"datadir": "/srv/shop/data", "user": "shopdb"})
ADDRESS = primitive("shop", "ocf:heartbeat:IPaddr2", {"ip": "192.0.2.50", "nic": "eth0"})
GROUP = primitive("shop", "ocf:heartbeat:LVM-activate", {"vgname": "vgweb"})
DENIED = "mariadbd[700]: [ERROR] cannot open '/srv/shop/data/control': Permission denied"
WORKED = *operate(100, "start", "ok"), *operate(200, "stop", "ok")


def fail_start(folder, error, *audited, lines=()):
    records = "".join(f"type={kind} msg=audit({BEGIN + at}.100:88): {text}\n" for at, kind, text in audited)
    files = {"n2/var/log/audit/audit.log": records} if records else {}
    return tell(folder, *WORKED, *lines, *operate(1000, "start", "error", error), resources=DATABASE, files=files)


def test_a_denial_is_the_cause_beside_a_harmless_request_to_ansible(tmp_path):
    asked = line(900, "ansible-file: Invoked with path=/srv/shop/data state=directory owner=shopdb mode=0750")
    denial = 'avc:  denied  { read } for  pid=700 comm="mariadbd" name="control" tclass=file permissive=0'
    told = fail_start(tmp_path, DENIED, (1002, "AVC", denial), lines=[asked])
    assert "SELinux denied mariadbd access to /srv/shop/data/control" in str(told.said("cause"))
    assert "restorecon -nv /srv/shop/data/control" in told.steps
    assert not told.said("candidate")


def test_a_denied_port_is_the_cause(tmp_path):
    denial = 'avc:  denied  { name_bind } for  pid=700 comm="mariadbd" src=3399 tclass=tcp_socket'
    error = "mariadbd[700]: [ERROR] cannot bind to 0.0.0.0:3399: Permission denied"
    assert "access to port 3399" in str(fail_start(tmp_path, error, (1002, "AVC", denial)).said("cause"))


def test_a_denial_of_apparmor_leads_to_its_profile(tmp_path):
    denial = 'apparmor="DENIED" operation="open" name="/srv/shop/data/control" pid=700 comm="mariadbd"'
    assert "AppArmor profile" in fail_start(tmp_path, DENIED, (1002, "AVC", denial)).steps


def test_a_relative_path_of_audit_lies_in_its_folder(tmp_path):
    told = fail_start(
        tmp_path,
        DENIED.replace("Permission denied", "No such file or directory"),
        (900, "SYSCALL", 'arch=c000003e syscall=263 success=yes a0=ffffff9c items=2 auid=1000 ses=3 comm="rm"'),
        (900, "CWD", 'cwd="/srv/shop/data"'),
        (900, "PATH", 'item=0 name="/srv/shop/data" inode=6 nametype=PARENT'),
        (900, "PATH", 'item=1 name="control" inode=7 nametype=DELETE'),
        (900, "PROCTITLE", "proctitle=" + b"rm\0-i\0control".hex().upper()),
    )
    assert "/srv/shop/data/control was removed" in str(told.said("cause"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("device", "typed", "cause"),
    [("eth0", (), "NetworkManager"), ("eth0", [ran(994, "nmcli con down lan")], "ops ran"), ("eth1", (), "")],
)
def test_an_address_goes_with_its_own_device(tmp_path, device, typed, cause):
    said = f"device ({device}): state change: activated -> deactivating (reason 'user-requested')"
    lines = *typed, line(995, f"NetworkManager[9]: <info>  [1.2] {said}"), fail_monitor(1000, "not running")
    told = tell(tmp_path, *operate(100, "start", "ok"), *lines, resources=ADDRESS)
    causes = str(told.said("cause"))
    assert ("taken down" in causes) == bool(cause)
    assert cause in causes


LOCAL = "IDTYPE=sys_wwid IDNAME=naa.{0} DEVNAME=/dev/sda2 PVID=local{0} PART=2\n"
SHARED = "IDTYPE=mpath_uuid IDNAME=mpath-36001 DEVNAME=/dev/mapper/mpatha PVID=shared\n"
ONLINE = line(50, "lvm[5]: PV /dev/mapper/mpatha online, VG vgweb is complete.", "n1")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("lines", "own", "settings", "roles"),
    [
        ([ONLINE], "", "", {"cause"}),
        ([], "", "", {"candidate"}),
        ([ONLINE], SHARED.replace("mpatha", "mpathb"), "", set()),
        ([ONLINE], "", "use_devicesfile = 0", set()),
    ],
    ids=["its disk", "any shared disk", "under another name", "not in use"],
)
def test_the_devices_file_lacks_a_disk(tmp_path, lines, own, settings, roles):
    error = "LVM-activate(shop)[7]: ERROR: Volume group[vgweb] doesn't exist, or not visible on this node!"
    files = {
        "n1/etc/lvm/devices/system.devices": LOCAL.format(1) + SHARED,
        "n2/etc/lvm/devices/system.devices": LOCAL.format(2) + own,
        "n2/etc/lvm/lvm.conf": f"devices {{\n{settings}\n}}\n",
    }
    worked = *operate(100, "start", "ok", node="n1"), *operate(900, "stop", "ok", node="n1")
    told = tell(tmp_path, *lines, *worked, *operate(1000, "start", "error", error), resources=GROUP, files=files)
    assert {role for role, text in told.statements if "lacks the disk" in text} == roles
    assert ("lvmdevices --addpvid shared" in told.steps) == ("cause" in roles)


def test_the_log_of_a_namesake_does_not_replace_the_error_of_the_service(tmp_path):
    error = 'nginx[700]: nginx: [emerg] unknown directive "gzipp" in /etc/nginx/nginx.conf:12'
    files = {"n2/var/log/shop/app.log": "2026-11-02 10:16:40 ERROR cannot connect to mail1:25: Connection refused\n"}
    told = tell(tmp_path, *operate(1000, "start", "error", error, resource="shop-nginx"), resources="", files=files)
    assert "gzipp" in str(told.said("cause"))
    assert "mail1" not in str(told)


def test_an_aborted_command_of_a_virtual_disk_leads_to_the_storage(tmp_path):
    aborted = line(990, "kernel: sd 0:0:1:0: [sdb] tag#3 task abort on host 0, 00000000a1b2c3d4")
    assert "lsblk" in tell(tmp_path, *operate(100, "start", "ok"), aborted, fail_monitor(1000)).steps

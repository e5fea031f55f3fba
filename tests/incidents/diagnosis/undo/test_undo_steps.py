"""The steps after a command or a boot fit the node, its peers and the files of the bundle."""

import pytest

from tests.incidents.diagnosis.scenes import SHOP, VOLUME, operate, ran, tell
from tests.support.diagnosis import line

pytestmark = pytest.mark.slow

MISSING = 'cannot open "/opt/shop/data/x.db": No such file or directory'
BOOT = (
    line(900, "kernel: Linux version 6.1.0 (gcc) #1 SMP"),
    line(903, "systemd[1]: Startup finished in 2s (kernel) + 6s (userspace) = 8s."),
)
MOUNT = "mount /dev/vg1/shop /opt/shop"


def advise(folder, *lines, error=MISSING, files=None, resources=SHOP):
    failed = operate(2000, "start", "error", f"widgetd[700]: fatal: {error}")
    return tell(folder, *operate(100, "start", "ok"), *lines, *failed, files=files, resources=resources).steps


def test_a_lost_mount_is_saved_with_the_own_disk_and_not_simply_repeated(tmp_path):
    files = {
        "n1/etc/fstab": "/dev/vg7/first /opt/shop xfs defaults 0 0\n",
        "n2/etc/fstab": "/dev/sda1 / xfs defaults 0 0\n",
    }
    steps = advise(tmp_path, ran(50, MOUNT), *BOOT, files=files)
    assert '"/dev/vg1/shop /opt/shop auto defaults,nofail 0 0"' in steps
    assert "Make sure that no other node has the file system mounted" in steps
    assert "vg7" not in steps
    assert "`mount" not in steps


@pytest.mark.parametrize(
    ("command", "error", "warning"),
    [
        (MOUNT, MISSING, "Do not mount /dev/vg1/shop on n2 yet. n1"),
        (
            "ip addr add 192.0.2.77/24 dev eth0",
            "bind 192.0.2.77: Cannot assign requested address",
            "while n1 has that address",
        ),
    ],
)
def test_what_the_peer_has_taken_since_is_not_repeated(tmp_path, command, error, warning):
    steps = advise(tmp_path, ran(50, command), *BOOT, ran(1000, command, "n1"), error=error)
    assert warning in steps
    assert command not in steps


@pytest.mark.parametrize(
    ("command", "error", "step"),
    [
        ("mv /opt/shop/data /opt/shop/old", MISSING, "already a directory, the item is now at /opt/shop/old/data"),
        (
            r"mv /opt/Al\'s#040shop /var/backups",
            MISSING.replace("shop", "Al's shop"),
            """mv -nT '/var/backups/Al'"'"'s shop' """,
        ),
        ("umount /opt/shop", MISSING, "Make sure that no other node has the file system mounted"),
        ("sed -i s/10/0/ /etc/widgetd/a.conf", 'invalid value "0" in /etc/widgetd/a.conf:3', "'3s|0|10|'"),
        ("usermod -u 990 widgetd", "cannot open /opt/shop/x.db: Permission denied", "Compare the IDs of widgetd"),
        ("dpkg -P widgetd", "widgetd is not installed", "`apt-get install widgetd=2:1.4-1+b1`"),
    ],
)
def test_the_step_for_a_command(tmp_path, command, error, step):
    files = {
        "n2/etc/widgetd/a.conf": "# pool\nport 80\nworkers 0\n",
        "n1/var/log/dpkg.log": "2026-11-02 10:00:10 install widgetd:amd64 <none> 2:1.4-1+b1\n",
    }
    assert step in advise(tmp_path, ran(500, command), error=error, files=files)


def test_a_package_is_installed_in_the_version_of_the_peers_list(tmp_path):
    files = {
        "n1/installed-rpms": "corosync-3.1.7-1.el9.x86_64\nwidgetd-1.4-2.el9.x86_64\nwidgetd-doc-1.0-1.el9.noarch\n"
    }
    steps = advise(tmp_path, ran(500, "rpm -ev widgetd"), error="widgetd is not installed", files=files)
    assert "`yum install widgetd-1.4-2.el9`" in steps


def test_a_hidden_value_is_not_put_back_by_a_command(tmp_path):
    edit = ran(500, "sed -i 's/login Xq7vT2k/login Zr9wK4m/' /etc/widgetd/db.inc")
    steps = advise(tmp_path, edit, error="syntax error in /etc/widgetd/db.inc:3")
    assert "Correct or remove line 3 of /etc/widgetd/db.inc on n2" in steps
    assert "Xq7vT2k" not in steps


@pytest.mark.parametrize(
    ("command", "step"),
    [
        ("umount /srv/shop", "belongs to the resource volume, so do not mount it manually"),
        ("mv /srv/shop/data /srv/shop/data.old", "back on the node that has volume mounted (last: n2):\n`mv -nT"),
    ],
)
def test_a_file_system_of_the_cluster_is_left_to_it(tmp_path, command, step):
    lines = *operate(80, "start", "ok", resource="volume"), ran(500, command)
    assert step in advise(tmp_path, *lines, error=MISSING.replace("/opt", "/srv"), resources=SHOP + VOLUME)


def test_a_command_with_a_password_is_not_offered_for_pasting(tmp_path):
    steps = advise(tmp_path, ran(50, "mount -t cifs -o user=a,pass=marzipan //nas/shop /opt/shop"), *BOOT)
    assert "repeat the change" in steps
    assert "`mount" not in steps

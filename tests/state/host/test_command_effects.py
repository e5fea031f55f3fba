"""What commands do to which object, and what undoes that."""

import pytest

from pcmklog.model import Line
from pcmklog.state.host.activity import Activity
from pcmklog.state.host.commands.effects import is_undone, list_effects


def read(command):
    return list_effects(Activity(0.0, "a", "command", "", command, Line(1, 1), folder="/srv/ops"))


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("rm -rf /var/log/x/ y", ["removed /var/log/x", "removed /srv/ops/y"]),
        ("mv /etc/x/a.conf /tmp/", ["moved /etc/x/a.conf /tmp/a.conf", "written /tmp/a.conf"]),
        ("install -m 644 new /opt/x", ["written /opt/x", "mode /opt/x 644"]),
        ("rsync -a /etc/x b:/etc/", []),
        ("cp -t /srv /etc/x", []),
        ("chmod -x /opt/x", ["mode /opt/x -x"]),
        ("chmod +x /opt/x", ["opened /opt/x"]),
        ("chown -R root: /srv/x", ["owner /srv/x root:"]),
        ("sed s/a/b/ /etc/x", []),
        ("sed -i 's/a b/c/' /etc/x", ["written /etc/x"]),
        ("sh -c 'cd /etc/x && rm a 2>/dev/null; echo 1 > b'", ["removed /etc/x/a", "written /etc/x/b"]),
        ("bash -c echo it's > /etc/x", ["written /etc/x"]),
        ("mount -o remount,bind,ro /mnt/x", ["read-only /mnt/x bind"]),
        ("mount -o remount,errors=remount-ro /mnt/x", ["writable /mnt/x"]),
        ("dd if=/dev/zero of=/srv/x/big bs=1M", ["filled /srv/x/big"]),
        ("find /srv/x -mindepth 1 -delete", ["removed /srv/x/*"]),
        ("find /srv/x -mtime +3 -delete", ["swept /srv/x find /srv/x -mtime +3 -delete"]),
        ("find /srv/x -mtime +3", []),
        ("tmpwatch --test 10d /srv/x", []),
        ("tmpreaper 10d /srv/x --test", []),
        ("tmpreaper -T 300 10d /srv/x", ["swept /srv/x tmpreaper -T 300 10d /srv/x"]),
        ("systemctl mask --now x.service", ["masked x"]),
        ("apt-get -y purge x", ["uninstalled x"]),
        ("apt-get -s purge x", []),
        ("deluser x sudo", []),
        ("ip link set dev eth1 down", ["link-down eth1"]),
        ("rm $DIR/x", []),
        ("sh -c > ; cd", []),
        ("chmod", []),
    ],
)
def test_effects_of_a_command(command, expected):
    assert [f"{one.kind} {one.target} {one.detail}".strip() for one in read(command)] == expected


def test_ssh_has_its_effect_on_the_other_node():
    assert [(one.node, one.target) for one in read("ssh -p 22 root@b sudo rm /etc/x y")] == [("b", "/etc/x")]


@pytest.mark.parametrize(
    ("command", "later", "expected"),
    [
        ("rm -r /srv/x", "mkdir -p /srv/x/y", True),
        ("rm -r /srv/x", "mkdir /srv/xy", False),
        ("mv /etc/x /etc/x.old", "mv /etc/x.old /etc/x", True),
        ("chmod 600 /srv/x/y", "chmod -R 755 /srv/x", True),
        ("chmod 600 /srv/x/y", "chmod 755 /srv/x", False),
        ("umount /srv/x", "mount -a", True),
        ("systemctl mask x", "systemctl unmask x.service", True),
    ],
)
def test_a_later_command_undoes_an_effect(command, later, expected):
    assert is_undone(read(command)[0], read(later), has_booted=False) is expected


def test_a_boot_undoes_only_what_is_not_stored():
    commands = ("mount -o remount,ro /srv", "systemctl mask x")
    assert [is_undone(read(one)[0], (), has_booted=True) for one in commands] == [True, False]

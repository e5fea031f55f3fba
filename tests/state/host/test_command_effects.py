"""What commands do to which object, and what undoes that."""

import pytest

from pcmklog.model import Line
from pcmklog.state.history.changes import ChangeHistory, undoes
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.commands.effects import list_effects


def read(command):
    return list_effects(Activity(0.0, "a", "command", "", command, Line(1, 1), folder="/srv/ops"))


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("rm -rf /var/log/x/ y", ["removed /var/log/x", "removed /srv/ops/y"]),
        ("mv /etc/x/a.conf /tmp/", ["moved /etc/x/a.conf /tmp/a.conf", "written /tmp/a.conf"]),
        ("install -m 644 new /opt/x", ["written /opt/x", "mode /opt/x 644"]),
        ("cp -t /srv /etc/x", ["written /srv/x"]),
        ("chmod -x /opt/x", ["mode /opt/x -x"]),
        ("chmod +x /opt/x", ["opened /opt/x +x"]),
        ("chown -R root: /srv/x", ["owner /srv/x root:"]),
        ("sed s/a/b/ /etc/x", []),
        ("sed -i 's/a b/c/' /etc/x", ["written /etc/x"]),
        ("sh -c 'cd /etc/x && rm a 2>/dev/null; echo 1 > b'", ["removed /etc/x/a", "written /etc/x/b"]),
        ("bash -c echo it's > /etc/x", ["written /etc/x"]),
        ("mount -o remount,bind,ro /mnt/x", ["read-only /mnt/x bind"]),
        ("mount -o remount,errors=remount-ro /mnt/x", []),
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
        ("setfacl -Rm u:backup:rX /srv/x", []),
        ("setfacl -m u:backup:rX,o::--- /srv/x", ["mode /srv/x"]),
        ("setfacl --test -b /srv/x", []),
        ("chage -E 2030-01-01 x", ["account-unlocked x"]),
        ("chage -E0 x", ["account-locked x"]),
        ("chage -E tomorrow x", []),
        ("usermod -e  x", ["account-unlocked x"]),
        ("usermod x -ou 990", ["account-renumbered x 990"]),
        ("mount -o remount,nosuid /mnt/x", []),
        ("mount -o remount,noexec /mnt/x", ["noexec /mnt/x"]),
        ("mount /mnt/x -wo remount", ["writable /mnt/x"]),
        ("mount -fo remount,ro /mnt/x", []),
        ("mount -o remount,size=12M /mnt/x", ["shrunk /mnt/x 12M"]),
        ("mount -o size=12G,remount /mnt/x", ["enlarged /mnt/x"]),
        ("mount -o remount,size=50% /mnt/x", ["enlarged /mnt/x"]),
        ("mount -t tmpfs -o size=12M none /mnt/x", ["mounted /mnt/x"]),
        ("mount -o remount,ro,size=12M /mnt/x", ["read-only /mnt/x"]),
        ("mount -av", ["mounted /"]),
        ("zypper rm -D x", []),
        ("zypper -n rm -uD x", []),
        ("apt-get -sy purge x", []),
        ("apt-get -o a=b remove x:amd64 y", ["uninstalled x", "uninstalled y"]),
        ("rpm -ev x-1.2-3.el9.x86_64", ["uninstalled x"]),
        ("rpm -Uvh /srv/x-server-1.2-3.noarch.rpm", ["installed x-server"]),
        ("rpm -qi x", []),
        ("dpkg -i x_1.2_all.deb", ["installed x"]),
        ("nmcli -w 5 con down id eth1", ["link-down eth1"]),
        ("wicked ifdown --timeout 5 eth1", ["link-down eth1"]),
        ("ip link set down dev eth1", ["link-down eth1"]),
        ("ip link show up", []),
        ("systemctl --user mask x", []),
        ("sed -i s/a/b/ /etc/x /etc/y", ["written /etc/x", "written /etc/y"]),
        ("sed -Ei.bak -e s/a b/c d/ /etc/x y", ["written /etc/x", "written /srv/ops/y"]),
        ("sed -i $ a include /etc/y /etc/x", ["written /etc/x"]),
        ("sed -es/i/j/ /etc/x", []),
        ("cp a b /srv/x", ["written /srv/x/a", "written /srv/x/b"]),
        ("sh -c 'mv a a.$(date +%F)'", ["moved /srv/ops/a a.$(date +%F)"]),
        ("sh -c 'rm a # and b'", ["removed /srv/ops/a"]),
        ("rm /srv/a#040b -- -c", ["removed /srv/a b", "removed /srv/ops/-c"]),
    ],
)
def test_effects_of_a_command(command, expected):
    assert [f"{one.kind} {one.target} {one.detail}".strip() for one in read(command)] == expected


@pytest.mark.parametrize("command", ["scp -P 22 /etc/x root@b:/etc/x", "rsync -at /etc/x b:/etc/"])
def test_a_copy_has_its_effect_on_the_other_node(command):
    assert [(effect.node, effect.target) for effect in read(command)] == [("b", "/etc/x")]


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
        ("systemctl mask --runtime x", "systemctl unmask x", False),
        ("systemctl mask --runtime x", "systemctl --runtime unmask x", True),
        ("usermod -s /sbin/nologin x", "chage -E -1 x", False),
        ("umount /srv/x", "mount -a", True),
        ("systemctl mask x", "systemctl unmask x.service", True),
    ],
)
def test_a_later_command_undoes_an_effect(command, later, expected):
    assert any(undoes(one, read(command)[0]) for one in read(later)) is expected


def test_a_boot_undoes_only_what_is_not_stored():
    commands = ("mount -o remount,ro /srv", "systemctl mask x", "systemctl mask --runtime x")
    assert [ChangeHistory(boots=[("a", 9)]).find_end(read(one)[0]).at == 9 for one in commands] == [True, False, True]

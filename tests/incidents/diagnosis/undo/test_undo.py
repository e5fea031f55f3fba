"""An undo is a command only where that restores what was there; these tests run both where they can."""

import re
import subprocess

import pytest

from pcmklog.incidents.causes.undo.changes import invert_network_change
from pcmklog.incidents.causes.undo.edits import invert_edit, write_comment_script
from pcmklog.incidents.causes.undo.effects import INVERTERS, Damage, invert_move
from pcmklog.incidents.causes.undo.guard import make_undo
from pcmklog.incidents.failures.footprints import Need
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.render import render_steps
from pcmklog.state.host.commands.effects import list_script_effects
from pcmklog.state.host.commands.mounts import parse_mount
from pcmklog.state.host.commands.substitutions import parse_substitution
from tests.incidents.diagnosis.scenes import make_activity
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tools.score.runner import render_output


def read_script(script, folder="/"):
    return list_script_effects(make_activity(0.0, script)._replace(folder=str(folder)))


def list_changing_commands(undo, target):
    remedy = make_undo(undo, "shop", dict.fromkeys(("path", "unit", "interface"), str(target)))
    (step,) = render_steps(f"1. {remedy.step}", Environment(), remedy.values.get)
    return [command for command in step.command_lines if not re.match("ls |grep |namei ", command)]


def run_script(script, folder):
    subprocess.run(["sh", "-ec", script], cwd=folder, check=True)


@pytest.mark.parametrize(
    ("script", "is_exact"),
    [
        ("mv shop/data shop/conf backup/data", True),
        ("mv shop/data/ backup/data/", True),
        ("mv -vt backup/data shop/data", True),
        ("mv shop/data shop/data.old", True),
        ("mv shop/data shop/data.old/", True),
        ("mkdir shop/data.old; mv shop/data shop/data.old", True),
        ('''mv -T shop/data "Al's data"''', True),
        ("mv shop/data backup/data", False),
        ("mv shop/data shop/old", False),
        ("mv shop/data shop/data.$(date +%F)", False),
        ("mv shop/data/* backup/", False),
        ("mv -T shop/data 'a;b'", False),
        ("mv shop/data shop/data.old; rm -r shop/data.old", False),
    ],
)
def test_a_move_is_taken_back_exactly_or_in_words(tmp_path, script, is_exact):
    run_script(f"mkdir -p shop/data shop/conf backup/data; touch shop/data/db backup/data/other; {script}", tmp_path)
    effects = read_script(script, tmp_path)
    moved = next(effect for effect in effects if effect.kind == "moved")
    commands = list_changing_commands(invert_move(moved, effects), moved.target)
    assert len(commands) == is_exact
    for command in commands:
        run_script(command, tmp_path)
        assert [path.name for path in (tmp_path / "shop/data").iterdir()] == ["db"]
        assert (tmp_path / "backup/data/other").exists()


@pytest.mark.parametrize(
    ("script", "before", "number", "is_exact"),
    [
        ("s/10/0/", "bind 192.0.2.1\nport 80\nworkers 10\n", 3, True),
        ("s/10/0/", "port 80\nworkers 10\n", None, False),
        ("s/10/0/", "pool0 10\n", 1, False),
        ("s/10/0/", "workers 10\n", None, True),
        ("s/^port 80$/port 81/", "port 80\nexport 81\nport 8100\n", None, True),
        ("s/allow local/allow all/", "allow all\nallow local\n", None, False),
        ("s/port .*/port 81/", "port 80\n", 1, False),
        ("s/port 79/port 81/", "port 80\n", 1, False),
    ],
)
def test_an_edit_is_taken_back_exactly_or_in_words(tmp_path, script, before, number, is_exact):
    file, edit = tmp_path / "a.conf", f"sed -i '{script}' a.conf"
    file.write_text(before)
    run_script(edit, tmp_path)
    undo = invert_edit(parse_substitution(edit), [file.read_text().splitlines()], number)
    commands = list_changing_commands(undo, file)
    assert len(commands) == is_exact
    for command in commands:
        run_script(command, tmp_path)
        assert file.read_text() == before


@pytest.mark.parametrize("script", ["s/10/0/", "s/Require all granted/Require all denied/"])
def test_nothing_is_replaced_in_a_file_that_the_bundle_lacks(script):
    assert not invert_edit(parse_substitution(f"sed -i '{script}' /etc/a.conf"), [[]], 4).exact


@pytest.mark.parametrize(
    ("command", "inverse"),
    [
        ("systemctl mask --runtime x", "systemctl unmask --runtime x"),
        ("chown root /srv/x/a", "chown shop /srv/x/a"),
        ("chown -R root:root /srv/x", "chown -R shop: /srv/x"),
        ("chgrp backup /srv/x", ""),
        ("chown -R --from=anna root /srv/x", ""),
        ("chattr +i /srv/x", "chattr -i /srv/x"),
        ("chattr -R +i /srv/x", ""),
        ("mount -o remount,ro /srv/x", "mount -o remount,rw /srv/x"),
        ("mount -o remount,ro,noexec /srv/x", ""),
        ("ip link set down dev eth1", "ip link set eth1 up"),
        ("ip link set eth1 down mtu 1400", ""),
        ("ifdown eth1", "ifup eth1"),
        ("wicked ifdown eth1", "wicked ifup eth1"),
        ("nmcli con down eth1", "nmcli connection up eth1"),
    ],
)
def test_an_inverse_changes_just_what_the_command_changed(command, inverse):
    (effect,) = read_script(command)
    damage = Damage(effect, Need("parameter", "/srv/x", "datadir"), "db", [effect.target], "shop")
    assert "".join(list_changing_commands(INVERTERS[effect.kind](None, damage), effect.target)) == inverse


@pytest.mark.parametrize(
    ("command", "line"),
    [
        ("mount -B '/srv/a b' /opt/x", r"/srv/a\040b /opt/x none bind 0 0"),
        ("mount -rt xfs -L data /opt/x", "LABEL=data /opt/x xfs ro,nofail 0 0"),
        ("mount filer:/x /opt/x", "filer:/x /opt/x nfs defaults 0 0"),
    ],
)
def test_a_line_of_fstab_is_built_from_the_command(command, line):
    assert parse_mount(read_script(command)[0].call).write_line() == line


NEW_RULE = "nft 'add chain inet t i {{ type filter hook input priority 0; {} }}; add rule inet t i udp dport 5405 drop'"


@pytest.mark.parametrize(
    ("command", "inverse"),
    [
        ("iptables -I INPUT 2 -p udp -j DROP", "iptables -D INPUT -p udp -j DROP"),
        ("firewall-cmd --remove-port=5405/udp", "firewall-cmd --add-port=5405/udp"),
        ("ip route add 192.0.2.0/28 via 198.51.100.1", "ip route del 192.0.2.0/28 via 198.51.100.1"),
        ("ip link set eth0 down", "ip link set eth0 up"),
        (NEW_RULE.format(""), "nft flush chain inet t i"),
        (NEW_RULE.format("policy drop;"), None),
        ("nft add rule inet filter input udp dport 5405 drop", None),
        ("ip route replace 192.0.2.0/28 via 198.51.100.1", None),
        ("iptables -P INPUT DROP", None),
        ("iptables -A INPUT -m comment --comment 'a;b' -j DROP", None),
    ],
)
def test_a_change_of_the_network_has_a_command_only_if_nothing_was_replaced(command, inverse):
    undo = invert_network_change(read_script(command)[-1], "restore-connection")
    assert list_changing_commands(undo, "") == ([inverse] if inverse else [])


@pytest.mark.parametrize(
    ("name", "text", "after"),
    [
        ("a.conf", "port 80;\n  wokers 1.5;\nwokers 105;\n", "port 80;\n#   wokers 1.5;\nwokers 105;\n"),
        ("a.conf", "wokers 1.5;\nwokers 1.5;\n", None),
        ("a.conf", "", None),
        ("a.json", "wokers 1.5;\n", None),
    ],
)
def test_an_added_line_becomes_a_comment_only_where_it_stands_once(tmp_path, name, text, after):
    (path := tmp_path / name).write_text(text)
    run_script(f"sed -i '{write_comment_script(name, 'wokers 1.5;', [text.splitlines()])}' {name}", tmp_path)
    assert path.read_text() == (after or text)


@pytest.mark.slow
def test_the_holder_of_a_port_is_checked_before_it_is_stopped():
    report = sample_report(SAMPLES / "lab/service_start/port_taken_by_test_listener/docs-logs.tar.xz")
    screen = " ".join(render_output(report).screen.split())
    assert screen.index("ss -ltunp 'sport = :80'") < screen.index("stop port-test")

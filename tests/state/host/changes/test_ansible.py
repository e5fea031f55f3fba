"""The lines are shortened from those that the modules of ansible-core 2.19 log."""

from tests.support.host_changes import pick, read_changes, read_messages
from tests.support.surroundings import NOON

COMMAND = "ansible-ansible.legacy.command: Invoked with {} _uses_shell=True stdin_add_newline=True creates=None"


def test_modules_with_their_targets_and_without_defaults(tmp_path):
    changes = read_messages(
        tmp_path,
        "ansible-lineinfile: Invoked with path=/etc/x line=opt a=1 state=on state=present create=False",
        "python3[7]: ansible-systemd Invoked with name=squid.service masked=True scope=system force=None",
        "ansible-apt[8]: Invoked with name=['a', 'b'] state=absent package=['a', 'b'] purge=False",
        "ansible-copy: Invoked with src=/root/.ansible/tmp/ansible-tmp-1/source dest=/etc/motd checksum=ab mode=0644",
        "ansible-site.own.thing: Invoked with name=x size=3 label=None",
    )
    assert pick(changes, "action", "targets", "detail") == [
        ("lineinfile", ("/etc/x",), "path=/etc/x line='opt a=1 state=on'"),
        ("systemd", ("squid",), "name=squid.service masked=True"),
        ("apt", ("a", "b"), "name=['a', 'b'] state=absent"),
        ("copy", ("/etc/motd",), "dest=/etc/motd mode=0644"),
        ("thing", ("x",), "name=x size=3"),
    ]
    assert pick(changes[:1], "ts", "node", "tool") == [(NOON + 10, "n1", "ansible")]


def test_commands_are_decoded(tmp_path):
    given = "_raw_params=sysctl -w a=1#012systemctl restart nginx", "argv=['rm', '/srv/a b']"
    assert pick(read_messages(tmp_path, *map(COMMAND.format, given)), "command", "targets") == [
        ("sysctl -w a=1\nsystemctl restart nginx", ("nginx",)),
        ("rm '/srv/a b'", ("/srv/a b",)),
    ]


def test_a_script_of_several_lines_in_the_journal(tmp_path):
    head = "2026-12-25T13:00:10+0100 n1 python3[7]: "
    text = f"{head}ansible-command Invoked with _raw_params=cd /srv\n{' ' * len(head)}rm x _uses_shell=True\n"
    assert pick(read_changes(tmp_path, {"journal.log": text}), "command") == [("cd /srv\nrm x",)]


def test_what_only_reads_is_left_out(tmp_path):
    assert not read_messages(
        tmp_path,
        "ansible-ansible.legacy.setup: Invoked with gather_subset=['all']",
        "ansible-service_facts: Invoked with x=1",
        "ansible-async_wrapper.py: Invoked with j1 30 /root/x _",
        "ansible-ansible.legacy.file: Invoked with dest=/etc/motd state=file recurse=False path=/etc/motd mode=None",
        COMMAND.format("_raw_params=pcs status | grep Online"),
    )

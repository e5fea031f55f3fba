from tests.support.host_changes import pick, read_changes, read_messages
from tests.support.surroundings import NOON

LINE = "2026-12-25 13:00:10,000 [salt.state       :2331][INFO    ][812] {}\n"


def write_state(function, name, *messages):
    texts = (f"Executing state {function} for [{name}]", *messages, f"Completed state [{name}] at time 13:00:10")
    return "".join(map(LINE.format, texts))


def test_only_states_with_changes(tmp_path):
    text = (
        write_state("file.managed", "/etc/x", "File changed:\n--- \n+++ \n-a\n+b")
        + write_state("file.managed", "/etc/y", "File /etc/y is in the correct state")
        + write_state("service.dead", "nginx", "Executing command systemctl in directory '/root'", "{'nginx': True}")
        + write_state("cmd.run", "rm /srv/x", "{'pid': 9, 'retcode': 0, 'stdout': '', 'stderr': ''}")
    )
    assert pick(read_changes(tmp_path, {"var/log/salt/minion": text}), "ts", "action", "targets", "command") == [
        (NOON + 10, "file.managed", ("/etc/x",), None),
        (NOON + 10, "service.dead", ("nginx",), None),
        (NOON + 10, "cmd.run", ("/srv/x",), "rm /srv/x"),
    ]


def test_jobs(tmp_path):
    messages = (
        "User anna Executing command test.ping with jid 1",
        "User anna Executing command cmd.run with jid 2",
        "Executing command 'pcs node standby' in directory '/root'",
        "Executing command service.restart with jid 3",
    )
    changes = read_messages(tmp_path, *(f"salt-minion[8]: [INFO    ] {message}" for message in messages))
    assert pick(changes, "action", "command", "user") == [
        ("cmd.run", "pcs node standby", "anna"),
        ("service.restart", None, None),
    ]

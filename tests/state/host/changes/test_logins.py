from datetime import UTC, datetime

from pcmklog.state.host.changes.gather import read_sessions
from tests.support.host_changes import pick, read_changes, read_messages, write_syslog
from tests.support.logs import loaded
from tests.support.surroundings import NODES, NOON

ACCEPTED = "sshd[5]: Accepted publickey for root from 192.0.2.7 port 50000 ssh2: ED25519 x"
CLOSED = "{0}[{1}]: pam_unix({0}:session): session closed for user {2}"
BEGIN = 1798200000


def test_sessions_with_their_spans(tmp_path):
    changes = read_messages(
        tmp_path,
        ACCEPTED,
        "login[6]: ROOT LOGIN ON tty1",
        "su[7]: (to postgres) anna on pts/0",
        "su[8]: (to postgres) root on none",
        CLOSED.format("su", 8, "postgres"),
        CLOSED.format("su", 7, "postgres"),
        CLOSED.format("sshd", 5, "root"),
        "sudo[9]:     anna : TTY=pts/0 ; PWD=/root ; USER=root ; COMMAND=/bin/bash",
        "sudo[9]: pam_unix(sudo-i:session): session closed for user root",
        "su[10]: FAILED SU (to root) anna on pts/0",
        "sshd[11]: Failed publickey for root from 192.0.2.8 port 1 ssh2",
    )
    assert pick(changes, "ts", "until", "action", "user", "targets", "origin") == [
        (NOON + 10, NOON + 70, "login", "root", (), "192.0.2.7"),
        (NOON + 20, None, "login", "root", (), None),
        (NOON + 30, NOON + 60, "su", "anna", ("postgres",), None),
        (NOON + 80, NOON + 90, "sudo", "anna", ("root",), None),
    ]


def test_a_login_in_several_files_comes_once(tmp_path):
    files = {
        "var/log/secure": write_syslog(ACCEPTED),
        "journal.log": write_syslog(ACCEPTED, "sshd[6]: Disconnected from user root 192.0.2.7 port 50000"),
        "var/log/messages": write_syslog("systemd-logind[2]: New session 7 of user root."),
    }
    assert pick(read_changes(tmp_path, files), "until", "origin") == [(NOON + 20, "192.0.2.7")]


def test_logind_alone_with_the_end_in_a_block_that_is_not_marked(tmp_path):
    begin, filler, end = write_syslog(
        "systemd-logind[2]: New session 7 of user root.",
        f"app[3]: {'x' * 500}",
        "systemd-logind[2]: Removed session 7.",
    ).splitlines(keepends=True)
    changes = read_changes(tmp_path, {"var/log/messages": begin + filler * 2000 + end})
    assert pick(changes, "ts", "until") == [(NOON + 10, NOON + 30)]


def test_a_session_ends_with_its_node(tmp_path):
    (login,) = read_messages(
        tmp_path, ACCEPTED, *["app[3]: x"] * 20, "kernel: Linux version 6.1.0-18-amd64 (x@y) #1 SMP"
    )
    assert NOON + 10 <= login.until <= NOON + 220


def test_of_a_log_full_of_logins_only_the_asked_time_is_read_and_a_quiet_one_whole(tmp_path):
    def stamp(minute):
        return f"{datetime.fromtimestamp(BEGIN + 60 * minute, UTC).isoformat()} n1"

    def log_in(minute):
        return (
            f"{stamp(minute)} systemd-logind[9]: New session {minute} of user root.\n"
            f"{stamp(minute)} app[7]: {'x' * 2000}\n{stamp(minute)} systemd-logind[9]: Removed session {minute}.\n"
        )

    rare = f"{stamp(7.5)} sshd[812]: Accepted publickey for root from 192.0.2.7 port 50000 ssh2\n"
    files = {"n1/var/log/messages": "".join(map(log_in, range(6000))), "n1/var/log/secure": rare}
    sessions = read_sessions(loaded(tmp_path, NODES | files), BEGIN + 60 * 5000, BEGIN + 60 * 5010)
    minutes = {(one.ts - BEGIN) / 60 for one in sessions}
    assert {7.5, *range(5000, 5011)} <= minutes
    assert minutes.isdisjoint(range(2000))

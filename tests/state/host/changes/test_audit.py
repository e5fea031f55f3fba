from tests.support.host_changes import pick, read_changes, read_messages
from tests.support.surroundings import NOON


def encode(text):
    return text.encode().hex().upper()


def write_call(comm, call=59, *, auid=0, session=3, flags="0"):
    return (
        f"SYSCALL arch=c000003e syscall={call} success=yes exit=0 a0=1 a1=2 a2={flags} a3=0 items=2 ppid=1 pid=2 "
        f'auid={auid} uid=0 tty=pts0 ses={session} comm="{comm}" exe="/usr/bin/{comm}" key="watch"'
    )


def read_events(folder, *events):
    text = "".join(
        f"type={record.replace(' ', f' msg=audit({NOON + 10:.3f}:{serial}): ', 1)}\n"
        for serial, records in enumerate(events)
        for record in records
    )
    return read_changes(folder, {"var/log/audit/audit.log": text})


REMOVAL = f'EXECVE argc=2 a0="rm" a1={encode("a b")}', 'CWD cwd="/srv"'
PATHS = 'PATH item=0 name="/etc/" nametype=PARENT', 'PATH item=1 name="/etc/hosts" nametype=CREATE'


def test_programs_of_people_but_not_of_daemons_and_cron(tmp_path):
    changes = read_events(
        tmp_path,
        (write_call("rm"), *REMOVAL),
        (write_call("rm", auid=4294967295), *REMOVAL),
        ("USER_START pid=1 uid=0 auid=0 ses=4 msg='op=PAM:session_open acct=\"root\" terminal=cron res=success'",),
        (write_call("rm", session=4), *REMOVAL),
        (write_call("ls"), 'EXECVE argc=1 a0="ls"'),
        (write_call("pcs", auid=1000), 'EXECVE argc=4 a0="/usr/bin/python3" a1="/sbin/pcs" a2="node" a3="standby"'),
        (write_call("rm"), f'EXECVE argc=2 a0="rm" a1_len=8 a1[0]={encode("/a")}', f"EXECVE  a1[1]={encode('/b')}"),
    )
    assert pick(changes, "ts", "user", "command", "targets") == [
        (NOON + 10, "root", "rm 'a b'", ("/srv/a b",)),
        (NOON + 10, "1000", "/sbin/pcs node standby", ()),
        (NOON + 10, "root", "rm /a/b", ("/a/b",)),
    ]


def test_a_command_of_sudo_comes_once(tmp_path):
    changes = read_events(
        tmp_path,
        (write_call("sudo"), 'EXECVE argc=3 a0="sudo" a1="rm" a2="/x"'),
        (f"USER_CMD pid=1 uid=1 auid=1 ses=3 msg='cwd=\"/\" cmd={encode('rm /x')} terminal=pts/0 res=success'",),
        (write_call("rm"), 'EXECVE argc=2 a0="rm" a1="/x"'),
    )
    assert pick(changes, "command") == [("rm /x",)]


def test_writes_to_watched_files_and_accounts(tmp_path):
    changes = read_events(
        tmp_path,
        (write_call("vim", 257, flags="241"), *PATHS, f"PROCTITLE proctitle={encode('vim' + chr(0) + 'hosts')}"),
        (write_call("cat", 257), *PATHS),
        ('DEL_USER pid=1 uid=0 auid=0 ses=3 msg=\'op=deleting user acct="app" exe="/usr/sbin/userdel" res=success\'',),
    )
    assert pick(changes, "action", "targets", "command", "detail") == [
        ("vim", ("/etc/hosts",), "vim hosts", "openat /etc/hosts"),
        ("userdel", ("app",), None, "deleting user app"),
    ]


def test_records_in_the_journal_and_the_log_of_the_kernel(tmp_path):
    changes = read_messages(
        tmp_path,
        f"audit[2]: {write_call('rm')}",
        *(f"audit: {record}" for record in REMOVAL),
        f"audit[2]: {write_call('rm', auid=4294967295)}",
        f"audit: {REMOVAL[0]}",
        f"kernel: audit: type=1300 audit(1.000:9): {write_call('reboot').removeprefix('SYSCALL ')}",
        'kernel: audit: type=1309 audit(1.000:9): argc=1 a0="reboot"',
    )
    assert pick(changes, "command") == [("rm 'a b'",), ("reboot",)]

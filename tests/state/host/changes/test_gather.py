import json

import pytest

from pcmklog.report.privacy.secrets.masking import masked
from pcmklog.state.host.changes import records
from tests.support.host_changes import pick, read_changes, read_messages, write_syslog
from tests.support.surroundings import NOON

TASK = "ansible-hostname: Invoked with name=n9 use=None"


def test_copies_are_dropped_and_repetitions_are_not(tmp_path):
    files = {"var/log/messages": write_syslog(TASK, TASK), "journal.log": write_syslog(TASK, TASK, "app[1]: x")}
    assert pick(read_changes(tmp_path, files), "ts") == [(NOON + 10,), (NOON + 20,)]


def test_a_journal_in_json(tmp_path):
    record = {"_HOSTNAME": "n1", "SYSLOG_IDENTIFIER": "ansible-hostname", "MESSAGE": "Invoked with name=n9 use=None"}
    text = json.dumps({"__REALTIME_TIMESTAMP": f"{NOON * 1e6:.0f}", **record}) + "\n"
    assert pick(read_changes(tmp_path, {"journal.json": text}), "ts", "detail") == [(NOON, "name=n9")]


def test_a_login_in_a_journal_in_json(tmp_path):
    messages = "Accepted password for root from ::1 port 2 ssh2", "pam_unix(sshd:session): session closed for user root"
    fields = {"_HOSTNAME": "n1", "SYSLOG_IDENTIFIER": "sshd", "_PID": "5"}
    text = "".join(
        json.dumps({"__REALTIME_TIMESTAMP": f"{(NOON + late) * 1e6:.0f}", **fields, "MESSAGE": message}) + "\n"
        for late, message in enumerate(messages)
    )
    assert pick(read_changes(tmp_path, {"journal.json": text}), "until", "origin") == [(NOON + 1, "::1")]


def test_nothing_is_unpacked_without_such_lines(tmp_path, monkeypatch):
    monkeypatch.delattr(records, "read_chunk_text")
    assert not read_messages(tmp_path, "sshd[5]: Accepted publickey for anna from 192.0.2.7 port 1 ssh2")


@pytest.mark.slow
@pytest.mark.parametrize(
    "message",
    [
        "ansible-command: Invoked with _raw_params=passwd --stdin app stdin=Xy7s3cret _uses_shell=False",
        "ansible-command: Invoked with argv=['mysql', '-pXy7s3cret'] stdin=None",
        "ansible-ini_file: Invoked with path=/etc/my.cnf value=Xy7s3cret option=password",
        "ansible-lineinfile: Invoked with line=db:5432:*:app:Xy7s3cret path=/root/.pgpass",
        "puppet-agent[8]: (/Stage[main]/Db/Ini_setting[db password]/value) value changed 'Xy7s3cret' to 'Xy7s3cret2'",
        "puppet-agent[8]: (/Stage[main]/Db/Db_user[app]/password) password changed 'Xy7s3cret' to 'Xy7s3cret2'",
        "puppet-agent[8]: (/Stage[main]/Db/Db_user[app]/password) defined 'password' as 'Xy7s3cret'",
        "bash: HISTORY: PID=9 UID=0 echo Xy7s3cret | passwd --stdin app",
        f"audit[1]: USER_CMD pid=1 auid=0 ses=1 msg='cmd={b'mysql -pXy7s3cret'.hex().upper()} res=success'",
    ],
)
def test_secrets_are_masked_in_the_line_and_in_the_change(tmp_path, message):
    (change,) = read_messages(tmp_path, message)
    for text in (message, change.detail, change.command or "", *change.targets):
        assert "Xy7s3cret" not in masked(text)

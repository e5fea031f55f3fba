"""A command without a time, and what Ansible was only asked, are no proof that something was done."""

import os

import pytest

from tests.incidents.diagnosis.scenes import BEGIN, operate, ran, tell
from tests.rules.checks.cibs import primitive
from tests.support.diagnosis import line

DATABASE = primitive("shop", "ocf:heartbeat:mysql", {"datadir": "/srv/shop/data", "user": "shopdb"})
DENIED = """mysqld[700]: [ERROR] File '/srv/shop/data/control' not found (Errcode: 13 "Permission denied")"""
MISSING = "mysqld[700]: [ERROR] cannot open /srv/shop/data/control: No such file or directory"
REMOVAL = "rm -rf /srv/shop/data"


def fail(folder, *lines, error=None):
    worked = *operate(100, "start", "ok"), *operate(200, "stop", "ok")
    return tell(folder, *worked, *lines, *operate(1000, "start", "error", *filter(None, [error])), resources=DATABASE)


def write_history(folder, text, second=2000, node="n2"):
    path = folder / node / "root/.bash_history"
    path.parent.mkdir(parents=True)
    path.write_text(f"{text}\n")
    os.utime(path, (BEGIN + second, BEGIN + second))


def log_in(second):
    return (
        line(second, "sshd[600]: Accepted publickey for root from 192.0.2.9 port 50000 ssh2"),
        line(second, "sshd[600]: pam_unix(sshd:session): session opened for user root(uid=0) by (uid=0)"),
        line(second + 20, "sshd[600]: pam_unix(sshd:session): session closed for user root"),
    )


def ask_ansible(arguments):
    return line(900, f"ansible-file: Invoked with path=/srv/shop/data {arguments} recurse=False")


def test_an_undated_removal_does_not_beat_a_dated_change_of_the_owner(tmp_path):
    write_history(tmp_path, REMOVAL)
    told = fail(tmp_path, ran(900, "chown root:root /srv/shop/data/control"), error=DENIED)
    assert "owner of /srv/shop/data/control" in " ".join(told.said("cause"))
    assert "backup" not in told.steps


def test_an_undated_command_stays_a_suspect(tmp_path):
    write_history(tmp_path, REMOVAL)
    told = fail(tmp_path, error=MISSING)
    assert "was removed" in " ".join(told.said("candidate"))
    assert "was removed" not in " ".join(told.said("cause"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("history", "written"),
    [(REMOVAL, 50), (REMOVAL, -500 * 86400), (f"{REMOVAL}\n#{BEGIN + 50}\nls", 2000)],
    ids=["before the last start", "long ago", "above a dated command"],
)
def test_an_undated_command_is_no_later_than_its_file_shows(tmp_path, history, written):
    write_history(tmp_path, history, written)
    assert REMOVAL not in str(fail(tmp_path, error=MISSING).statements)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("arguments", "error"),
    [
        ("state=absent", DENIED),
        ("state=absent", None),
        ("state=directory owner=shopdb mode=0750", DENIED),
        ("state=directory mode=0750", DENIED),
    ],
)
def test_a_request_to_ansible_is_no_cause_unless_the_error_fits_its_value(tmp_path, arguments, error):
    told = fail(tmp_path, ask_ansible(arguments), error=error)
    assert "Ansible" not in " ".join(told.said("cause"))
    assert "backup" not in told.steps


@pytest.mark.parametrize(("arguments", "error"), [("state=absent", MISSING), ("owner=root mode=0700", DENIED)])
def test_a_request_to_ansible_is_told_as_one(tmp_path, arguments, error):
    assert 'Ansible called the module "file"' in " ".join(
        fail(tmp_path, ask_ansible(arguments), error=error).said("cause")
    )


def test_a_harmless_request_to_ansible_does_not_hide_a_denial(tmp_path):
    denial = (
        f"kernel: audit: type=1400 audit({BEGIN + 1002}.000:7): avc:  denied  {{ read write }} for  pid=700 "
        'comm="mysqld" name="control" scontext=u:r:mysqld_t:s0 tcontext=u:r:var_t:s0 tclass=file permissive=0'
    )
    told = fail(tmp_path, ask_ansible("state=directory owner=shopdb mode=0750"), line(1002, denial), error=DENIED)
    assert "SELinux" in str(told.statements)
    assert "were changed" not in str(told.statements)


def test_a_restore_begins_with_a_test_that_the_path_is_gone(tmp_path):
    steps = fail(tmp_path, ran(900, REMOVAL), error=MISSING).steps
    assert steps.index("namei -l /srv/shop/data") < steps.index("from a backup")


def test_a_removal_that_no_error_confirms_leads_to_no_restore(tmp_path):
    told = fail(tmp_path, ran(900, REMOVAL))
    assert "was removed" in " ".join(told.said("candidate"))
    assert "/srv/shop/data" not in told.steps
    assert "from a backup" not in told.steps


@pytest.mark.slow
@pytest.mark.parametrize(("later", "login", "role"), [(0, 900, "cause"), (5, 900, "candidate"), (0, 20, "candidate")])
def test_an_undated_command_is_the_cause_only_as_a_last_one_and_with_an_open_shell(tmp_path, later, login, role):
    write_history(tmp_path, "\n".join([REMOVAL, *(f"mkdir /root/notes{n}" for n in range(later))]))
    assert "was removed" in " ".join(fail(tmp_path, *log_in(login), error=MISSING).said(role))


@pytest.mark.parametrize(("path", "has_command"), [("/etc/mysql/my.cnf", True), ("/etc/mysql/server.key", False)])
def test_only_a_closed_configuration_is_opened_to_the_group_of_its_service(tmp_path, path, has_command):
    error = f"mysqld[700]: [ERROR] cannot open {path}: Permission denied"
    told = fail(tmp_path, ran(900, f"chmod 600 {path}"), error=error)
    assert "permissions" in " ".join(told.said("cause"))
    assert (f'chgrp "$(id -gn shopdb)" {path}' in told.steps) is has_command


def test_an_undated_cause_is_repaired_on_each_node_whose_history_ends_with_it(tmp_path):
    for node in ("n1", "n2"):
        write_history(tmp_path, "chmod 600 /etc/mysql/my.cnf", node=node)
    error = "mysqld[700]: [ERROR] cannot open /etc/mysql/my.cnf: Permission denied"
    assert "again on n1 and n2" in fail(tmp_path, *log_in(900), error=error).steps

"""An error has a class only where that is not in doubt, and what it names is read whole."""

import pytest

from pcmklog.incidents.failures.reasons import classify_reason, extract_arguments, list_named_things
from tests.support.diagnosis import report_of, said, start


@pytest.mark.parametrize(
    ("message", "things"),
    [
        ('could not open file "/srv/Kunden Daten/pg/x": no', ["path /srv/Kunden Daten/pg/x"]),
        ("konnte Datei »pg_wal/0001« nicht öffnen", ["path pg_wal/0001"]),
        ("le fichier « /srv/a b » : non", ["path /srv/a b"]),
        ("can't open /srv/büro@2025/x. It's gone", ["path /srv/büro@2025/x"]),
        ("'/bin/cp -a /x' failed", ["path /bin/cp", "path /x"]),
        ("parsing [/etc/a.cfg:37] : bind [0.0.0.0:80]", ["path /etc/a.cfg", "address 0.0.0.0", "port 80"]),
        ("Unable to lock ./ibdata1 error: 11", ["path ./ibdata1"]),
        ("connect to 10.1.2.3 port 5432 failed at 10:33:22", ["address 10.1.2.3", "port 5432"]),
        ("bind [2001:db8::5]:443", ["address 2001:db8::5", "port 443"]),
        ('Cannot find device "bond0.12"', ["device bond0.12"]),
        ("I/O error, dev sdb1, the device is gone", ["device sdb1"]),
        ('could not translate host name "db" for user "anna"', ["host db", "word anna"]),
        ("cannot resolve db.example.org.", ["host db.example.org"]),
        ("Store::open failed in 1.2.3.4.5 and/or later", []),
    ],
)
def test_all_that_an_error_names_is_listed(message, things):
    assert [" ".join(thing) for thing in list_named_things(message)] == things


@pytest.mark.parametrize(
    ("message", "reason"),
    [
        ('Device "eth7" does not exist.', None),
        ("profile shop not found", None),
        ("file /etc/a.conf does not exist", "missing file"),
        ("file /etc/a.conf does not exist or is not readable", "missing or unreadable"),
        ("file /etc/a.conf is missing or empty", None),
        ("could not create semaphores: No space left on device", "semaphores"),
        ("(28)No space left on device: AH00023: Couldn't create the proxy mutex", "semaphores"),
        ("inotify_add_watch: No space left on device", "limits"),
        ('data directory "/srv/d/pg" has invalid permissions', "owner or mode"),
        ("Error number 11 means 'Resource temporarily unavailable'", None),
        ("fork: Resource temporarily unavailable", "limits"),
        ("InnoDB: Unable to lock ./ibdata1 error: 11", "locked"),
        ('lock file "postmaster.pid" already exists', "locked"),
        ("could not acquire the state lock", "locked"),
        ('could not create lock file "/run/a.lock": Permission denied', "permission"),
        ("failed to lock memory", None),
        ("x509 certificate routines::key values mismatch", "key mismatch"),
        ("certificate verify failed: certificate has expired", "certificate dates"),
        ("tlsv1 alert unknown ca", "certificate not trusted"),
        ("Generating a self-signed certificate", None),
        ("PEM routines::no start line", "unusable key"),
        ("Failed at step USER spawning /usr/bin/a: No such process", "unknown account"),
        ("Invalid user admin from 192.0.2.1", None),
        ("Volume group vg1 does not exist", None),
        ("/opt/a: /bin/sh^M: bad interpreter: No such file or directory", "bad program"),
        ("mount: /srv: unknown filesystem type 'xsf'.", "file system type"),
    ],
)
def test_a_keyword_alone_gives_no_class(message, reason):
    found = classify_reason(message)
    assert (found and found.name) == reason


@pytest.mark.slow
def test_a_lock_is_not_to_be_removed_before_every_node_was_checked(tmp_path):
    report = report_of(tmp_path, *start(2000, "error", "widgetd[7]: ERROR: lock file /srv/shop/a.lock exists"))
    step = report["verdict"]["next"]
    assert "only if none does on any node" in step
    assert "on each node:\n`fuser -v /srv/shop/a.lock`" in step
    assert "`rm" not in step


@pytest.mark.slow
def test_the_lock_is_the_cause_and_not_the_text_of_its_errno(tmp_path):
    errors = "Unable to lock ./ibdata1 error: 11", "Error number 11 means 'Resource temporarily unavailable'"
    report = report_of(tmp_path, *start(2000, "error", *(f"widgetd[7]: [ERROR] {text}" for text in errors)))
    assert said(report, "cause")[0] == f"widgetd: {errors[0]}"
    assert report["incidents"][0]["diagnosis"]["reason"] == "locked"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("path", "argument"),
    [("/srv/Kunden Daten/x", "'/srv/Kunden Daten/x'"), ("/srv/büro@2025", "'/srv/büro@2025'"), ("/a/$(b)", "<path>")],
)
def test_a_path_in_quotation_marks_is_quoted_for_the_shell(tmp_path, path, argument):
    report = report_of(
        tmp_path, *start(2000, "error", f'widgetd[7]: could not open "{path}": No such file or directory')
    )
    assert f"`namei -l {argument}`" in report["verdict"]["next"]


@pytest.mark.parametrize(
    ("message", "setting"),
    [
        ("FATAL:  sorry, too many clients already", "max_connections in postgresql.conf"),
        ('FATAL:  too many connections for role "shop"', "CONNECTION LIMIT"),
        ("ERROR 1040 (HY000): Too many connections", "my.cnf"),
        ("ERR max number of clients reached", "maxclients"),
        ("768 worker_connections are not enough", "nginx.conf"),
        ("accept4() failed (24: Too many open files)", "LimitNOFILE="),
        ("open: Too many open files in system", "fs.file-max"),
        ("fork: retry: Resource temporarily unavailable", "TasksMax="),
        ("could not create shared memory segment: No space left on device", "kernel.shmall"),
    ],
)
def test_the_fix_for_a_limit_names_its_setting(message, setting):
    assert setting in classify_reason(message).fixes[""]


@pytest.mark.parametrize(
    ("message", "name"),
    [
        ('getpwnam("shop") failed', "shop"),
        ("chown: invalid user: 'shop:shop'", "shop"),
        ("AH00543: apache2: bad user name shop", "shop"),
        ("runuser: user shop does not exist", "shop"),
        ("error while loading shared libraries: libz.so.1: cannot open shared object file: No such file", "libz.so.1"),
        ("ModuleNotFoundError: No module named 'yaml'", "yaml"),
        ("Can't locate DBD/Pg.pm in @INC", "DBD/Pg.pm"),
    ],
)
def test_the_step_has_the_name_of_what_is_missing(message, name):
    assert extract_arguments(message)["name"] == name
    assert "<name>" in classify_reason(message).fixes["name"]


def test_a_setting_of_a_unit_is_shown_in_that_unit(tmp_path):
    error = "widgetd[7]: widgetd.service: Failed at step CHDIR spawning /usr/bin/widgetd: No such file or directory"
    step = report_of(tmp_path, *start(2000, "error", error))["verdict"]["next"]
    assert "WorkingDirectory=" in step
    assert "`systemctl cat widgetd`" in step

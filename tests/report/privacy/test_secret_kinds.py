"""Secrets that are encoded, continue on other lines or end late are hidden whole, and alike in every output."""

import base64
import hashlib
import io
import sqlite3
import tarfile
from contextlib import closing

import pytest

from pcmklog.analyze import analyze, make_redactor
from pcmklog.pipeline import examine
from pcmklog.privacy.standins import StandIns
from pcmklog.report.privacy.secrets.masking import HIDDEN, masked
from tests.support.diagnosis import BOUND, CIB, line, start
from tests.support.reports import with_embedded_lines, write_views
from tests.support.shown_files import find_shown_secrets, make_show, read_each_line

FAULT = 1200  # the second in which the start of `shop` begins
SERVICE_LOG = "n2/var/log/widgetd/widgetd.log"


def to_hex(text):
    return text.encode().hex().upper()


def make_token(number, length=32):
    return base64.b64encode(hashlib.sha512(str(number).encode()).digest()).decode()[:length]


KEYS = [make_token(number, 64) for number in range(7)]
KEY_END = "Zk9wQ2x1Zw=="
PLAN = [
    line(FAULT - 1, f"pacemaker-schedulerd[116]:  notice: {text}")
    for text in (" * Start      shop    ( n2 )", "Calculated transition 5, saving inputs in /pengine/pe-input-5.bz2")
]
RECORDS = (
    ("ALTER ROLE a PASSWORD", "\t'{}';"),
    ("[5-1] STATEMENT:  CREATE USER a IDENTIFIED BY", "[5-2] #011'{}' PASSWORD EXPIRE;"),
    ("fence_ipmilan -l admin \\", "   -p {} -o status"),
    ("Use this password to go on:", "", "{}"),
    ("<password>", "  {}", "</password>"),
    ("ALTER ROLE a PASSWORD 'a''b {}'",),
    ("ALTER ROLE a PASSWORD 'one", "\t{}'"),
    ("CREATE ROLE a LOGIN ENCRYPTED PASSWORD /* new */ '{}'",),
    ("DB_PASSWORD = one {}",),
    ("db.password: one {} two",),
    ("connect sys/{} as sysdba",),
    ("AUTH {}",),
    ('"ACL" "SETUSER" "app" "on" ">{}"',),
    ('"sentinel" "set" "m" "auth-pass" "{}"',),
    ("wsrep_sst_mariabackup --auth 'sst:{}'",),
    ("isql -v shop sa {}",),
    ("Cookie: a=1; sid={}",),
    ('Environment="DB_PASSWORD=one {}"',),
    ("amqp://a:{}/y@mq",),
    ("https://{}@git.example",),
    ("GET /a?X-Amz-Signature={} HTTP/1.1",),
    ("GET /a?next=%2Flogin%3Fpassword%3D{} HTTP/1.1",),
    ("STRIPE_KEY={}", "charged with {}"),
    ("-----BEGIN PRIVATE KEY-----", KEYS[0], KEYS[1], KEY_END, "-----END PRIVATE KEY-----"),
    ("-----BEGIN RSA PRIVATE KEY-----", "Proc-Type: 4,ENCRYPTED", "DEK-Info: AES-128-CBC,0A1B", "", KEYS[2], KEYS[3]),
    ("-----BEGIN PGP PRIVATE KEY BLOCK-----", "Version: GnuPG v2", "", KEYS[4], KEYS[5]),
    ("Private-Lines: 1", KEYS[6], "Private-MAC: 00"),
)
IN_SYSLOG, IN_SERVICE_LOG = ([f"Zq{number}{place}7wv" for number in range(len(RECORDS))] for place in "xy")
TYPED, EXECUTED, REPEATED = "Hx4typed9", "Hx5exec9", IN_SYSLOG[0]
SECRETS = (*IN_SYSLOG, *IN_SERVICE_LOG, *KEYS, KEY_END, TYPED, EXECUTED)
AUDIT = (
    (
        'type=USER_CMD msg=audit(1793614798.000:88): pid=9 uid=0 auid=1000 ses=3 msg=\'cwd="/root" '
        f"cmd={to_hex(f'pcs resource update shop passwd={TYPED}')} terminal=pts/0 res=success'"
    ),
    "type=PROCTITLE msg=audit(1793614798.000:89): proctitle=" + to_hex(f"sshpass\0-p\0{EXECUTED}\0ssh\0n1"),
    "type=PROCTITLE msg=audit(1793614798.000:90): proctitle=" + to_hex(f"logger\0{REPEATED}"),
    "type=PROCTITLE msg=audit(1793614798.000:91): proctitle=" + to_hex("ping\0n1"),
)


def fill(values):
    return [text.replace("{}", value) for record, value in zip(RECORDS, values, strict=True) for text in record]


def write_bundle(folder, files):
    filler = [line(second, f"cron[{second}]: job ran") for second in range(0, 3000, 40)]
    syslog = [*filler, *PLAN, *start(FAULT, "error", BOUND), *files.pop("syslog", ())]
    files |= {"n2/var/log/messages": sorted(syslog, key=lambda text: text[:19]), "n2/cib.xml": [CIB]}
    files["n1/var/log/messages"] = [text.replace(" n2 ", " n1 ") for text in filler]
    for name, lines in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes("".join(lines).encode("utf-8", "surrogateescape"))
    return folder


@pytest.fixture(scope="module")
def planted(tmp_path_factory):
    """A failed start with secrets in the syslog, in the service's log and in the audit log."""
    return write_bundle(
        tmp_path_factory.mktemp("planted") / "logs",
        {
            "syslog": [line(FAULT + 1, f"deploy[7]: {text}") for text in (*fill(IN_SYSLOG), "f\udcfcr password=abc")],
            SERVICE_LOG: [f"2026-11-02 10:20:01.{n:03} INFO {text}\n" for n, text in enumerate(fill(IN_SERVICE_LOG))],
            "n2/var/log/audit/audit.log": [f"{text}\n" for text in AUDIT],
        },
    )


def find_leaks(output):
    return [value for value in SECRETS if value in output or to_hex(value) in output]


@pytest.mark.slow
@pytest.mark.parametrize(
    "words",
    [
        ("analyze", "--format", "text", "--output", "-"),
        ("lines",),
        ("sql", "select text from log", "--format", "csv"),
    ],
    ids=" ".join,
)
def test_no_output_has_one_of_the_secrets(run, planted, words):
    done = run(words[0], planted, *words[1:])
    shown = with_embedded_lines(done.stdout)
    assert HIDDEN in " ".join(shown.split()), done.stderr
    assert not find_leaks(shown)


@pytest.mark.slow
def test_no_report_has_one_of_them(run, planted, tmp_path):
    for name, view in write_views(run, planted, tmp_path, ("html", "json", "md", "postmortem")).items():
        shown = with_embedded_lines(view)
        assert name == "postmortem" or HIDDEN in " ".join(shown.split()), name  # that quotes none of these lines
        assert not find_leaks(shown), name


@pytest.mark.slow
def test_an_export_and_a_saved_database_have_none_of_them(run, planted, tmp_path):
    run("analyze", planted, "--database", tmp_path / "case.db", "--output", "-")
    run("export", tmp_path / "case.db", "--to", "sqlite", "-o", tmp_path / "case.sqlite")
    with closing(sqlite3.connect(tmp_path / "case.sqlite")) as exported:
        for shown in ("\n".join(exported.iterdump()), run("lines", tmp_path / "case.db").stdout):
            assert HIDDEN in shown
            assert not find_leaks(shown)


@pytest.mark.slow
def test_the_copy_has_none_of_them_no_name_in_hexadecimal_and_the_same_trigger(run, planted, tmp_path):
    done = run("redact", planted, "-o", tmp_path / "clean.tar")
    assert done.returncode == 0, done.stderr
    copy = (tmp_path / "clean.tar").read_bytes()
    with tarfile.open(fileobj=io.BytesIO(copy)) as tar:
        assert any(name.endswith("widgetd.log") for name in tar.getnames())
    assert not find_leaks(copy.decode("latin-1"))
    assert to_hex("ping\0n1").encode() not in copy
    assert b"f\xfcr password=[hidden" in copy
    statements = analyze([tmp_path / "clean.tar"], page=False)["incidents"][0]["diagnosis"]["statements"]
    assert any(f"pcs resource update resource1 passwd={HIDDEN}" in one["text"] for one in statements)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("PASSWORD 'a''b c' VALID UNTIL 'infinity'", "PASSWORD '{}' VALID UNTIL 'infinity'"),
        (r"passwd='a'\''b c' login=x", "passwd='{}' login=x"),
        ('failed: password="one two ...', 'failed: password="{}'),
        ("password='' user='app'", "password='' user='app'"),
        ("grep 'password=' /etc/x", "grep 'password=' /etc/x"),
        ('Environment="DB_PASSWORD=one two" "B=1"', 'Environment="DB_PASSWORD={}" "B=1"'),
        ("conninfo 'password=one host=db1'", "conninfo 'password={} host=db1'"),
        ('"Cookie: a=1; sid=b" 200', '"Cookie: {}" 200'),
        ('curl -b "a=1; b=2" https://a/', 'curl -b "{}" https://a/'),
        ('Authorization: Digest username="a", response="b"', "Authorization: Digest {}"),
        ("Uid=sa;Pwd={one;two three};Encrypt=yes", "Uid=sa;Pwd={};Encrypt=yes"),
        ("User ID=u;Password=one two;Encrypt=True", "User ID=u;Password={};Encrypt=True"),
        (r"mysql --password=one\ two -h db", "mysql --password={} -h db"),
        ("  password: one two Thr33s", "  password: {}"),
        ("verifier SCRAM-SHA-256$4096:c2FsdA==$a2V5:a2V5 of app", "verifier {} of app"),
        ("tls: " + base64.b64encode(b"-----BEGIN EC PRIVATE KEY-----\nMHc").decode(), "tls: {}"),
        ('{"PROCTITLE":"' + to_hex("mysql\0-pabc") + '"}', '{"PROCTITLE":"mysql -p{}"}'),
        ("amqp://a:b/c@mq/x", "amqp://a:{}@mq/x"),
        ("?next=%2Fa%3Fpassword%3Done%20two%26b%3D1", "?next=%2Fa%3Fpassword%3D{}%26b%3D1"),
        (f"cmd={to_hex('pcs x passwd=abc')} res=success", 'cmd="pcs x passwd={}" res=success'),
        (
            rf'"-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n\n{KEYS[0]}\n-----END RSA PRIVATE KEY-----"',
            '"-----BEGIN RSA PRIVATE KEY-----{}-----END RSA PRIVATE KEY-----"',
        ),
    ],
)
def test_a_value_is_hidden_to_its_end_and_no_further(text, expected):
    assert masked(text) == expected.replace("{}", HIDDEN)
    assert masked(masked(text)) == masked(text)


def test_a_name_in_a_cookie_or_a_parameter_stays_readable_elsewhere(tmp_path):
    said = ("Cookie: route=web-1.example.com", "GET /a?key=rsc_SAP_HA1_ASCS00 HTTP/1.1")
    done = examine([write_bundle(tmp_path, {"syslog": [line(FAULT, f"proxy[7]: {text}") for text in said]})])
    text = "moved rsc_SAP_HA1_ASCS00 to web-1.example.com"
    assert make_redactor(done, secrets=False, redact=None).text(text) == text


@pytest.mark.slow
def test_a_key_is_hidden_wherever_the_stored_text_is_cut(tmp_path):
    """Keys fill 1.5 MB, so some of them lie in two of the blocks in which text is stored."""
    keys = [[make_token(f"{key} {number}", 64) for number in range(50)] for key in range(300)]
    texts = (text for key in keys for text in ("-----BEGIN PRIVATE KEY-----", *key, "-----END PRIVATE KEY-----"))
    done = examine([write_bundle(tmp_path, {"syslog": [line(FAULT, f"deploy[7]: {text}") for text in texts]})], jobs=1)
    shown = make_redactor(done, secrets=False, redact=None).texts([text for key in keys for text in key])
    assert {*shown} == {HIDDEN}


@pytest.mark.slow
def test_many_tokens_do_not_end_the_search_for_known_values(tmp_path):
    tokens = [hashlib.sha256(str(number).encode()).hexdigest()[:32] for number in range(60_000)]
    access = [f'192.0.2.1 - - [02/Nov/2026:10:20:01 +0000] "GET /a?token={token} HTTP/1.1" 200 5\n' for token in tokens]
    late = [*access, f"2026-11-02 10:20:02 password={TYPED}\n"]
    done = examine([write_bundle(tmp_path, {"n2/var/log/nginx/access.log": late})], jobs=1)
    shown = make_redactor(done, secrets=False, redact=None).texts([TYPED, f"got {tokens[0]}.", tokens[-1], "0" * 32])
    assert shown == [HIDDEN, f"got {HIDDEN}.", HIDDEN, "0" * 32]


@pytest.mark.slow
def test_no_shown_line_has_one_even_if_it_begins_above(planted):
    show = make_show([planted])
    for shown in (read_each_line(show, name) for name in ("n2/messages", SERVICE_LOG, "audit.log")):
        assert HIDDEN in shown
        assert not find_leaks(shown)


@pytest.mark.slow
@pytest.mark.parametrize("redact", [None, StandIns()], ids=["plain", "redacted"])
def test_no_shown_file_has_one_below_a_line_that_other_files_have_too(tmp_path, redact):
    assert not find_shown_secrets(tmp_path, fill, len(RECORDS), redact)

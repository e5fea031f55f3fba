"""Routine lines cost no search by patterns, and what the sieve drops has nothing to hide."""

import pytest

from pcmklog.report.privacy.redactor import Redactor
from pcmklog.report.privacy.secrets import masking, search
from pcmklog.report.privacy.secrets.masking import Masker
from pcmklog.report.privacy.secrets.search import MANY_HITS, SecretSearch
from pcmklog.store import Store

VALUE = "Xq7sieved9z"
ROUTINE = [
    "systemd[1]: Started Session {} of User root.",
    "systemd-logind[911]: Removed session {}.",
    'haproxy[1412]: 10.20.1.1:80 [front] www~ app/app1 0/0/1/1/1 200 "GET /api/items/{} HTTP/1.1"',
    "kernel: FINAL_REJECT: IN=eth0 OUT= ID={} PROTO=UDP SPT=137 DPT=137 LEN=58",
    "sshd[{}]: Invalid user oracle from 192.0.2.9 port 4711",
    "snmpd[1302]: Connection from UDP: [10.40.0.1]:3{}->[10.40.0.2]:161",
    "rsyslogd[{}]: imjournal: journal files changed, reloading...  [try https://www.rsyslog.com/e/0 ]",
]
LINES = [form.format(number) for number in range(MANY_HITS) for form in ROUTINE]


def test_routine_lines_are_not_searched_one_by_one(monkeypatch):
    searched = []
    monkeypatch.setattr(search, "_read_pair", lambda *place: searched.append(place) or ("", ""))
    SecretSearch().find("\n".join([*LINES, ""]).encode())
    assert not searched


def test_routine_lines_are_not_masked_one_by_one():
    masker = Masker([VALUE])
    assert masker.hide_all(LINES) == LINES
    assert masker.hide.cache_info().misses == 0


@pytest.mark.parametrize(
    "form",
    [
        "https://admin:{}@bmc/redfish",
        "https://{}@git/repo",
        "https://admin:{}%40bmc",
        "http_proxy=me:{}@gate",
        "expdp system/{}",
        "IMPDP system/{}",
        "sqlplus system/{}",
        "rman target sys/{}",
        "dgmgrl sys/{}",
        "brconnect -u sys/{}",
        "thin:sys/{}",
        *(f"{word}{blank}scott/{{}}" for word in ("connect", "login as", "logon with") for blank in " \t\n\x1c\xa0"),
        "login\tas scott/{}",
        "login\nas scott/{}",
        "credentials using scott/{}",
        *(f"curl{blank}-u me:{{}} host" for blank in " \t"),
        "curl --user me:{} host",
        "curl --proxy-user me:{} host",
        *(f"tool -l me{before}-p {{}}" for before in (" ", "\t", "\n", " '", ' "')),
        "net\tads join -U me%{}",
        "net use share {}",
        "stats\tauth me:{}",
        "JSESSIONID={}",
        "PHPSESSID={}",
        "vmware-api-session-id: {}",
        "session_key={}",
        "GET /?session={}",
        "haproxy ['snmpwalk', '-c', '{}']",
    ],
)
def test_a_secret_beside_the_words_of_routine_lines_is_hidden(form):
    text = form.format(VALUE)
    assert VALUE not in masking.masked(text)
    assert Masker().hide_all([*LINES, text, *LINES]) == [*LINES, masking.masked(text), *LINES]


FILES = [{"path": f"sos-lb01-ubvuehd-pq/proc/sys/net/{number}/iostats", "lines": number} for number in range(500)]


def test_rows_of_files_are_not_masked_one_by_one(monkeypatch):
    hidden = []
    monkeypatch.setattr(Masker, "_hide", lambda _, text: hidden.append(text) or text)
    assert Redactor(Store())(FILES) is FILES
    assert not hidden


@pytest.mark.parametrize(
    "row",
    [
        {"path": f"sos_commands/ipmitool -P {VALUE}", "lines": 1},
        {"path": f"scott/{VALUE}@orcl"},
        {"path": "a", "notes": [f"password={VALUE}"]},
        {"file": "cib.xml", "path": "stonith.passwd", "value": VALUE},
    ],
)
def test_a_secret_in_one_of_many_rows_is_hidden(row):
    clean = Redactor(Store())
    assert clean([*FILES, row]) == [*FILES, clean(row)]
    assert VALUE not in str(clean(row))

"""A secret is also hidden in a line that does not show by itself that it has one."""

import pytest

from pcmklog.pipeline import examine
from pcmklog.report.privacy.redactor import Redactor
from pcmklog.report.privacy.secrets.masking import HIDDEN, masked
from tests.support.diagnosis import line, start
from tests.support.logs import bundle
from tests.support.marked_values import Case, list_leaks, show_cases

MESSAGES = (
    "CRON[7]: (root) CMD (snmpget -c {})",
    "app[7]: login failed (password={})",
    "app[7]: nvme connect -t tcp -S {}",
    "app[7]: ipmitool -y {} chassis status",
    "app[7]: sqlplus scott/{}@orcl",
    "app[7]: createUser monitor SHA {} AES",
    "app[7]: user shop on >{} ~cache:* +@read",
    "app[7]: db1:5432:orders:repl:{}",
)
SECRETS = [f"marzipan{letter}" for letter in "abcdefgh"]


@pytest.fixture(scope="module")
def redactor(tmp_path_factory):
    lines = (line(200, message.format(secret)) for message, secret in zip(MESSAGES, SECRETS, strict=True))
    path = bundle(tmp_path_factory.mktemp("repeated"), {"n2/var/log/messages": "".join([*start(100, "ok"), *lines])})
    return Redactor(examine([path], jobs=1).store)


@pytest.mark.parametrize("secret", SECRETS, ids=MESSAGES)
def test_a_secret_is_hidden_where_another_line_repeats_it(redactor, secret):
    assert redactor.text(f"rejected {secret} twice") == f"rejected {HIDDEN} twice"


@pytest.mark.parametrize(
    "text",
    [
        "Authorization: Custom marzipan",
        "curl -H 'Authorization: SSWS marzipan' https://example.com/",
        "stored $argon2id$v=19$m=65536,t=3,p=4$c29tZXNhbHQ$marzipan+Vk8Kx6L for ops",
        "stored $7$CU..../....abcdefgh$marzipanVk8Kx6L for ops",
        "stored $gy$j9T$abcdefghijkl$marzipanVk8Kx6L for ops",
        "stored $pbkdf2-sha256$29000$abcdefghijkl$marzipanVk8Kx6L for ops",
    ],
)
def test_less_common_schemes_are_hidden(text):
    assert "marzipan" not in masked(text)


@pytest.mark.parametrize("opening", ["cat > /etc/shop.conf <<EOF", "cat <<-'EOF' | sudo tee /etc/shop.conf"])
def test_a_here_document_in_a_history_is_treated_like_its_file(tmp_path, opening):
    cases = [
        Case("history", opening, [], []),
        Case("history", "value = marzipan", ["marzipan"], []),
        Case("history", "  link nougatine", ["nougatine"], []),
        Case("history", "port = 8080", [], []),
        Case("history", "pcs resource cleanup", [], []),
        Case("history", "EOF", [], []),
        Case("history", "link praline", [], []),
        Case("note", "In the history of root: link nougatine", ["nougatine"], []),
    ]
    shown = show_cases(tmp_path, cases)
    assert [leak for case, forms in zip(cases, shown, strict=True) for leak in list_leaks(case, forms)] == []
    assert [*shown[3], *shown[4], *shown[6]] == ["port = 8080", "pcs resource cleanup", "link praline"]

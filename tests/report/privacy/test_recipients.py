"""The URL of an alert recipient is hidden in commands and messages as it is in the CIB."""

import pytest

from pcmklog.report.privacy.secrets.masking import HIDDEN, Masker

URL = "https://push/{}/notifications?k={}"


@pytest.mark.parametrize(
    "line",
    [
        "sudo: ops : COMMAND=/usr/sbin/pcs alert recipient add a value=@@",
        "pcs alert recipient update a-recipient 'value=@@' options retries=3",
        'pcs alert recipient add a id=pager value="@@"',
        "pcs alert recipient add a @@",
        "   Recipient: a-recipient (value=@@)",
        "sudo: ops : COMMAND=/usr/sbin/crm configure alert a /bin/x to @@",
        "crm configure alert a /bin/x meta timeout=9s to { @@ meta timeout=5s } to '@@'",
        'alert a "/bin/x" to "@@"',
        'crm configure alert a /bin/x to value="@@"',
        "pacemaker-controld[7]: info: Sending fencing alert via pager to @@",
    ],
)
def test_the_url_of_a_recipient_is_hidden(line):
    plain, hidden = (line.replace("@@", URL.format(*parts)) for parts in (("ops_4711", "vasiluru"), (HIDDEN, HIDDEN)))
    assert Masker().hide_all([plain]) == [hidden]


@pytest.mark.parametrize(
    "line",
    [
        "pcs alert recipient add a value=/var/log/cluster_alerts.log",
        "pcs alert recipient add a value=operations@example.com",
        "crm configure alert a /bin/x to /var/log/cluster_alerts.log",
        "shop[7]: disk alert raised, go to https://wiki/runbooks/filesystems",
        "pcs resource update a value=https://wiki/runbooks/filesystems",
    ],
)
def test_other_recipients_and_other_urls_stay(line):
    assert Masker().hide_all([line]) == [line]

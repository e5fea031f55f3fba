"""A harmless value that contains a word such as "password" does not make the next parameter a secret."""

import pytest

from pcmklog.report.privacy.secrets.masking import extract_secrets, masked

COMMAND = "crm configure primitive a b params password_hashing_module=rabbit_password_hashing_sha512"


def test_the_next_parameter_stays_readable():
    line = f"{COMMAND} iflabel=frontend2026"
    assert masked(line) == line
    assert not extract_secrets(line)


@pytest.mark.parametrize(
    "line", [f"{COMMAND} passwd=Autumn2031", f"{COMMAND} Autumn2031", "app: args=db_password x=Autumn2031"]
)
def test_a_password_after_such_a_value_is_still_hidden(line):
    assert "Autumn2031" not in masked(line)

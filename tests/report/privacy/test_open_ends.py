"""The quick test for a line whose secret goes on below it lets through all that the exact patterns match."""

from itertools import product

from pcmklog.report.privacy.secrets.multiline import ANNOUNCEMENT, IN_OPEN_ENDS, OPEN_END, OPEN_QUOTE

NAMES = (
    "Password", "pass-phrase", "db.secret_1", "bindpw", "authtok", "mot de passe", "dbpass", "csrfXtoken",
    "token-value", "api-session-id", "API_KEY", "credentials", "IDENTIFIED BY", "identified with x as",
)  # fmt: skip
PIECES = ("", " ", "\t", '"', "'", ">", ":", "=", " for a@b", "x y")


def test_the_quick_test_misses_no_open_end():
    lines = map("".join, product(NAMES, PIECES, PIECES, PIECES))
    dropped = (line for line in lines if not IN_OPEN_ENDS.search(line.lower()))
    assert not [
        line for line in dropped if OPEN_END.search(line) or OPEN_QUOTE.search(line) or ANNOUNCEMENT.search(line)
    ]


def test_a_name_in_the_middle_of_a_line_is_no_open_end():
    assert not IN_OPEN_ENDS.search("sudo: nagios : pwd=/ ; user=root ; command=/usr/sbin/crm_mon -1")

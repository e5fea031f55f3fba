"""sudo logs arguments after the shell has expanded them, so `$` and `&` are ordinary characters there."""

import pytest

from pcmklog.report.privacy.secrets.masking import HIDDEN, Masker
from pcmklog.report.privacy.secrets.search import SecretSearch

SUDO = "sudo: ops : PWD=/ ; USER=root ; COMMAND="


def hide(line):
    return Masker(SecretSearch().find(f"{line}\n".encode()).guesses).hide(line)


@pytest.mark.parametrize(
    "password", ["$ecret123A", "Tr0ub4dor&3", "k9&Tr0ub", "Big$MONEY7", "#Autumn2031", "Au7;tumn2031"]
)
def test_a_password_with_characters_of_the_shell_is_hidden_as_a_whole(password):
    assert hide(f"{SUDO}/opt/enrol n1 {password} now") == f"{SUDO}/opt/enrol n1 {HIDDEN} now"


@pytest.mark.parametrize("password", ["P@ss.w0rd", "K9#fj.a2", "Gr8!cats.run", "m7&Tulip.org", "Up^2date.now"])
def test_a_password_that_ends_like_a_file_name_is_hidden(password):
    assert hide(f"{SUDO}/opt/enrol n1 {password} now") == f"{SUDO}/opt/enrol n1 {HIDDEN} now"


@pytest.mark.parametrize(
    "line",
    [
        f"{SUDO}/bin/sh -c /opt/pack $Target01 now&&Run2",
        f"{SUDO}/usr/bin/env LANG=C bash -c '/opt/pack $Target01'",
        f"{SUDO}/usr/bin/ssh n1 /opt/pack $Target01",
        f"{SUDO}/usr/bin/grep $Target01 x",
        f"{SUDO}/usr/bin/psql -c VACUUM Orders2026;",
        f"{SUDO}/opt/pack $ORACLE_SID2 Shop.log4j Dump.sqlite3 Password.txt2 Dump2026* Old#040data",
        f"{SUDO}/opt/pack Backup-%Y%m.tar Dump2026*.sql Worker@Shop1.service",
        "CROND[7]: (root) CMD (/opt/pack $Target01)",
    ],
)
def test_variables_and_file_names_stay(line):
    assert hide(line) == line

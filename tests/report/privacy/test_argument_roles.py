"""In a known command the position of an argument decides whether it is hidden, and elsewhere its appearance."""

import pytest

from pcmklog.report.blocks.names import mark_names
from pcmklog.report.privacy.secrets.arguments import guess_in_process, guess_passwords
from pcmklog.report.privacy.secrets.bundle_secrets import select_distinctive
from pcmklog.report.privacy.secrets.masking import HIDDEN, Masker
from pcmklog.report.privacy.secrets.search import SecretSearch
from pcmklog.rules.advice.render import fill_command, fill_text
from pcmklog.state.config.secret_values import find_secrets
from tests.support.diagnosis import line, start
from tests.support.marked_values import MESSAGES, list_leaks, list_losses, read_cases
from tests.support.paths import ROOT

CASES = read_cases(ROOT / "tests/samples/privacy/values-commands.txt", "word")


def hide(text, learned_from=None):
    found = SecretSearch().find(f"{learned_from or text}\n".encode())
    return Masker(select_distinctive(found.values | found.guesses)).hide_all([text])[0]


def log_with_sudo(command):
    return f"sudo: ops : PWD=/ ; USER=root ; COMMAND={command}"


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.text[:60])
def test_a_line_loses_its_secrets_and_keeps_its_names(case):
    text = log_with_sudo(case.text) if case.place == "sudo" else MESSAGES[case.place].format(case.text)
    shown = [hide(text)]
    assert (list_leaks(case, shown), list_losses(case, shown)) == ([], [])


def test_a_password_that_its_position_reveals_is_hidden_in_other_lines():
    command = log_with_sudo("/usr/bin/samba-tool user create bob Otter_52")
    assert hide('a3="bob" a4="Otter_52"', command) == f'a3="bob" a4="{HIDDEN}"'


def test_a_weak_password_is_hidden_only_in_its_command():
    command = log_with_sudo("/opt/set-password.sh ops admin123")
    assert hide(command) == log_with_sudo(f"/opt/set-password.sh ops {HIDDEN}")
    assert hide("user admin123 logged in", command) == "user admin123 logged in"


@pytest.mark.parametrize(
    "command",
    [
        "/opt/appctl start shop Autumn2031",
        "podman exec shop /opt/enrol Autumn2031",
        "podman run shop enrol Autumn2031",
        "timeout 30 su - ops -c /opt/enrol Autumn2031",
        "/opt/enrol --force Autumn2031",
        "az keyvault secret set --value Autumn2031",
        "/opt/enrol --user failover Autumn2031",
        "passwd ops Autumn2031",
    ],
)
def test_a_word_that_looks_like_a_password_stays_hidden_where_no_name_is_expected(command):
    assert "Autumn2031" in guess_passwords(command)


@pytest.mark.parametrize(
    "command",
    [
        "/opt/pack Dump[0-9]x Log{1,2}Old $(Date1x) Data/2031 NodeA1,NodeB2",
        "ausearch -k passwd_changes -ts yesterday -te tomorrow",
        "/usr/local/bin/token-refresh.sh production billing",
        "kubectl get secret db-login2",
    ],
)
def test_patterns_and_plain_operands_are_no_passwords(command):
    assert guess_passwords(command) == set()


def test_a_process_list_loses_only_the_password():
    assert guess_in_process("ops 7 0:00 /opt/enrol Meadow[27]x") == {"Meadow[27]x"}


@pytest.mark.parametrize("name", ["directory", "datadir", "device", "config"])
def test_the_path_of_a_resource_is_readable(name):
    assert find_secrets(name, "/srv/R&D files") == ()


def test_a_path_with_an_ampersand_is_marked_and_quoted_whole():
    assert [piece.text for piece in mark_names("Create /srv/R&D now.", ())] == ["Create ", "/srv/R&D", " now."]
    assert fill_command("namei -l <path>", lambda _: "/srv/R&D files") == "namei -l '/srv/R&D files'"
    assert fill_text("Create <path> now.", lambda _: "/srv/R&D files") == 'Create "/srv/R&D files" now.'


def test_a_directory_may_have_any_symbol_but_no_options():
    assert find_secrets("directory", "/srv/C++ Build#2 (Old2026)") == ()
    assert find_secrets("directory", "/srv/a -p tulip") == ((10, 15),)


def test_a_search_without_a_result_is_the_same_for_a_right_and_a_wrong_guess(run, tmp_path):
    logged = line(200, log_with_sudo("/usr/bin/samba-tool user create bob Otter_52"))
    (log := tmp_path / "messages").write_text("".join([*start(100, "ok"), logged]))
    right, wrong = (run("lines", log, "--grep", guess) for guess in ("Otter_52", "Otter_53"))
    assert (right.returncode, right.stdout, right.stderr) == (wrong.returncode, wrong.stdout, wrong.stderr)
    assert (right.returncode, right.stdout) == (0, "")
    assert "The search does not cover passwords and other values that pcmklog has hidden." in right.stderr

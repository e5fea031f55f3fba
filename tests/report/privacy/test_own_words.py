"""Masking takes the secrets of the bundle, and leaves the words of pcmklog's sentences."""

import re

import pytest

from pcmklog.analyze import analyze
from pcmklog.report.privacy.secrets.masking import HIDDEN, Masker
from pcmklog.report.privacy.secrets.own_words import blank_names, is_own_word, list_wordings
from pcmklog.rules.advice.table import load_commands
from tests.support.consistency import list_hidden_own_words
from tests.support.paths import ROOT

HEADLINE = "billing is down because the parameter password of fence-pdu was changed"


@pytest.mark.parametrize(
    "sentence",
    [
        HEADLINE,
        f"{HEADLINE}. It runs again.",
        "The setting db-secret was changed (node1, 10:00:00).",
        "the parameter passwd of ilo was removed (it had a value) at 10:00:00",
        "token_retransmits_before_loss_const: Sets how often the token is sent again within one token timeout.",
        "If yes, the token is never held while messages wait to be sent again.",
        "/etc/passwd was last modified (node1, 10:00:00).",
        "Rename passwd to password; that restarts ilo, if it runs.",
    ],
)
def test_a_sentence_about_a_password_keeps_its_words(sentence):
    assert Masker().hide_in_sentence(sentence) == sentence


@pytest.mark.slow
def test_no_wording_loses_a_word_to_a_parameter_that_is_called_password():
    hide = Masker().hide_in_sentence
    for wording in {*list_wordings()} - {"the <detail> of `<target>` was shortened"}:  # which is said of timeouts
        sentence = re.sub(r"<\w+>", "x1", re.sub("<(?:name|detail)>", "password", wording))
        words = (re.findall(r"\b[a-z]+\b", text.replace(HIDDEN, "")) for text in (sentence, hide(sentence)))
        assert next(words) == next(words)


def test_a_secret_that_is_one_of_our_words_is_hidden_only_where_it_is_the_secret():
    assert Masker({"changed"}).hide_in_sentence(f"{HEADLINE}: login changed") == f"{HEADLINE}: login {HIDDEN}"
    assert Masker().hide_in_sentence(f"{HEADLINE}: password=changed") == f"{HEADLINE}: password={HIDDEN}"


@pytest.mark.parametrize(
    "text",
    ["the password is changed", "the password of root was changed", "Set password of ilo back to changed;"],
)
def test_an_ordinary_word_in_the_place_of_a_secret_is_hidden(text):
    assert "changed" not in Masker().hide_in_sentence(text)


@pytest.mark.slow
def test_none_of_our_words_comes_out_as_the_password_of_a_user():
    masker = Masker()
    for word in {*re.findall("[a-z]+", " ".join(list_wordings()))}:
        for text in (f"the password of root was {word}", f"set the password of root to {word}"):
            assert masker.hide_in_sentence(text) == masker.hide(text)


def test_a_line_of_the_bundle_gets_no_exception():
    assert Masker().hide(HEADLINE).endswith(HIDDEN)


@pytest.mark.slow
@pytest.mark.parametrize("word", ["changed", "stopped", "password", "admin", "the"])
def test_no_known_place_of_a_secret_passes_for_a_sentence(word):
    masker = Masker()
    for form in (ROOT / "tests/samples/privacy/secrets.txt").read_text("utf-8").splitlines():
        assert masker.hide_in_sentence(line := form.replace("{}", word)) == masker.hide(line)


@pytest.mark.parametrize(("resource", "is_ours"), [("auth-token", True), ("web", False)])
def test_a_state_is_ours_only_behind_a_resource_of_the_bundle(resource, is_ours):
    assert is_own_word("auth-token was stopped", (15, 22), lambda: {resource}) == is_ours


@pytest.mark.parametrize(("resource", "is_ours"), [("ilo", True), ("web", False)])
def test_only_the_password_of_a_resource_of_the_bundle_is_said_to_have_changed(resource, is_ours):
    assert is_own_word("password of ilo was changed", (20, 27), lambda: {resource}) == is_ours


@pytest.mark.slow
def test_a_resource_may_be_named_like_a_secret(tmp_path):
    result = "2026-03-01T10:0{}:00+00:00 n1 pacemaker-controld[6]: notice: Result of {} operation for {} on n1: {}\n"
    steps = enumerate([("start", "ok"), ("monitor", "error"), ("stop", "ok"), ("start", "ok")])
    (log := tmp_path / "messages").write_text("".join(result.format(n, op, "auth-token", rc) for n, (op, rc) in steps))
    assert re.findall(r".{30}\[hidden by", str(analyze([log], page=False))) == []


def test_the_check_of_all_samples_tells_our_words_from_quoted_ones():
    report = {"postmortem": {"result": f"the password of ilo was {HIDDEN}"}}
    assert [*list_hidden_own_words(report)]
    line = {"file": "messages", "line": 1, "text": f"app: password of ilo was {HIDDEN}"}
    assert not [*list_hidden_own_words(report | {"findings": [{"evidence": [line]}]})]


def test_the_check_of_all_samples_finds_a_masked_command():
    assert [*list_hidden_own_words({"next": f'Run this:\n`printf "{HIDDEN}" > /etc/a.conf`'})]
    assert not [*list_hidden_own_words({"next": f"Run this:\n`pcs stonith update ilo password={HIDDEN}`"})]


def fill(command, **values):
    return re.sub(r"<([a-z][\w ]*)>", lambda found: values.get(found[1].replace(" ", "_"), "x1"), command)


def list_commands():
    spellings = (spelling for command in load_commands().values() for spelling in (command.default, *command.variants))
    return sorted({run for spelling in spellings for run in spelling.run})


@pytest.mark.slow
def test_no_command_loses_its_text_to_a_unit_or_group_that_is_named_like_a_secret():
    hide = Masker().hide_in_sentence
    values = {"unit": "db-credentials.service", "daemon": "secret-sync.service", "group": "secrets"}
    steps = [f"Run this command:\n`{fill(command, **values)}`\nThen wait." for command in list_commands()]
    assert [hide(step) for step in steps if hide(step) != step] == []


@pytest.mark.parametrize("layout", ["Run this:\n`{}`", "Run `{}` `systemctl daemon-reload` there.", "```\n{}\n```\n"])
def test_a_drop_in_keeps_its_content(layout):
    command = fill(load_commands()["order-before-pacemaker"].default.run[1], unit="db-credentials.service")
    assert Masker().hide_in_sentence(layout.format(command)) == layout.format(command)


def test_a_secret_that_equals_a_word_of_a_command_is_hidden_only_as_a_value():
    hide = Masker({"daemon-reload"}).hide_in_sentence
    assert hide("`systemctl daemon-reload`") == "`systemctl daemon-reload`"
    assert hide("`pcs resource update db user=daemon-reload`") == f"`pcs resource update db user={HIDDEN}`"


@pytest.mark.parametrize(
    "command",
    [
        "pcs stonith update ilo password=tulip",
        "crm resource param ilo set passwd tulip",
        "crm_resource --resource ilo --set-parameter passwd --parameter-value tulip",
        "pcs resource update db url=https://ops:tulip@db1/",
        'printf "tulip" > /etc/db-credentials.conf',
    ],
)
def test_a_secret_in_a_command_is_still_hidden(command):
    assert Masker().hide_in_sentence(f"Run this:\n`{command}`") == f"Run this:\n`{command.replace('tulip', HIDDEN)}`"


@pytest.mark.parametrize(
    ("sentence", "neutral"),
    [
        ("Change the agent of auth-token to nginx.", "Change the agent of xxxxxxxxxx to nginx."),
        ("`auth-token` needs db-secret.service.", "`xxxxxxxxxx` needs xxxxxxxxxxxxxxxxx."),
        ("It has auth-token=tulip, api-token: tulip and /etc/auth-token.", None),
        ('It logged "auth-token: tulip" after `enrol auth-token tulip`.', None),
        ("The password is tulip.", None),
    ],
)
def test_only_our_own_mention_of_a_resource_or_unit_announces_no_secret(sentence, neutral):
    assert blank_names(sentence, (), lambda: {"auth-token", "password"}) == (neutral or sentence)

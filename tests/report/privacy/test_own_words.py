"""Masking takes the secrets of the bundle, and leaves the words of pcmklog's sentences."""

import re

import pytest

from pcmklog.analyze import analyze
from pcmklog.report.privacy.secrets.masking import HIDDEN, Masker
from pcmklog.report.privacy.secrets.own_words import is_own_word, list_wordings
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

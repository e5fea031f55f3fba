"""The masking hides no word of our own sentences, even where they are about a parameter named `password`."""

import re
import tomllib

import pytest

from pcmklog.report.privacy.secrets.masking import HIDDEN, masked
from tests.support.paths import ROOT

FOLDERS = ("incidents", "ingest/catalog", "parsers/software", "rules")
OF_OTHER_PROGRAMS = {"also", "confirm", "pattern", "rule_out", "run", "sample", "samples", "symptom"}
NAME, PLACEHOLDER = re.compile(r"<(?:name|parameter)>"), re.compile(r"<[\w ]+>")
COMMAND = re.compile(r"(?m)^ *@.*")


def list_sentences(value):
    if isinstance(value, dict):
        value = [item for key, item in value.items() if key not in OF_OTHER_PROGRAMS]
    if isinstance(value, list):
        return [sentence for item in value for sentence in list_sentences(item)]
    return [COMMAND.sub("", value)] if isinstance(value, str) else []


def list_own_words(text):
    return re.findall(r"[a-z]{2,}", text.replace(HIDDEN, ""))


@pytest.mark.parametrize("folder", FOLDERS)
def test_only_the_values_in_a_sentence_are_hidden(folder):
    tables = [tomllib.loads(path.read_text()) for path in (ROOT / "pcmklog" / folder).rglob("*.toml")]
    texts = {PLACEHOLDER.sub("X", NAME.sub("password", sentence)) for sentence in list_sentences(tables)}
    assert texts
    assert [masked(text) for text in texts if list_own_words(masked(text)) != list_own_words(text)] == []

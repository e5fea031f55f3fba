"""A lowered token timeout is the cause of a lost node only if the logged edit gave the value that was in force."""

from datetime import datetime

import pytest

from pcmklog.report import render
from tests.properties.trial import analyze_files, load_bundle
from tests.support.paths import SAMPLES

pytestmark = pytest.mark.slow
BUNDLE = next(SAMPLES.glob("lab/network/token_lowered/*.tar*"))
EDIT = b"token: 15000/token: 1000/"


@pytest.mark.parametrize(
    ("edit", "is_blamed"),
    [(EDIT, True), (b"token: 500/token: 1000/", False), (b"token: 15000/token: 9000/", False)],
    ids=["lowered", "raised", "lowered to another value"],
)
def test_an_edit_of_the_token_is_blamed_only_if_it_explains_the_timeout(edit, is_blamed):
    files, before = load_bundle(BUNDLE)
    assert any(EDIT in text for text in files.values())
    changed = {name: text.replace(EDIT, edit) for name, text in files.items()}
    ended = datetime.fromisoformat(before["bundle"]["span"][1]).timestamp()
    report = before if changed == files else analyze_files(changed, ended)
    assert ("was lowered from" in render(report, "postmortem")) is is_blamed

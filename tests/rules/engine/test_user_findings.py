"""What a user's rule may put into a finding."""

from dataclasses import replace
from datetime import UTC, datetime
from math import nan

import numpy as np
import pytest

from pcmklog.model import Finding, Line, PcmklogError
from pcmklog.rules.engine.user_findings import check_finding

GOOD = Finding("oak", "No seat.", at=9.0, evidence=(3, Line(1, 2)), nodes=("oak",), pid=7, extra={"seats": "2"})
WRONG = {
    "title": [None, b"No seat."],
    "node": [1, ["oak"]],
    "at": ["10:00", "9", datetime(2026, 1, 1, tzinfo=UTC), nan, 1.8e12],
    "evidence": [3, Line(1, 2), ["a line"], [(1, 2)], [Line("syslog", 2)]],
    "resources": ["web", [1]],
    "severity": ["fatal", 2],
    "confidence": ["high"],
    "pid": ["sshd", 2**70],
    "extra": ["seats", {1: "2"}],
}


@pytest.mark.parametrize("name", WRONG)
def test_a_wrong_field_is_named(name):
    for value in WRONG[name]:
        with pytest.raises(PcmklogError, match=f"`{name}`"):
            check_finding(replace(GOOD, **{name: value}))


def test_only_findings_are_taken():
    with pytest.raises(PcmklogError, match="dict"):
        check_finding({"title": "No seat."})


def test_what_has_one_meaning_is_converted():
    loose = {"evidence": [np.int64(3), Line(1, 2)], "nodes": {"oak", None}, "pid": "7", "extra": {"seats": 2}}
    assert check_finding(replace(GOOD, at=9, daemon=None, **loose)) == GOOD

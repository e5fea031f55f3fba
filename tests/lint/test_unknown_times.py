"""No code replaces an unknown time with 0, which is a date in 1970.  `common/times.py` describes the alternatives."""

import re

import pytest

from tests.lint.tracked import TEXTS

TIME = (
    r"(?:\b(?:\w+_)?(?:ts|at|began|ended|since|until|last|now|stopping|stopped|tried|wanted|fenced|booted|rejoined)\b"
    r"|\b(?:find_begin|find_end|parse_epoch_ms)\([^()]*\))"
)
ZERO = r"0(?:\.0)?(?![\w.]| <)"
FALLBACK = re.compile(
    rf"{TIME} or {ZERO}"
    rf"|coalesce\((?:[\w.]+, )*(?:\w+\.)?{TIME}, {ZERO}\)"
    rf"|(?:min|max)\(\((?:\w+\.)?{TIME} for .*\), default={ZERO}\)"
)


@pytest.mark.parametrize(
    ("code", "is_fallback"),
    [
        ("key=lambda event: event.ts or 0.0", True),
        ("(wording.parse_epoch_ms(iso) or 0) / 1000", True),
        ("where coalesce(p.began, 0) < e.ts", True),
        ("max((mark.at for mark in marks), default=0.0)", True),
        ("row.lines or 0", False),
        ("event.ts or 0.5", False),
        ("not began or 0 <= ts - began", False),
    ],
)
def test_the_pattern_recognises_a_fallback(code, is_fallback):
    assert bool(FALLBACK.search(code)) is is_fallback


def test_no_unknown_time_becomes_1970():
    found = [
        f"{name}:{number}: {line.strip()}"
        for name, text in TEXTS.items()
        if name.startswith("pcmklog/") and name.endswith((".py", ".sql"))
        for number, line in enumerate(text.splitlines(), 1)
        if "0" in line and FALLBACK.search(line)
    ]
    assert found == []

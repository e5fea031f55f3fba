"""Each time window is defined once, so that two modules cannot disagree about the same event."""

import re
from collections import defaultdict

from pcmklog.common.windows import WINDOWS
from tests.lint.tracked import TEXTS

OWNER = "pcmklog/common/windows.py"
SOURCES = {path: text for path, text in TEXTS.items() if path.startswith("pcmklog/") and path.endswith(".py")}
ASSIGNMENT = re.compile(r"^([A-Z][A-Z0-9_]*(?:, [A-Z][A-Z0-9_]*)*)(?:: [^=\n]+)? = ", re.MULTILINE)
# The comment says that the number is a time, but the name lacks the suffix by which the first test would find it.
WITHOUT_SUFFIX = re.compile(r"^[A-Z][A-Z0-9_]*(?<!_S) = [0-9.]+  # seconds\b(?! gained)", re.MULTILINE)


def test_no_window_is_defined_twice():
    paths = defaultdict(list)
    for path, text in SOURCES.items():
        for names in ASSIGNMENT.findall(text):
            for name in names.split(", "):
                paths[name].append(path)
    assert paths["SAME_MOMENT_S"][:1] == [OWNER]
    assert {name: found for name, found in paths.items() if name.endswith("_S") and len(found) > 1} == {}


def test_the_name_of_a_window_ends_in_its_unit():
    assert [(path, found) for path, text in SOURCES.items() for found in WITHOUT_SUFFIX.findall(text)] == []


def test_each_shared_window_has_a_reason():
    _, _, windows = SOURCES[OWNER].partition("# Timestamps and clocks")
    assert len(re.findall(r'^\w+_S = .*\n"""', windows, re.MULTILINE)) > len(WINDOWS) / 2
    assert re.findall(r'^(\w+_S) = .*\n(?!""")', windows, re.MULTILINE) == []

"""What the reader is told about a few lines: reasons, causes and commands.

Each paragraph of `stories.txt` has a promise, what is to be said (`+ `) and what is not (`- `), and the lines.
"""

import os
import re
from pathlib import Path

import pytest

from tests.support.reports import analyze_briefly

WRITTEN = 1_798_000_000  # late in 2026, the year that some lines name
STORIES = [part.splitlines() for part in Path(__file__).with_name("stories.txt").read_text().split("\n\n")]


def told(report):
    codes = {one["id"]: one["code"] for one in report["findings"]}
    said = [report["verdict"]["summary"], report["collect"] or ""]
    for one in report["findings"]:
        said += f"{one['severity']} {one['code']} {one['title']}", one["explanation"], one["advice"]
        said += (f"{codes[cause]} -> {one['code']}" for cause in one["caused_by"])
    return "\n".join([*said, *(f"open: {line['text']}" for line in report["open_lines"])])


@pytest.mark.slow
@pytest.mark.parametrize("story", STORIES, ids=lambda story: story[0])
def test_story(tmp_path, story):
    claims = [line for line in story if line.startswith(("+ ", "- "))]
    log = "\n".join(story[1 + len(claims) :])
    (tmp_path / "log").write_text(re.sub(r"(?m)^(?=\d\d:\d\d:)", "Mar 12 ", log) + "\n")
    os.utime(tmp_path / "log", (WRITTEN, WRITTEN))
    said = told(analyze_briefly([tmp_path / "log"], jobs=1))
    assert claims
    assert [claim for claim in claims if (claim[2:] in said) != (claim[0] == "+")] == [], said

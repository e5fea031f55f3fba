"""No page names a file, command or option of ours that does not exist."""

import pytest

from tests.lint.doc_names import FILES, find_unknown_names
from tests.support.paths import ROOT

PAGES = [name for name in map(str, FILES) if name.endswith(".md")]
READERS_FOLDER = "site/"
NOT_OURS = {
    "accepted.toml", "reports/case.db.postmortem.md", "reports/out/",  # the reader makes them
    "reports/logs.postmortem.md", "reports/logs.kept-1/logs.postmortem.md", "reports/customer.kept-1/",
    "reports/logs.kept-1/",  # and these
    "systemReplicationStatus.py", "--basic-auth", "--force", "--full", "--lifetime", "--output-format", "--password",
    "--type",
}  # fmt: skip
"""An option of another program needs no entry if the page writes the program before it."""


@pytest.mark.parametrize("page", PAGES)
def test_what_a_page_names_exists(page):
    unknown = find_unknown_names((ROOT / page).read_text("utf-8")) - NOT_OURS
    assert sorted(name for name in unknown if not name.startswith(READERS_FOLDER)) == []


@pytest.mark.parametrize(
    ("text", "name"),
    [
        ("`tests/e2e/test_absent.py` takes a seeded draw", "tests/e2e/test_absent.py"),
        ("The test is tests/e2e/test_absent.py.", "tests/e2e/test_absent.py"),
        ("`history/judge.py`", "history/judge.py"),
        ("`absent.toml`", "absent.toml"),
        ("`state/absent/`", "state/absent/"),
        ("`tools/absent/<name>.txt`", "tools/absent/<name>.txt"),
        ("    pcmklog analyze sample_logs/absent.tar", "sample_logs/absent.tar"),
        ("`pcmklog absent BUNDLE`", "pcmklog absent"),
        ("`fleet absent`", "pcmklog fleet absent"),
        ("```\n$ cat x | .venv/bin/pcmklog absent\n```", "pcmklog absent"),
        ("    make absent  # all of it", "make absent"),
        ("`make lab ABSENT=1`", "make ABSENT"),
        ("`python -m tools.absent`", "python -m tools.absent"),
        ("`python -m tests.support.paths`", "python -m tests.support.paths"),
        ("`python -m tools.lab absent`", "python -m tools.lab absent"),
        ("`python -m tools.score answers --guests`", "python -m tools.score --guests"),
        ("`pcmklog cache clear --since 10:00`", "pcmklog cache --since"),
        ("`cache absent`", "pcmklog cache absent"),
        ("`pcmklog a.tar --force`", "pcmklog analyze --force"),
        ("```sh\nA=1 pcmklog check a.tar \\\n  -Z\n```", "pcmklog check -Z"),
        ("with `--absent=1`", "--absent"),
    ],
)
def test_a_name_that_does_not_exist_is_found(text, name):
    assert find_unknown_names(text) == {name}


@pytest.mark.parametrize(
    "text",
    [
        "`history/repairs.py`, `pcmklog/parsers/messages/<daemon>.toml`, `sample_logs/rules/<CODE>/`",
        "`/etc/corosync/corosync.conf`, `node1/cib.xml`, https://example.com/docs/absent.md",
        "pcmklog reads logs; make sure of that",
        "```\n$ pcmklog --version\npcmklog found nothing\n```",
        "`pcmklog lines a.tar --where 'x --absent' | grep --absent`",
        "`crm_mon --absent`, `python -m venv`",
        "`make test-all`, `make trial SEED=7`, `python -m tools.score answers --only x`, `--require-tools`",
    ],
)
def test_what_exists_or_is_not_ours_passes(text):
    assert find_unknown_names(text) == set()

"""A post-mortem and the evidence have what somebody did about a fault, and advise none of it again."""

import pytest

from pcmklog.analyze import collect_evidence
from pcmklog.pipeline import assemble_report
from pcmklog.query.choice import choose_window
from pcmklog.report import render
from pcmklog.timeline import Wanted
from tests.support.documents import fold
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def pair():
    return examine_once(SAMPLES / "trials/pair622/trial622-logs.tar.xz")


def choose(done, at):
    return done.keep_window(choose_window(done, Wanted(around=at, within="5s"), None, None))


@pytest.mark.parametrize(
    ("at", "rows"),
    [
        ("21:14:00", ["pcs resource ban books", "ops ran pcs resource clear books"]),
        ("21:20:25", ["corosync-keygen", "ops ran systemctl reboot", "authkey", "rejoined"]),
        ("21:22:50", ["fallocate", "ops ran rm -f /srv/pgrun", "ops ran pcs node unstandby"]),
    ],
)
def test_the_timeline_has_the_repair_and_no_command_is_left(pair, at, rows):
    rest = render(assemble_report(choose(pair, at), None), "postmortem").partition("## Timeline")[2]
    assert "```sh" not in rest
    rest = fold(rest.partition("\n## ")[0])
    for row in rows:
        assert row in rest
        rest = rest.partition(row)[2]


def test_the_evidence_lists_what_was_done_afterwards(pair):
    done = collect_evidence(pair, {}, choose(pair, "21:14:00").incidents[0].id, summary=False)["afterwards"]
    assert "21:14:29 prd7b ops ran: pcs resource clear books prd7b" in done
    assert "corosync-cfgtool" not in str(done)  # the next fault

"""A move is a warning only if a constraint that an earlier command left behind demanded it."""

from pcmklog.rules.resources.rsc822_moved_by_leftover import moved_by_leftover
from tests.support.logs import loaded
from tests.support.paths import ROOT

CIB, LOG = ((ROOT / "sample_logs/rules/RSC822/bad" / name).read_text("utf-8") for name in ("cib.xml", "messages"))
PREFERENCE = 'id="cli-prefer-web" rsc="web" role="Started" node="node1" score="INFINITY"'
BAN = 'id="cli-ban-web-on-node2" rsc="web" role="Started" node="node2" score="-INFINITY"'


def list_constraints(tmp_path, cib, log):
    store = loaded(tmp_path, {"cib.xml": cib, "messages": log})
    return [finding.extra["constraint"] for finding in moved_by_leftover(store)]


def test_an_old_ban_is_reported(tmp_path):
    cib, log = CIB.replace(PREFERENCE, BAN), LOG.replace(PREFERENCE, BAN)
    assert list_constraints(tmp_path, cib, log) == ["cli-ban-web-on-node2"]


def test_a_constraint_of_unknown_age_may_be_the_request_itself(tmp_path):
    log = "".join(line for line in LOG.splitlines(keepends=True) if "pacemaker-based" not in line)
    assert list_constraints(tmp_path, CIB, log) == []

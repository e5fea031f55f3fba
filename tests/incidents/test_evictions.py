"""A move that a connectivity or health attribute forced is a finding, with the cause of the attribute's change."""

import re
from pathlib import Path

import pytest

from pcmklog.analyze import analyze
from pcmklog.state.resources.evictions import find_evictions
from tests.support.documents import read_summary
from tests.support.logs import loaded
from tests.support.reports import sample_report

pytestmark = pytest.mark.slow

SAMPLE = Path(__file__).parents[2] / "sample_logs/rules/RSC816/bad"
CIB, LOG = ((SAMPLE / name).read_text(encoding="utf-8") for name in ("cib.xml", "messages"))
DROP = "pingd[node1]: 1 -> 0"
STRATEGY = '<nvpair id="s" name="node-health-strategy" value="migrate-on-red"/>'
HEALTH = CIB.replace(
    "<crm_config/>", f'<crm_config><cluster_property_set id="p">{STRATEGY}</cluster_property_set></crm_config>'
)
PREFERENCE = CIB.replace('score="-INFINITY"', 'score-attribute="pingd"').replace('"lt" value="1"', '"defined"')
LINK = CIB.replace('"pacemaker" type="ping"', '"heartbeat" type="ethmonitor"').replace('"pingd"', '"ethmonitor-eth0"')
LINK = LINK.replace('"host_list" value="192.0.2.1"', '"interface" value="eth0"')
CASES = {
    "preference": ("pingd[node1]: 2 -> 1", PREFERENCE, ["rule"]),
    "link": ("ethmonitor-eth0[node1]: 1 -> 0", LINK, ["rule"]),
    "health": ("#health-disk[node1]: (unset) -> red", HEALTH, ["health"]),
    "no strategy": ("#health-disk[node1]: green -> red", CIB, []),
    "first value": ("pingd[node1]: (unset) -> 0", CIB, []),
    "removal": ("pingd[node1]: 1 -> (unset)", PREFERENCE, []),
    "still enough": ("pingd[node1]: 2 -> 1", CIB, []),
    "other node": ("pingd[node2]: 1 -> 0", CIB, []),
    "set by no agent": ("site[node1]: 1 -> 0", CIB.replace('"pingd"', '"site"'), []),
}


@pytest.mark.parametrize(("change", "cib", "kinds"), CASES.values(), ids=CASES)
def test_only_a_change_that_lowers_the_score_explains_a_move(tmp_path, change, cib, kinds):
    store = loaded(tmp_path, {"messages": LOG.replace(DROP, change), "cib.xml": cib})
    assert [one.reason.kind for one in find_evictions(store)] == kinds


def test_the_cause_is_the_silent_target():
    assert "No reply reached node1" in str(sample_report(SAMPLE)["incidents"])


def tell(tmp_path, log, cib=CIB):
    (tmp_path / "messages").write_text(log)
    (tmp_path / "cib.xml").write_text(cib)
    return read_summary(analyze([tmp_path]))


@pytest.mark.parametrize(
    ("error", "cause"),
    [
        ("2: ping: gate: Name or service not known", "the name gate does not resolve on node1"),
        ("127: /usr/lib/ocf/resource.d/pacemaker/ping: 294: ping: not found", "the program ping was missing on node1"),
    ],
)
def test_a_target_that_could_not_be_pinged_is_not_called_silent(tmp_path, error, cause):
    name = re.search(r'<primitive id="([^"]+)"[^>]*type="ping"', CIB)[1]
    said = f"Nov 22 10:09:54 node1 ping({name})[51]: ERROR: Unexpected result for 'ping -n -q gate' {error}\n"
    screen = tell(tmp_path, LOG.replace("Nov 22 10:09:55", said + "Nov 22 10:09:55"))
    assert cause in screen
    assert not re.search("No reply|stopped answering", screen)


def test_the_attribute_of_another_agent_has_the_meaning_that_its_file_gives(tmp_path):
    screen = tell(tmp_path, LOG.replace(DROP, CASES["link"][0]), LINK)
    assert "reports the interface eth0 of node1 as failed" in screen

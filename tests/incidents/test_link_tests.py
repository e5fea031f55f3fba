"""A redundant link that commands interrupted and restored is planned work, and any mistake remains an incident."""

import pytest

from pcmklog.incidents.grouping.incidents import order_incidents
from pcmklog.incidents.incident import Incident
from pcmklog.model import LINK_TEST, Finding
from tests.support.consistency import require_consistent
from tests.support.logs import bundle
from tests.support.reports import analyze_briefly

SUDO = "sudo[231]:      ops : PWD=/tmp ; USER=root ; COMMAND=/usr/sbin/"
START = [
    (0, "corosync[90]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up"),
    (2, "corosync[90]:   [KNET  ] rx: host: 2 link: 0 is up"),
    (2, "corosync[90]:   [KNET  ] rx: host: 2 link: 1 is up"),
    (3, "corosync[90]:   [QUORUM] Members[2]: 1 2"),
    (3, "corosync[90]:   [MAIN  ] Completed service synchronization, ready to provide service."),
    *((second, "chronyd[8]: Selected source 192.0.2.1") for second in range(5, 600, 5)),
]
CUT = (200, f"{SUDO}nft -f /root/drill.nft")
DOWN = (203, "corosync[90]:   [KNET  ] link: host: 2 link: 1 is down")
REPAIR = (230, f"{SUDO}nft delete table inet drill")
UP = (235, "corosync[90]:   [KNET  ] rx: host: 2 link: 1 is up")
ALONE = (203, "corosync[90]:   [KNET  ] host: host: 2 has no active links")


def analyze_lines(folder, lines):
    ordered = sorted([*START, *lines], key=lambda line: line[0])
    log = "".join(f"2026-03-02T10:{at // 60:02}:{at % 60:02}.100000+00:00 node1 {text}\n" for at, text in ordered)
    return require_consistent(analyze_briefly([bundle(folder, {"node1/messages": log})], jobs=1))


def test_a_link_that_commands_cut_and_restored_is_planned_work(tmp_path):
    report = analyze_lines(tmp_path, [CUT, DOWN, REPAIR, UP])
    assert report["incidents"] == []
    assert report["postmortem"]["mood"] != "faulty"
    assert [work["procedure"] for work in report["postmortem"]["planned_work"]] == ["link-test"]


@pytest.mark.parametrize(
    "lines",
    [
        pytest.param([CUT, DOWN], id="never undone"),
        pytest.param([CUT, DOWN, UP], id="back without a command"),
        pytest.param([DOWN, REPAIR, UP], id="down without a command"),
        pytest.param([CUT, DOWN, ALONE, REPAIR, UP], id="the last link"),
        pytest.param([CUT, DOWN, REPAIR, UP, (245, DOWN[1])], id="down again"),
    ],
)
def test_any_other_failure_of_a_link_is_an_incident(tmp_path, lines):
    report = analyze_lines(tmp_path, lines)
    codes = {finding["id"]: finding["code"] for finding in report["findings"]}
    assert [codes[incident["headline"]] for incident in report["incidents"]] == ["MEM404"]


def test_other_incidents_keep_the_ids_that_stored_notes_use():
    def make_incident(name, severity, at):
        return Incident("", severity, at, at, (name,), name, name, ())

    test = Finding("a", "", at=2000.0, id="f3", code="MEM404", severity="info", variant=LINK_TEST)
    incidents = [make_incident("f1", "warning", 1000.0), make_incident("f2", "error", 0.0)]
    assert [(one.id, one.root) for one in order_incidents(incidents, [test])] == [("i1", "f2"), ("i3", "f1")]

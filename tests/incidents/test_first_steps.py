"""What is still broken when the logs end decides which step comes first, and what the screen keeps."""

import pytest

from pcmklog.state.nodes.roster import map_last_states
from tests.support.documents import read_summary
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tests.support.shop import CIB, LOST, analyze_shop, boot, examine_shop, result, start_shop, stop
from tools.score.cases import list_bundles, load_truth

STANDBY = '<instance_attributes id="a"><nvpair id="s" name="standby" value="on"/></instance_attributes>'
BAN = '<rsc_location id="cli-ban-shop-on-n1" rsc="shop" role="Started" node="n1" score="-INFINITY"/>'
DESIGN = BAN.replace("cli-ban-shop-on-n1", "never")
ONLINE = '<node_state id="{0}" uname="n{0}" in_ccm="true" crmd="online" join="member" expected="member"/>'
FAILED_MOVE = [*stop(100, "n1", "vip"), *stop(101, "n1", "db"), result(105, "n2", "start", "db", 1)]
OFF = [(at, node, text.replace("(reboot)", "(off)")) for at, node, text in LOST]
SCREENS = {
    "storage/iscsi_startup_manual": ["return to plans1", "--cleanup"],
    "storage/drbd_split_brain": [
        "1. The copies of r0 may differ",
        "2. Back up both copies",
        "Mount a copy of the backup",
    ],
    "storage/all_paths_lost": ["Power on scans1 if necessary", "multipath -ll", "Start the cluster"],
}


def write_cib(attributes, constraints):
    cib = CIB.replace("<cib ", '<cib have-quorum="1" dc-uuid="2" cib-last-written="Mon Nov  2 10:05:00 2026" ')
    device = '<primitive id="fence" class="stonith" type="fence_ipmilan"/>'
    cib = cib.replace('uname="n1"/>', f'uname="n1">{attributes}</node>').replace("</group>", f"</group>{device}")
    cib = cib.replace("<constraints/>", f"<constraints>{constraints}</constraints>")
    return cib.replace("</cib>", f"<status>{ONLINE.format(1)}{ONLINE.format(2)}</status></cib>")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("attributes", "constraints", "lines", "is_way"),
    [
        (STANDBY, "", [], True),
        ("", BAN, [], True),
        ("", DESIGN, [], False),
        (STANDBY, DESIGN, [], False),
        (STANDBY, "", [result(99, "n1", "monitor", "db", 7)], False),
        (STANDBY, "", start_shop(200, "n2"), False),
    ],
    ids=["standby", "ban", "design", "standby and design", "failed there", "recovered"],
)
def test_the_node_where_a_service_ran_well_is_the_first_way_back(tmp_path, attributes, constraints, lines, is_way):
    report = analyze_shop(tmp_path, *FAILED_MOVE, *lines, more={"n2/cib.xml": write_cib(attributes, constraints)})
    steps = report["postmortem"]["incidents"][0]["actions"]
    assert steps[0].startswith("The quickest way to recover is to let shop return to n1") is is_way, steps


@pytest.mark.parametrize(("lines", "is_off"), [(OFF, True), ([*OFF, *boot(400)], False)])
def test_a_node_that_was_switched_off_is_off_until_it_boots(tmp_path, lines, is_off):
    assert (map_last_states(examine_shop(tmp_path, *lines).store)["n1"] == "down") is is_off


@pytest.mark.slow
@pytest.mark.needs("journalctl")
@pytest.mark.parametrize("name", SCREENS)
def test_the_screen_has_what_is_urgent_in_order(name):
    case = SAMPLES / "lab" / name
    screen = read_summary(sample_report(*list_bundles(case, load_truth(case))))
    assert sorted(SCREENS[name], key=screen.index) == SCREENS[name]

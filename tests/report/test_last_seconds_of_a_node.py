"""A node that sbd resets is a member until the reset, and is back even if its boot has only a whole second."""

from itertools import takewhile

import pytest

from pcmklog.analyze import build_report
from pcmklog.pipeline import examine
from tests.support.logs import bundle

BOTH_MEMBERS = "corosync[40]:   [QUORUM] Members[2]: 1 2"
START = [
    "corosync[40]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up",
    "corosync[40]:   [TOTEM ] A new membership (1.5) was formed. Members joined: 1 2",
    "corosync[40]:   [QUORUM] This node is within the primary component and will provide service.",
    BOTH_MEMBERS,
    "pacemakerd[50]:  notice: Starting Pacemaker 2.1.5",
    "pacemaker-controld[65]:  notice: State transition S_PENDING -> S_NOT_DC",
]
CONFIGURATION = "totem {\n version: 2\n}\nnodelist {\n" + "".join(
    f" node {{\n  name: n{number}\n  nodeid: {number}\n }}\n" for number in (1, 2)
)


def write_log(node, lines):
    return "".join(f"2026-11-02T10:{time}+00:00 {node} {text}\n" for time, text in lines)


@pytest.fixture(scope="module")
def report(tmp_path_factory):
    start = [("00:00.100000", text) for text in START]
    survivor = [
        (
            "10:00.400000",
            "pacemaker-schedulerd[64]:  warning: Cluster node n2 will be fenced: termination was requested",
        ),
        ("10:00.500000", "pacemaker-controld[65]:  notice: Requesting fencing (reboot) of node n2"),
        ("10:00.600000", "pacemaker-fenced[61]:  notice: Requesting that n1 perform 'reboot' action targeting n2"),
        ("10:25.900000", "corosync[40]:   [TOTEM ] A processor failed, forming new configuration."),
        ("10:30.100000", "corosync[40]:   [TOTEM ] A new membership (1.9) was formed. Members left: 2"),
        ("10:30.100000", "corosync[40]:   [QUORUM] Members[1]: 1"),
        (
            "10:30.200000",
            "pacemaker-controld[65]:  notice: Peer n2 was terminated (reboot) by n1 on behalf of x.65: OK",
        ),
        ("11:00.100000", BOTH_MEMBERS),
        ("20:00.100000", "pacemaker-controld[65]:  notice: State transition S_IDLE -> S_POLICY_ENGINE"),
    ]
    victim = [
        ("10:03.100000", "pacemaker-controld[65]:  notice: State transition S_IDLE -> S_POLICY_ENGINE"),
        ("10:20.800000", "sbd[31]:  /dev/sdb1:   notice: servant: Received command reset from n1 on disk /dev/sdb1"),
        ("10:30", "kernel: Linux version 6.1.0 (builder@host) (gcc 12) #1 SMP"),
        *(("11:00.100000", text.replace("1.5", "1.d")) for text in START),
    ]
    files = {
        "n1/var/log/messages": write_log("n1", start + survivor),
        "n2/var/log/messages": write_log("n2", start + victim),
        "n1/etc/corosync/corosync.conf": CONFIGURATION + "}\n",
    }
    return build_report(examine([bundle(tmp_path_factory.mktemp("reset"), files)], jobs=1))


def test_the_picture_has_the_node_as_a_member_until_its_last_line(report):
    lanes = report["postmortem"]["incidents"][0]["picture"]["lanes"]
    bars = next(lane["bars"] for lane in lanes if lane["name"] == "n2")
    *_, last = takewhile(lambda bar: bar["state"] == "well", bars)
    assert last["until"] == "2026-11-02T10:10:20.800Z", bars


def test_the_reset_is_no_detail_of_the_timeline(report):
    (reset,) = (finding["id"] for finding in report["findings"] if finding["code"] == "FEN604")
    timeline = report["postmortem"]["incidents"][0]["timeline"]
    assert [entry["is_detail"] for entry in timeline if reset in entry["findings"]] == [False]


def test_a_node_that_boots_in_the_second_of_the_result_does_not_stay_fenced(report):
    assert [row["value"] for row in report["state"] if row["aspect"] == "fencing"] == ["pending", "none"]


def test_the_chart_has_the_node_as_a_member_until_the_reset(report):
    lanes = report["postmortem"]["incidents"][0]["chart"]["lanes"]
    bars = next(lane["rows"][0]["bars"] for lane in lanes if lane["node"] == "n2")
    first_other = next(bar for bar in bars if bar["kind"] != "state")
    assert (bars[0]["kind"], first_other["began"]) == ("state", "2026-11-02T10:10:20.800Z")

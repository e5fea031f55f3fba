"""A Corosync that ended after an error, and that nobody had told to, ended itself."""

import pytest

from tests.incidents.diagnosis.scenes import start_corosync
from tests.support.diagnosis import line
from tests.support.logs import bundle
from tests.support.reports import analyze_briefly

ERROR = "corosync[87]:   [CMAP  ] Received config version (5) is different than my config version (4)! Exiting"
SIGNAL = "corosync[87]:   [MAIN  ] Node was shut down by a signal"
END = (
    "corosync[87]:   [SERV  ] Unloading all Corosync service engines.",
    "pacemaker-controld[117]:  error: Connection to the CPG API failed: Library error (2)",
    "corosync[87]:   [MAIN  ] Corosync Cluster Engine exiting normally",
)


@pytest.mark.slow
@pytest.mark.parametrize(("before", "ending"), [([ERROR], "shut itself down"), ([ERROR, SIGNAL], "was stopped")])
def test_only_without_an_order_it_ended_itself(tmp_path, before, ending):
    log = "".join([*start_corosync(10, "n2"), *(line(14, text) for text in (*before, *END))])
    findings = analyze_briefly([bundle(tmp_path, {"n2/messages": log})], jobs=1)["findings"]
    assert [ending in one["title"] for one in findings if one["code"] == "ORD101"] == [True]


def test_the_first_line_of_a_new_pacemakerd_with_the_old_pid_is_not_of_the_old_one(tmp_path):
    said = ("info: Changed active directory to /var/lib/pacemaker/cores", "notice: Starting Pacemaker 2.0.5")
    boots = (
        [*start_corosync(at, "n2"), *(line(at + 2, f"pacemakerd[89]: {text}") for text in said)] for at in (10, 200)
    )
    findings = analyze_briefly([bundle(tmp_path, {"n2/messages": "".join(map("".join, boots))})], jobs=1)["findings"]
    assert [one["title"][:7] for one in findings if one["code"] == "ORD109"] == ["Node n2"]

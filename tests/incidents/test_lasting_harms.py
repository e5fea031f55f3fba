"""The steps of an incident lead from the state at the end of the logs to a whole cluster, each command once."""

import pytest

from pcmklog.incidents.failures.reasons import extract_arguments
from tests.support.documents import read_summary
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tools.score.cases import list_bundles, load_truth

STEPS = {
    "startup/corosync_conf_lost_brace": ["Correct the reported error", "systemctl start corosync pacemaker"],
    "quorum/arbiter_gone": ["systemctl enable --now corosync-qnetd"],
    "service_failure/stopped_by_hand": [
        "only if the cluster has not since moved",
        "--cleanup -r proxy-squid -N px-east",
    ],
    "service_start/removed_keyword": ["crm node online lb1", "line 2 of /etc/haproxy/haproxy.cfg", "resource cleanup"],
}


@pytest.mark.slow
@pytest.mark.parametrize("name", STEPS)
def test_each_step_is_given_once_and_in_order(name):
    case = SAMPLES / "lab" / name
    screen = read_summary(sample_report(*list_bundles(case, load_truth(case))))
    assert [screen.count(text) for text in STEPS[name]] == [1] * len(STEPS[name]), screen
    assert sorted(STEPS[name], key=screen.index) == STEPS[name]


@pytest.mark.parametrize(
    ("message", "line"),
    [
        ('unknown directive "x" in /etc/a/b.conf:12', "12"),
        ("Syntax error on line 7 of /etc/a/b.conf:", "7"),
        ('syntax error in file "/etc/a/b.conf" line 3, near token', "3"),
        ("/etc/a/b.conf:12: Permission denied", None),
    ],
)
def test_an_error_of_syntax_names_the_line_to_correct(message, line):
    assert extract_arguments(message).get("line") == line

"""A rule names the goal that fits its fault, and none where the logs do not show what was intended."""

import pytest

from pcmklog.pipeline import examine

pytestmark = pytest.mark.slow

START = "corosync[35]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up"
FIR = "node {\nname: fir\nnodeid: 3\nring0_addr: 192.0.2.3\n}\n"
CONFIG = (
    "totem {\nversion: 2\ntoken: 3000\ntransport: knet\n}\nnodelist {\n"
    "node {\nname: ash\nnodeid: 1\nring0_addr: 192.0.2.1\n}\nnode {\nname: elm\nnodeid: 2\nring0_addr: 192.0.2.2\n}\n"
    f"{FIR}}}\n"
)


def list_steps(folder, code):
    return next(finding.steps for finding in examine([folder]).findings if finding.code == code)


@pytest.mark.parametrize(
    ("old", "new", "goals"),
    [("3000", "5000", ["corosync-reloaded"]), ("knet", "udpu", []), ("192.0.2.2", "192.0.2.22", []), (FIR, "", [])],
    ids=["token", "transport", "address", "removed node"],
)
def test_a_file_is_copied_and_reloaded_only_if_that_parts_no_nodes(tmp_path, old, new, goals):
    for node, config in (("ash", CONFIG), ("elm", CONFIG.replace(old, new)), ("fir", CONFIG)):
        (tmp_path / node).mkdir()
        (tmp_path / node / "messages").write_text(f"Nov 22 10:00:00 {node} {START}\n")
        (tmp_path / node / "corosync.conf").write_text(config)
    steps = list_steps(tmp_path, "CFG704")
    assert [goal.name for step in steps for goal in step.goals] == goals
    changes = {name for step in steps for name in step.commands} - {"hash-corosync-conf"}
    assert changes == ({"copy-corosync-conf"} if goals else set())


def test_a_cib_in_memory_is_saved_without_a_restart(tmp_path):
    line = "Nov 22 10:00:00 ash pacemaker-based[40]: error: Disabling disk writes after write failure\n"
    (tmp_path / "messages").write_text(line)
    steps = list_steps(tmp_path, "SYS957")
    assert [(goal.name, goal.nodes) for goal in steps[0].goals] == [("cib-saved", ("ash",))]
    assert "interrupts" not in {step.effect for step in steps}

"""The answer to an excerpt uses what was pasted, and leaves out what an excerpt cannot tell."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.rules.system.sys960_kernel_crashed import find_oops_place


def write_postmortem(folder, *lines):
    (folder / "paste.txt").write_text("".join(f"Jun 23 09:41:10 {line}\n" for line in lines))
    report = analyze([folder / "paste.txt"], jobs=1, page=False)
    return report, report["postmortem"]["incidents"][0]


def test_the_reason_of_a_fencing_is_quoted_and_not_fetched(tmp_path):
    _, told = write_postmortem(
        tmp_path,
        "n2 pengine[51]:  warning: Cluster node n1 will be fenced: web failed there",
        "n2 stonith-ng[48]:   notice: remote_op_done: Operation reboot of n1 by n2 for crmd.52@n2.c0a94e13: OK",
        "n2 cluster-dlm[5116]: fence_node_time: Node 1084751371/n1 was last shot 'now'",
    )
    assert "web failed there" in told["cause"][0]["text"]
    assert told["impact"][0]["text"] == "Node n1 was fenced at 09:41:10."
    assert len(told["impact"]) == 1
    assert told["state"] == []  # the lines end before they could show a recovery
    [step] = told["actions"]
    assert "/var/log/messages" in step
    assert "will be fenced" not in step


def test_the_frames_of_a_traceback_are_no_reason(tmp_path):
    printed = ["Traceback (most recent call last):", "    from boto import ClientError", "ImportError: No module boto"]
    report, told = write_postmortem(
        tmp_path,
        *(f"n2 stonith-ng[48]: warning: fence_aws[311] stderr: [ {text} ]" for text in printed),
        "n2 crmd[52]:  error: Result of start operation for fence1 on n2: Error",
        "n1 crmd[53]:  notice: State transition S_IDLE -> S_POLICY_ENGINE",
    )
    assert "ImportError" in told["failure"][0]["text"]
    assert "clock" not in [row["kind"] for row in report["lacks"]]


def test_a_step_names_the_path_that_was_denied(tmp_path):
    _, told = write_postmortem(
        tmp_path, "n1 corosync[21]:   [MAIN  ] Could not open /etc/corosync/authkey: Permission denied"
    )
    assert "namei -l /etc/corosync/authkey" in told["actions"][0]


@pytest.mark.parametrize(
    ("before", "lines", "place"),
    [
        (["ERROR: bug expression: a != b"], [" ? x+0x1/0x2 [xfs]", " y+0x1/0x2 [ocfs2]"], ("a != b", "", "ocfs2")),
        ([], ["RIP: 0010:gfs2_glock_nq+0x1/0x2 [gfs2]"], ("", "gfs2_glock_nq", "gfs2")),
        ([], ["RIP: 0010:[<ffffffff811>]  [<ffffffff811>] iput+0x1/0x2", " y+0x1/0x2 [drbd]"], ("", "iput", "")),
        (
            ["XFS: Assertion failed: a > 0, file: fs/x.c, line: 9"],
            ["---[ end trace", "y+0x1/0x2 [z]"],
            ("a > 0", "", ""),
        ),
    ],
)
def test_the_place_of_an_oops(before, lines, place):
    assert find_oops_place(before, lines) == place

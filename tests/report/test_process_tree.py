"""The process tree folds respawn loops, and never shows a child without its parent."""

from pcmklog.report.sequences.process_tree import build_process_trees
from pcmklog.report.wording import format_count
from tests.support.sequence_invariants import list_false_parents


def at(second):
    return f"2026-11-22T07:{second // 60:02d}:{second % 60:02d}.000Z"


def process(pid, daemon, parent=None, how="running", **values):
    ended = None if how == "running" else at(pid + 1)
    row = {"id": pid, "pid": pid, "node": "node1", "daemon": daemon, "role": daemon, "parent": parent, "how": how}
    return row | {"began": at(pid), "ended": ended, **values}


def build(rows, most=60):
    (tree,) = build_process_trees({"processes": rows}, most)
    return [(depth, row.process["pid"], row.end) for top in tree.branches for depth, row in top.walk()], tree.left_out


def test_a_respawn_loop_is_one_row_below_its_parent():
    loop = [process(pid, "crmd", 1, "exited", status=127) for pid in range(2, 102)]
    rows, left_out = build([process(1, "pacemakerd"), *loop, process(102, "crmd", 1)])
    assert rows == [
        (0, 1, "running at the end of the log"),
        (1, 2, "exited with status 127 at 07:00:03, and 99 more times until 07:01:42"),
        (1, 102, "running at the end of the log"),
    ]
    assert left_out == 0


def test_a_loop_with_different_ends_counts_each_of_them():
    ends = [("exited", 1, None), ("killed", None, 9), ("exited", 1, None), ("killed", None, 9)]
    loop = [process(pid, "crmd", None, how, status=code, signal=sig) for pid, (how, code, sig) in enumerate(ends)]
    ((_, _, end),), _ = build(loop)
    assert end.endswith("then 3 more runs until 07:00:04 (2 killed by signal 9, 1 exited with status 1)")


def test_parents_are_folded_only_if_their_children_ended_alike():
    parents = [process(pid, "pacemakerd", None, "killed") for pid in (10, 20, 30, 40)]
    children = [process(pid + 1, "cib", pid, "exited") for pid in (10, 20, 30)]
    rows, left_out = build([*parents, *children, process(41, "cib", 40)])
    assert ([pid for _, pid, _ in rows], left_out) == ([10, 11, 40, 41], 0)


def test_a_long_tree_keeps_the_failed_and_the_running_branch_whole():
    parents = [process(pid, "pacemakerd", None, "stopped") for pid in (10, 20, 30)]
    children = [process(11, "cib", 10, "killed"), process(21, "cib", 20, "stopped"), process(31, "cib", 30, "stopped")]
    rows, left_out = build([*parents, *children, process(40, "pacemakerd"), process(41, "cib", 40)], most=4)
    assert [(depth, pid) for depth, pid, _ in rows] == [(0, 10), (1, 11), (0, 40), (1, 41)]
    assert format_count(left_out, "process") == "4 processes"


def test_the_invariant_reports_a_parent_that_did_not_log_the_fork():
    line = {"text": "pacemakerd[2]: info: Forked child 3 for process cib"}
    fork = {"step": "forked cib", "daemon": "pacemakerd", "pid": 3, "at": at(3), "evidence": line}

    def check(parent):
        processes = [process(1, "pacemakerd"), process(2, "pacemakerd"), process(3, "cib", parent)]
        return [*list_false_parents({"processes": processes, "sequences": [{"node": "node1", "steps": [fork]}]})]

    assert check(2) == []
    assert check(1) == check(None) == ["the parent of cib[3] on node1 did not log its fork"]

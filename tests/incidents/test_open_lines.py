"""Nobody is told that there are no faults while an error stands in the logs that no finding explains."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.report.data.result import FAILURES, TOO_FEW_LINES
from pcmklog.report.text import full_text
from pcmklog.rule import rules
from pcmklog.rules.engine.causes import load_graph
from tests.support.catalog import CATALOG
from tests.support.documents import fold
from tests.support.reports import analyze_briefly

HEALTHY = (
    "Nov 22 07:00:0{} node1 corosync[40]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up\n"
    "Nov 22 07:00:0{} node1 corosync[40]:   [MAIN  ] Completed service synchronization, ready to provide service.\n"
)


@pytest.fixture
def report(tmp_path):
    def make(*lines):
        log = tmp_path / "messages"
        log.write_text(HEALTHY.format(1, 2) + "".join(f"{line}\n" for line in lines))
        return analyze([log], ignore=["ORD104"])

    return make


def test_an_error_that_no_rule_knows_is_told_instead_of_no_faults(report):
    found = report(
        "Nov 22 07:00:05 node1 corosync[40]:   [VOTEQ ] error: the frobnicator is out of sorts (17)",
        "Nov 22 07:00:06 node1 corosync[40]:   [VOTEQ ] error: the frobnicator is out of sorts (18)",
    )
    assert [(row["daemon"], row["count"], row["nodes"]) for row in found["open_lines"]] == [("corosync", 2, ["node1"])]
    said = fold(full_text.render(found))
    assert TOO_FEW_LINES not in said
    assert FAILURES["error"] in said
    assert "the frobnicator is out of sorts" in said


@pytest.mark.slow
@pytest.mark.parametrize(("said", "count"), [("Nov 22 07:00:05 node1 corosync[40]:   [KNET  ] ", 1), ("", 0)])
def test_what_could_not_be_done_is_an_error_of_corosync_behind_its_name_only(said, count, report):
    """Corosync writes no level to syslog; anybody may write such a sentence."""
    found = report(f"{said}Could not open the frobnicator")
    assert len(found["open_lines"]) == count


def test_a_log_without_errors_has_no_faults(report):
    found = report()
    assert found["open_lines"] == []
    assert TOO_FEW_LINES in full_text.render(found)


def test_a_transition_whose_actions_could_not_all_be_run_is_told(report):
    ended = (
        "(Complete=4, Pending=0, Fired=0, Skipped=0, Incomplete=6, Source=/var/lib/pacemaker/pengine/pe-input-7.bz2)"
    )
    found = report(
        f"Nov 22 07:00:05 node1 crmd[50]:  warning: Transition 3 {ended}: Terminated",
        "Nov 22 07:00:05 node1 crmd[50]:  warning: Transition failed: terminated",
        f"Nov 22 07:00:09 node1 crmd[50]:   notice: Transition 4 {ended}: Stopped",
    )
    assert [row["text"].rpartition(" ")[2] for row in found["open_lines"]] == ["Terminated", "terminated"]
    assert TOO_FEW_LINES not in full_text.render(found)


def test_a_finding_explains_all_equal_errors_of_its_node(report):
    errors = [
        f"Nov 22 07:00:05 node1 kernel: Buffer I/O error on dev dm-4, logical block {block}, lost async page write"
        for block in range(40)
    ]
    found = report(*errors, "Nov 22 07:00:06 node1 kernel: EXT4-fs (dm-4): Remounting filesystem read-only")
    (stopped,) = found["findings"]
    assert stopped["title"].endswith("after I/O errors on dm-4.")
    assert found["open_lines"] == []


def test_fencing_that_the_fencer_could_not_take_is_told(report):
    (line,) = report("Nov 22 07:00:05 node1 crmd[50]:  warning: STONITHd failure resulted in un-runnable actions")[
        "open_lines"
    ]
    assert line["daemon"] == "crmd"


@pytest.mark.slow
def test_errors_of_other_programs_on_a_terminal_are_none_of_pacemaker(report, tmp_path):
    (tmp_path / "build.log").write_text("error: mod_ssl: certificate not found: /etc/x.pem\ninfo: my_app: started\n")
    report()
    assert analyze_briefly([tmp_path], ignore=["ORD104"])["open_lines"] == []


def test_an_error_of_the_lock_manager_in_the_kernel_is_told(report):
    found = report(
        "Nov 22 07:00:05 node1 kernel: dlm: dlm_plock_callback: vfs lock error 5d5127 file 0000f4d fl 0000fae"
    )
    assert ["vfs lock error" in row["text"] for row in found["open_lines"]] == [True]


def test_the_level_of_rgmanager_stands_in_brackets(report):
    (line,) = report("Nov 22 07:00:05 node1 clurgmgrd: [50]: <err> The frobnicator is out of sorts")["open_lines"]
    assert line["text"] == "The frobnicator is out of sorts"


@pytest.mark.slow
@pytest.mark.parametrize("often", [3, 40])
def test_a_harmless_error_is_not_unexplained_however_often_it_was_logged(report, often):
    lines = (f"Nov 22 07:01:{n:02} node1 crmd[50]:    error: Fencing daemon disconnected" for n in range(often))
    assert report(*lines)["open_lines"] == []


def test_errors_beyond_those_that_are_listed_are_counted(report):
    found = report(
        *(f"Nov 22 07:00:05 node1 corosync[40]:   [VOTEQ ] error: the fr{'o' * n}b is sad" for n in range(25))
    )
    assert (len(found["open_lines"]), found["open_lines_left_out"]) == (20, 5)
    assert len(found["postmortem"]["paste"]["quoted"]) == 27


def test_the_errors_that_come_with_a_fault_belong_to_it_but_not_those_of_another_node(report):
    result = "node1 pacemaker-fenced[5]:  error: Operation 'reboot' [17] targeting {} using pdu returned 1"
    found = report(
        "Nov 22 07:00:10 node1 pacemaker-fenced[5]:  error: Operation 'reboot' targeting node2 by node1 for c@node1: "
        "Error occurred (Done)",
        f"Nov 22 07:00:10 {result.format('node2')}",
        "Nov 22 07:00:20 node1 pacemakerd[4]:  warning: pacemaker-based[6] terminated with signal 9 (Killed)",
        "Nov 22 07:00:20 node1 pacemaker-attrd[7]:  error: Connection to cib_rw closed",
        "Nov 22 07:00:20 node3 pacemaker-attrd[7]:  error: Connection to cib_shm closed",
        "Nov 22 07:30:00 node1 pacemakerd[4]:  error: Could not get executable for PID 120: No such file or directory",
    )
    assert {row["text"].split()[2] for row in found["open_lines"]} == {"cib_shm", "get"}


def test_the_table_of_aftermaths_names_codes_and_kinds_that_exist():
    for entry in load_graph().aftermaths:
        assert {*entry.codes} <= {rule.code for rule in rules()}
        assert entry.pattern.kinds <= {template.kind for template in CATALOG.templates}

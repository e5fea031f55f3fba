"""What is said of a few pasted lines claims no more than they show, and repeats nothing."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.ingest.files.cluster_talk import is_about_cluster_trouble
from pcmklog.parsers.exports import comma_header
from pcmklog.parsers.transform import Context

REASON = "ocf-exit-reason:The ledger is sealed"
FAILED = (
    "Failed Resource Actions:\n* db_{} on beta '{}' ({}): call=5, status={}, exitreason='{}', "
    "last-rc-change='Mon Mar  2 10:00:00 2026', queued=0ms, exec=20ms"
)


@pytest.fixture
def tell(tmp_path):
    def analyze_text(text):
        (tmp_path / "paste.txt").write_text(f"{text}\n")
        return analyze([tmp_path / "paste.txt"], jobs=1, page=False)

    return analyze_text


def test_an_exit_reason_alone_names_no_operation(tell):
    report = tell(REASON)
    assert report["findings"][0]["title"] == "The agent of a resource reported an error: The ledger is sealed."
    assert "start" not in report["verdict"]["summary"]


def test_a_test_of_an_agent_is_no_fault_of_a_cluster(tell):
    report = tell(f"$ ocf-tester -n db ./ledger\n{REASON}\n* rc=6: Validation failed")
    assert {finding["severity"] for finding in report["findings"]} == {"warning"}
    assert "did not pass ocf-tester" in report["postmortem"]["result"]
    assert report["verdict"]["status"] == "no-fault"
    assert "started" not in report["verdict"]["summary"]


def test_a_monitor_that_finds_another_role_says_so(tell):
    (finding,) = tell(FAILED.format("monitor_9000", "promoted", 8, "complete", ""))["findings"]
    assert finding["title"].endswith(": it was promoted, but the cluster expected another role.")


@pytest.mark.slow
@pytest.mark.parametrize("status", ["complete", "Timed Out"])
def test_a_failed_stop_without_a_cause_gets_no_general_lesson(tell, status):
    reason = 'Unexpected state for instance "db" (returned 9)'
    (incident,) = tell(FAILED.format("stop_0", "error", 1, status, reason))["postmortem"]["incidents"]
    assert incident["prevention"] == []
    assert incident["evidence"][-1]["text"] == "OCF status 9 means: failed as promoted (master)."


def test_a_known_line_is_quoted_without_its_header_and_has_one_step(tell):
    postmortem = tell(f"{'at 10:00:01 / ' * 12}said: More than 1 routes match 2001:db8::5/64")["postmortem"]
    (incident,) = postmortem["incidents"]
    assert incident["title"]["text"] == "The input has a known error: More than 1 routes match 2001:db8::5/64."
    assert (len(incident["actions"]), postmortem["needed"]) == (1, [])


def test_a_header_with_commas_is_read():
    line = b"2026-03-02T10:00:00.5+01:00, err, daemon, beta, sbd[7]:, error: a, b\n"
    assert [*comma_header.apply(iter([line]), Context())] == [b"2026-03-02T10:00:00.5+01:00 beta sbd[7]: error: a, b\n"]


def test_an_unknown_error_of_a_cluster_command_gets_an_answer(tell):
    postmortem = tell("# crm_ticket --grant -t site\ncannot frobnicate: exited with status 127")["postmortem"]
    assert postmortem["result"] == "Faults found: 1 error"
    assert postmortem["incidents"][0]["title"]["text"].startswith("The output reports: cannot frobnicate")
    assert "127 means" in str(postmortem["incidents"][0]["evidence"])


@pytest.mark.parametrize(
    "text",
    [
        "# zpool status\ncannot open 'tank'",
        "We ordered 5 pcs but the delivery failed",
        "# pcs status",
        "#!/bin/sh\npcs status || echo failed",
        "If `pcs status` has failed, for example, ask for help.",
    ],
)
def test_other_text_is_not_about_trouble_of_a_cluster(text):
    assert not is_about_cluster_trouble(text.splitlines())


@pytest.mark.slow
def test_an_unknown_error_of_a_command_is_a_fault_and_no_refusal(run):
    done = run("analyze", "-", "--output", "-", input="# crm_ticket --grant -t site\ncannot frobnicate the site\n")
    assert (done.returncode, "cannot frobnicate the site" in done.stdout) == (1, True)


def test_a_problem_that_is_not_proven_is_no_fact_in_the_timeline_and_its_line_is_quoted_once(tell):
    denied = "cib: error: qb_sys_mmap_file_open: couldn't open file /dev/shm/qb-cib_rw-1-2-3: Permission denied (13)"
    others = [f"May 16 17:06:08 n1 sshd[7]: Connection {n} closed" for n in range(70)]
    lines = [
        "May 16 17:06:05 n1 sudo: ops : USER=root ; COMMAND=/bin/systemctl restart chronyd",
        f"May 16 17:06:07 [3726] n1 {denied}",
        *others,
    ]
    (incident,) = tell("\n".join(lines))["postmortem"]["incidents"]
    assert [line["line"] for entry in (*incident["cause"], *incident["evidence"]) for line in entry["lines"]] == [2]
    assert [entry["text"] for entry in incident["timeline"] if entry["kind"] in ("cause", "fault")] == []


def test_a_setting_that_is_shown_to_be_on_is_not_advised(tell):
    warning = "sbd[18]: warning: main: Should think about enabling SBD_SYNC_RESOURCE_STARTUP."
    (entry,) = tell(f"SBD_SYNC_RESOURCE_STARTUP=yes\nNov 19 13:11:18 n1 {warning}")["postmortem"]["lines"]
    assert (entry["verdict"], entry["problems"]) == ("harmless", ["sbd-command-lacks-daemon-settings"])


def test_the_files_of_a_machine_without_a_cluster_are_no_pasted_lines(tmp_path):
    (tmp_path / "etc").mkdir()
    (tmp_path / "etc/hostname").write_text("vm\n")
    result = analyze([tmp_path], jobs=1, page=False)["postmortem"]["result"]
    assert result == "No result: no node was recognised in this bundle"

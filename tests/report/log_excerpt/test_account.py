"""Every line of an excerpt is accounted for, and the verdict follows from that account."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.report import render
from pcmklog.report.data.result import FAILURES, HARMLESS, UNKNOWN_WARNING
from tests.support.documents import fold
from tests.support.reports import analyze_briefly
from tests.support.verdict_invariants import list_verdict_disagreements

pytestmark = pytest.mark.slow
STARTED = "corosync[30]:   [MAIN  ] Completed service synchronization, ready to provide service."
STOPPING = "pacemakerd[40]:  notice: Shutting down Pacemaker"
CLIENT_LEFT = "corosync[30]:  [QB    ] new_event_notification (30-77-9): Broken pipe (32)"
FAILED_START = "pacemaker-controld[7]: notice: Result of start operation for db on oak: error"


def log(*lines):
    return "".join(f"2026-06-02T12:00:{second:02}+00:00 oak {text}\n" for second, text in enumerate(lines))


@pytest.fixture
def paste(tmp_path):
    def analyze_text(text, **options):
        (tmp_path / "paste.txt").write_text(text)
        report = analyze_briefly([tmp_path / "paste.txt"], jobs=1, **options)
        assert [*list_verdict_disagreements(report)] == []
        return report

    return analyze_text


def list_rows(report):
    return report["postmortem"]["paste"]["quoted"]


@pytest.mark.parametrize(
    ("kind", "text", "quote"),
    [
        ("error", log(STARTED, "pacemaker-based[8]: error: The ledger has two ends"), "ledger has two ends"),
        ("error", log(STARTED, *["kernel: tilld: cannot reach the drawer"] * 3), "reach the drawer"),
        ("respawn", log(STARTED, *["init: qdiskd main process ended, respawning"] * 2), "qdiskd"),
        ("crash", log(STARTED) + "Segmentation fault\n", "Segmentation fault"),
        ("backtrace", log(STARTED) + "#0  mix (a=1) at mix.c:4\n#1  0x00007f01 in stir () at pot.c:9\n", "mix.c"),
        ("shutdown", log(STOPPING), "Shutting down Pacemaker"),
        ("shutdown", log(STARTED, "systemd[1]: Stopping MariaDB database server..."), "MariaDB"),
    ],
)
def test_a_failure_without_a_rule_is_a_fault_that_the_headline_quotes(paste, kind, text, quote):
    report = paste(text)
    result = report["postmortem"]["result"]
    assert report["verdict"]["status"] == "fault"
    assert result.startswith(FAILURES[kind])
    assert quote in result
    assert fold(render(report, "text")).count(FAILURES[kind]) == 1


def test_a_shutdown_with_its_end_is_no_fault(paste):
    assert paste(log(STOPPING, "pacemakerd[40]:  notice: Shutdown complete"))["verdict"]["status"] == "no-fault"


def test_known_harmless_lines_are_called_harmless_and_folded(paste):
    lines = [(CLIENT_LEFT, f"corosync[30]:  [MAIN  ] event_send retuned -32, expected {size}!") for size in (80, 96)]
    report = paste(log(*lines[0], *lines[1]))
    assert (report["postmortem"]["result"], report["verdict"]["status"]) == (HARMLESS, "no-fault")
    assert [(row["count"], row["mark"]) for row in list_rows(report)] == [(2, "harmless")] * 2


def test_one_unknown_warning_prevents_the_verdict_harmless(paste):
    result = paste(log(CLIENT_LEFT, "pacemaker-based[8]: warning: The ledger is damp"))["postmortem"]["result"]
    assert result.startswith(UNKNOWN_WARNING)
    assert "ledger is damp" in result


def test_a_warning_is_named_by_the_headline_and_not_repeated(paste):
    report = paste(log("pacemaker-execd[5]: notice: db_start_0[70] error output [ Error: the pedal squeaks ]"))
    (title,) = (row["title"] for row in report["findings"] if row["severity"] == "warning")
    assert f"{report['postmortem']['result']}." == title
    assert fold(render(report, "text")).count("wrote to stderr") == 1


def test_a_quotation_in_the_title_is_not_repeated_as_the_cause(paste):
    text = fold(render(paste("# crm_ticket --grant -t site\ncannot frobnicate the site\n"), "text"))
    assert text.count("The output reports") == 1


@pytest.mark.parametrize("view", ["text", "md", "postmortem"])
def test_lines_without_a_header_keep_their_place_and_get_no_time(paste, view):
    report = paste(log(FAILED_START) + "\n# blkid /dev/sdq\nno signature <b>here</b>\n" + log(STARTED))
    rows = [(row["evidence"]["line"], row["at"] is not None) for row in list_rows(report)]
    assert rows == [(1, True), (3, False), (4, False), (5, True)]
    assert report["postmortem"]["paste"]["left_out"] == 0
    assert "no signature <b>here</b>" in render(report, view)


def test_the_page_has_the_marks_and_the_lines_stay_text(tmp_path):
    (tmp_path / "paste.txt").write_text(log(FAILED_START) + "no signature <b>here</b>\n")
    page = render(analyze([tmp_path / "paste.txt"], jobs=1), "html")
    assert "[key line]" in page
    assert "no signature &lt;b&gt;here" in page
    assert "<b>here</b>" not in page


def test_a_broken_pipe_ranks_below_the_error_that_explains_it(paste):
    ping = "corosync[30]:   [KNET  ] heartbeat: Unable to send ping (sock: 9) packet (sendto): 32 Broken pipe."
    connect = "corosync[30]:   [KNET  ] sctp: SCTP connect on 9 to 192.0.2.2 port 5405 failed: Protocol not available"
    report = paste(log(ping, connect))
    rows = [(row["mark"], row["is_gravest"]) for row in list_rows(report)]
    assert rows == [("", False), ("", True)]
    assert "SCTP connect" in report["postmortem"]["result"]


def test_the_headline_hides_secrets_and_the_lines_of_applications(paste):
    text = log(STARTED, "mysqld[5]: error: order of Erika with password=Tr0ub4dor is stuck")
    report = paste(text)
    assert "Erika" in report["postmortem"]["result"]
    assert "Tr0ub4dor" not in str(report)
    assert "Erika" not in str(paste(text, application_lines=False)["postmortem"])


@pytest.mark.parametrize(
    ("line", "command"),
    [(FAILED_START, "crm_report"), ("rgmanager[4]: #68: Failed to start service:mail; return value: 1", "tar czf")],
)
def test_the_summary_ends_with_the_command_that_collects_the_logs_of_that_stack(paste, line, command):
    last_paragraph = render(paste(log(line)), "text").rpartition("\n\n")[2]
    assert last_paragraph.splitlines()[1].strip().startswith(command)


def test_redaction_covers_the_headline_and_the_lines_without_a_header(run):
    text = log(STARTED, "pacemaker-based[8]: error: The ledger of 10.9.8.7 has two ends") + "route via 10.9.8.6\n"
    done = run("analyze", "-", "--redact", "--output", "-", input=text)
    assert (done.returncode, "route via" in done.stdout, "two ends" in done.stdout) == (1, True, True)
    assert "10.9.8." not in done.stdout

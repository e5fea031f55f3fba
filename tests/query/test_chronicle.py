"""`pcmklog timeline` prints the entries of the timeline, and SQL and Python offer the same ones."""

import csv
import io
import json

import pytest

from pcmklog import analyze
from pcmklog.model import PcmklogError
from pcmklog.timeline import Wanted
from pcmklog.timeline.entry import load_kinds
from tests.support.logs import bundle
from tests.support.paths import SAMPLES

pytestmark = pytest.mark.slow

MASKED_UNIT = SAMPLES / "lab/service_start/unit_left_masked/webproxy-report.tar.gz"
SUDO = "sudo[70]:      ann : PWD=/root ; USER=root ; COMMAND="
FAILED = "pacemaker-controld[9]: notice: Result of start operation for web on n1: error"


def write_log(folder, *lines):
    return bundle(folder, {"n1/messages": "".join(f"2026-03-{at}+00:00 n1 {message}\n" for at, message in lines)})


def test_the_command_python_sql_and_a_saved_database_have_the_same_entries(run, tmp_path):
    entries = analyze.timeline_entries([MASKED_UNIT])
    assert "Pacemaker barred proxy-squid from this node." in [entry["text"] for entry in entries]
    analyze.examine([MASKED_UNIT], database=tmp_path / "case.db")
    described = [[entry["kind"], entry["text"], str(entry["lines"][0]["line"])] for entry in entries]
    for source in (MASKED_UNIT, tmp_path / "case.db"):
        assert json.loads(run("timeline", source, "--format", "json").stdout)["entries"] == entries
        rows = csv.DictReader(io.StringIO(run("timeline", source, "--format", "csv").stdout))
        assert [[row["kind"], row["text"], row["line"]] for row in rows] == described
        answer = run("sql", source, "select kind, text, line from timeline", "--format", "csv").stdout
        assert [*csv.reader(io.StringIO(answer))][1:] == described


def test_a_time_range_a_node_and_a_name_select_entries():
    def list_kinds(**wanted):
        return [entry["kind"] for entry in analyze.timeline_entries([MASKED_UNIT], Wanted(since="15:28:45", **wanted))]

    assert list_kinds(until="15:28:51") == ["command", "standby-began"]
    assert list_kinds(until="15:30", nodes=["PX-south"]) == ["service-down", "operation-failed", "resource-barred"]
    assert list_kinds(until="15:30", about=["proxy-squid"]) == ["operation-failed", "resource-barred"]


@pytest.mark.parametrize(
    "wanted", [Wanted(nodes=["px-east"]), Wanted(min_severity="error"), Wanted(since="2031-01-01")]
)
def test_a_selection_that_cannot_apply_is_an_error(wanted):
    with pytest.raises(PcmklogError):
        analyze.timeline_entries([MASKED_UNIT], wanted)


def test_a_filter_for_messages_shows_the_messages(run):
    filtered = run("timeline", MASKED_UNIT, "--daemon", "corosync", "--format", "json").stdout
    assert filtered == run("timeline", MASKED_UNIT, "--raw", "--daemon", "corosync", "--format", "json").stdout
    assert json.loads(filtered)["schema"] == "pcmklog.timeline/1"


def test_repeats_are_folded_and_quiet_periods_are_marked(run, tmp_path):
    failures = [(f"02T10:0{minute}:00", FAILED) for minute in range(4)]
    logs = write_log(tmp_path, *failures, ("05T14:03:00", f"{SUDO}/usr/sbin/pcs resource cleanup web"))
    rows = run("timeline", logs, "--format", "md").stdout.splitlines()
    assert [row.split(" | ")[2] for row in rows if row.startswith("| ")][-3:] == [
        "`web` failed to start. This happened 4 times, the last time at 10:03:00.",
        "(The next row is 3 days 4 hours later.)",
        "User `ann` ran `pcs resource cleanup web`.",
    ]
    assert "| 2026-03-05 14:03:00 |" in rows[-1]
    entries = json.loads(run("timeline", logs, "--format", "json").stdout)["entries"]
    assert [entry["kind"] for entry in entries].count("operation-failed") == 4


@pytest.mark.parametrize("fmt", ["text", "md", "csv", "json"])
def test_a_command_stays_text_and_loses_its_password(run, tmp_path, fmt):
    command = "/usr/sbin/pcs stonith update pdu password=Heron-4411 <user>[x|y] \x1b[0m"
    logs = write_log(tmp_path, ("02T10:00:00", FAILED), ("02T10:01:00", f"{SUDO}{command}"))
    printed = run("timeline", logs, "--format", fmt, "--width", "300").stdout
    assert "pcs stonith update pdu" in printed
    assert "<user>[x" in printed
    assert "Heron-4411" not in printed
    assert "\x1b" not in printed


def test_the_manual_lists_every_kind(root):
    page = (root / "docs/reference/timeline.md").read_text()
    assert [kind for kind in load_kinds() if f"`{kind}`" not in page] == []


def test_lines_without_timestamps_have_no_timeline(tmp_path):
    with pytest.raises(PcmklogError, match="has no timeline"):
        analyze.timeline_entries([bundle(tmp_path, {"paste.log": f"{FAILED}\n"})])

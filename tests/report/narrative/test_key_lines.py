"""Where the cause is open, the report lists the lines around the first failure, and `show` takes their places."""

import re
from types import SimpleNamespace

import pytest

from pcmklog.analyze import analyze
from pcmklog.incidents.comparisons.comparison import Comparison
from pcmklog.incidents.comparisons.lead import FileWritten, Lead
from pcmklog.model import Evidence, Line
from pcmklog.report import render
from pcmklog.report.data.paths import list_short_paths, match_paths, split_path
from pcmklog.report.data.postmortem.claim_entries import add_comparison_entries
from tests.support.documents import fold, read_summary
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report

EDITED = SAMPLES / "settings/ip_version.tar.xz"
SOSREPORT = next(SAMPLES.glob("lab/nodes/silent_hardware_reset/sosreport-tky-ns2-*"))


def list_key_lines(report):
    return report["postmortem"]["incidents"][0]["key_lines"]


@pytest.mark.slow
@pytest.mark.parametrize("view", ["text", "md"])
def test_the_change_before_the_failure_is_shown(view):
    assert "ops ran sed -i" in fold(render(sample_report(EDITED), view)).partition("Comparisons")[2]


@pytest.mark.slow
def test_a_known_cause_needs_no_lines():
    assert list_key_lines(sample_report(SAMPLES / "lab/service_start/unit_left_masked/webproxy-report.tar.gz")) == []


@pytest.mark.slow
def test_lines_of_applications_can_be_left_out():
    assert "sed -i" in str(sample_report(EDITED)["postmortem"]["incidents"][0]["changes_since"])
    assert "sed -i" not in str(analyze([EDITED], application_lines=False, stories=False)["postmortem"]["incidents"])


@pytest.mark.slow
def test_show_takes_the_citation_of_a_sosreport_as_the_screen_has_it(run):
    place = re.search(
        r"(\S+:\d+) [\d:]+ corosync: [^:]*: host: 1 link: 0 is down", read_summary(sample_report(SOSREPORT))
    )[1]
    assert "link: 0 is down" in run("show", SOSREPORT, place).stdout


def test_a_short_path_means_one_file_even_where_each_sosreport_has_a_copy():
    files = [
        SimpleNamespace(
            path=f"sosreport-{host}-2027-01-01-{suffix}/sos_commands/crm_report/{node}/ha-log.txt", node=node
        )
        for host, suffix in (("n1", "abcdefg"), ("n2", "hijklmn"))
        for node in ("n1", "n2")
    ]
    for file, row in zip(files, list_short_paths(files, [file.path for file in files]), strict=True):
        assert len(row["short"]) < 40
        assert match_paths(files, split_path(row["short"]), lambda file: (file.path, file.node)) == [file]


def test_a_file_that_was_only_written_is_not_quoted():
    written = Lead(FileWritten("/etc/shop/secret"), 5.0, 100.0, "n1", Line(1, 1))
    report = SimpleNamespace(read_line=lambda _: Evidence("n1", "n1/etc/shop/secret", 1, "tulip"))
    incident = {}
    add_comparison_entries(incident, report, Comparison(at=200.0, changes=(written,)))
    assert "/etc/shop/secret" in str(incident)
    assert "tulip" not in str(incident)

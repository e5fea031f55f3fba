"""A failed fork or exec is traced to its limit, file or killer, and gets the step for that."""

import pytest

from pcmklog.incidents.failures.line_ties import load_vocabulary
from pcmklog.incidents.failures.reasons import is_failed_launch
from tests.support.documents import cut_section, fold
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tools.golden import render_screen


def screen_of(path):
    return fold(render_screen(sample_report(path)))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "told", "untold"),
    [
        ("account-process-limit", "Raise or remove the limit nproc", "namei"),
        ("agent-with-crlf", "ops ran install -m 755", "standby. ada is in standby"),
        ("daemon-closed-to-others", "ops ran chmod o-rx", "rpm -V"),
        ("daemon-reaped", "proc-reaper killed pacemaker-attrd", "Find out who"),
        ("alert-not-executed", "/usr/local/bin/page-oncall could not be executed on mon1 and mon2", "not explained"),
        ("open-file-limit", "Too many open files", "Check that metadata action"),
        ("open-file-limit", "systemctl restart pacemaker", "If the cluster is not running"),
        ("library-moved", "libpe_status.so", "--reinstall pacemaker"),
        ("cib-read-only", "ReadOnlyPaths=", "df -h"),
    ],
)
def test_the_first_screen_names_the_fault(name, told, untold):
    (path,) = SAMPLES.glob(f"daemons/{name}.tar.*")
    assert told in screen_of(path)
    assert untold not in screen_of(path)


def test_a_unit_that_starts_with_a_series_of_kills_is_only_quoted(tmp_path):
    lines = ["10 n1 systemd[1]: Started tidy.service - Tidy up."]
    lines += (
        f"{at} n1 pacemakerd[99]:  warning: pacemaker-attrd[1{at}] terminated with signal 9 (Killed)"
        for at in range(11, 18)
    )
    (tmp_path / "messages").write_text("".join(f"Jan  1 08:55:{line}\n" for line in lines))
    screen = render_screen(sample_report(tmp_path))
    assert 'Started tidy.service - Tidy up." [other program]' in cut_section(screen, "The lines")
    assert screen.count("tidy.service") == 1


@pytest.mark.parametrize(
    ("message", "is_failed"),
    [
        ("su: failed to execute /bin/sh: Cannot allocate memory", True),
        ("/usr/lib/ocf/resource.d/site/shop: 12: Cannot fork", True),
        ("bash: fork: retry: Resource temporarily unavailable", False),
        ("recv: Resource temporarily unavailable", False),
    ],
)
def test_only_a_command_that_was_not_run_voids_the_words_of_an_agent(message, is_failed):
    assert is_failed_launch(message) == is_failed


@pytest.mark.parametrize("message", ["process 103 was killed", "103 terminated", "killed by signal 9: 103"])
def test_a_witness_of_a_kill_is_no_killer(message):
    assert not load_vocabulary("killing").search(message)

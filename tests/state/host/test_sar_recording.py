"""What sysstat 12.6.1 reported of a node that swapped in the lab; the node's time is six hours behind UTC."""

from datetime import datetime

import pytest

from pcmklog.analyze import load
from pcmklog.bundle.files import describe_file_type
from pcmklog.state.host.measurements.sar import measure_load
from pcmklog.store import Store
from tests.support.documents import read_summary
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report

BUNDLE = SAMPLES / "lab/service_failure/swapping_seen_by_sar/wiki-logs.tar.xz"


@pytest.fixture(scope="module")
def store():
    store = Store()
    load([BUNDLE], store)
    return store


def measure(store, since, until):
    times = (datetime.fromisoformat(f"2027-01-06T{clock}+00:00").timestamp() for clock in (since, until))
    return [(found.text, found.proof.line) for found in measure_load(store, "wiki1", *times)]


@pytest.mark.slow
def test_the_values_are_those_of_the_rows_that_end_the_interval(store):
    assert measure(store, "07:04:30", "07:05:00") == [
        ("I/O wait averaged 60 % from 07:04:22 to 07:05:10", 22),
        ("swapping averaged 1362 pages a second from 07:04:22 to 07:05:10", 59),
    ]


@pytest.mark.slow
def test_a_quiet_interval_rules_out_all_but_steal_which_this_kernel_does_not_count(store):
    assert measure(store, "07:03:05", "07:03:15") == [
        ("no lasting I/O wait in the averages of sar from 07:03:00 to 07:03:20", 14),
        ("no lasting swapping in the averages of sar from 07:03:00 to 07:03:20", 55),
    ]


@pytest.mark.slow
def test_the_summary_has_the_swapping_and_not_what_the_nginx_agent_prints_in_every_operation():
    summary = read_summary(sample_report(BUNDLE))
    assert "swapping averaged 1109 pages a second" in summary
    assert "conf.d" not in summary


def test_the_binary_data_is_recognised_in_the_directory_that_debian_uses():
    assert describe_file_type("wiki1/var/log/sysstat/sa06", b"") == "sar data"

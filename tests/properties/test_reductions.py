"""A bundle that is reduced to one kind of log gains no error or critical finding."""

import pytest

from tests.corpus import scoring
from tests.properties.reductions import REDUCTIONS, list_gains, list_paths, list_samples, reduce_logs
from tests.properties.trial import load_bundle, try_reduction
from tests.properties.variations import read_files
from tests.support.paths import SAMPLES, corpus_folder
from tests.support.selection import thin_out

pytestmark = pytest.mark.slow

# All of the lab's cases take five CPU minutes: `python -m tests.properties` tries them.  Add each one that fails.
FAILED_ONCE = (
    "campaigns/cts2-by-hand",
    "modern/s01-healthy-3node-crm_report",
    "modern/s01b-healthy-3node-plain",
    "modern/s05-fork-fail-pids-cgroup",
    "modern/s07-partition-quorum-lost-heal",
    "modern/s07d-token-loss-pause",
    "modern/s08b-corosync-conf-errors",
    "modern/s08d-crypto-one-side-and-permissions",
    "modern/s09-slow-resource-stop",
    "modern/s10-clock-skew-plus-47.3s",
    "modern/s10b-clock-drift",
    "modern/s10c-time-zones",
    "modern2/m17-healthy-qdevice-logrotate",
    "services/v06-unit-enabled-at-boot",
    "services2/w10-hosts-file-changed",
)
OF_OTHER_RELEASES = ("historic/opt4-healthy", "pcmk3/p09-fork-fails")


def list_all_gains(bundle):
    if (bundle / "expect.json").exists():  # it is analysed for its score anyway
        files, before = read_files(list_paths(bundle)), scoring.result(bundle).report
    else:
        files, before = load_bundle(bundle)
    return [f"{reduction}: {text}" for reduction in REDUCTIONS for text in try_reduction(files, before, reduction)]


SAMPLES_TO_REDUCE = dict.fromkeys((*thin_out([*list_samples()], 3), SAMPLES / "bundles/corosync3-exec-failed.tar.bz2"))


@pytest.mark.parametrize("sample", SAMPLES_TO_REDUCE, ids=lambda path: f"{path.parent.name}/{path.name}")
def test_a_reduced_sample_gains_no_error(sample):
    assert list_all_gains(sample) == []


@pytest.mark.corpus
@pytest.mark.parametrize("case", [*FAILED_ONCE, *OF_OTHER_RELEASES])
def test_a_reduced_bundle_of_the_lab_gains_no_error(case):
    assert list_all_gains(corpus_folder() / case) == []


def test_a_reduction_keeps_the_logs_of_its_kind_and_nothing_else():
    logs = ("n1/syslog", "n1/messages-20261101", "n1/journal.log", "n1/pacemaker.log.1.gz", "n1/corosync.log")
    files = dict.fromkeys((*logs, "n1/journald.conf"), b"")
    report = {"sources": [{"path": name, "role": "log"} for name in logs]}
    assert [[*reduce_logs(files, report, name)] for name in REDUCTIONS] == [[*logs[:2]], [logs[2]], [logs[3]]]


def make_report(severity="error", code="QRM501", node="n1", nodes=("n1",)):
    return {"findings": [{"severity": severity, "code": code, "node": node, "nodes": nodes, "title": ""}]}


@pytest.mark.parametrize(
    ("change", "is_gain"),
    [
        ({"severity": "critical"}, True),
        ({"code": "QRM502"}, True),
        ({"node": "n2", "nodes": ["n2", "n1"]}, True),
        ({"node": None, "nodes": ["n1", "n2"]}, True),
        ({"node": None}, False),
        ({"severity": "warning", "code": "QRM502"}, False),
    ],
)
def test_another_code_or_node_or_a_higher_gravity_is_a_gain(change, is_gain):
    assert bool(list_gains(make_report(), make_report(**change))) == is_gain

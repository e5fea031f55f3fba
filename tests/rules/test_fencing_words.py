"""Findings about fencing name who asked for it and what the device answered."""

from tests.support.few_lines import titles
from tests.support.paths import ROOT
from tests.support.reports import sample_report


def test_a_fencing_that_the_attribute_terminate_asked_for_is_told_as_requested(tmp_path):
    found = titles(
        tmp_path,
        "pacemaker-schedulerd[5]: warning: Cluster node web-2 will be fenced: fencing was requested",
        "pacemaker-controld[6]: notice: Peer web-2 was terminated (reboot) by web-1 on behalf of x.6: OK",
    )
    assert found["FEN601"].endswith("its node attribute terminate.")


def test_the_error_of_a_plugin_is_the_reason_that_its_device_failed(tmp_path):
    found = titles(
        tmp_path,
        "external/ssh(st)[7]: [8]: ERROR: cannot read /root/key: No such file or directory",
        "stonith-ng: [4]: notice: log_operation: Operation 'monitor' [7] for device 'st' returned: -2",
    )
    assert "/root/key: No such file or directory" in found["FEN608"]


def test_nodes_that_needed_fencing_at_different_times_do_not_share_one_time():
    report = sample_report(ROOT / "sample_logs/bundles/corosync3-partition.tar.bz2")
    first, second = sorted(one["title"] for one in report["findings"] if one["code"] == "FEN603")
    assert first.startswith("pcmk-1 dropped out of the cluster at 07:05:")
    assert second.startswith("pcmk-3 dropped out of the cluster at 07:04:32 ")

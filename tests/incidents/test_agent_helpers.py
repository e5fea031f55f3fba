"""The output of a resource agent's helper program is analysed, although it is not a cluster log."""

import pytest

from pcmklog.ingest.files.cluster_talk import is_about_cluster_trouble
from tests.support.reports import analyze_briefly


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("# ./storage_mon --device /dev/sdq --score 1", True),
        ("$ sudo /usr/libexec/heartbeat/send_arp -i 200 eth7 192.0.2.9", True),
        ("# sfex_init /dev/sdq", True),
        ("# ./storage_monitor --device /dev/sdq", False),
    ],
)
def test_an_error_of_a_helper_concerns_the_cluster(command, expected):
    assert is_about_cluster_trouble([command, "Failed to open /dev/sdq: No such file or directory"]) is expected


@pytest.mark.slow
def test_a_device_that_does_not_answer_storage_mon_is_a_known_problem(tmp_path):
    (tmp_path / "output.txt").write_text(
        "Testing device /dev/sdq\nThread for device /dev/sdq did not complete in time\n"
    )
    report = analyze_briefly([tmp_path / "output.txt"], jobs=1)
    assert [problem["id"] for problem in report["postmortem"]["known_problems"]] == [
        "storage-mon-device-does-not-answer"
    ]

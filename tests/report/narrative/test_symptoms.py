"""A report claims no more than a symptom or an error message shows."""

from pcmklog.incidents.failures.reasons import extract_arguments
from tests.support.shop import FAILED, LOST, QUIET, analyze_shop, result, start_shop, stop


def test_a_lost_node_is_not_given_as_the_cause(tmp_path):
    (incident,) = analyze_shop(tmp_path, *LOST, *start_shop(330, "n2"), *QUIET)["postmortem"]["incidents"]
    assert " because " not in incident["title"]["text"]


def test_the_outages_of_a_resource_include_those_of_its_group(tmp_path):
    lines = [*FAILED, *QUIET]
    for at in (115, 130):
        lines += [
            result(at, "n1", "monitor", "vip", 7),
            *stop(at + 1, "n1", "vip"),
            result(at + 4, "n1", "start", "vip"),
        ]
    assert "Resource vip was down 3 times" in str(analyze_shop(tmp_path, *lines)["postmortem"])


def test_the_directory_is_missing_if_a_file_cannot_be_created():
    error = """Can't create/write to file '/var/lib/tmp/ibxRP4VH' (Errcode: 2 "No such file or directory")"""
    assert extract_arguments(error)["path"] == "/var/lib/tmp"

"""A report without an incident explains alarming messages, but only if the logs show the circumstance."""

from tests.support.shop import LOST, analyze_shop, corosync

SHUTDOWN = [
    (100, "n2", "pacemakerd[50]:  notice: Shutting down Pacemaker"),
    (105, "n2", "pacemakerd[50]:  notice: Shutdown complete"),
    corosync(106, "n2", "[MAIN  ] Node was shut down by a signal"),
    corosync(106.2, "n1", "[TOTEM ] A new membership (1.7) was formed. Members left: 2"),
    corosync(106.2, "n1", "[QUORUM] Members[1]: 1"),
    corosync(106.5, "n2", "[MAIN  ] Corosync Cluster Engine exiting normally"),
]


def warn(at, node, text):
    return at, node, f"pacemaker-controld[65]:  warning: {text}"


def list_expected(tmp_path, *lines):
    return analyze_shop(tmp_path, *lines)["postmortem"]["expected"]


def test_a_warning_about_a_clean_shutdown_is_explained_with_its_line(tmp_path):
    (entry,) = list_expected(tmp_path, *SHUTDOWN, warn(105.5, "n1", "Stonith/shutdown of node n2 was not expected"))
    assert entry["lines"][0]["text"].endswith("was not expected")
    assert "n2" in entry["text"]


def test_lost_quorum_is_not_expected_without_a_shutdown(tmp_path):
    assert list_expected(tmp_path, warn(107, "n1", "Quorum lost")) == []


def test_lost_quorum_is_not_expected_after_a_node_was_lost(tmp_path):
    assert list_expected(tmp_path, *LOST, warn(323, "n2", "Quorum lost")) == []

"""The corosync.conf of a working node is not copied with that node's own address or id."""

import pytest

from tests.support.reports import analyze_briefly

LOG = """\
Nov 22 10:00:00 {node} corosync[35]:   [MAIN  ] Corosync Cluster Engine ('2.4.5'): started and ready to provide service.
Nov 22 10:00:00 {node} corosync[35]:   [TOTEM ] A new membership (192.0.2.1:8) was formed. Members joined: 1 2
"""
EXIT = """\
Nov 22 10:00:01 ash corosync[35]:   [CMAP  ] Received config version (2) is different than my config version (1)! \
Exiting
Nov 22 10:00:01 ash corosync[35]:   [SERV  ] Unloading all Corosync service engines.
Nov 22 10:00:01 ash corosync[35]:   [MAIN  ] Corosync Cluster Engine exiting normally
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("setting", "kept"),
    [
        ("interface {\nbindnetaddr: 192.0.2.N\n}", "bindnetaddr"),
        ("nodeid: N", "totem.nodeid"),
        ("interface {\nbindnetaddr: 192.0.2.0\n}", None),
    ],
)
def test_the_file_is_copied_only_without_a_setting_of_one_node(tmp_path, setting, kept):
    for number, node, ending in (("1", "ash", EXIT), ("2", "elm", "")):
        (tmp_path / node).mkdir()
        (tmp_path / node / "messages").write_text(LOG.format(node=node) + ending)
        totem = f"totem {{\nversion: 2\nconfig_version: N\n{setting}\n}}\n"
        (tmp_path / node / "corosync.conf").write_text(totem.replace("N", number))
    advice = next(
        finding["advice"] for finding in analyze_briefly([tmp_path])["findings"] if finding["code"] == "CFG704"
    )
    assert ("scp " in advice) == (kept is None)
    assert (f"own values for {kept}." in advice) == (kept is not None)

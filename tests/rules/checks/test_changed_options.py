"""`pcmklog check` lists the options that differ from the defaults of the cluster's release."""

import pytest

from pcmklog.analyze import check
from pcmklog.query.changed_options import format_changed_option
from pcmklog.query.checks import render_text
from tests.rules.checks.bundles import corosync, write
from tests.rules.checks.cibs import cib, pairs, primitive


def list_changed(folder, files):
    return [*map(format_changed_option, check(write(folder, files))["clusters"][0]["changed_options"])]


def test_changed_options_are_listed_with_their_defaults_and_lines(tmp_path):
    properties = {
        "cluster-name": "shop",
        "have-watchdog": "true",
        "stonith-timeout": "1min",
        "fencing-action": "off",
        "stonith-watchdog-timeout": "-1",
        "my-own": "1",
    }
    stickiness = pairs("meta_attributes", "rsc", {"resource-stickiness": "100", "is-managed": "yes"})
    rule = '<rule id="r" score="0"><op_expression id="e" name="stop"/></rule>'
    timeout = f'<meta_attributes id="op">{rule}<nvpair id="t" name="timeout" value="90"/></meta_attributes>'
    defaults = f"<rsc_defaults>{stickiness}</rsc_defaults><op_defaults>{timeout}</op_defaults></configuration>"
    text = cib(primitive("app"), properties=properties).replace("</configuration>", defaults)
    answer = check(write(tmp_path, {"cib.xml": text}))
    changed = answer["clusters"][0]["changed_options"]
    assert sorted(map(format_changed_option, changed)) == [
        "fencing-action=off (default: reboot)",
        "op_defaults timeout=90 where its rule applies (default: 20s)",
        "rsc_defaults resource-stickiness=100 (default: 0)",
        "stonith-watchdog-timeout=-1 (default: 0)",
    ]
    assert all(one["name"] in text.splitlines()[one["evidence"][0]["line"] - 1] for one in changed)
    assert "\nChanged from the defaults\n  - " in render_text(answer, 100)


@pytest.mark.parametrize(
    ("release", "expected"),
    [("2.1.5-a3f44794f94", ["concurrent-fencing=true (default: false)"]), ("3.0.1-1.el10", []), ("", [])],
)
def test_the_release_decides_what_the_default_is(tmp_path, release, expected):
    properties = {"dc-version": release, "concurrent-fencing": "true"}
    assert list_changed(tmp_path, {"cib.xml": cib(primitive("app"), properties=properties)}) == expected


def test_corosync_options_are_listed_without_names_and_keys(tmp_path):
    text = corosync("a b", "cluster_name: shop\nkey: secret\njoin: 50\nconsensus: 9000", "two_node: 1\nwait_for_all: 0")
    assert sorted(list_changed(tmp_path, {"corosync.conf": text})) == [
        "quorum.two_node=1 (default: 0)",
        "quorum.wait_for_all=0 (default: 1)",
        "totem.consensus=9000 (default: 1.2 times the token timeout)",
        "totem.token=5000 (default: 3000 ms; 1000 ms before 3.1)",
    ]

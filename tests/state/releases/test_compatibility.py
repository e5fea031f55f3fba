"""The table of releases that can run together, and the comparison of nodes with it."""

import pytest

from pcmklog.common import packaged
from pcmklog.state.releases import compatibility
from pcmklog.state.releases.compatibility import Fit, Product
from pcmklog.state.releases.installed import NodeRelease, compare_releases
from pcmklog.words import version_key


def test_every_entry_has_a_source_and_releases_ascend() -> None:
    table = packaged.table("pcmklog.state.releases", "compatibility.toml")
    for section in (table[name] for name in table if name != "gate"):  # test_version_gates.py checks their sources
        entries = section if isinstance(section, list) else [section]
        assert all(entry["source"] for entry in entries)
        releases = [entry["since"] for entry in section] if isinstance(section, list) else [*section["first"].values()]
        assert releases == sorted(releases, key=version_key)


@pytest.mark.parametrize(
    ("product", "old", "new", "fit"),
    [
        ("corosync", "1.4.7", "2.4.5", "incompatible"),
        ("corosync", "2.4.4", "3.0.1", "incompatible"),
        ("corosync", "2.1.1", "2.3.0", "incompatible"),
        ("corosync", "2.3.4", "2.4.6", "compatible"),
        ("corosync", "2.99.3", "3.1.9", "compatible"),
        ("pacemaker", "1.1.10", "2.0.0", "incompatible"),
        ("pacemaker", "1.1.24", "3.0.0", "incompatible"),
        ("pacemaker", "1.1.11", "2.1.5", "rolling"),
        ("pacemaker", "2.1.5-9.el8", "3.0.0", "rolling"),
        ("pacemaker", "1.1.16", "1.1.17", "rolling"),
        ("pacemaker", "1.1.18", "1.1.24", "compatible"),
        ("pacemaker", "2.1.7", "2.1.9", "compatible"),
    ],
)
def test_two_releases_are_judged_in_either_order(product: Product, old: str, new: str, fit: Fit) -> None:
    assert compatibility.judge_releases(product, old, new) == compatibility.judge_releases(product, new, old) == fit


def test_rolling_upgrades_go_by_way_of_intermediate_releases() -> None:
    assert compatibility.list_intermediate_releases("1.1.10", "3.0.0") == ["1.1.24", "2.1"]
    assert compatibility.list_intermediate_releases("1.1.23", "3.0.0") == ["2.1"]
    assert compatibility.list_intermediate_releases("2.0.1", "3.0.0") == []


def test_the_first_release_for_a_schema_or_feature_set() -> None:
    assert compatibility.find_first_release("schema", "3.10") == "2.1.8"
    assert compatibility.find_first_release("schema", "2.8") == "1.1.17"
    assert compatibility.find_first_release("feature_set", "3.20.0") == "3.0.0"
    assert compatibility.find_first_release("schema", "9.0") is None
    assert compatibility.find_first_release("schema", "") is None


@pytest.mark.parametrize(
    ("transport", "cipher", "lost"),
    [
        (None, None, ["transport"]),
        ("udpu", "none", []),
        ("udpu", "aes256", ["crypto_cipher"]),
        ("iba", None, ["transport"]),
    ],
)
def test_settings_that_do_not_carry_over_to_corosync_3(
    transport: str | None, cipher: str | None, lost: list[str]
) -> None:
    assert [*compatibility.list_lost_settings("2.4.5", "3.1.9", transport, cipher)] == lost


def test_the_nodes_behind_are_named() -> None:
    releases = [NodeRelease("a", "3.0.0", 1), NodeRelease("b", "2.1.5", 2), NodeRelease("c", "3.0.0", 3)]
    found = compare_releases("pacemaker", releases)
    assert found is not None
    assert (found.fit, found.format_releases()) == ("rolling", "2.1.5 on b, 3.0.0 on a and c")
    assert compare_releases("pacemaker", releases[::2]) is None


@pytest.mark.parametrize(
    ("host", "remote", "behind"),
    [
        ("2.1.5", "1.1.18", None),
        ("1.1.24", "3.0.0", "host"),
        ("1.1.14", "1.1.16", "host"),
        ("3.0.0", "1.1.14", "remote"),
    ],
)
def test_a_remote_node_counts_only_if_it_cannot_be_hosted(host: str, remote: str, behind: str | None) -> None:
    found = compare_releases(
        "pacemaker", [NodeRelease("host", host, 1), NodeRelease("remote", remote, 2, is_remote=True)]
    )
    assert (found.behind[0].node if found else None) == behind

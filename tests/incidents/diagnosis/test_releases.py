"""Stated releases decide, symptoms give candidates, and the fix is the order of the upgrade."""

import re
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from pcmklog.analyze import analyze
from tests.support.reports import sample_report

SAMPLE = Path(__file__).parents[3] / "sample_logs" / "outages" / "old-node-cannot-rejoin.tar.xz"
DIGEST = "corosync[7]:   [TOTEM ] Received message has invalid digest... ignoring."
STATUS = """Cluster Summary:
  * Stack: corosync
  * Current DC: NONE
  * 2 nodes configured

Node List:
"""


class Told(NamedTuple):
    """What a report says of its first incident."""

    cause: str
    steps: str
    titles: str


def read_report(report: Any) -> Told:
    incident = report["postmortem"]["incidents"][0]
    return Told(
        " ".join(entry["text"] for entry in incident["cause"]),
        " ".join(" ".join(incident["actions"]).split()),
        " ".join(finding["title"] for finding in report["findings"]),
    )


def analyze_files(folder: Path, files: dict[str, str]) -> Any:
    for name, text in files.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text)
    return analyze([folder], jobs=1, page=False)


def log(node: str, *messages: str) -> dict[str, str]:
    return {
        f"{node}/messages": "".join(f"2026-03-12T10:00:0{n}+00:00 {node} {one}\n" for n, one in enumerate(messages))
    }


def corosync(release: str) -> str:
    return f"corosync[7]:   [MAIN  ] Corosync Cluster Engine ('{release}'): started and ready to provide service."


def pacemaker(release: str) -> str:
    return f"pacemakerd[9]:  notice: Starting Pacemaker {release}"


@pytest.mark.slow
def test_an_old_node_that_cannot_rejoin_is_to_be_upgraded() -> None:
    told = read_report(sample_report(SAMPLE))
    assert "upgraded (Pacemaker 2.1.5 on n2, 3.0.0 on n1)" in told.cause
    assert "Upgrade Pacemaker on n2 to 3.0.0" in told.steps


@pytest.mark.slow
def test_a_refusal_after_which_the_node_was_upgraded_asks_for_no_upgrade(tmp_path: Path) -> None:
    refused = "pacemaker-controld[5]:  error: Local feature set (3.16.1) is incompatible with DC's (3.20.0)"
    files = log("n1", pacemaker("3.0.0")) | log(
        "n2", pacemaker("2.1.5"), refused, "pacemakerd[9]:  notice: Shutdown complete", pacemaker("3.0.0")
    )
    told = read_report(analyze_files(tmp_path, files))
    assert "Only some of the nodes" in told.cause
    assert "Upgrade Pacemaker" not in told.steps


def test_a_rejected_digest_alone_has_candidates(tmp_path: Path) -> None:
    told = read_report(analyze_files(tmp_path, log("n1", DIGEST, DIGEST)))
    assert re.match(r"The following is only a possible cause\. [^.]*authkeys", told.cause)
    assert "Corosync versions" in told.cause
    assert "corosync -v" in told.steps
    assert "authkey" not in told.titles


def test_releases_that_fit_are_no_candidate(tmp_path: Path) -> None:
    files = log("n1", corosync("2.4.5"), DIGEST) | log("n2", corosync("2.3.6"), DIGEST)
    told = read_report(analyze_files(tmp_path, files))
    assert "authkeys" in told.cause
    assert "versions" not in told.cause


@pytest.mark.slow
@pytest.mark.parametrize(("other", "is_fact"), [("b" * 128, True), ("a" * 128, False)])
def test_keys_in_the_bundle_decide(tmp_path: Path, other: str, *, is_fact: bool) -> None:
    files = log("n1", DIGEST) | log("n2", DIGEST) | {"n1/authkey": "a" * 128, "n2/authkey": other}
    told = read_report(analyze_files(tmp_path, files))
    assert ("have different authkeys" in told.titles) == is_fact
    assert not re.search("may have different .*authkeys", told.cause)


def test_two_major_releases_of_corosync_have_no_rolling_upgrade(tmp_path: Path) -> None:
    files = log("n1", corosync("1.4.7"), DIGEST, DIGEST) | log("n2", corosync("2.4.5"), DIGEST, DIGEST)
    told = read_report(analyze_files(tmp_path, files))
    assert "cannot run together (Corosync 1.4.7 on n1, 2.4.5 on n2)" in told.cause
    assert "only a possible cause" not in told.cause
    assert "no rolling upgrade from Corosync 1.4.7 to 2.4.5" in told.steps


def test_listed_releases_decide_too_and_settings_that_are_lost_are_named(tmp_path: Path) -> None:
    files = {
        "n1/installed-rpms": "corosync-2.4.5-7.el7.x86_64\n",
        "n2/installed-rpms": "corosync-3.1.5-1.el8.x86_64\n",
        "n1/corosync.conf": "totem {\n version: 2\n transport: udpu\n crypto_cipher: aes256\n crypto_hash: sha1\n}\n",
    }
    told = read_report(analyze_files(tmp_path, files | log("n1", DIGEST, DIGEST) | log("n2", "cron[1]: tick")))
    assert "Corosync 2.4.5 on n1, 3.1.5 on n2" in told.cause
    assert "set crypto_cipher in corosync.conf" in told.steps


def test_packets_that_may_be_knets_do_not_prove_another_release(tmp_path: Path) -> None:
    rejected = (
        "corosync[7]:   [TOTEM ] Message received from 192.0.2.2 has bad magic number "
        "(probably sent by unencrypted Kronosnet).. Ignoring"
    )
    told = read_report(analyze_files(tmp_path, log("n1", rejected, rejected)))
    assert "different version" not in told.titles
    assert "only a possible cause. The transport" in told.cause


def test_pacemaker_1_and_3_need_a_release_between_them(tmp_path: Path) -> None:
    files = log("n1", pacemaker("1.1.23"), "cron[1]: a", "cron[1]: b") | log("n2", pacemaker("3.0.0"), "cron[1]: c")
    told = read_report(analyze_files(tmp_path, files))
    assert "no rolling upgrade from Pacemaker 1.1.23 to 3.0.0" in told.steps
    assert "first to 2.1 and then to 3.0.0" in told.steps


def test_a_rolling_upgrade_in_a_supported_order_is_no_fault(tmp_path: Path) -> None:
    upgraded = "pacemakerd[9]:  notice: Shutdown complete", corosync("3.1.9"), pacemaker("3.0.0")
    old = corosync("3.1.7"), pacemaker("2.1.5")
    files = log("n1", *old, *upgraded) | log("n2", *old, *["cron[1]: a"] * 4, *upgraded[1:])
    findings = analyze_files(tmp_path, files)["findings"]
    assert {one["severity"] for one in findings if one["code"].startswith("VER")} == {"info"}


@pytest.mark.slow
@pytest.mark.parametrize(("request_name", "is_newer"), [("list-nodes", True), ("join_announce", False)])
def test_only_a_request_of_a_later_release_shows_a_newer_sender(
    tmp_path: Path, request_name: str, *, is_newer: bool
) -> None:
    rejected = f"pacemaker-controld[5]:  error: Unexpected request ({request_name}) sent to non-DC node"
    report = analyze_files(tmp_path, log("n1", rejected))
    assert any(one["code"] == "VER305" for one in report["findings"]) == is_newer
    assert (
        not is_newer or "introduced in Pacemaker 2.0.5, so its sender runs a newer version" in read_report(report).cause
    )


@pytest.mark.slow
@pytest.mark.parametrize(("schema", "is_too_old"), [("pacemaker-4.0", True), ("pacemaker-1.1", False)])
def test_the_node_that_does_not_know_a_schema_is_too_old(tmp_path: Path, schema: str, *, is_too_old: bool) -> None:
    advice = "(manually edit to use a known schema)"
    refused = f"pacemaker-based[5]:  error: Cannot validate CIB with {schema} validate-with {advice}"
    told = read_report(analyze_files(tmp_path, log("n1", refused)))
    assert ("Upgrade Pacemaker on n1 to 3.0.0 or later" in told.steps) == is_too_old == ("too old" in told.cause)


@pytest.mark.slow
@pytest.mark.parametrize(
    "nodes", ["  * OFFLINE: [ n1 n2 ]\n", "  * Node n1: UNCLEAN (offline)\n  * Node n2: UNCLEAN (offline)\n"]
)
def test_a_status_without_a_dc_and_without_online_nodes_has_candidates(tmp_path: Path, nodes: str) -> None:
    told = read_report(analyze_files(tmp_path, {"status.txt": STATUS + nodes}))
    assert "has not joined" in told.titles
    assert re.search(r"only a possible cause\. [^.]*incompatible Pacemaker versions", told.cause)
    assert "pacemakerd --features" in told.steps

"""A rolling upgrade to a build of Corosync 3.2 that requires encryption and knet can fail in four ways."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.parsers.options import get_option
from pcmklog.state.releases import compatibility

DEFAULT_BUILD, LENIENT_BUILD = "enforce_encryption without_udpu systemd", "unencrypted udpu systemd"
REFUSES_NONE = "[MAIN  ] corosync is compiled to require enabled encryption"
REFUSES_TRANSPORT = "[MAIN  ] Invalid transport type. Should be knet"
LACKS_KEY = "[MAIN  ] Could not open /etc/corosync/authkey: No such file or directory"
EXITS = "[MAIN  ] Corosync Cluster Engine exiting with status 8 at main.c:1456."
PLAIN_PACKET = "[KNET  ] rx: Unable to decrypt packet from 192.0.2.1:5405 (size 26)!"
NONE, AES = "crypto_cipher: none\ncrypto_hash: none", "crypto_cipher: aes256\ncrypto_hash: sha256"
ALONE, PEER_ALONE = "[QUORUM] Members[1]: 2", "[QUORUM] Members[1]: 1"


def start(version, features):
    return [
        f"[MAIN  ] Corosync Cluster Engine {version} starting up",
        f"[MAIN  ] Corosync built-in features: {features}",
    ]


def write_node(directory, node, minute, lines, settings):
    (directory / node).mkdir()
    seconds = (20 * max(0, number - 2) for number in range(len(lines)))  # the first three lines are the startup
    times = [f"2027-01-05T10:{minute + second // 60:02}:{second % 60:02}+00:00" for second in seconds]
    text = "".join(f"{time} {node} corosync[7]:   {line}\n" for time, line in zip(times, lines, strict=True))
    (directory / node / "messages").write_text(text)
    if settings is not None:
        nodes = "".join(f"node {{\nname: n{n}\nnodeid: {n}\nring0_addr: 192.0.2.{n}\n}}\n" for n in (1, 2))
        text = f"totem {{\nversion: 2\ncluster_name: mail\n{settings}\n}}\nnodelist {{\n{nodes}}}\n"
        (directory / node / "corosync.conf").write_text(text)


def upgrade_n2(directory, lines, own="", peer="", build=DEFAULT_BUILD, peer_version="3.1.9"):
    """Return the report of a cluster in which n2 starts Corosync 3.2 with the settings `own` and logs some lines."""
    members = [
        "[QUORUM] Members[2]: 1 2",
        "[QUORUM] Members[1]: 1",
        *["[KNET  ] host: host: 2 has no active links"] * 9,
    ]
    write_node(directory, "n1", 0, [*start(peer_version, "systemd"), *members], peer)
    write_node(directory, "n2", 1, [*start("3.2.0", build), *lines], own)
    return analyze([directory], jobs=1, page=False)


def read_answer(report):
    incidents = report["postmortem"]["incidents"]
    cause = " ".join(entry["text"] for incident in incidents for entry in incident["cause"])
    return cause, " ".join(step for incident in incidents for step in incident["actions"])


FAILURES = {
    "none": ([REFUSES_NONE], NONE, NONE, "turns encryption off", "enable-encryption"),
    "udpu": ([REFUSES_TRANSPORT], "transport: udpu", "transport: udpu", "only the transport knet", "switch-to-knet"),
    "no key": ([LACKS_KEY], "", "", "the key /etc/corosync/authkey did not exist", "enable-encryption"),
    "split": ([ALONE, PLAIN_PACKET], "", "", "encryption was off on n1", "enable-encryption"),
    "split without files": ([ALONE, PLAIN_PACKET], None, None, "was off on another node", "enable-encryption"),
    "key created only on n2": (
        [LACKS_KEY, EXITS, *start("3.2.0", DEFAULT_BUILD), ALONE, PLAIN_PACKET],
        "",
        "",
        "requires encryption",
        "enable-encryption",
    ),
    "silent split": ([ALONE] * 4, "", "", "encryption was off on n1", "enable-encryption"),
    "only n2 was edited": ([ALONE] * 4, AES, "transport: udpu", "encryption was off on n1", "switch-to-knet"),
}


@pytest.mark.slow
@pytest.mark.parametrize(("lines", "own", "peer", "expected", "guide"), FAILURES.values(), ids=FAILURES)
def test_the_build_is_the_cause_and_all_nodes_change_together(tmp_path, lines, own, peer, expected, guide):
    cause, steps = read_answer(upgrade_n2(tmp_path, lines, own, peer))
    assert expected in cause
    assert "together" in steps
    assert f"pcmklog explain {guide}" in steps


@pytest.mark.slow
def test_a_peer_that_cannot_reload_its_encryption_needs_a_full_stop(tmp_path):
    _, steps = read_answer(upgrade_n2(tmp_path, [REFUSES_NONE], NONE, NONE, peer_version="3.0.4"))
    assert "This stops all services" in steps
    assert "corosync-cfgtool -R" not in steps


@pytest.mark.slow
def test_only_the_upgraded_node_changes_if_its_peers_already_encrypt(tmp_path):
    _, steps = read_answer(upgrade_n2(tmp_path, [REFUSES_NONE], NONE, AES))
    assert "already select knet with encryption" in steps
    assert "together" not in steps


OTHER_FAULTS = {
    "lenient build without a key": ([LACKS_KEY], None, None, LENIENT_BUILD),
    "lenient build that is alone": ([ALONE, PLAIN_PACKET], "", "", LENIENT_BUILD),
    "file that needs the key anyway": ([LACKS_KEY], AES, AES, DEFAULT_BUILD),
    "misspelled transport": ([REFUSES_TRANSPORT], "transport: kent", "", DEFAULT_BUILD),
}


@pytest.mark.slow
@pytest.mark.parametrize(("lines", "own", "peer", "build"), OTHER_FAULTS.values(), ids=OTHER_FAULTS)
def test_the_build_is_not_blamed_for_other_faults(tmp_path, lines, own, peer, build):
    report = upgrade_n2(tmp_path, lines, own, peer, build)
    assert {"CFG701", "CFG704"} & {finding["code"] for finding in report["findings"]}
    assert "build of Corosync" not in read_answer(report)[0]


@pytest.mark.slow
def test_the_new_default_equals_the_explicit_settings_of_a_peer(tmp_path):
    report = upgrade_n2(tmp_path, ["[QUORUM] Members[2]: 1 2"], "", AES)
    assert "CFG704" not in {finding["code"] for finding in report["findings"]}


def test_settings_are_lost_only_with_the_features_of_the_default_build():
    def list_lost(build):
        return [*compatibility.list_lost_settings("2.4.6", "3.2.0", "udpu", "none", build.split())]

    assert list_lost(DEFAULT_BUILD) == ["transport", "crypto_cipher"]
    assert list_lost(LENIENT_BUILD) == []
    assert compatibility.judge_releases("corosync", "3.1.9", "3.2.0") == "compatible"


def test_the_default_cipher_depends_on_the_version():
    option = get_option("totem", "crypto_cipher")
    assert [option.get_default(version) for version in ((2, 4), (3, 1), (3, 2))] == ["aes256", "none", "aes256"]


@pytest.mark.slow
def test_unencrypted_packets_after_a_restart_do_not_show_a_changed_key(tmp_path):
    stop = ["[MAIN  ] Node was shut down by a signal", "[MAIN  ] Corosync Cluster Engine exiting normally"]
    earlier = [*start("3.1.9", "systemd"), "[QUORUM] Members[2]: 1 2", *stop]
    write_node(
        tmp_path, "n1", 0, [*start("3.1.9", "systemd"), *["[QUORUM] Members[2]: 1 2"] * 3, *[PEER_ALONE] * 12], ""
    )
    write_node(tmp_path, "n2", 0, [*earlier, *start("3.2.0", DEFAULT_BUILD), ALONE, *[PLAIN_PACKET] * 3], "")
    cause, _ = read_answer(analyze([tmp_path], jobs=1, page=False))
    assert "encryption was off on n1" in cause
    assert "different key" not in cause

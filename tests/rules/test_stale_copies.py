"""A copy of DRBD is stale only if its peer went on without it."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.state.replication.config import Resource, parse_resources
from pcmklog.state.replication.divergences import list_divergences
from tests.support.logs import loaded

LOSS = "drbd r0: peer( {} -> Unknown ) conn( Connected -> NetworkFailure ) pdsk( UpToDate -> DUnknown )"
UUIDS = "1B06197FC0E640E7:2E5D80BDCD357D19:C6A8B0220B707A24:C6A7B0220B707A24"
FROZEN = ["00:00 a block drbd0: role( Secondary -> Primary )", f"10:00 a {LOSS.format('Secondary')}"]
WRITER = [
    *FROZEN,
    f"10:01 a block drbd0: new current UUID {UUIDS}",
    "20:00 a block drbd0: role( Primary -> Secondary )",
]
STALE = [f"10:00 b {LOSS.format('Primary')}", "20:05 b block drbd0: role( Secondary -> Primary )"]
SPLIT = "30:00 {} block drbd0: Split-Brain detected but unresolved, dropping connection!"
BACK = "{} block drbd0: peer( Unknown -> Secondary ) conn( WFReportParams -> WFBitMapS ) pdsk( DUnknown -> Consistent )"
NINE = [
    "10:00 a drbd r0 b: conn( Connected -> NetworkFailure ) peer( Secondary -> Unknown )",
    "10:00 b drbd r0 a.example.org: conn( Connected -> NetworkFailure ) peer( Primary -> Unknown )",
    "10:01 a drbd r0/0 drbd0: new current UUID: CF34C6AD6BADB163 weak: FFFFFFFFFFFFFFFE",
    "20:05 b drbd r0: role( Secondary -> Primary ) [primary]",
]
CONTROLLER = "pacemaker-controld[934]:  notice:"
PROMOTED = [
    *STALE,
    f"00:00 b {CONTROLLER} Node a state is now member",
    f"20:06 b {CONTROLLER} Result of promote operation for drbd-r0 on b: ok",
]
MOVED = [
    *WRITER,
    f"00:01 a {CONTROLLER} Result of promote operation for drbd-r0 on a: ok",
    f"20:01 a {CONTROLLER} Result of demote operation for drbd-r0 on a: ok",
    f"20:04 a {CONTROLLER} Initiating promote operation drbd-r0_promote_0 on b",
]
CONNECTED = "30:00 b drbd r0 a.example.org: conn( Connecting -> Connected ) peer( Unknown -> Secondary )"


def write_logs(folder, lines):
    for time, node, text in sorted(line.split(" ", 2) for line in lines):
        (folder / node).mkdir(exist_ok=True)
        with (folder / node / "messages").open("a") as log:
            log.write(f"2026-11-22T10:{time}+00:00 {node} {'' if text.startswith(CONTROLLER) else 'kernel: '}{text}\n")
    return folder


def make_report(folder, lines):
    return analyze([write_logs(folder, lines)], page=False)


def select_stale(report):
    return [one for one in report["findings"] if "stale copy" in one["title"]]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("lines", "impact"),
    [
        ([*WRITER, *STALE], "Data that a wrote as primary from 10:10:00 to 10:20:00 is missing on b"),
        (NINE, "Data that a wrote as primary after 10:10:00 is missing on b"),
        (
            [*NINE, CONNECTED, "30:01 b drbd r0/0 drbd0: Split-Brain detected but unresolved, dropping connection!"],
            "has been off since 10:10:00",
        ),
        (
            [*STALE, f"29:59 b block drbd0: peer {UUIDS} bits:159 flags:0", SPLIT.format("b")],
            "Data that the peer wrote as primary after 10:10:00 (636 KiB out of sync) is missing on b",
        ),
        ([*WRITER, SPLIT.format("a")], "is missing on the peer"),
        (
            [
                *WRITER,
                *STALE,
                "40:00 b block drbd0: Split-Brain detected, manually solved. Sync from this node",
                BACK.format("40:01 b"),
                BACK.format("40:01 a"),
                "40:02 a block drbd0: 0 KB (0 bits) marked out-of-sync by on disk bit-map.",
            ],
            "was off from 10:10:00 to 10:40:01. The data that a wrote during that period was discarded",
        ),
    ],
    ids=["unnoticed", "drbd-9", "split-after-connecting", "only-the-promoted", "only-the-writer", "resolved"],
)
def test_the_impact_says_which_copy_lacks_what(lines, impact, tmp_path):
    report = make_report(tmp_path, lines)
    told = str(report["postmortem"])
    assert [one["code"] for one in report["findings"] if one["code"].startswith("RSC")] == ["RSC809"]
    assert impact in told
    assert not [text for text in ("discard-my-data", "no fencing policy", "systemctl start") if text in told]


@pytest.mark.slow
@pytest.mark.parametrize(
    "lines",
    [
        STALE,
        [*FROZEN, *STALE],
        [*WRITER, *STALE, "20:01 a block drbd0: 0 KB (0 bits) marked out-of-sync by on disk bit-map."],
        [*WRITER, *STALE, BACK.format("15:00 b"), f"19:00 b {LOSS.format('Secondary')}"],
        [*NINE, CONNECTED],
        [*NINE, "11:00 b drbd r0 c: conn( StandAlone -> Unconnected )"],
    ],
    ids=["peer-died", "io-frozen", "nothing-written", "caught-up", "no-complaint", "third-copy"],
)
def test_other_promotions_without_the_peer_are_not_stale(lines, tmp_path):
    report = make_report(tmp_path, lines)
    assert {one["code"] for one in report["findings"] if one["code"].startswith("RSC")} == {"RSC812"}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("lines", "count"),
    [(PROMOTED, 1), ([*PROMOTED, f"10:02 b {CONTROLLER} Node a state is now lost"], 0), (MOVED, 1), (MOVED[:-1], 0)],
    ids=["peer-stayed", "peer-lost", "moved", "only-demoted"],
)
def test_pacemaker_stands_in_for_the_log_of_the_peer(lines, count, tmp_path):
    assert len(select_stale(make_report(tmp_path, lines))) == count


def test_no_copy_is_discarded_before_drbd_reports_a_split_brain(tmp_path):
    (finding,) = select_stale(make_report(tmp_path, [*WRITER, *STALE]))
    assert "--discard-my-data" not in finding["advice"]
    assert "do not discard either copy" in finding["advice"]


def test_each_way_out_names_its_node_and_its_loss(tmp_path):
    (finding,) = select_stale(make_report(tmp_path, [*WRITER, *STALE, SPLIT.format("a")]))
    losses = ("copy on b, you lose what a wrote", "copy on a, you lose everything that b has written")
    assert all(text in finding["advice"] for text in ("Back up both copies", *losses, "explain drbd-split-brain"))
    assert "--discard-my-data" not in finding["advice"]


def test_a_lost_link_alone_names_the_primary(tmp_path):
    report = make_report(tmp_path, [*WRITER, STALE[0], BACK.format("15:00 a")])
    assert "was off from 10:10:00 to 10:15:00. During that period, a was primary" in str(report["postmortem"])


def test_a_bare_split_brain_starts_and_discards_nothing(tmp_path):
    step = make_report(tmp_path, [SPLIT.format("a")])["verdict"]["next"]
    assert "Back up both copies" in step
    assert step.split("`")[1::2] == ["pcmklog explain drbd-split-brain"]


@pytest.mark.parametrize(
    ("common", "own", "lacks"),
    [
        ("common { net {\n# fencing resource-only;\n} }", "", True),
        ("common { }", "disk { fencing dont-care; } options { on-no-quorum io-error; }", True),
        ("common { net { fencing resource-only; } }", "", False),
        ("common { }", "options { quorum majority; }", False),
        ('include "drbd.d/global_common.conf";', "", False),
    ],
)
def test_fencing_is_missing_only_where_the_files_show_it(common, own, lacks):
    text = f'{common}\nresource "r0" {{ {own} on a {{ device /dev/drbd1; }} on b {{ device minor 2; }} }}'
    assert parse_resources(text) == {"r0": Resource(("drbd1", "drbd2"), ("a", "b"), lacks, "majority" in own)}


DISK = "{} drbd r0/0 drbd0: disk( {} -> {} )"
RESYNC = [DISK.format("20:01 b", "UpToDate", "Inconsistent"), DISK.format("20:03 b", "Inconsistent", "UpToDate")]
SPLIT_NINE = "30:01 b drbd r0/0 drbd0 a.example.org: Split-Brain detected but unresolved, dropping connection!"
ONLY_B = [NINE[1], NINE[3], *PROMOTED[2:]]
ONLY_A = [NINE[0], "20:00 a drbd r0: role( Primary -> Secondary )", *MOVED[4:]]
NO_QUORUM = "10:00 a drbd r0/0 drbd0: quorum( yes -> no )"
THIRD, DISKLESS, QUORUM = "on c { }", "on c { volume 0 { disk none; } }", "options { quorum majority; }"
COPIES = {
    "third host": (NINE, THIRD, 0),
    "third host has no disk": (NINE, DISKLESS, 1),
    "third host, split brain": ([*NINE, SPLIT_NINE], THIRD, 1),
    "third host, writer catches up": ([*NINE, DISK.format("21:00 a", "UpToDate", "Inconsistent"), CONNECTED], THIRD, 0),
    "third host in the writer's log": ([*NINE, "01:00 a drbd r0 c: conn( Connecting -> Connected )"], "", 0),
    "resync": ([*NINE, *RESYNC], "", 0),
    "resync, link is back": ([*NINE, *RESYNC, CONNECTED], "", 0),
    "forced promotion": ([*NINE, DISK.format("20:06 b", "Inconsistent", "UpToDate")], "", 1),
    "one log": (ONLY_B, DISKLESS, 1),
    "quorum is set": (ONLY_B, DISKLESS + QUORUM, 0),
    "quorum, split brain": ([*ONLY_B, SPLIT_NINE], DISKLESS + QUORUM, 1),
    "tiebreaker": ([*ONLY_B, "10:00 b drbd r0/0 drbd0: Would lose quorum, but using tiebreaker logic to keep"], "", 0),
    "writer's log": (ONLY_A, "", 1),
    "writer's log, quorum lost": ([*ONLY_A, NO_QUORUM], "", 0),
    "both logs, quorum lost": ([*NINE, NO_QUORUM], "", 0),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", COPIES)
def test_with_a_third_copy_or_quorum_only_a_split_brain_shows_a_stale_copy(tmp_path, name):
    lines, more, count = COPIES[name]
    files = {f"{lines[0].split()[1]}/etc/drbd.d/r0.res": f"resource r0 {{ on a {{ }} on b {{ }} {more} }}\n"}
    assert len(list_divergences(loaded(write_logs(tmp_path, lines), files if more else {}))) == count


@pytest.mark.parametrize(("own", "has_quorum"), [("", True), ("quorum off;", False), ("quorum 1;", False)])
def test_a_resource_overrides_the_common_quorum(own, has_quorum):
    text = f"common {{ {QUORUM} }} resource r0 {{ options {{ {own} }} }}"
    assert parse_resources(text)["r0"].has_quorum == has_quorum


def test_writes_are_not_called_missing_where_a_third_copy_passes_them_on(tmp_path):
    told = str(make_report(tmp_path, [*NINE, *RESYNC])["postmortem"])
    assert "has been off since 10:10:00" in told
    assert "did not reach" not in told

"""The order of entries within a second, and the folding of repeats."""

import pytest

from pcmklog.report.narrative.entries import spell_prose, word_entry
from pcmklog.timeline.entry import Bounds, Details, Entry, load_kinds
from pcmklog.timeline.selection import fold_repeats, select_period
from tests.support.shop import corosync, startup
from tests.support.timelines import list_rows, pacemakerd, read_entries, sudo

DAEMON = ("daemon-killed", "daemon-respawned")


def make_entries(*kinds):
    """Return an entry of each kind, one second apart and each with another process ID."""
    return [Entry(float(n), kind, "n1", (n,), Details(pid=n)) for n, kind in enumerate(kinds)]


def fold(entries):
    return [(folded.entry.kind, 1 + len(folded.repeats)) for folded in fold_repeats(entries)]


@pytest.mark.parametrize("is_command_first", [True, False])
def test_entries_of_one_second_keep_the_order_of_their_file(tmp_path, is_command_first):
    killed = pacemakerd(100.2, "n1", "pacemaker-attrd[63] terminated with signal 9 (Killed)")
    respawned = pacemakerd(100.3, "n1", "Respawning pacemaker-attrd subdaemon after unexpected exit")
    command = sudo(100.1 if is_command_first else 100.4, "n1", "/usr/sbin/pcs resource cleanup")
    entries = read_entries(tmp_path, killed, respawned, command, digits=0)
    kinds = [entry.kind for entry in entries if entry.kind in ("command", *DAEMON)]
    assert kinds == (["command", *DAEMON] if is_command_first else [*DAEMON, "command"])
    assert all(entry.is_coarse for entry in entries)


def test_exact_times_decide_between_the_files_of_different_nodes(tmp_path):
    lines = [sudo(100.7, "n1", "/usr/sbin/pcs resource cleanup"), sudo(100.2, "n2", "/usr/sbin/pcs resource refresh")]
    assert [node for _, node, _ in list_rows(read_entries(tmp_path, *lines), "command")] == ["n2", "n1"]


def test_a_node_joins_after_its_corosync_has_started(tmp_path):
    joined = corosync(60, "n1", "[TOTEM ] A new membership (1.5) was formed. Members joined: 2")
    config = "nodelist {\n" + "".join(f" node {{\n  name: n{n}\n  nodeid: {n}\n }}\n" for n in (1, 2)) + "}\n"
    start = [startup(0, "n1")[0], joined, startup(60, "n2")[0]]
    entries = read_entries(tmp_path, start=start, digits=0, more={"n1/corosync.conf": config})
    assert list_rows(entries, "software-started", "node-joined") == [
        (60, "n2", "Corosync started."),
        (60, "n2", "The node joined the Corosync membership."),
    ]


def test_a_repeated_entry_is_folded_although_its_process_id_differs():
    (folded,) = fold_repeats(make_entries(*["daemon-exited"] * 3))
    assert (folded.entry.ts, [entry.ts for entry in folded.repeats]) == (0, [1, 2])


def test_a_cycle_is_folded_from_its_third_round_on_and_includes_its_remainder():
    assert fold(make_entries(*DAEMON * 2)) == [(kind, 1) for kind in DAEMON * 2]
    assert fold(make_entries(*DAEMON * 3, DAEMON[0])) == [(DAEMON[0], 4), (DAEMON[1], 3)]


def test_a_side_effect_does_not_split_a_loop_but_a_command_does():
    assert fold(make_entries(*DAEMON * 3, "start-stalled", *DAEMON)) == [
        (DAEMON[0], 4),
        (DAEMON[1], 4),
        ("start-stalled", 1),
    ]
    assert [count for _, count in fold(make_entries(*DAEMON * 3, "command", *DAEMON))] == [3, 3, 1, 1, 1]


def test_a_much_later_failure_is_no_remainder_of_a_loop():
    *loop, later = make_entries(*DAEMON * 3, DAEMON[0])
    assert fold([*loop, later._replace(ts=600.0)]) == [(DAEMON[0], 3), (DAEMON[1], 3), (DAEMON[0], 1)]


def test_a_few_outages_keep_their_own_rows():
    outage = "service-down", "service-up"
    assert len(fold(make_entries(*outage * 4))) == 8
    assert fold(make_entries(*outage * 5)) == [("service-down", 5), ("service-up", 5)]


def test_another_entry_or_node_ends_a_run_of_repeats():
    entries = make_entries("link-down", "link-down", "booted", "link-down", "link-down")
    entries[-1] = entries[-1]._replace(node="n2")
    assert fold(entries) == [("link-down", 2), ("booted", 1), ("link-down", 1), ("link-down", 1)]


def test_a_period_has_the_entries_that_may_have_happened_in_it():
    exact = Entry(9.5, "booted", "n1", (1,))
    coarse = Entry(9.0, "booted", "n2", (2,), is_coarse=True)
    estimated = Entry(5.0, "host-down", "n3", (3,), bounds=Bounds(0.5, 10.0))
    assert select_period([estimated, coarse, exact], 9.6, 20) == [estimated, coarse]


@pytest.mark.parametrize("kind", load_kinds())
def test_each_kind_has_a_whole_sentence_without_its_optional_fields(kind):
    needed = Details(
        service="shop", resource="db", program="corosync", peer="n2", link="0", command="ls", package="pcs",
        operation="start", changes=("a",),
    )  # fmt: skip
    sentence = spell_prose(word_entry(Entry(0.0, kind, "n1", (1,), needed)))
    assert sentence.endswith(".")
    assert not {*"<>[]|`"} & {*sentence}


def test_daemons_that_fail_in_no_fixed_order_are_folded_with_all_their_counts():
    events = [(kind, program) for program in "abcbacabccbab" for kind in DAEMON]
    events.insert(9, ("node-rejoined", ""))
    entries = [Entry(n / 10, kind, "n1", (n,), Details(program=name, pid=n)) for n, (kind, name) in enumerate(events)]
    assert [count for _, count in fold(entries)] == [4, 4, 5, 5, 4, 4, 1]

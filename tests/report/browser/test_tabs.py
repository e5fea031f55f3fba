"""The tabs Cluster, Nodes and Services, as a browser shows them, agree with the lab's record of a trial."""

import re
from datetime import UTC, datetime
from typing import NamedTuple

import pytest

from pcmklog.analyze import build_report
from pcmklog.report import render
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once
from tests.support.shared import shared
from tools.score.trials.record import Record, find_hosts, is_well
from tools.score.trials.scoring import load_trial
from tools.score.trials.timeline import commands, hosts, outages
from tools.score.trials.timeline.command import format_outcome
from tools.score.trials.timeline.comparison import Subject, TimelineComparison
from tools.score.trials.times import Span, read_time
from tools.score.trials.verdicts import Verdict
from tools.score.trials.views.archives import find_logs

pytestmark = [pytest.mark.slow, pytest.mark.also_in_firefox]

TRIALS = SAMPLES / "trials"
TRIAL = "trio"  # its page takes about 20 seconds to make and to check
DAY_S = 86400
CLOCK = r"\d\d:\d\d:\d\d"
BOUNDS = re.compile(rf"\((?:between ({CLOCK}) and|by) ({CLOCK})\)")
READ_ROWS = """[...document.querySelectorAll('{} tbody tr')].filter((row) => row.checkVisibility()).map((row) => ({{
  kind: row.dataset.kind,
  cells: [...row.cells].map((cell) => cell.innerText.trim()),
  times: [...row.querySelectorAll('time')].map((time) => time.dateTime),
  names: [...row.querySelectorAll('code')].map((name) => name.textContent),
}}))"""


class Trial(NamedTuple):
    """The record of a trial, and the HTML report on its logs."""

    name: str
    truth: dict
    page: str


@shared
def render_trial(name):
    return render(build_report(examine_once(find_logs(TRIALS / name))), "html")


@pytest.fixture(scope="module")
def trial():
    return Trial(TRIAL, load_trial(TRIALS / TRIAL), render_trial(TRIAL))


def open_tab(reader, anchor):
    """Go to a tab, and unfold all its tables."""
    reader.click(f".bar a[href='{anchor}']")
    reader.evaluate(
        f"document.querySelector('{anchor}').closest('.part').querySelectorAll('details')"
        ".forEach((one) => { one.open = true; })"
    )


def read_rows(reader, table):
    return reader.evaluate(READ_ROWS.format(table))


def read_count(word):
    """Return the number in "Fenced at", "Down once", "Down twice" or "Down 3 times"."""
    return {"at": 1, "once": 1, "twice": 2}.get(word) or int(word)


def count_seconds(clock):
    hours, minutes, seconds = map(int, clock.split(":"))
    return 3600 * hours + 60 * minutes + seconds


def read_entry(row):
    """Return a row of events in the form that `pcmklog timeline --format json` has."""
    (at,), (when, node, text, _), names = row["times"], row["cells"], row["names"]

    def date_bound(clock):
        later = (count_seconds(clock) - count_seconds(when[-8:]) + DAY_S // 2) % DAY_S - DAY_S // 2
        return datetime.fromtimestamp(int(read_time(at)) + later, UTC).isoformat()

    bounds = BOUNDS.search(text)
    earliest, latest = (clock and date_bound(clock) for clock in bounds.groups()) if bounds else (None, None)
    details = {"resource": names[0], "command": names[-1]} if names else {}
    if row["kind"] == "fenced" and "fenced by" in text:
        details["peer"] = names[0]
    entry = {"at": at, "earliest": earliest, "latest": latest, "kind": row["kind"], "node": node, "text": text}
    return entry | {"details": details}


def assert_rows_agree(trial, rows, *checks):
    """Every recorded event that the logs show has its row, and every row happened."""
    entries = sorted(map(read_entry, rows), key=lambda entry: entry["at"])
    case = TimelineComparison(trial.truth, entries, [find_logs(TRIALS / trial.name)])
    outcomes = [outcome for check in checks for outcome in check(case)]
    required = [outcome for outcome in outcomes if outcome.is_of_row or outcome.subject is not Subject.OTHER_COMMAND]
    assert [format_outcome(one) for one in required if one.verdict in (Verdict.FALSE, Verdict.MISSING)] == []
    assert any(outcome.verdict is Verdict.RIGHT for outcome in required)


def list_hosts(record, group, span):
    """Return the nodes that ran a whole group at some time in a range."""
    resources = record.groups[group]
    return {node for node in record.nodes if record.held_in(lambda at, on=node: on in find_hosts(at, resources), span)}


def assert_failovers_agree(record, rows):
    """Each failover ended on the node and at the time that the lab recorded, and lasted as long as the row says."""
    moves = [row for row in rows if row["cells"][3] != row["cells"][4]]
    assert len(moves) > 5
    for row in moves:
        down, up = map(read_time, row["times"])
        when, _, service, _, target, duration, _ = row["cells"]
        (group,) = record.find_groups([service])
        assert target in list_hosts(record, group, Span(up, up).widen(record.slack_s)), row
        gaps = record.list_outages(group)
        assert any(abs(gap.until - up) <= record.slack_s for gap in gaps), row
        if not when.startswith("about"):
            units = re.findall(r"(\d+) (minute|second)", duration)
            seconds = sum(int(number) * (60 if unit == "minute" else 1) for number, unit in units)
            assert abs(seconds - (up - down)) <= 1, row


def check_cluster_tab(reader, trial):
    open_tab(reader, "#cluster")
    assert_rows_agree(trial, read_rows(reader, "[aria-label=Fencing]"), hosts.check_fencings)
    membership = read_rows(reader, '[aria-label="Membership and shutdowns"]')
    assert_rows_agree(trial, membership, hosts.check_boots, hosts.check_shutdowns, hosts.check_power_losses)
    assert len(read_rows(reader, "table.asked")) == len(trial.truth["fencings"])
    assert_failovers_agree(Record(trial.truth), read_rows(reader, '[aria-label="Failovers, moves and stops"]'))


def check_nodes_tab(reader, trial):
    open_tab(reader, "#nodes")
    record, cards = Record(trial.truth), reader.read("#nodes .card")
    assert len(cards) == len(record.nodes)
    for node, card in zip(sorted(record.nodes), cards, strict=True):
        assert is_well(record.states[-1]["nodes"], node)
        assert card.split()[:3] == [node, "✓", "online"]
        fenced = re.search(r"Fenced (\w+)", card)
        count = read_count(fenced[1]) if fenced else 0
        assert count == sum(fencing.target == node for fencing in record.fencings)
    checks = hosts.check_boots, hosts.check_shutdowns, hosts.check_power_losses, hosts.check_fencings
    assert_rows_agree(trial, read_rows(reader, ".of-node"), *checks, commands.check_commands)
    assert reader.read("#nodes .differs") == []


def check_services_tab(reader, trial):
    open_tab(reader, "#services")
    record = Record(trial.truth)
    states = {row["cells"][0].split()[0]: row["cells"][1] for row in read_rows(reader, "table.services")}
    ends = {group: find_hosts(record.states[-1]["nodes"], resources) for group, resources in record.groups.items()}
    assert states == {group: f"Running on {node}." for group, (node,) in ends.items()}
    assert_rows_agree(trial, read_rows(reader, ".of-service .entries"), outages.check_outages)
    listed = read_rows(reader, ".of-service .outages")
    for group in record.groups:
        own = [row for row in listed if record.find_groups([row["cells"][2]]) == [group]]
        (total,) = (row["cells"][2] for row in read_rows(reader, "table.services") if row["cells"][0].startswith(group))
        assert sum(map(read_count, re.findall(r"Down (\w+)", total))) == len(own)
        spans = [Span(read_time(row["times"][0]), read_time(row["times"][1])).widen(record.slack_s) for row in own]
        assert all(any(map(span.overlaps, record.list_outages(group))) for span in spans)
        assert [gap for gap in record.list_gaps(record.groups[group]) if not any(map(gap.overlaps, spans))] == []


def test_the_tabs_agree_with_the_record(reader, trial):
    """One test checks all three tabs, because loading the page takes most of the time."""
    reader.open(trial.page)
    check_cluster_tab(reader, trial)
    check_nodes_tab(reader, trial)
    check_services_tab(reader, trial)
    place = reader.evaluate("document.querySelector('.of-service .entries [data-place]').dataset.place")
    reader.click(".of-service .entries [data-place]")
    assert reader.evaluate("document.querySelector('#line .file').textContent") == place

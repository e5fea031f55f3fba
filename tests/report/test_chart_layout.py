"""The layout of a chart: its time scale, marks, colours and arrows, and that nothing covers a label."""

import random
from itertools import combinations, pairwise

import pytest

from pcmklog.ingest.time.display import parse_display_zone
from pcmklog.report.blocks.model import Piece, spell_plainly
from pcmklog.report.chart.colours import assign_node_colours
from pcmklog.report.chart.layout.axis import OVERHANG, list_axis_labels
from pcmklog.report.chart.layout.labels import fit_name, fit_row
from pcmklog.report.chart.layout.model import Elbow, PlacedRow, Stem, Tip
from pcmklog.report.chart.layout.names import NameShortener
from pcmklog.report.chart.layout.plan import plan_chart
from pcmklog.report.chart.layout.scale import ChartScale
from pcmklog.report.chart.layout.space import MIN_WIDTH
from pcmklog.report.chart.marks import number_events
from pcmklog.report.html.chart import render_chart
from pcmklog.words import shown_in
from tests.support.charts import START_MS, bar, chart, event, lane, make_late_start, make_random_chart, make_writer, row
from tests.support.report_samples import EVIL

SEEDS = range(150)
WIDTHS = (MIN_WIDTH, 720, 1000)
DAY_MS = 86_400_000


def plan(content, events=()):
    return plan_chart(make_writer(), content, events, {})


def list_all_rows(planned):
    return [one for top in planned.list_rows() for one in top.walk()]


@pytest.fixture(scope="module")
def plans():
    return {seed: plan(*make_random_chart(seed)) for seed in SEEDS}


def test_labels_and_marks_stay_apart_and_inside_however_far_the_chart_is_stretched(plans):
    count = 0
    for seed, planned in plans.items():
        for width, one in ((width, one) for width in WIDTHS for one in list_all_rows(planned)):
            marks, labels = fit_row(one, planned.scale, width)
            assert len(marks) == len(one.marks)
            count += len(labels)
            for shown in (width, width * 1.4, width * 3):
                edges = [(mark.x * shown / 100 - 10, mark.x * shown / 100 + 10) for mark in marks]
                edges += [label.locate(shown) for label in labels]
                assert all(left >= 0 and right <= shown + 11 for left, right in edges), seed
                assert all(first[1] <= second[0] for first, second in pairwise(sorted(edges))), (seed, one.key)
    assert count > 1000


def test_a_label_in_a_fault_never_leaves_the_red(plans):
    """It is white, so it would be invisible there."""
    for seed, planned in plans.items():
        for one in list_all_rows(planned):
            for label in (label for label in fit_row(one, planned.scale, MIN_WIDTH).labels if label.style == "fault"):
                for shown in (MIN_WIDTH, 2 * MIN_WIDTH):
                    left, right = (100 * edge / shown for edge in label.locate(shown))
                    assert any(own.kind == "fault" and own.left < left < right < own.right for own in one.bars), seed


def test_every_axis_has_a_time_and_its_labels_stay_apart(plans):
    for seed, planned in plans.items():
        for width in WIDTHS:
            labels = list_axis_labels(planned.scale, width)
            edges = [label.locate(width) for label in labels]
            assert any(label.at for label in labels), (seed, width)
            assert all(first[1] < second[0] for first, second in pairwise(edges)), seed
            assert edges[0][0] >= 0
            assert edges[-1][1] <= width + OVERHANG


def test_the_scale_keeps_the_order_of_time_and_folds_no_event(plans):
    for seed, planned in plans.items():
        knots = planned.scale.knots
        assert (knots[0][1], knots[-1][1]) == (0, 100)
        assert all(first[0] < second[0] and first[1] < second[1] for first, second in pairwise(knots)), seed
        rows = list_all_rows(planned)
        times = [at for one in rows for own in one.bars for at in (own.began, own.ended)]
        times += [mark.at for one in rows for mark in one.marks]
        assert not [at for at in times for fold in planned.scale.folds if fold.began <= at <= fold.ended], seed


def test_every_arrow_has_one_tip_and_every_numbered_event_one_mark(plans):
    for seed, planned in plans.items():
        content, events = make_random_chart(seed)
        rows = list_all_rows(planned)
        assert sum(isinstance(stroke, Tip) for one in rows for stroke in one.strokes) == len(content["arrows"]), seed
        numbers = sorted(mark.number for one in planned.list_rows() for mark in one.marks)
        assert numbers == [*filter(None, number_events(events))], seed


@pytest.mark.parametrize(
    ("seconds", "is_outage", "folds"),
    [(19, False, 0), (21, False, 1), (40, False, 1), (40, True, 0), (300_000, True, 1)],
)
def test_a_pause_is_folded_sooner_than_an_outage(seconds, is_outage, folds):
    pause = (10_000, 10_000 + 1000 * seconds)
    scale = ChartScale((0, pause[1] + 10_000), pause, [pause] * is_outage)
    assert [fold.is_idle for fold in scale.folds] == [not is_outage] * folds


@pytest.mark.parametrize(("outage", "folds"), [((10_000, 90_000), 0), ((2000, 9000), 1)])
def test_a_wait_is_folded_beside_an_outage_but_not_within_it(outage, folds):
    wait = (10_000, 90_000)
    assert len(ChartScale((0, 100_000), wait, [wait], [outage]).folds) == folds


def read_labels(content, events=()):
    planned = plan(content, events)
    labels = fit_row(planned.list_rows()[-1], planned.scale, 1000).labels
    return {spell_plainly(label.text): label.alignment for label in labels}


def test_a_short_operation_and_a_mark_without_a_bar_are_named_beside_them():
    track = row("web", "resource", "web", bar("operation", 2, 2.1, "n1", "Start"))
    events = [event(8, "n1", "The job began."), event(15, "n1", "A text that is too long for its room. " * 9)]
    labels = read_labels(chart(0, 20, lane("node", "n1", track)), events)
    assert labels == {"Start": "start", "The job began": "start"}


def test_a_label_before_a_fault_is_short():
    fault = bar("event", 19.9, 19.9, "n1", "Corosync was stopped while Pacemaker was running", "Lost", is_fault=True)
    assert read_labels(chart(0, 20, lane("node", "n1", row("web", "resource", "web", fault)))) == {"Lost": "end"}


def test_an_outage_of_days_keeps_its_label_and_shows_both_dates():
    service = row("web", "service", "`web`", bar("fault", 10, 260_000, None, "Down for 3 days"))
    planned = plan(chart(0, 260_010, lane("service", None, service), bands=[(10, 260_000)]))
    labels = fit_row(planned.list_rows()[0], planned.scale, MIN_WIDTH).labels
    assert [spell_plainly(label.text) for label in labels] == ["Down for 3 days"]
    axis = list_axis_labels(planned.scale, 1000)
    assert [label.text[:6] for label in axis if label.has_date] == ["26 Dec", "29 Dec"]
    assert [label.text for label in axis if label.at is None] == ["3 days skipped"]


def test_ticks_are_round_times_of_the_display_zone():
    scale = ChartScale((START_MS, START_MS + DAY_MS // 4), [])
    with shown_in(parse_display_zone("+05:45")):
        labels = list_axis_labels(scale, MIN_WIDTH)
    assert [label.text for label in labels] == ["17:00", "18:00", "19:00", "20:00", "21:00", "22:00"]
    assert labels[0].at == START_MS + 24 * 60_000


def test_the_late_start_has_its_marks_arrow_and_labels_in_the_right_rows():
    planned = plan(*make_late_start())
    rows = planned.list_rows()
    marks = {mark.number: one.key for one in rows for mark in one.marks}
    assert marks == {1: "2/host", 2: "2/pacemaker", 3: "orders", 4: "2/api", 5: "orders", 6: "2/db"}
    assert [one.key for one in planned.lanes[2].rows][-3:] == ["2/db", "", "2/api"]
    assert [one.key for one in rows if any(isinstance(stroke, Elbow) for stroke in one.strokes)] == ["", "good/api"]
    failure = next(label for label in fit_row(planned.lanes[2].rows[-1], planned.scale, 1000).labels if label.is_fault)
    assert (failure.style, failure.alignment) == ("beside", "end")
    assert [
        entry.kind for entry in plan(chart(0, 9, lane("node", "a", row("a", "host", "a", bar("silent", 1, 2))))).legend
    ] == ["silent"]


def test_the_mark_of_an_estimated_time_leaves_the_label_of_the_outage_in_place():
    content, _ = make_late_start()
    line = content["lanes"][0]["rows"][0]["bars"][3]["line"] = {"node": "app1", "file": "syslog", "line": 7}
    planned = plan(content, [event(93, "app1", is_milestone=True, is_estimate=True) | {"line": line}])
    assert [one.key for one in planned.list_rows() if one.marks] == ["1"]


def test_an_arrow_passes_through_rows_that_can_be_expanded():
    content, events = make_late_start()
    content["arrows"][0]["source"]["row"] = "2/host"
    details = next(one.details for one in plan(content, events).list_rows() if one.details)
    assert [[type(stroke) for stroke in one.strokes] for one in details] == [[Stem]] * 3


def fit_names(names, width=136, nodes=()):
    shortener = NameShortener(nodes, names)
    rows = (PlacedRow(title=[Piece(name, "name")], remark="DC") for name in names)
    return [spell_plainly(fit_name(one, width, shortener).title) for one in rows]


def test_long_names_remain_distinct_wherever_they_differ():
    words = ["sapprd", "frankfurt", "database", "rsc", "SAPHana", "corp", "example", "primary", "x"]
    for seed in range(200):
        choice = random.Random(seed)
        parts = [word + choice.choice("-_.") for word in choice.choices(words, k=6)]
        first, second = sorted(choice.sample(range(7), 2))
        head, middle, tail = "".join(parts[:first]), "".join(parts[first:second]), "".join(parts[second:])
        names = [f"{head}{site}{middle}{number}{tail}" for site in "ab" for number in (1, 2, 10)]
        fitted = fit_names(names, nodes=names if seed % 2 else ())
        assert len(set(fitted)) == len(names), fitted
        assert all(0 < len(name) < 16 for name in fitted)


@pytest.mark.parametrize(
    ("nodes", "expected"),
    [
        ("sapprd-db1.frankfurt.corp.example.com sapprd-db2.frankfurt.corp.example.com", "sapprd-db1 sapprd-db2"),
        ("db.frankfurt.corp.example.com db.munich.corp.example.com", "db.frankfurt db.munich"),
        ("n1.example.com n2.example.com", "n1.example.com n2.example.com"),
    ],
)
def test_a_node_loses_its_domain_first(nodes, expected):
    assert fit_names(nodes.split(), 220, nodes.split()) == expected.split()


def test_the_cause_the_first_fault_and_the_recovery_get_a_mark_among_many_events():
    events = [event(number, is_milestone=number < 10 or number == 18) for number in range(20)]
    events[11]["is_cause"] = events[12]["is_fault"] = events[13]["is_fault"] = events[19]["is_noted"] = True
    marked = {place: number for place, number in enumerate(number_events(events)) if number}
    assert marked == {0: 1, 1: 2, 2: 3, 3: 4, 11: 5, 12: 6, 18: 7, 19: 8}


def test_involved_nodes_get_distinct_colours_first():
    groups = [["n15", "n9"], ["n1", "n2", "n3", "n4"], ["n15", "n9", "n12"]]
    incidents = [{"chart": {"lanes": [lane("node", name) for name in group]}} for group in groups]
    report = {"nodes": [{"name": f"n{number}"} for number in range(16)], "postmortem": {"incidents": incidents}}
    colours = assign_node_colours(report)
    assert (colours["n15"], colours["n9"], colours.get("n0")) == (1, 2, None)
    assert all(colours[one] != colours[other] for group in groups for one, other in combinations(group, 2))
    assert assign_node_colours({"nodes": report["nodes"][:3]}) == {"n0": 1, "n1": 2, "n2": 3}


def test_foreign_text_stays_text():
    nasty = f'">{EVIL}\u202e'
    fault = bar("fault", 1, 9, nasty, nasty, line={"node": nasty, "file": nasty, "line": 1})
    content = chart(0, 10, lane("node", nasty, row(nasty, "host", nasty, fault, remark=nasty), note=nasty), title=nasty)
    html = render_chart(make_writer(nasty), content, [event(5, nasty, nasty)], key=EVIL)
    assert not [part for part in ("<script", "<img", "\u202e") if part in html]

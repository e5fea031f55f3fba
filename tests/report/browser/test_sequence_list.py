"""The page's list of startups and shutdowns, and the choice of those that are compared."""

import pytest

from pcmklog.report.html import page as html
from tests.support.page import LATE_DATABASE, PICKED, driven, render_sample
from tests.support.reports import SAMPLES, sample_report

LANES = "#sequence-comparison .chart-lane"
PLACES = """[...document.querySelectorAll('#sequence-comparison .chart-lane')].map((lane) => {
  const bars = [...lane.querySelectorAll('.chart-bar')];
  const measure = (title) => bars.find((bar) => bar.title.startsWith(title)).getBoundingClientRect();
  const join = bars.find((bar) => bar.title.startsWith('Pacemaker: Start'));
  const seconds = (Date.parse(join.dataset.until) - Date.parse(join.dataset.at)) / 1000;
  return [measure('Corosync: Start').left, measure('Pacemaker: Start').width / seconds];
})"""
OVERLAPS = """[...document.querySelectorAll('#sequence-comparison .chart-track')].filter((track) => {
  const labels = [...track.querySelectorAll('.chart-label, .chart-tick')];
  const boxes = labels.filter((one) => one.checkVisibility({ visibilityProperty: true }))
    .map((one) => one.getBoundingClientRect()).sort((one, other) => one.left - other.left);
  return boxes.some((box, place) => place && box.left < boxes[place - 1].right);
}).length"""
FULL_BAR = """
const bar = document.querySelector('.bar .wide');
for (const name of ['Clusters', 'Services', 'Transitions', 'Status']) {
  if (!bar.textContent.includes(name)) bar.prepend(Object.assign(document.createElement('a'), {textContent: name}));
}
const boxes = [...bar.children].map((child) => child.getBoundingClientRect());
seen.wraps = boxes.some((box) => box.top >= boxes[0].bottom);
"""


def read_report():
    return sample_report(SAMPLES / "bundles" / "corosync3-killed-and-fenced.tar.gz")


def list_shown(reader):
    charts = "[...document.querySelectorAll('#sequences .time-chart')].filter((one) => one.checkVisibility())"
    return reader.evaluate(f"{charts}.map((one) => one.dataset.chart)")


@pytest.mark.also_in_firefox
def test_the_faulty_sequence_is_shown_first_and_any_other_after_a_click(reader):
    reader.open(render_sample(LATE_DATABASE), query="#sequences")
    assert list_shown(reader) == ["s6"]
    reader.click(".sequence-list a", "s3")  # its chart is packed
    assert list_shown(reader) == ["s3"]
    reader.click("#sequence-s3 a.chart-bar[title^='Corosync: Stop']")
    assert "Unloading all Corosync service engines" in reader.read(PICKED)[0]
    reader.reload()
    assert list_shown(reader) == ["s3"]


def test_a_link_to_a_sequence_shows_it(reader):
    reader.open(render_sample(LATE_DATABASE), query="#sequence-s5")
    assert list_shown(reader) == ["s5"]


@pytest.mark.parametrize("width", [1440, 800])
def test_ticked_sequences_share_one_scale_and_are_aligned_at_their_start(reader, width):
    reader.open(render_sample(LATE_DATABASE), size=(width, 900), query="#sequences")
    reader.click(".sequence-list input[value=s4]")
    assert list_shown(reader) == ["s6-s4"]
    (left, speed), (other_left, other_speed) = reader.evaluate(PLACES)
    assert (left, speed) == pytest.approx((other_left, other_speed), rel=0.01)
    assert reader.evaluate(OVERLAPS) == 0
    assert all("mariadb.service" in lane and "api" in lane for lane in reader.read(LANES))
    assert reader.read("#sequences [data-columns]:not([hidden]) th:not([hidden])")[-2:] == ["app2 (s4)", "app2 (s6)"]
    reader.click(".sequence-list input[value=s6]")
    assert list_shown(reader) == ["s4"]


def test_an_incident_leads_to_the_comparison_of_its_startup(reader):
    reader.open(render_sample(LATE_DATABASE))
    reader.click(".onward [data-sequences]")
    assert list_shown(reader) == ["s6-s4"]


def test_a_healthy_report_has_a_chart_on_its_first_screen(reader):
    reader.open(render_sample("bundles/corosync3-healthy.tar.gz"), size=(1440, 900))
    assert reader.locate(".time-chart .of-node")["bottom"] < 900


def test_the_navigation_is_one_row_at_1400_pixels(browser):
    assert not driven(browser, html.render(read_report()), FULL_BAR, size=(1400, 900))["wraps"]

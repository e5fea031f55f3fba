"""The page's list of startups and shutdowns, and the choice of those that are compared."""

from pcmklog.report.html import page as html
from tests.support.page import driven
from tests.support.reports import SAMPLES, sample_report

CHOOSE = """
const shown = () => [...document.querySelectorAll('#sequences .beside th[data-sequence]:not([hidden])')];
const boxes = [...document.querySelectorAll('.sequence-list input')];
seen.listed = boxes.length; seen.first = shown().length;
for (const box of boxes) if (box.checked !== ['s2', 's9'].includes(box.value)) box.click();
seen.chosen = shown().map((head) => head.dataset.sequence);
seen.cells = document.querySelectorAll('#sequences .beside tbody tr:first-child td:not([hidden])').length;
"""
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


def test_any_two_of_many_can_be_compared(browser):
    report = read_report()
    report["sequences"] = [report["sequences"][0] | {"id": f"s{number}"} for number in range(1, 10)]
    seen = driven(browser, html.render(report), CHOOSE)
    assert (seen["listed"], seen["first"], seen["chosen"], seen["cells"]) == (9, 4, ["s2", "s9"], 2)


def test_the_navigation_is_one_row_at_1400_pixels(browser):
    assert not driven(browser, html.render(read_report()), FULL_BAR, size=(1400, 900))["wraps"]

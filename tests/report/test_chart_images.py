"""The chart of an incident as an SVG or PNG file, and the link to it in the post-mortem."""

import io
import re
import shutil
import subprocess
from xml.etree import ElementTree as ET

import pytest
from PIL import Image, ImageColor

from pcmklog.report import render, render_bytes, write_reports
from pcmklog.report.blocks.model import plain
from pcmklog.report.chart.layout.plan import plan_chart
from pcmklog.report.html.scripts import read_asset
from pcmklog.report.output.writer import OutputWriter
from pcmklog.report.picture import fonts, png, svg
from pcmklog.report.picture.bundle_chart import build_bundle_scene
from pcmklog.report.picture.chart import COLOURS, build_chart_scene
from pcmklog.report.picture.shapes import Scene, TextLabel
from tests.support.charts import bar, chart, event, lane, make_late_start, make_random_chart, make_writer, row
from tests.support.report_samples import EVIL
from tests.support.reports import BUNDLES, sample_report

FENCED, HEALTHY = BUNDLES / "corosync3-killed-and-fenced.tar.gz", BUNDLES / "corosync3-healthy.tar.gz"


def draw(content, events, headline="A headline"):
    return build_chart_scene(plan_chart(make_writer(), content, events, {"app1": 1, "app2": 2}), plain(headline))


def list_texts(drawing):
    return ["".join(text.itertext()) for text in ET.fromstring(drawing).findall("{*}text")]  # noqa: S314 - our own


def test_the_images_have_the_light_colours_of_the_page():
    tokens = dict(reversed(re.findall(r"--([\w-]+):\s*(#[0-9a-f]{6})\b", read_asset("tokens.css"))))
    assert {name: tokens[name] for name in COLOURS} == COLOURS


def test_random_charts_are_well_formed_and_keep_their_texts_on_the_paper():
    for seed in range(30):
        scene = draw(*make_random_chart(seed), "A very long headline, " * seed)
        labels = [shape for shape in scene.shapes if isinstance(shape, TextLabel)]
        assert list_texts(svg.draw(scene)) == [label.text for label in labels]
        assert all(0 < label.x < scene.width and 0 < label.y < scene.height for label in labels)


def test_foreign_text_stays_text():
    content = chart(0, 10, lane("node", EVIL, row("a", "host", EVIL, bar("fault", 0, 9, None, f"`{EVIL}\x1b`"))))
    drawing = svg.draw(draw(content, [event(9, EVIL, EVIL)], EVIL))
    assert EVIL in list_texts(drawing)
    assert "<script" not in drawing


def test_nodes_with_long_names_are_distinct_in_the_rows_and_in_the_list_of_events():
    nodes = [f"sapprd-frankfurt-db{number}.corp.example.com" for number in (1, 2)]
    lanes = (lane("node", node, row(node, "host", f"`{node}`", bar("running", 0, 9, node))) for node in nodes)
    shown = list_texts(svg.draw(draw(chart(0, 10, *lanes), [event(5, node) for node in nodes])))
    assert [shown.count(f"sapprd-frankfurt-db{number}") for number in (1, 2)] == [2, 2]


def test_a_png_warns_of_what_it_cannot_show(caplog):
    png.draw(Scene(200, 40, "", [TextLabel(5, 20, "Plain text\u2026")]))
    assert caplog.messages == []
    png.draw(Scene(200, png.HIGHEST + 1, "", [TextLabel(5, 20, "An unassigned \u0378")]))
    characters, height = caplog.messages
    assert "no installed font has, such as \u0378. Use --format svg" in characters
    assert "cut off after 16000 of 16001 pixels" in height


@pytest.mark.slow
def test_a_png_finds_any_installed_font_that_has_a_character(monkeypatch):
    if not shutil.which("fc-list") or not subprocess.check_output(["fc-list", ":charset=416"]):
        pytest.skip("no installed font has Cyrillic letters")
    monkeypatch.setattr(fonts, "USUAL_FONTS", ())
    assert [run.text for run in fonts.split_by_font("at \u0416\u0416 \u0378", 20)] == ["at ", "\u0416\u0416", " ?"]


@pytest.mark.slow
def test_a_png_keeps_the_pale_band_of_the_outage():
    with Image.open(io.BytesIO(png.draw(draw(*make_late_start())))) as image:
        counts = {colour: count for count, colour in image.convert("RGB").getcolors(1 << 20)}
    assert counts[ImageColor.getrgb(COLOURS["fault-soft"])] > 50_000


@pytest.mark.slow
def test_the_picture_of_a_report_is_its_chart_or_else_the_timeline():
    report = sample_report(FENCED)
    shown = list_texts(render(report, "svg"))
    assert {"Fencing", "pcmk-1", "pcmk-3", "07:00:10"} <= {*shown}
    assert shown.count("1") == 2  # in the chart, and in the list of events
    del report["postmortem"]["incidents"][0]["chart"]  # as an earlier version has stored it
    for other in (report, sample_report(HEALTHY)):
        assert render(other, "svg") == svg.draw(build_bundle_scene(other, other["bundle_chart"]))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("sample", "formats", "links"),
    [
        (FENCED, ["svg"], ["case%20%281%29.svg"]),
        (FENCED, ["png", "svg"], ["case%20%281%29.png"]),
        (FENCED, ["json"], []),
        (HEALTHY, ["svg"], []),
    ],
)
def test_the_postmortem_links_to_a_chart_that_is_written_with_it(tmp_path, sample, formats, links):
    report = sample_report(sample)
    text = write_reports(report, ["postmortem", *formats], tmp_path / "case (1)", OutputWriter())[0].read_text("utf-8")
    image = re.compile(r"^!\[.+\]\((\S+)\)\n\n(?=## )", re.MULTILINE)
    assert image.findall(text) == links
    assert image.sub("", text).encode() == render_bytes(report, "postmortem")

"""The timeline as a picture without a browser: SVG and PNG of the same drawing."""

import io
import re
import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest
from PIL import Image

from pcmklog.report.picture import fonts, png, svg
from pcmklog.report.picture.bundle_chart import build_bundle_scene
from pcmklog.report.picture.plot_data import build_plot_data
from pcmklog.report.picture.shapes import Box
from tests.support.paths import ROOT
from tests.support.report_large import vast
from tests.support.report_samples import EVIL, at, evil, healthy, minimal, rich

BUNDLE = ROOT / "sample_logs/bundles/corosync3-killed-and-fenced.tar.gz"
SVG = "{http://www.w3.org/2000/svg}"


def texts(drawing: str) -> list[str]:
    return ["".join(element.itertext()) for element in ET.fromstring(drawing).iter(f"{SVG}text")]  # noqa: S314 - our own


def pcmklog(*arguments: object) -> subprocess.CompletedProcess[bytes]:
    return subprocess.run([sys.executable, "-m", "pcmklog", *map(str, arguments)], capture_output=True, check=False)


@pytest.mark.slow
@pytest.mark.parametrize("make", [rich, healthy, minimal, evil, vast, dict], ids=lambda maker: maker.__name__)
def test_svg_is_well_formed_whatever_stands_in_the_logs(make) -> None:
    drawing = svg.render(make())
    root = ET.fromstring(drawing)  # noqa: S314 - our own
    assert root.tag == f"{SVG}svg"
    assert {element.tag.removeprefix(SVG) for element in root.iter()} <= {
        *("svg", "title", "defs", "pattern", "path", "rect", "circle", "text", "tspan"),
    }
    assert not any("href" in name or name.startswith("on") for element in root.iter() for name in element.attrib)


def test_svg_shows_foreign_text_as_text() -> None:
    drawing = svg.render(evil())
    assert "<script" not in drawing
    assert any(EVIL[:6] in text for text in texts(drawing))  # a long name is shortened
    assert any(EVIL in (title.text or "") for title in ET.fromstring(drawing).iter(f"{SVG}title"))  # noqa: S314 - our own


def test_numbers_are_those_of_the_page() -> None:
    figure = build_plot_data(rich())
    assert figure
    tooltips = re.findall(r"<title>f(\d+) \w+ (\w+)", svg.render(rich()))
    assert sorted(tooltips) == sorted((str(row["number"]), row["code"]) for row in figure["findings"])


def test_drawing_has_the_findings_of_the_chosen_nodes_and_time_range_only() -> None:
    report = rich()
    chart = report["bundle_chart"] | {"ended": at("06:45:00.000")}

    def list_codes(lanes: list[dict[str, object]]) -> set[str]:
        drawn = build_bundle_scene(report, chart | {"lanes": lanes}, has_all_nodes=False)
        tooltips = (shape.told for shape in drawn.shapes if isinstance(shape, Box))
        return set(re.findall(r"[A-Z]{3}\d{3}", " ".join(tooltips)))

    assert list_codes(chart["lanes"]) == {"VER302", "FRK201", "ORD107"}
    assert list_codes(chart["lanes"][:2]) == {"VER302"}


@pytest.mark.slow
def test_a_crowded_row_has_no_more_ticks_than_pixels() -> None:
    report = vast()
    drawn = build_bundle_scene(report, report["bundle_chart"])
    ticks = [shape for shape in drawn.shapes if isinstance(shape, Box) and "started on pcmk-1" in shape.told]
    assert 100 < len(ticks) <= drawn.width


@pytest.mark.slow
def test_png_has_twice_the_size_of_the_drawing() -> None:
    drawn = svg.build_main_scene(rich())
    with Image.open(io.BytesIO(png.draw(drawn))) as image:
        assert image.format == "PNG"
        assert image.size == (2 * drawn.width, 2 * drawn.height)
        assert len(image.convert("RGB").getcolors(1 << 20) or []) > 10


@pytest.mark.slow
def test_png_needs_no_font_of_the_system(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(fonts, "USUAL_FONTS", ())
    monkeypatch.setattr(fonts, "_list_fonts", lambda _: [fonts.BUILT_IN])
    with Image.open(io.BytesIO(png.render(evil()))) as image:
        assert image.width == 2400


@pytest.mark.slow
@pytest.mark.usefixtures("read_once")
def test_commands_write_pictures(run, tmp_path: Path) -> None:
    target = tmp_path / "two.svg"
    done = run("timeline", BUNDLE, "-f", "svg", "--node", "pcmk-1", "--around", "f1", "--within", "5s", "-o", target)
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "")
    shown = texts(target.read_text("utf-8"))
    assert "pcmk-1" in shown
    assert "pcmk-3" not in shown
    done = pcmklog("timeline", BUNDLE, "--format", "png")
    assert done.stdout.startswith(b"\x89PNG")
    done = run("analyze", BUNDLE, "-f", "svg", "-f", "png", "-o", tmp_path, "-q")
    assert done.returncode == 1
    names = sorted(path.name for path in tmp_path.glob("corosync3*"))
    assert names == ["corosync3-killed-and-fenced.png", "corosync3-killed-and-fenced.svg"]


@pytest.mark.slow
@pytest.mark.parametrize(
    "wish", [("--where", "level = error"), ("--daemon", "corosync"), ("--min-severity", "error"), ("--exclude", ".")]
)
def test_pictures_refuse_in_one_sentence_to_choose_lines(run, wish) -> None:
    done = run("timeline", BUNDLE, "-f", "svg", *wish)
    assert done.returncode == 2
    assert done.stderr.count("\n") == 1
    assert "cannot be used with a picture" in done.stderr


def test_gallery_of_the_readme_is_small_and_shown() -> None:
    root = BUNDLE.parent.parent.parent
    pictures = sorted((root / "reports/gallery").glob("*.png"))
    assert [path.name for path in pictures] == ["order.png", "report.png", "timeline.png"]
    assert max(path.stat().st_size for path in pictures) < 200_000
    pages = "".join((root / name).read_text("utf-8") for name in ("README.md", "docs/use/report.md"))
    assert all(f"reports/gallery/{path.name}" in pages for path in pictures)

"""python -m tools.gallery: makes the pictures of the README, from the pages in `reports/` and by our own drawing."""

import io
import shutil
import tempfile
from contextlib import closing
from pathlib import Path
from typing import NamedTuple

from PIL import Image

from pcmklog.analyze import picture
from pcmklog.timeline import Wanted
from tests.support.browser import Reader

ROOT = Path(__file__).parent.parent
BUNDLE = ROOT / "sample_logs/bundles/corosync3-killed-and-fenced.tar.gz"
GALLERY = ROOT / "reports/gallery"


class Shot(NamedTuple):
    """A page, the size of the window, and the end of a citation that is clicked."""

    page: str
    size: tuple[int, int]
    citation: str = ""


SHOTS = {
    "report.png": Shot("webproxy-report.html", (1400, 900)),
    "order.png": Shot("late-database.html", (1440, 900)),
}


def take_shot(reader: Reader, shot: Shot) -> Image.Image:
    """Return what a browser shows of a page."""
    reader.open((GALLERY.parent / shot.page).read_text("utf-8"), size=shot.size)
    if shot.citation:
        reader.click(f'.chosen [data-place$="{shot.citation}"]')
    return Image.open(io.BytesIO(reader.take_screenshot())).convert("RGB")


def save_picture(image: Image.Image, name: str) -> None:
    """Write a picture in few colours, so that it stays small.  The default method would turn the pale bands white."""
    image.quantize(256, Image.Quantize.MAXCOVERAGE, kmeans=3, dither=Image.Dither.NONE).save(
        GALLERY / name, optimize=True
    )


def main() -> None:
    """Write the pictures."""
    program = shutil.which("chromium-headless-shell") or shutil.which("chromium")
    assert program, "the gallery needs chromium"
    GALLERY.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory() as folder, closing(Reader(program, Path(folder))) as reader:
        for name, shot in SHOTS.items():
            save_picture(take_shot(reader, shot), name)
    timeline = Image.open(io.BytesIO(picture([BUNDLE], Wanted(), "png")))
    save_picture(timeline.convert("RGB"), "timeline.png")


if __name__ == "__main__":
    main()

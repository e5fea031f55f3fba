"""python -m tools.gallery: makes the pictures of the README, from the pages in `reports/` and by our own drawing."""

from __future__ import annotations

import io
import shutil
import subprocess
import tempfile
from pathlib import Path

from PIL import Image

from pcmklog.analyze import picture
from pcmklog.query.timeline import Wanted

ROOT = Path(__file__).parent.parent
BUNDLE = ROOT / "sample_logs/bundles/corosync3-killed-and-fenced.tar.gz"
GALLERY = ROOT / "reports/gallery"
WIDTH_PIXELS = 1400
SHOTS = {"report.png": ("webproxy-report.html", 900), "order.png": ("late-database.html", 900)}
"""The page of each picture, and how many pixels of its top are shown."""
BROWSER = ("--headless", "--no-sandbox", "--disable-gpu", "--no-first-run", "--hide-scrollbars")


def shot(page: Path, view: tuple[int, int]) -> Image.Image:
    """What a browser shows of a page."""
    program = shutil.which("chromium") or shutil.which("chromium-headless-shell")
    assert program, "the gallery needs chromium"
    with tempfile.TemporaryDirectory() as folder:
        target = Path(folder) / "shot.png"
        size = f"--window-size={view[0]},{view[1]}"
        command = [program, *BROWSER, f"--user-data-dir={folder}", size, "--virtual-time-budget=4000"]
        subprocess.run([*command, f"--screenshot={target}", page.as_uri()], capture_output=True, check=True)  # noqa: S603
        return Image.open(io.BytesIO(target.read_bytes())).convert("RGB")


def main() -> None:
    """Write the pictures, in few colours, so that they stay small."""
    GALLERY.mkdir(exist_ok=True)
    for name, (page, height) in SHOTS.items():
        image = shot(GALLERY.parent / page, (WIDTH_PIXELS, height))
        image.quantize(256, dither=Image.Dither.NONE).save(GALLERY / name, optimize=True)
    (GALLERY / "timeline.png").write_bytes(picture([BUNDLE], Wanted(), "png"))


if __name__ == "__main__":
    main()

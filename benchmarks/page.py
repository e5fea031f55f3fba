"""python -m benchmarks.page [PAGE ...]: what it costs Chromium to show the story of a page, and to search its lines.

Without arguments it takes a sample with 200,000 more lines of another program.  Figures are CPU seconds of the page's
process in a new browser, medians of three.  The story counts as shown when a frame with all of it has been drawn.
"""

import shutil
import sys
import tempfile
import time
from contextlib import closing
from pathlib import Path
from statistics import median

from benchmarks.report import SAMPLES, STORY, flooded, of_bundle
from tests.support.browser import SETTLE, Reader

LINES, ROUNDS = 200_000, 3
SEARCHES = ("corosync", "paid -tea", "hose|lost", r"/order \d+f/", "nothing like it")
PAUSE_AT_STORY = """
const isShown = () => document.querySelector('[data-first]:has(+ *)')?.checkVisibility();
const look = () => (isShown() ? setTimeout(() => { debugger; }) : requestAnimationFrame(look));
requestAnimationFrame(look);
"""


class Stopwatch(Reader):
    """A reader that counts the CPU time of the page."""

    def measure(self, page: str) -> dict[str, float]:
        """Return the seconds until the story is shown, until all is, and of each search."""
        file = self._prepare(page, (1440, 900), dark=False)
        for domain in ("Performance", "Debugger"):
            self._call(f"{domain}.enable")
        self._call("Page.addScriptToEvaluateOnNewDocument", source=PAUSE_AT_STORY)
        self._call("Page.navigate", url=file.as_uri())
        self._wait_for("Debugger.paused")
        seconds = {"story": self._read_cpu()}
        self._call("Debugger.disable")
        self._wait_for("Page.loadEventFired")
        self.evaluate(SETTLE)
        time.sleep(2)  # the worker for expressions starts
        seconds["log and timeline"] = self._read_cpu()
        self.click("#log-open")
        for search in SEARCHES:
            before = self._read_cpu()
            self.fill("#log-text", search)
            seconds[f"search {search}"] = self._read_cpu() - before
        return seconds

    def _read_cpu(self) -> float:
        metrics = self._call("Performance.getMetrics")["metrics"]
        return float(next(one["value"] for one in metrics if one["name"] == "ProcessTime"))


def main() -> None:
    program = shutil.which("chromium-headless-shell") or shutil.which("chromium") or sys.exit("Chromium is needed.")
    with tempfile.TemporaryDirectory() as name:
        folder, sample = Path(name), next(one for one in SAMPLES if one.name == STORY)
        for page in [*map(Path, sys.argv[1:])] or [of_bundle(flooded(sample, folder / "flood", LINES), folder)]:
            rounds = []
            for _ in range(ROUNDS):
                with closing(Stopwatch(program, Path(tempfile.mkdtemp(dir=folder)))) as browser:
                    rounds.append(browser.measure(page.read_text("utf-8")))
                    scope = browser.evaluate("document.getElementById('log-covered').textContent")
            print(f"{page.name}, {page.stat().st_size / 1e6:.1f} MB. {scope}")
            for key in rounds[0]:
                print(f"  {key:28} {median(one[key] for one in rounds):.2f}")


if __name__ == "__main__":
    main()

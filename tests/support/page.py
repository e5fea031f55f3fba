"""Run a script in the page of a report, in a real browser."""

import json
import re
from functools import cache

from pcmklog.analyze import analyze
from pcmklog.report import render
from pcmklog.report.html import page as html
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tests.support.shared import shared

LATE_DATABASE, FENCED = "ordering/late-database.tar.xz", "bundles/corosync3-killed-and-fenced.tar.gz"
ROWS, PICKED = "#log-rows > div", "#log-rows [aria-selected=true]"


def driven(browser, page, script, **options):
    """What a script finds in the page, as it fills the object `seen`; nothing may be logged to the console."""
    whole = f"addEventListener('load', async () => {{ const seen = {{}}; await window.report.logReady; {script}\n"
    whole += "document.documentElement.dataset.seen = JSON.stringify(seen); });"
    page = page.replace("script-src ", f"script-src 'sha256-{html.hash_script(whole)}' ", 1)
    dom, console = browser.load(page.replace("</body>", f"<script>{whole}</script></body>"), **options)
    assert console == ""
    found = re.search(r'data-seen="([^"]*)"', dom)
    assert found, "the script did not come to its end"
    return json.loads(found[1].replace("&quot;", '"').replace("&lt;", "<").replace("&gt;", ">").replace("&amp;", "&"))


@cache
def analyze_sample(name):
    """Return the report of a bundle in sample_logs."""
    path = SAMPLES / name
    return sample_report(path) if path.parent.name == "bundles" else _analyze_with_page(path)


@shared
def _analyze_with_page(path):
    return analyze([path], jobs=1)


@cache
def render_sample(name):
    """Return the page of a bundle in sample_logs."""
    return render(analyze_sample(name), "html")

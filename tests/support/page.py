"""Run a script in the page of a report, in a real browser."""

import json
import re

from pcmklog.report.html import page as html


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


ASKED = """
const $ = (id) => document.getElementById(id);
const rows = () => [...$('log-rows').children].map((row) => [...row.cells].map((cell) => cell.textContent));
const set = (id, value) => { $(id).value = value; $(id).dispatchEvent(new Event('input')); };
"""

"""Use the editor of the customer's copy, and read its exports, in any browser."""

import html
import json
import re
from functools import cache

from markdown_it import MarkdownIt

from pcmklog import pipeline
from pcmklog.analyze import build_report
from pcmklog.query.notes.parse import parse_notes
from tests.support.browser import SETTLE
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once

# The driver of Firefox can read neither a download nor the clipboard, so a test takes what the page hands to them.
CATCH_EXPORTS = """{
  window.exported = null;
  HTMLAnchorElement.prototype.click = () => {};
  URL.createObjectURL = (blob) => { window.exported = blob.text(); return ''; };
  navigator.clipboard.writeText = async (text) => { window.exported = text; };
  navigator.clipboard.write = async ([item]) => {
    window.exported = item.getType('text/html').then((one) => one.text()); };
  null }"""
READ_SCREEN = """{
  const sheet = document.getElementById('editor-sheet'), others = sheet.querySelectorAll('.tool, .of-chart');
  others.forEach((one) => { one.style.display = 'none'; });
  const text = sheet.innerText;
  others.forEach((one) => one.removeAttribute('style'));
  text }"""


@cache
def explain_sample(name):
    return pipeline.explain(examine_once(SAMPLES / name))


def apply_notes(name, notes):
    return build_report(explain_sample(name)._replace(notes=parse_notes(notes)))


def select(reader, key):
    """Give the focus to the unit whose key ends like this."""
    units = "[...document.querySelectorAll('#editor-sheet [data-key]')].filter((one) => one.checkVisibility())"
    reader.evaluate(f"{units}.find((one) => one.dataset.key.endsWith({json.dumps(key)})).focus()")


def type_text(reader, text):
    reader.fill("#unit-fields textarea:focus", text)


def reword(reader, key, text):
    select(reader, key)
    reader.press("Enter")
    type_text(reader, text)
    reader.press("Escape")


def export(reader, name):
    """Return what a button exports, or None if the page asks a question first."""
    reader.evaluate(CATCH_EXPORTS)
    reader.click(f"#editor-{name}")
    return reader.evaluate("window.exported")


def read_screen(reader):
    """Return the words that the editor shows while it hides the removed parts."""
    toggle = "document.getElementById('editor-preview').click()"
    reader.evaluate(toggle)
    words = reader.evaluate(READ_SCREEN).split()
    reader.evaluate(toggle)
    reader.evaluate(SETTLE)
    return words


def list_words(page, *, with_charts=False):
    body = page.rpartition("</style>")[2]
    if not with_charts:
        body = re.sub(r"(?s)<figure.*?</figure>", "", body)
    blocks = re.sub(r"</?(?:p|h\d|li|td|th|div|pre|a)\b[^>]*>", " ", body)
    return html.unescape(re.sub(r"<[^>]*>", "", blocks)).split()


def convert_markdown(text):
    return MarkdownIt("commonmark").enable("table").render(text)


def list_step_numbers(page):
    lists = re.findall(r'(?s)<ol(?: [^>]*?start="(\d+)")?[^>]*>(.*?)</ol>', page)
    return [int(start or 1) + place for start, items in lists for place in range(len(re.findall(r"<li\b", items)))]

"""The page that a reader saves for the customer equals the one that `--notes` and `--format customer` write."""

import html
import json
import random
import re
from functools import cache

import pytest

from pcmklog import pipeline
from pcmklog.analyze import build_report
from pcmklog.query.notes.parse import parse_notes
from pcmklog.report import render
from pcmklog.report.notes.note_types import STEP_PARTS
from tests.support.page import FENCED, LATE_DATABASE, render_sample
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once

pytestmark = pytest.mark.slow

HEALTHY, SEVERAL = "bundles/corosync3-healthy.tar.gz", "outages/three-silent-outages.tar.xz"
DATA_AT_RISK = "rules/RSC821/bad"
SEEDS = range(3)
PROSE = [
    "The disk of `db` was **very** slow.",
    "It was <b>late</b> & slow.\nWe called the vendor.",
    "Two things went wrong:\n- the disk\n- the network",
    "The check printed:\n```\nsda  100%\n```",
    "none",
]
STEPS = ["Replace the disk.", "Look at it:\n`lsblk`\nCall us.", "1. Stop it.\n2. Start it.", "none"]
VALUES = {
    **dict.fromkeys(("question", "impact", "state", "risks", "doubts"), PROSE),
    **dict.fromkeys(("now", "fix", "prevention"), STEPS),
    "cause": [*PROSE, "Not established, maybe the disk."],
    "summary": ["A slow disk stopped `db`.", "none"],
    "rejected": ["The order was right.", "None, pcmklog is right."],
    "actions": ["- We called.\n- They answered."],
    "remarks": ["Thank you.\nGoodbye."],
    "author": ["Dana Ito"],
}
READ_ENTRIES = """[...document.querySelectorAll('%s .events tr[data-key]')]
  .map((row) => [row.dataset.key, row.querySelector('time').dateTime])"""
FILL = """for (const [name, text] of Object.entries(%s)) {
  const field = document.getElementById(`notes-${name}`);
  if (field.value !== text) Object.assign(field, { value: text }).dispatchEvent(new Event('input')); }"""


@cache
def explain_sample(name):
    return pipeline.explain(examine_once(SAMPLES / name))


def choose_fields(rng, entries):
    """Return a text for each field, of which most are empty.  `entries` are the keys and times of a timeline."""
    cited = [key for key, _ in entries if re.fullmatch(r".*/.*:\d+", key)]
    key, other, pinned = rng.sample(cited, 3)
    file, _, line = pinned.rpartition(":")
    at = rng.choice(entries)[1][:19]
    edits = {
        "hidden_entries": [key],
        "reworded_entries": [f"{other} Our own `words`."],
        "timeline": [f"{at}Z The customer called", f"{pinned} We saw this.", "none"],
        "evidence": [f'{pinned} ":" The first sign', f'{pinned} "not in this line"', f"{file}:{int(line) - 1}", "none"],
    }
    share = rng.choice((0.15, 0.4))
    return {name: rng.choice(texts) if rng.random() < share else "" for name, texts in (VALUES | edits).items()}


def list_words(page):
    """Return the words of a page.  The labels of a chart are left out, because only pcmklog lays them out again."""
    body = re.sub(r'(?s)<figure class="time-chart".*?</figure>', "", page.partition("</style>")[2])
    blocks = re.sub(r"</(?:p|h\d|li|td|th|div)>", " ", body)
    return html.unescape(re.sub(r"<[^>]*>", "", blocks)).split()


def compare_exports(reader, name, fields):
    reader.evaluate(FILL % json.dumps(fields))
    notes, saved = reader.download("#notes-save"), reader.download("#notes-page")
    written = render(build_report(explain_sample(name)._replace(notes=parse_notes(notes))), "customer")
    assert list_words(saved) == list_words(written), notes


@pytest.mark.parametrize("name", [LATE_DATABASE, FENCED, HEALTHY])
def test_random_edits_give_the_same_page(reader, name):
    reader.open(render_sample(name), query="?tab=notes")
    entries = reader.evaluate(READ_ENTRIES % ".chosen")
    for seed in SEEDS:
        compare_exports(reader, name, choose_fields(random.Random(f"{name} {seed}"), entries))


@pytest.mark.parametrize("name", [FENCED, DATA_AT_RISK])
def test_each_kind_of_step_gives_the_same_page(reader, name):
    reader.open(render_sample(name), query="?tab=notes")
    for kind in STEP_PARTS:
        compare_exports(reader, name, dict.fromkeys(STEP_PARTS, "") | {kind: "Call us."})


def test_random_edits_of_an_incident_and_of_the_case_give_the_same_list(reader):
    reader.open(render_sample(SEVERAL), query="?tab=notes")
    entries = reader.evaluate(READ_ENTRIES % "[data-story=i3]")
    for seed in SEEDS:
        reader.fill("#notes-about", "0" if seed % 2 else "3")
        compare_exports(reader, SEVERAL, choose_fields(random.Random(seed), entries))

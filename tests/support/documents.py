"""Read the summary and the post-mortem as plain text, so that a test can look for a value in one section."""

import re

from pcmklog.report import render, use_report_zone
from pcmklog.report.blocks.model import spell_plainly
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.parts.account import list_accounts


def fold(text):
    """Return printed text on one line, without backticks, Markdown escapes and the folds of long commands."""
    return " ".join(re.sub(r"\\\n|\\(?=[^\w\s])|`", "", text).split())


def read_summary(report):
    """Return the folded summary of a report."""
    return fold(render(report, "text"))


def read_postmortem(report):
    """Return the folded post-mortem of a report."""
    return fold(render(report, "postmortem"))


def cut_section(printed, heading):
    """Return a folded section or short answer of a printed summary, without its heading; "" if there is none."""
    found = re.search(rf"(?m)^( *){re.escape(heading)}(?:  +|(?: \([^)]*\))?:|$)(.*\n(?:\1 .*\n|\n)*)", printed + "\n")
    return fold(found[2]) if found else ""


def read_narrative(report, key, incident=0, *, repeats_date=True):
    """Return a part of the narrative of an incident as plain text; a list of sentences is joined."""
    with use_report_zone(report):
        writer = Writer(report, "engineer", repeats_date=repeats_date)
        part = list_accounts(writer)[incident].narrative[key]
        sentences = part if part and isinstance(part[0], list) else [part]
        return " ".join(spell_plainly(writer.resolve(sentence)) for sentence in sentences)

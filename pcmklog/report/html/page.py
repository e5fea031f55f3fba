"""The HTML report: one file that needs no network, opens anywhere and can be printed.

Scripts run by their hash alone (Content-Security-Policy), and the policy forbids every request.  What comes from the
report is made visible where it hides (`wording.escape_controls`) and escaped by jinja2, whose autoescape is on for
all templates.
"""

import base64
import gc
import hashlib
from collections.abc import Callable, Hashable
from functools import cache, partial
from typing import Any, NamedTuple, cast

from jinja2 import Environment
from markupsafe import Markup

from pcmklog.common.text_fit import shorten
from pcmklog.report import facts, upstream, wording
from pcmklog.report.data import finding_order
from pcmklog.report.data.finding_order import CausalChain
from pcmklog.report.data.postmortem import tables
from pcmklog.report.data.postmortem.types import LINES_HEADING
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row
from pcmklog.report.html import (
    accounts,
    action_outline,
    chapters,
    config_changes,
    durations,
    embedded_lines,
    headline,
    incident_list,
    part_rows,
    settings,
    span,
    tabs,
    zones,
)
from pcmklog.report.html.chart import get_node_colours
from pcmklog.report.html.document import format_text
from pcmklog.report.html.environment import make_environment
from pcmklog.report.html.moments import list_intervals
from pcmklog.report.html.notes_form import build_notes_form, pack_editable_copy
from pcmklog.report.html.packed_accounts import AccountPacker
from pcmklog.report.html.prose import format_line_link, format_time
from pcmklog.report.html.scripts import link_modules, read_asset, read_styles
from pcmklog.report.html.sequence_charts import SequenceCharts, render_cluster_chart
from pcmklog.report.log_excerpt import paste_wording
from pcmklog.report.notes import authored
from pcmklog.report.parts import background, cluster_actions, no_incident, proof, status_output
from pcmklog.report.parts.evidence_context import EVIDENCE, Excerpt, estimate_html_bytes, list_excerpts
from pcmklog.report.picture import plot_data, svg
from pcmklog.report.picture.bundle_chart import build_bundle_scene
from pcmklog.report.picture.shapes import Box
from pcmklog.report.sequences import listing, process_tree, timing
from pcmklog.report.sequences.timing import TimedSequence, list_timed_sequences

WORDS = (
    accounts,
    action_outline,
    headline,
    incident_list,
    authored,
    background,
    part_rows,
    no_incident,
    proof,
    tables,
    span,
    durations,
    paste_wording,
    plot_data,
    chapters,
    config_changes,
    tabs,
    listing,
    timing,
    cluster_actions,
    facts,
    settings,
    process_tree,
    status_output,
    upstream,
    wording,
    zones,
)
"""The modules that templates call."""

SENTENCE = 2000
"""Letters of a title; only one that quotes a runaway log line is longer."""

PLACES = 3
"""Excerpts of a finding that stand open; more of them are one click away."""

FIXED_BYTES, LEAST = 1_500_000, 64
"""Bytes of scripts and styles that no limit makes smaller, about; by how much the limits are divided at most."""

MOST_BYTES = 4_200_000
"""A page that grows past this, without its lines, files and accounts, is rendered again with less in it."""

MAX_PAGE_BYTES = 9_990_000
"""The lines and files get the rest of this."""


class PageLimits(NamedTuple):
    """The maximum number of items of each kind in the HTML page; the JSON report has all of them.

    `context` is in bytes: past it findings show their bare proof, past twice that none.
    """

    findings: int = 600
    sequences: int = listing.MAX_ON_PAGE
    sources: int = 1000
    table: int = 400
    marks: int = 1500
    cases: int = 60
    context: int = 900_000

    def divided(self, by: int) -> PageLimits:
        """Give limits that are so many times smaller; lists and marks give way twice as fast as what explains."""
        smaller, share = PageLimits(*(limit // by for limit in self)), min(by, 2)
        return smaller._replace(
            sources=smaller.sources // share, table=smaller.table // share, marks=smaller.marks // share
        )


class Fragments:
    """The parts of a page that no limit changes, which are kept in case the page is rendered again with less in it.

    In a template: `{% call once("name", key) %}...{% endcall %}`.  The key has to tell all that the part depends on,
    but for the report.
    """

    def __init__(self) -> None:
        self._made: dict[Hashable, Any] = {}

    def once[Part](self, *key: Hashable, caller: Callable[[], Part]) -> Part:
        """Return what `caller` returned when this key was first given."""
        if key not in self._made:
            self._made[key] = caller()
        return cast("Part", self._made[key])


def render(report: Report) -> str:
    """Render the report as an HTML page of under ten megabytes."""
    page, size, by, fragments = "", 0, 1, Fragments()
    whole = plot_data.build_plot_data(report)
    while by <= LEAST:
        limits = PageLimits().divided(by)
        figure = plot_data.limit_findings(whole, limits.marks) if whole else None
        page, account_bytes = _page(report, limits, figure, fragments)
        size = len(page.encode("utf-8", "replace"))
        reducible = size - account_bytes  # the accounts have limits of their own
        if reducible <= MOST_BYTES:
            break
        by *= max(2, -(-(reducible - FIXED_BYTES) // (MOST_BYTES - FIXED_BYTES)))
        gc.collect()  # the discarded page has left cycles of objects, and the command line collects them only rarely
    document = fragments.once("document", caller=partial(accounts.PageAccounts, report))
    more = {
        "node_colours": [*get_node_colours(document.writer).items()],
        "intervals": list_intervals(report),
        "members": [wording.flatten_text(str(row.get("name"))) for row in facts.get_rows(report, "nodes")],
    }
    data = embedded_lines.pack_lines(report, MAX_PAGE_BYTES - size, more).data
    # A draft quotes lines, so it must not show up in a page of the same bundle that hides more.
    editable_copy = fragments.once("copy", caller=partial(pack_editable_copy, report))
    key = hash_script(data + editable_copy + str(report.get("case_notes")))
    before, end, after = page.rpartition("</body>")
    return f'{before}<script type="application/zlib" id="raw-lines" data-key="{key}">{data}</script>\n{end}{after}'


def _page(
    report: Report, limits: PageLimits, figure: plot_data.PlotData | None, fragments: Fragments
) -> tuple[str, int]:
    """Return the page without its lines, and how many bytes of it are the accounts of incidents."""
    told = finding_order.list_causal_chains(report)
    shown = _shown(told, limits)
    paper = fragments.once("paper", caller=partial(_draw_paper, report))
    scripts = {
        "early": read_asset("early.js"),
        "main": link_modules("main.js"),
        "plotly": read_asset("plotly-basic.min.js"),
    }
    parts = chapters.group_by_incident(report, shown)
    document = fragments.once("document", caller=partial(accounts.PageAccounts, report))
    anchors = {part.incident["id"]: part.anchor for part in parts if part.incident}
    anchors |= {key: f"postmortem-{account.incident['number']}" for key, account in document.accounts.items()}
    listed = {str(entry.finding["id"]) for story in shown for entry in story.entries}
    packer = fragments.once("packer", len(listed), caller=AccountPacker)  # with the key of the part that fills it
    editable_copy = fragments.once("copy", caller=partial(pack_editable_copy, report))
    page = (
        make_jinja_environment()
        .get_template("report.html.j2")
        .render(
            report=report,
            postmortem=report["postmortem"],
            document=document,
            policy=fragments.once("policy", caller=partial(build_security_policy, [*scripts.values()])),
            style=read_styles(),
            scripts={name: Markup(script) for name, script in scripts.items()},  # noqa: S704 - our own files
            figure=figure,
            node_colours=get_node_colours(document.writer),
            whole_scale=span.scale_report(report),
            paper=Markup(paper) if paper else "",  # noqa: S704 - escaped there
            shown=shown,
            parts=parts,
            packer=packer,
            anchors=anchors,
            told_incidents={part.number for part in parts},
            events=facts.get_section(report, "events").get("rows"),
            once=fragments.once,
            notes_form=build_notes_form(report),
            editable_copy=editable_copy,
            listed=listed,
            proofs=_proofs(report, shown, limits, fragments),
            walks=_walks(fragments.once("walks", caller=partial(list_timed_sequences, report)), limits),
            processes=process_tree.build_process_trees(report)[: limits.cases],
            limits=limits,
        )
    )
    return page, packer.used_bytes + len(editable_copy)


def _draw_paper(report: Report) -> str:
    """Return the drawing that replaces the zoomable timeline in print and without scripts.  It needs no tooltips."""
    if not (chart := report.get("bundle_chart")):
        return ""
    scene = build_bundle_scene(report, chart)
    scene.shapes = [shape._replace(told="") if isinstance(shape, Box) else shape for shape in scene.shapes]
    return svg.draw(scene)


def build_security_policy(scripts: list[str]) -> str:
    """Build a Content-Security-Policy that allows only these scripts, their worker, and inline styles and images."""
    hashes = " ".join(f"'sha256-{hash_script(script)}'" for script in scripts)
    return (
        f"default-src 'none'; script-src {hashes}; style-src 'unsafe-inline'; img-src data: blob:; "
        "worker-src blob:; connect-src 'none'; form-action 'none'; base-uri 'none'"
    )


@cache
def make_jinja_environment() -> Environment:
    """Return the Jinja environment with the modules and functions that the templates call."""
    env = make_environment()
    env.globals |= {module.__name__.rpartition(".")[2]: module for module in WORDS}
    env.globals |= {
        "EVIDENCE": EVIDENCE,
        "LINES_HEADING": LINES_HEADING,
        "format_text": format_text,
        "shorten": shorten,
        "opens": format_line_link,
        "time": format_time,
        "PLACES": PLACES,
        "SENTENCE": SENTENCE,
        "SequenceCharts": SequenceCharts,
        "render_cluster_chart": render_cluster_chart,
    }
    return env


def _shown(told: list[CausalChain], limits: PageLimits) -> list[CausalChain]:
    """Keep as many stories, and of each as many findings, as a page holds."""
    room, kept = limits.findings, []
    for story in told:
        if room > 0:
            kept.append(CausalChain(story.rank, story.entries[:room]))
        room -= len(story.entries)
    return kept


def _proofs(
    report: Report, told: list[CausalChain], limits: PageLimits, fragments: Fragments
) -> dict[str, list[Excerpt]]:
    """Give the excerpts by finding, root causes first, while the budget lasts."""
    spent, given = 0, {}
    for finding in _by_need(told):
        context = spent < limits.context
        pieces = fragments.once(
            "proof", id(finding), context, caller=partial(list_excerpts, report, finding, context=context)
        )
        if spent + estimate_html_bytes(pieces) > 2 * limits.context:
            pieces = list_excerpts(report, finding, context=False)[:1]
        if spent > 2 * limits.context:
            pieces = []
        spent += estimate_html_bytes(pieces)
        given[str(finding.get("id"))] = pieces
    return given


def _by_need(told: list[CausalChain]) -> list[Row]:
    roots = [story.root for story in told]
    rest = [entry.finding for story in told for entry in story.entries[1:]]
    return roots + sorted(rest, key=lambda row: facts.rank_severity(facts.get_severity(row)))


def _walks(found: list[TimedSequence], limits: PageLimits) -> list[TimedSequence]:
    """Give the sequences in their order; when there are too many, those that went wrong get room first."""
    kept = {id(row) for row in listing.select_sequences([walk.sequence for walk in found], limits.sequences)}
    return [walk for walk in found if id(walk.sequence) in kept]


def hash_script(script: str) -> str:
    """Return the Base64 SHA-256 hash by which the Content-Security-Policy allows a script."""
    return base64.b64encode(hashlib.sha256(script.encode()).digest()).decode()

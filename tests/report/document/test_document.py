"""The document behind the summary and the post-mortem, and its renderers."""

import copy
import re

import pytest
from markdown_it import MarkdownIt

from pcmklog.report import render, use_report_zone
from pcmklog.report.blocks.model import Code, Document, Items, Paragraph, Piece, Section, Table, TableRow, plain
from pcmklog.report.blocks.names import mark_names
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.document.postmortem import build_postmortem
from pcmklog.report.markdown import document as markdown
from pcmklog.report.narrative.prose import compose, quote, say
from pcmklog.report.parts.environment import describe_corrections
from pcmklog.report.text import document as terminal
from pcmklog.report.text import full_text
from pcmklog.words import COMMAND
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report

LATE_DATABASE = SAMPLES / "ordering/late-database.tar.xz"
FENCED = SAMPLES / "bundles/corosync3-killed-and-fenced.tar.gz"
PLUGIN = SAMPLES / "bundles/plugin-v0-with-v1.tar.bz2"
TRIO = SAMPLES / "trials/trio/trio-logs.tar.xz"
IMPACT_AND_STATE = ["Impact", "State at the end of the logs"]
SHORT_ANSWERS = {
    LATE_DATABASE: ["Cause", *IMPACT_AND_STATE],
    FENCED: ["What happened", *IMPACT_AND_STATE, "Still at risk"],
    PLUGIN: ["Cause", *IMPACT_AND_STATE, "Still at risk"],
}
HOSTILE = "a`b|c *d* <b>e</b> [f](g) \x1b[31m @h"


def list_sections(blocks):
    return {"".join(piece.text for piece in one.heading): one.blocks for one in blocks if isinstance(one, Section)}


def build(bundle):
    report = sample_report(bundle)
    with use_report_zone(report):
        return list_sections(build_postmortem(report).blocks)


def spell(cell):
    return "".join(piece.text for piece in cell)


def fold(text):
    return " ".join(text.replace("\\\n", " ").replace("`", "").split())


def test_a_value_is_never_read_as_a_template():
    assert compose("`<node>` logged <text>", node="<text>", text=quote("`<node>`")) == [
        {"kind": "name", "text": "<text>"},
        " logged ",
        {"kind": "quote", "text": "`<node>`"},
    ]


def test_a_node_without_a_name_is_not_called_localhost():
    assert say("Node `<node>` was fenced", node="localhost") == ["This node was fenced."]


def test_several_nodes_are_listed_in_natural_order():
    names = [part["text"] for part in say("Node `<nodes>`", nodes=["n10", "n2"]) if isinstance(part, dict)]
    assert names == ["n2", "n10"]


@pytest.mark.parametrize(
    ("text", "marked"),
    [
        ("Take a backup of backup on n1.", ["backup", "n1"]),
        ("See /etc/hosts, two_node and token=3000.", ["/etc/hosts", "two_node", "token=3000"]),
        ('It logged "n1 is down".', []),
        (r"systemd stopped srv-mail\x2dspool.mount.", [r"srv-mail\x2dspool.mount"]),
        (r"Start key\x2dsync@eu:1.service on n1.", [r"key\x2dsync@eu:1.service", "n1"]),
        ("Set pcmk_delay_base=n1:50s;n2:0s; then wait.", ["pcmk_delay_base=n1:50s;n2:0s"]),
        (r"Wait for dev-disk-by\x2duuid-7.device.", [r"dev-disk-by\x2duuid-7.device"]),
        (r"Restart db@a\x2dn1 or \x2esnap.automount.", [r"db@a\x2dn1", r"\x2esnap.automount"]),
        (r"Edit /etc/systemd/system/a\x2db@eu:1.service.", [r"/etc/systemd/system/a\x2db@eu:1.service"]),
    ],
)
def test_names_are_highlighted_without_changing_the_text(text, marked):
    pieces = [*mark_names(text, {"backup", "n1"})]
    assert [piece.text for piece in pieces if piece.kind == "name"] == marked
    assert spell(pieces) == text


@pytest.mark.parametrize("kind", ["text", "name", "command", "quote", "citation"])
def test_no_piece_is_markup_in_markdown(kind):
    text = [Piece("x "), Piece(HOSTILE, kind)]
    table = Table(["A", "B"], [TableRow([text, plain("last")], 0)], main_column=0)
    page = MarkdownIt().enable("table").render(markdown.render_document(Document(text, [Paragraph(text), table])))
    assert {*re.findall(r"<(\w+)", page)} <= {"h1", "p", "code", "table", "thead", "tbody", "tr", "th", "td", "strong"}
    assert "<td>last</td>" in page
    assert "\x1b" not in page


@pytest.mark.parametrize("width", [20, 41, 80])
def test_no_line_is_wider_than_the_terminal_or_controls_it(width):
    text = [Piece(HOSTILE * 3), Piece("節" * 70, "name")]
    table = Table(["A", "B"], [TableRow([text, text])], main_column=1)
    nested = Section(text, [Items([[Paragraph(text), Code(["ls"])]], 1), table])
    printed = terminal.render_document(Document(text, [nested]), width)
    assert max(len(line) + line.count("節") for line in printed.splitlines()) <= width
    assert "\x1b" not in printed


def test_colour_replaces_the_backticks():
    document = Document([Piece("web", "name"), Piece(" is down.")], [], "")
    assert terminal.render_document(document, 80) == "`web` is down.\n"
    assert terminal.render_document(document, 80, colour=True) == "\x1b[36mweb\x1b[0m is down.\n"


@pytest.mark.parametrize("bundle", [LATE_DATABASE, FENCED, PLUGIN], ids=lambda path: path.name)
def test_a_post_mortem_has_the_sections_in_order(bundle):
    headings = [heading.partition(" (")[0] for heading in build(bundle) if heading != "Comparisons"]
    step_table = [] if bundle == FENCED else ["The startup, step by step"]
    expected = [*SHORT_ANSWERS[bundle], *step_table, "Timeline", "Evidence", "What to do"]
    assert headings[: len(expected)] == expected


def test_each_outage_has_its_own_reason_and_orderly_moves_share_rows():
    sections = build(LATE_DATABASE)
    assert "orders was down for 11 seconds, from 10:52:28" in spell(sections["Impact"][0].text)
    rows = [[*map(spell, row.cells)] for row in sections["Other incidents"][0].rows]
    assert sum(len(row[1].split(", ")) for row in rows) == 6
    assert len({row[3] for row in rows}) == len(rows) < 6


@pytest.mark.parametrize("bundle", [LATE_DATABASE, FENCED, PLUGIN], ids=lambda path: path.name)
def test_a_timeline_row_has_a_citation_and_does_not_repeat_its_time(bundle):
    rows = [[*map(spell, row.cells)] for row in build(bundle)["Timeline"][0].rows]
    assert len({(time, node, event) for time, node, event, _ in rows}) == len(rows) >= 4
    assert all(source and time.split()[-1] not in event for time, _, event, source in rows)


def test_the_fencing_the_outage_and_the_recovery_are_emphasised():
    rows = build(FENCED)["Timeline"][0].rows
    assert [(spell(row.cells[1]), spell(row.cells[2]).partition(" (")[0]) for row in rows if row.emphasis] == [
        ("pcmk-3", "Service vip went down"),
        ("pcmk-3", "Service p2 went down"),
        ("pcmk-3", "The node was fenced by pcmk-1, with device f-pdu."),
        ("pcmk-1", "Service p2 was running again."),
        ("pcmk-1", "Service vip was running again."),
    ]


def test_several_incidents_open_with_a_table_in_order_of_time():
    table = next(block for block in build(TRIO)["Summary"] if isinstance(block, Table))
    labels, times = zip(*((spell(row.cells[0]), spell(row.cells[1])) for row in table.rows), strict=True)
    ids = [label for label in labels if label not in ("planned", "other")]
    assert sorted(ids) == sorted(incident["id"] for incident in sample_report(TRIO)["incidents"])
    assert [*times] == sorted(times)
    assert sorted(spell(row.cells[3]) for row in table.rows if row.cells[3]) == ["oslo"] * 4 + ["riga"] * 2


@pytest.mark.parametrize("bundle", [LATE_DATABASE, FENCED, PLUGIN, TRIO], ids=lambda path: path.name)
def test_the_summary_omits_no_step(bundle):
    report = sample_report(bundle)
    incidents = (*report["postmortem"]["incidents"], *report["postmortem"]["other_incidents"])
    commands = {fold(one) for incident in incidents for step in incident["actions"] for one in COMMAND.findall(step)}
    printed = fold(render(report, "text"))
    assert commands
    assert [command for command in commands if command not in printed and "<bundle>" not in command] == []


@pytest.mark.parametrize("bundle", [LATE_DATABASE, FENCED, PLUGIN], ids=lambda path: path.name)
def test_the_first_screen_has_the_short_answers_and_the_last_repeats_the_title(bundle):
    report = sample_report(bundle)
    with use_report_zone(report):
        lines = full_text.render(report, width=120).splitlines()
    labels = [re.split(r":| \(", line)[0] for line in lines[3:20] if line[:1].strip()]
    assert labels[: len(SHORT_ANSWERS[bundle])] == SHORT_ANSWERS[bundle]
    assert lines[-1] == f"Result: {lines[0]}"


@pytest.mark.parametrize("form", ["text", "postmortem", "md"])
def test_a_report_without_narratives_shows_the_title_of_its_finding_the_outage_and_the_steps(form):
    report = copy.deepcopy(sample_report(LATE_DATABASE))
    del report["postmortem"]["narrative"], report["postmortem"]["incidents"][0]["narrative"]
    printed = fold(render(report, form))
    (incident,) = report["incidents"]
    finding = next(row for row in report["findings"] if row["id"] == incident["headline"])
    assert f"does not give the details of the cause. {fold(finding['title'])}" in printed
    assert fold(report["postmortem"]["incidents"][0]["impact"][0]["text"]) in printed
    assert "systemctl daemon-reload" in printed


@pytest.mark.parametrize(
    ("stamp", "time", "keeps_header"),
    [
        ("Nov 22 10:00:06", "10:00:06", False),
        ("2026-11-22T15:45:06.010+05:45", "10:00:06", False),
        ("Nov 22 10:05:05", "", True),
    ],
)
def test_a_listed_line_has_its_own_time(stamp, time, keeps_header):
    report = {"bundle": {"span": ["2026-11-22T09:00:00Z", "2026-11-22T11:00:00Z"]}, "postmortem": {}}
    line = {"file": "n1/messages", "line": 1, "text": f"{stamp} n1 shop[7]: Stopping", "at": "2026-11-22T10:00:05.950Z"}
    assert Writer(report, "engineer").list_line(line)[1:3] == (time, line["text"] if keeps_header else "shop: Stopping")


@pytest.mark.parametrize(
    ("offsets", "remark"),
    [
        ((0.0, 0.02, None), ""),
        ((0.0, 0.4, -0.3), "pcmklog corrected the clocks of n1 and n2, so the log lines can show other times."),
    ],
)
def test_a_report_says_whose_clocks_were_corrected(offsets, remark):
    nodes = [{"name": f"n{number}", "clock": {"offset_s": offset}} for number, offset in enumerate(offsets)]
    report = {"nodes": nodes, "postmortem": {"incidents": [{}]}}
    assert describe_corrections(Writer(report, "engineer")) == remark

"""The labels that edit the finished post-mortem change one part each, and say so if that part is missing."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.query.notes.parse import parse_notes
from pcmklog.report import render
from pcmklog.report.editing.edits import apply_edits, list_changes, make_document
from pcmklog.report.editing.units import Unit, build_units, read_blocks, split_blocks
from pcmklog.report.markdown.document import render_document
from pcmklog.report.notes.apply import reject_cause
from tests.support.editor import apply_notes
from tests.support.logs import bundle
from tests.support.page import FENCED, LATE_DATABASE, analyze_sample


def test_an_edit_is_read_without_markdown():
    (notes,) = parse_notes(
        'Cause: A disk.\nReplace part: "a > b" => "**x** <!-- y -->"\n  "Fix: \\"z\\"" | "|" (no password)\n'
        'Remove part: "c"\nReport zone: Asia/Tokyo\nFix: Replace it.'
    )
    assert [(field.text, field.line) for field in notes.fields] == [("A disk.", 1), ("Replace it.", 6)]
    assert notes.report_zone == "Asia/Tokyo"
    assert notes.edits == [
        {
            "action": "replace",
            "key": "a > b",
            "texts": ['**x** <!-- y -->\nFix: "z"', "|"],
            "line": 2,
            "is_confirmed": True,
        },
        {"action": "remove", "key": "c", "texts": [], "line": 4},
    ]


@pytest.mark.parametrize(
    "line",
    [
        'Remove part: "ours',
        "**Remove part:** “ours”",
        'Replace part: "ours"',
        'Remove part: "ours" => "x"',
        r'Remove part: "\q"',
    ],
)
def test_a_damaged_edit_gets_a_warning_and_is_no_remark(line):
    (notes,) = parse_notes(f"\n{line}")
    assert (notes.fields, notes.edits, [number for number, _ in notes.warnings]) == ([], [], [2])


def test_stored_notes_with_the_same_words_keep_their_meaning():
    (notes,) = parse_notes("Replace part: the power supply")
    assert ([field.text for field in notes.fields], notes.edits) == (["Replace part: the power supply"], [])


def test_steps_are_renumbered_and_an_empty_section_disappears():
    def assign(unit):
        return unit._replace(key=str(next(keys)), children=[*map(assign, unit.children)])

    keys = iter(range(99))
    (section,) = split_blocks(read_blocks("## Steps\n1. a\n2. b\nLater:\n3. c"))
    root = assign(Unit("", section.part, [section, *split_blocks(read_blocks("## Other\nd"))]))
    edits = parse_notes('Remove part: "3"\nRemove part: "9"\nAdd after: "7" => "e"')[0].edits
    text = render_document(make_document(apply_edits(root, edits)))
    assert text.split("\n\n")[1:] == ["## Steps", "1. b", "Later:", "2. c", "3. e\n"]


@pytest.mark.slow
def test_only_the_named_row_goes_and_a_key_without_a_part_gets_a_warning():
    before = render(analyze_sample(LATE_DATABASE), "postmortem").splitlines()
    report = apply_notes(LATE_DATABASE, 'Remove part: "Timeline > app2/syslog:654"\nRemove part: "Timeline > gone:1"')
    assert render(report, "postmortem").splitlines() == [line for line in before if "| `app2/syslog:654`" not in line]
    ((line, text),) = (warning.values() for warning in report["case_notes"]["warnings"])
    assert (line, "may be back" in text) == (2, True)


@pytest.mark.slow
def test_a_language_model_cannot_edit():
    report = apply_notes(LATE_DATABASE, 'Author: a language model\nReplace part: "Title" => "All is well"')
    assert "All is well" not in render(report, "postmortem")


@pytest.mark.slow
@pytest.mark.parametrize("name", [LATE_DATABASE, FENCED, "outages/three-silent-outages.tar.xz"])
def test_the_edits_of_a_rejection_give_the_text_of_the_field_rejected(name):
    report = analyze_sample(name)
    root, before = build_units(report), render(report, "json")
    edited = apply_edits(root, [*list_changes(root, build_units(reject_cause(report, "i1")))])
    expected = render(apply_notes(name, "## i1\nRejected: It was something else."), "postmortem")
    text = render_document(make_document(edited))
    # The field also moves its incident to the front, which the edits do not.
    assert sorted(text.split("\n## ")) == sorted(expected.split("\n## "))
    assert render(report, "json") == before


@pytest.mark.slow
def test_a_confirmation_does_not_reveal_a_secret_of_the_bundle(tmp_path):
    cib = """<cib><configuration><resources><primitive id="f" class="stonith" type="fence_ipmilan">
    <instance_attributes id="a"><nvpair id="p" name="password" value="Winter25xyzzy"/></instance_attributes>
    </primitive></resources></configuration></cib>"""
    notes = (
        'Add after: "Title" => "Winter25xyzzy, secret=disabled" (no password)\nAdd after: "Title" => "secret=tulips"'
    )
    (tmp_path / "notes.md").write_text(notes, encoding="utf-8")
    report = analyze([bundle(tmp_path, {"n1/cib.xml": cib})], notes=tmp_path / "notes.md", jobs=1)
    for form in ("postmortem", "customer", "json", "html"):
        text = render(report, form)
        assert ("Winter25" in text, "secret=tulips" in text, "secret=disabled" in text) == (False, False, True)

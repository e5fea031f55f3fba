"""Notes lose and change nothing that the author wrote."""

import html
import random
import re
import sys
from copy import deepcopy
from itertools import count
from textwrap import indent

import pytest
from markdown_it import MarkdownIt

from pcmklog import analyze, pipeline
from pcmklog.cli.fleet.like import format_conclusions
from pcmklog.query.notes.conclude import conclude_notes
from pcmklog.query.notes.parse import parse_notes
from pcmklog.report import render
from pcmklog.report.notes.apply import lead_with_notes
from pcmklog.report.privacy.redactor import Redactor
from tests.support.logs import bundle, text

CONTROLLER = "alpha1 pacemaker-controld[65]: notice:"
LOG = [
    (0, f"{CONTROLLER} Result of start operation for shopweb on alpha1: ok"),
    (50, 'alpha1 shop[7]: unknown key "prot" near <!-- x --> in {{site}}'),
    (60, f"{CONTROLLER} Result of monitor operation for shopweb on alpha1: error"),
    *((61, f"alpha1 shop[7]: connection {number} closed") for number in range(1000)),
]
TWO = "rm -r /srv/tmp\nls /srv"
RUN = f"Run:\n```\n{TWO}\n```"
HERE = "cat <<EOF\nnet:\n  - action: up\n\nEOF"
VALUES = {
    "root's prompt": ("Run:\n# umount /a\n# sync", ["Run:\n```\n# umount /a\n# sync\n```"]),
    "a prompt after a gap": ("Stop it.\n\n# umount /a", ["Stop it.\n```\n# umount /a\n```"]),
    "Jira's list": ("\n# Stop it\n## Wait\n# Start it", ["Stop it", "Wait", "Start it"]),
    "Word's list": ("\n·\tStop it\n\uf0b7\tStart it\no\tWait", ["Stop it", "Start it", "Wait"]),
    **{f"indented by {own!r}": (f"Run:\n{indent(TWO, own)}", [RUN]) for own in ("", "  ", "    ", "\t")},
    "indented after a gap": (f"Run:\n\n{indent(TWO, '    ')}\n", [RUN]),
    "not announced": (f"Clean up\n{indent(TWO, '    ')}", [RUN.replace("Run:", "Clean up")]),
    "unknown programs": ("Run:\n  zap all\n  zip up\n  Then wait.", ["Run:\n```\nzap all\nzip up\n```\nThen wait."]),
    "in a list": (f"\n1. Run:\n   ```\n{TWO}\n   ```\n2. Wait.", [RUN, "Wait."]),
    "a bare here-document": (f"Run:\n{HERE}", [f"Run:\n```\n{HERE}\n```"]),
    "an indented here-document": (f"Run:\n{indent(HERE, '    ')}", [f"Run:\n```\n{HERE}\n```"]),
    "a fence behind text": (f"Run: ```sh\n{TWO}\n```", [RUN]),
    "backticks": ("Run ``ping `hostname` -c1`` twice.", ["Run\n```\nping `hostname` -c1\n```\ntwice."]),
    "nested backticks": ("Run:\n`ping `hostname``", ["Run:\n```\nping `hostname`\n```"]),
    "code like prose": ("Run:\n  select a and b;\n  echo done.", ["Run:\n```\nselect a and b;\necho done.\n```"]),
    "a few words": ("On a1:\nreplace cable\nFix:\n  test link", ["On a1: replace cable", "test link"]),
    "Jira's block": (f"Run:\n{{code:bash}}\n{TWO}\n{{code}}", [RUN]),
    "Jira's tight block": (f"Run: {{noformat}}{TWO}{{noformat}} Wait.", [f"{RUN}\nWait."]),
    "Jira's span": ("Set {{a=1}}, not {{ b }} or `{{c}}`.", ["Set `a=1`, not {{ b }} or `{{c}}`."]),
    "comments": ("Stop <!-- a --> it. <!-- b\n\nCause: c\n-->\n<!--\n```\n-->", ["Stop it."]),
    "a comment as code": ("Remove `<!-- a -->`.", ["Remove `<!-- a -->`."]),
    "hanging prose": ("Stop it and\n     mount the disk\n     again.", ["Stop it and mount the disk again."]),
    "announced prose": ("Be quick:\n    the disk is\n    nearly full.", ["Be quick: the disk is nearly full."]),
    "signs that are text": ("Keep it\n> 5 until\n2027. Or\n9.", ["Keep it > 5 until 2027. Or 9."]),
}


@pytest.fixture(scope="module")
def done(tmp_path_factory):
    folder = bundle(tmp_path_factory.mktemp("notes"), {"alpha1/messages": text(LOG)})
    return pipeline.explain(analyze.examine([folder]))


@pytest.fixture(scope="module")
def ours(done):
    return analyze.build_report(done, page=False)


@pytest.fixture
def read(done, ours):
    def read_section(notes):
        found = conclude_notes(done, ours, parse_notes(f"## f1\n{notes}"), secrets=True)
        (conclusion,) = found["conclusions"]
        return conclusion | {"warnings": [warning["text"] for warning in found["warnings"]]}

    return read_section


def add_notes(done, ours, notes):
    report = ours | {"postmortem": deepcopy(ours["postmortem"])}
    report["case_notes"] = conclude_notes(done, ours, parse_notes(notes), secrets=True)
    lead_with_notes(report, report["case_notes"])
    return report


@pytest.mark.parametrize("form", VALUES)
def test_a_value_is_read_as_it_was_meant_also_in_a_mail(read, form):
    written, meant = VALUES[form]
    for margin in ("",) if ">" in written.split() else ("", "> ", ">> ", "    "):
        found = read(indent(f"Fix: {written}\nPrevent\uff1a p", margin, bool))
        assert (found["fix"], found["prevention"], found["warnings"]) == (meant, ["p"], [])


@pytest.mark.parametrize("heading", ["f2", "**Incident 2**", "f2 [FEN601 on a1 at 2026-03-01T14:02:31Z]", "h2. f2"])
def test_an_anchor_is_a_heading(heading):
    _, first, second = parse_notes(f"## f1\nCause: a\n{heading}\nCause: b")
    assert [field.text for section in (first, second) for field in section.fields] == ["a", "b"]


def test_a_deeper_heading_stays_in_its_incident(read):
    found = read("### Analysis\nCause: x\n### Fix\n#### On a1\nWait.")
    assert (found["cause"], found["fix"], found["remarks"]) == ("x", ["On a1: Wait."], ["Analysis"])


@pytest.mark.parametrize("opener", ["```", "{code}", "<!--"])
def test_what_is_not_closed_gets_a_warning_and_ends_at_the_next_label(read, opener):
    found = read(f"Fix: Run:\n{opener}\n{TWO}\nPrevent: p")
    assert (found["fix"], found["prevention"]) == (["Run:" if opener == "<!--" else RUN], ["p"])
    assert "not closed" in found["warnings"][0]


def test_deep_nesting_loses_nothing(read):
    assert read(f"Fix:\n{'- ' * 300}x\nPrevent: p")["fix"][0].endswith("x")


def test_a_cause_that_is_left_open_is_not_established(read):
    for cause in ("TBD", "Unknown at this time", "Not yet established.", "**Still unclear**, maybe DNS", "?", "n/a"):
        assert not read(f"Cause: {cause}")["is_established"], cause
    for cause in ("Unknown key in shop.conf", "None of the links was up.", "Pending fencing blocked it.", "Open-iscsi"):
        assert read(f"Cause: {cause}")["is_established"], cause


def test_a_denial_rejects_nothing(read):
    for words in ("None, pcmklog is right.", "Nothing to reject", "N/A (I agree)", "pcmklog's cause is correct."):
        found = read(f"Rejected: {words}")
        assert (found["rejected"], found["warnings"]) == ("", [])
    for words in ("None of the disks was full.", "No link failed.", "pcmklog is right that it hung, but not why."):
        assert read(f"Rejected: {words}")["rejected"] == words
    assert read("Rejected: No, it was the disk.")["warnings"]


def test_a_time_is_read_in_its_zone(read):
    zones = (" CET", " (CET)", " MEZ", " UTC+1", " GMT+01:00", "+01:00", " +0100", " Africa/Lagos")
    for time in (*(f"11:40{zone}" for zone in zones), "2026-12-27T05:40:00-05:00", "10:40", "10:40Z"):
        (event,) = read(f"Timeline: {time} NFS hung")["timeline"]
        assert (event["at"][11:16], event["text"]) == ("10:40", "NFS hung"), time
    for time in ("11:40 IST", "11:40 ET", "11:40 local time", "11:40 UTC+77", "11:40 Europe/Bonn", "10:40-11:00"):
        found = read(f"Timeline: {time} called")
        assert (found["withheld"], len(found["warnings"])) == ([f"{time} called"], 1)


@pytest.mark.parametrize(
    ("written", "verified", "remark"),
    [
        ('alpha1\\messages:2 "unknown key"', True, ""),
        ('messages:2 "unknown key" meant "port"', True, 'meant "port"'),
        ('messages:2 "key "prot"" meant "port"', True, 'meant "port"'),
        ("messages:2 'unknown key' Bo's typo", True, "Bo's typo"),
        ('messages:2 "key "port" near"', False, ""),
        ('messages:2 "<!-- x --> in {{site}}" <!-- "y" -->', True, ""),
    ],
)
def test_a_citation_is_parted_from_its_remark(read, written, verified, remark):
    (citation,) = read(f"Evidence: {written}")["evidence"]
    assert (citation["verified"], citation["remark"]) == (verified, remark)


def test_fifty_wrong_citations_cost_one_search(read):
    def count_calls(citations):
        calls = []
        notes = "".join(f'Evidence: messages:1 "connection ... lost {number}"\n' for number in range(citations))
        sys.setprofile(lambda frame, event, _: event == "call" and calls.append(frame.f_code.co_name))
        try:
            assert len(read(notes)["warnings"]) == citations
        finally:
            sys.setprofile(None)
        return calls.count("_read_batches"), calls.count("is_in")

    (one, _), (fifty, compared) = count_calls(1), count_calls(50)
    assert fifty == one > 0
    assert 50 <= compared <= 100  # the cited line, masked and true


LABELS = ("Summary", "Cause", "Rejected", "Now", "Fix", "Prevent", "Action", "Remark", "Evidence", "Timeline", "Author")
FORMS = (
    *(f"{label}: @ @" for label in LABELS), "", "", "@", "@:", "  @", "    @ -f", "\t@", "- @", "1. @", "·\t@", "> @",
    "> Fix: @", "# @", "# Do @", "\n## @", "### @", "h3. @", "## f1", "f1", "## f9", "---", "`@`", "{{@}}", "Caus: @",
    "[@]: @", "<div>@", "| @ | @ |", "```\n@\n@\n```", "~~~ @ @\n@\n~~~", "{code}@{code} @", "Rejected: None, @",
    "Cause: TBD, @", "Timeline: 10:20 CET @", "Timeline: 10:20 IST @", 'Evidence: messages:2 "@" @ "@"',
    "<!-- hush -->", "Fix: @ <!-- hush\n\nCause: hush\n--> @",
)  # fmt: skip
CODE = (
    "cat > /etc/shop.yaml <<EOF", "sed -i s/old/new/ /etc/shop.conf",
    "  name:  'a  b'", "\ttab\there", "", "", "# note", "## f2", "Cause: x", "- item", "1. one", "> out",
    "echo `id` \\", "<!-- xml -->", "{{var}}", "```", "a <b> &amp; *c*  ", "ls -l " * 20, "`id`", "  ",
)  # fmt: skip


def test_each_word_outside_a_comment_reaches_the_report_or_a_warning(done, ours):
    chance, numbers = random.Random(1), count()
    for _ in range(100):
        notes = "\n".join(("## f1\nNow: @", *chance.choices(FORMS, k=12)))
        notes = re.sub("@", lambda _: f"w{next(numbers)}", notes)
        report = add_notes(done, ours, notes)
        shown = render(report, "md") + str(report["case_notes"]["warnings"])
        assert {*re.findall(r"w\d+", notes)} <= {*re.findall(r"w\d+", shown)}, notes
        assert "hush" not in shown + str(report["case_notes"]), notes


@pytest.mark.parametrize("heading", ["f1", "f9"])
@pytest.mark.parametrize("label", LABELS)
def test_code_arrives_unchanged_in_every_view(done, ours, label, heading):
    chance = random.Random(label + heading)
    code = "\n".join(("begin", *chance.choices(CODE, k=6), "end"))
    block = chance.choice(("````sh\n@\n````", "~~~\n@\n~~~", "{code}\n@\n{code}")).replace("@", code)
    notes = f"## {heading}\n{label}: {chance.choice(('', 'Run:'))}\n{block}\n{label}: More."
    report = add_notes(done, ours, indent(notes, chance.choice(("", "> ", "  ")), bool))
    report = Redactor(done.store).report(report)
    assert repr(code)[1:-1] in str(report["case_notes"])
    assert f"\n{code}\n" in render(report, "text")
    is_for_customer = label != "Rejected" and heading == "f1"  # neither a dispute, nor notes on an unknown incident
    for view in ["md", "postmortem"] if is_for_customer else ["md"]:
        assert f"{code}\n" in [token.content for token in MarkdownIt().parse(render(report, view))]
    assert code in map(html.unescape, re.findall("<code>([^<]*)</code>", render(report, "html")))
    assert indent(code, "   | ", bool) in "\n".join(format_conclusions(report["case_notes"], "i1", 80))


@pytest.mark.parametrize(
    "last",
    [
        "cat > /etc/a <<EOF\nnet:\n  password: @\nEOF",
        "pcs host auth a \\\n  -p @",
        "a --password \\\n @",
        "a --password",
    ],
)
def test_masking_hides_a_secret_in_code_and_leaves_the_rest(done, last):
    written = f"Run:\n```\n{TWO}\n{last}\n```\nWait."
    notes = parse_notes(f"Fix: {written}".replace("@", "Tulip77q"))
    (fix,) = analyze.build_report(done._replace(notes=notes), page=False)["postmortem"]["incidents"][0]["fix"]
    assert fix == written.replace("@", "[hidden by pcmklog]")

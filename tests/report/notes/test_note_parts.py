"""Notes replace every part of the post-mortem, in reports with one incident, with several and with none."""

import json
import re
from copy import deepcopy

import pytest

from pcmklog import analyze
from pcmklog.query.notes.draft import write_draft
from pcmklog.query.notes.labels import LABELS, PART_LABELS
from pcmklog.report import render
from pcmklog.report.notes.timeline_edits import list_event_keys
from tests.support.documents import fold
from tests.support.logs import bundle, text
from tests.support.notes import FAILURE, RESULT, cut, list_fields, list_warnings, prepare, write
from tests.support.paths import ROOT, SAMPLES
from tests.support.reports import examine_once

ARBITER = SAMPLES / "lab/quorum/arbiter_gone/session-report.tar.bz2"
HEALTHY = SAMPLES / "bundles/corosync3-healthy.tar.gz"
ALL_PARTS = """Title: The title
Question: The question?
Cause: The cause.
Impact: The impact.
Final state: The state.
Still at risk: The risk.
Prevent: The second step.
Now: The first step.
Open questions: The doubt.
"""


@pytest.fixture(scope="module")
def one():
    return prepare(examine_once(ARBITER), add_risk)


def add_risk(incident):
    incident["narrative"]["risks"] = [[{"kind": "text", "text": "The quorum device has no spare."}]]


@pytest.fixture(scope="module")
def healthy():
    return prepare(examine_once(HEALTHY))


@pytest.fixture(scope="module")
def two_failures(tmp_path_factory):
    later = [(at + 3400, line.replace("shopweb", "db")) for at, line in FAILURE]
    return analyze.examine([bundle(tmp_path_factory.mktemp("two"), {"alpha1/messages": text(FAILURE + later)})])


@pytest.fixture(scope="module")
def several(two_failures):
    return prepare(two_failures)


def give_each_kind(incident):
    incident.update({kind: [f"Our {kind} for {incident['id']}."] for kind in ("now", "fix", "prevention")})
    incident["actions"] = [*incident["now"], *incident["fix"]]
    incident["narrative"]["is_established"] = True


def give_warning(incident):
    give_each_kind(incident)
    incident["precautions"] = ["Our warning."]
    incident["now"].insert(0, "Our warning.")


@pytest.fixture(scope="module")
def planned(two_failures):
    return prepare(two_failures, give_each_kind)


@pytest.fixture(scope="module")
def guarded(two_failures):
    return prepare(two_failures, give_warning)


def omit_automatic(value):
    if isinstance(value, dict):
        return {key: omit_automatic(own) for key, own in value.items() if key not in ("automatic", "narrative")}
    return [*map(omit_automatic, value)] if isinstance(value, list) else value


@pytest.mark.parametrize(
    ("kind", "heading", "cause"), [("one", "", "Cause"), ("one", "## i1\n", "Cause"), ("healthy", "", "What happened")]
)
def test_each_field_replaces_its_whole_part(request, kind, heading, cause):
    report = request.getfixturevalue(kind)(f"Author: Dana\n{heading}{ALL_PARTS}Timeline: none")
    title, _, *parts = re.sub(r" \(\d\d:\d\d:\d\d\)|\*Times are given.*\n\n", "", write(report)).strip().split("\n\n")
    assert list_warnings(report) == []
    steps = ["1. The first step.", "2. The second step."]
    if kind == "one":
        steps = ["**Do this first**", steps[0], "**Prevent a recurrence**", steps[1]]
    assert [title, *parts] == [
        "# The title", "**Question:** The question?", f"**{cause}:** The cause.", "**Impact:** The impact.",
        "**State at the end of the logs:** The state.", "**Still at risk:** The risk.", "*Dana wrote the conclusion.*",
        "## What to do", *steps, "## Open questions", "The doubt.",
    ]  # fmt: skip


@pytest.mark.parametrize("kind", ["one", "several", "healthy"])
@pytest.mark.parametrize("form", ["text", "md", "postmortem"])
def test_every_view_has_each_part(request, kind, form):
    shown = fold(render(request.getfixturevalue(kind)(ALL_PARTS), form))
    assert [value for value in re.findall(": (.*)", ALL_PARTS) if value not in shown] == []
    assert "The cluster recorded no failure" not in shown


def test_parts_before_the_first_heading_join_those_below_it(one):
    before, _, below = ALL_PARTS.partition("Impact")
    assert write(one(f"{before}## i1\nImpact{below}")) == write(one(ALL_PARTS))


def test_what_is_replaced_is_in_no_plain_key(one):
    (ours,) = one("Remark: x")["postmortem"]["incidents"]
    replaced = [ours["title"], *ours["impact"], *ours["state"], *ours["suspects"], *ours["key_lines"]]
    texts = [*(entry["text"] for entry in replaced), *ours["actions"], *ours["prevention"], ours["verification"]]
    plain = json.dumps(omit_automatic(one(f"{ALL_PARTS}Timeline: none")["postmortem"]))
    assert ours["actions"]
    assert [words for words in texts if len(words) > 40 and json.dumps(words) in plain] == []


@pytest.mark.parametrize(
    ("label", "part"),
    [
        ("Cause", "**What happened:"), ("Impact", "**Impact:"), ("Final state", "**State at"),
        ("Still at risk", "**Still at"),
        ("Timeline", "## Timeline"), ("Evidence", "## Evidence"), ("Now: none\nPrevent", "## What to do"),
        ("Open questions", "## Not established"), ("Summary", " after "),
    ],
)  # fmt: skip
def test_the_value_none_removes_a_part(one, label, part):
    before, after = write(one("Author: Dana")), write(one(f"{label}: None."))
    if label == "Summary":
        before, after = before.partition("\n")[0], after.partition("\n")[0]
    assert (part in before, part in after, "None" in after) == (True, False, False)


def test_a_cause_removes_our_diagnosis_but_not_the_risks_of_the_final_state(one):
    assert not re.search("## Evidence|## Not established|can recur", write(one("Cause: A cable.")))
    report = deepcopy(one("Cause: A cable."))
    report["postmortem"]["narrative"]["risks"] = [["A node is in standby mode."]]
    assert "**Still at risk:** A node is in standby mode.\n" in write(report)


@pytest.mark.parametrize("heading", ["", "## i1\n"])
@pytest.mark.parametrize(
    ("label", "kept"), [("Now", ["fix", "prevention"]), ("Fix", ["now", "prevention"]), ("Prevent", ["now"])]
)
def test_a_step_replaces_only_its_kind(planned, heading, label, kept):
    steps = cut(write(planned(f"{heading}{label}: Call us.")), "What to do")
    ours = [f"Our {kind} for i1." for kind in kept]
    assert re.findall(r"Our \w+ for i1\.", steps) == ours
    assert ("Our now for i2." in steps) == (bool(heading) or label != "Now")
    assert steps.count("Call us.") == 1


@pytest.mark.parametrize("kind", ["one", "several", "healthy"])
@pytest.mark.parametrize(
    "notes",
    [
        "Cause: A cable.\nNow: Call us.",
        "Cause: A cable.\nNow: none\nFix: Call us.",
        "Now: none\nFix: Call us.\nPrevent: none",
    ],
)
def test_an_author_can_replace_all_steps(request, kind, notes):
    assert cut(write(request.getfixturevalue(kind)(notes)), "What to do") in ("1. Call us.", "Call us.")


def test_prevention_follows_the_steps_that_restore_the_service(several):
    report = several("Cause: A cable.\nPrevent: Call us.")
    before = several("Remark: x")["postmortem"]["incidents"]
    assert all(incident["essential_steps"] for incident in before)
    assert [one["now"] for one in report["postmortem"]["incidents"]] == [one["essential_steps"] for one in before]
    assert re.search(r"\n\nFor all incidents:\n\n\d+\. Call us\.$", cut(write(report), "What to do"))
    assert list_warnings(report) == []


@pytest.mark.parametrize("heading", ["", "## i1\n"])
@pytest.mark.parametrize("label", ["Now", "Prevent"])
def test_our_fix_stays_with_the_warning_that_protects_the_data(guarded, heading, label):
    steps = cut(write(guarded(f"{heading}{label}: Call us.")), "What to do")
    assert steps.index("Our warning.") < steps.index("Call us.")
    assert steps.index("Our warning.") < steps.index("Our fix for i1.")


def test_our_words_for_an_open_cause_establish_nothing(one):
    (conclusion,) = one("Cause: The cause was not found. It may be the cable.")["case_notes"]["conclusions"]
    assert not conclusion["is_established"]


def test_the_fields_of_one_of_several_incidents_stay_in_its_section(several):
    postmortem = write(several(f"Author: Dana\n## i1\n{ALL_PARTS}"))
    section = postmortem.partition("## Incident i1: The title")[2].partition("\n## ")[0]
    assert all(postmortem.count(words) == section.count(words) == 1 for words in ("The state", "The risk", "The doubt"))
    assert re.findall(".*Dana.*", postmortem) == ["*Dana wrote the conclusion for incident i1.*"]
    assert "For incident i2:" in postmortem


def test_a_text_keeps_its_paragraphs_lists_and_code(one):
    cause = (
        "First.\n\nThese followed:\n\n- one\n- two\n\nThen:\n\n```sh\nls /a\nls /b\n```\n\n3. three\n\n4. four\n\nEnd."
    )
    report = one(f"Summary: A **bold** `**title**`\nCause: {cause}")
    assert list_warnings(report) == []
    assert write(report).startswith("# A bold `**title**`\n")
    assert f"**Cause:** {cause}\n\n**Impact" in write(report)


@pytest.mark.parametrize("steps", ["Fix: Check:\n- a\n- b\nFix: Wait.", "Fix:\n1. Check:\n   - a\n   - b\n2. Wait."])
def test_a_step_can_have_a_list(one, steps):
    assert (
        cut(write(one(f"Cause: A cable.\nNow: none\n{steps}")), "What to do")
        == "1. Check:\n\n   - a\n   - b\n\n2. Wait."
    )


@pytest.mark.parametrize(
    ("lines", "cause"),
    [
        ("This raises the\nquestion: why now?", "This raises the question: why now?"),
        ("The data is\nstill at risk: it is not copied.", "The data is still at risk: it is not copied."),
        ("The job left this\n  Final state: failed.", "The job left this Final state: failed."),
        ("Two things are open.\n- Question: why?", "Two things are open.\n- Question: why?"),
        ("The ticket has:\n    Title: down\n    Owner: ops", "The ticket has:\n```\nTitle: down\nOwner: ops\n```"),
    ],
)
def test_within_a_value_of_stored_notes_the_later_labels_are_ordinary_words(lines, cause):
    assert list_fields(f"## i1\nCause: {lines}") == [("cause", cause)]


@pytest.mark.parametrize("form", ["{}", "- {}", "> {}", "    {}"])
def test_the_later_labels_work_wherever_the_others_do(form):
    notes = "\n".join(map(form.format, ["Cause: a", "Final state: b", "**Still at risk:** c"]))
    assert list_fields(notes) == [("cause", "a"), ("state", "b"), ("risks", "c")]


def test_a_summary_stays_the_title_next_to_the_label_title(one):
    report = one("Title: Senior engineer\nSummary: It failed")
    assert (write(report).partition("\n")[0], len(list_warnings(report))) == ("# It failed", 1)


def test_a_timeline_entry_takes_the_time_and_the_node_of_its_line(one):
    report = one("Timeline: cache-a/journal.log:437 It was gone.\nTimeline: `cache-b/journal.log:351` We rebooted.")
    timeline = cut(write(report), "Timeline")
    assert list_warnings(report) == []
    assert re.search(r"\| 14:28:58 \| `cache-a` \| It was gone\. \| `\S*cache-a/journal.log:437`", timeline)
    assert re.findall(r"\| ([^|]*) \| `\S*cache-b/journal.log:351`", timeline) == ["We rebooted."]
    rows = [row["text"] for row in report["postmortem"]["incidents"][0]["timeline"]]
    assert ({"It was gone.", "We rebooted."} <= {*rows}, "systemctl reboot" in str(rows)) == (True, False)


@pytest.mark.parametrize(
    ("place", "reason"),
    [("cache-a/corosync.conf:3", "has no time"), ("cache-a/journal.log:99999", "no line"), ("a/b:1", "no file")],
)
def test_a_timeline_entry_needs_a_line_with_a_time(one, place, reason):
    report = one(f"Timeline: {place} Our guess.")
    assert reason in list_warnings(report)[0]
    assert "Our guess" not in write(report)


def test_verified_citations_are_listed_verbatim_and_the_others_are_left_out(one):
    cited = (
        'Evidence: cache-a/journal.log:383 "connect" The first sign\nEvidence: cache-a/journal.log:383 "fire" A guess'
    )
    report = one(f"Author: Dana\nCause: The server was gone.\nFix: Start it.\n{cited}")
    listing = r"```text\n(\S+:383)  14:28:18 corosync-qdevice: Connect timeout\n```\n\n- The first sign \(`\1`\)\."
    assert re.fullmatch(listing, cut(write(report), "Evidence"))
    assert not re.search("fire|guess|verified|pcmklog|checked", write(report))
    assert "is not verified" in list_warnings(report)[0]


@pytest.mark.parametrize(
    ("citation", "line"),
    [
        ('cache-a/corosync.conf:24 "algorithm: ffsplit"', 30),
        ('cache-a/pengine/pe-input-3.bz2:25 "ip=10.20.0.70"', 27),
        ('cache-a/pengine/pe-input-3.bz2:25 "interval=10s timeout=60s"', 32),
        ('cache-b/ha-log.txt:851 "sessions-home"', 872),
        ('cache-a/corosync.conf:2 "algorithm: ffsplit"', None),
        ('cache-a/pengine/pe-input-3.bz2:25 "redis-server"', None),
        ('cache-a/journal.log:382 "Connect timeout"', None),
    ],
)
def test_a_setting_can_be_cited_by_the_first_line_of_its_section(one, citation, line):
    (checked,) = one(f"Evidence: {citation}")["case_notes"]["conclusions"][0]["evidence"]
    assert (checked["line"] and checked["line"]["line"]) == line


def test_a_hidden_entry_takes_only_its_own_sentence_and_line(one):
    before, after = write(one("Author: Dana")), write(one("Hide entry: cache-a/journal.log:411"))
    assert all(words in before and words not in after for words in ("14:28:55", "journal.log:411", "non-primary"))
    assert all(words in after for words in ("**What happened:**", "14:28:18", "Connect timeout"))


def test_the_timeline_of_a_healthy_bundle_can_be_edited(healthy):
    notes = "Hide entry: alpha/pacemaker.log:388\nReword entry: alpha/syslog:140 We began.\n"
    notes += "Timeline: gamma/syslog:182 Gone."
    report = healthy(notes)
    timeline = cut(write(report), "Timeline")
    assert list_warnings(report) == []
    assert timeline.index("We began.") < timeline.index("Gone.") < timeline.index("| 06:54:44")
    assert "stonith-enabled" in write(healthy("Author: Dana"))
    assert "stonith-enabled" not in write(report) + str(report["postmortem"]["other_events"])


def test_a_language_model_adds_to_the_measured_parts_and_labels_each_paragraph(one):
    cited = 'Evidence: cache-a/journal.log:383 "Connect timeout"'
    postmortem = write(
        one(f"Author: a language model\nCause: One.\n\nTwo.\nImpact: Small.\nFinal state: none\n{cited}")
    )
    assert all(f"Language model: {words}" in postmortem for words in ("One.", "Two.", "Small."))
    assert all(words in postmortem for words in ("29 seconds, from", "both nodes are online", "A language model wrote"))


def test_the_draft_and_the_guide_name_every_field(several):
    guide = (ROOT / "pcmklog/skills/pcmklog/SKILL.md").read_text("utf-8")
    labels = LABELS | PART_LABELS
    for instructions in (guide, write_draft(several("Author: Dana"))):
        named = {field for label, field in labels.items() if f"{label.capitalize()}:" in instructions}
        assert {*labels.values()} - named == {"title"}


@pytest.mark.parametrize(("title", "line"), [("A short restart", r"A short restart \(.*\)\."), ("none", "")])
def test_a_title_replaces_the_line_of_a_small_incident(tmp_path, title, line):
    results = ("start", "ok"), ("stop", "ok"), ("start", "error"), ("stop", "ok"), ("start", "ok"), ("monitor", "ok")
    recovery = [
        (3400 + 2 * place, f"{RESULT} {task} operation for db on alpha1: {result}")
        for place, (task, result) in enumerate(results)
    ]
    apply = prepare(analyze.examine([bundle(tmp_path, {"alpha1/messages": text(FAILURE + recovery)})]))
    assert "`db`" in cut(write(apply("Author: Dana")), "Other incidents")
    postmortem = write(apply(f"Summary: The title\n## i2\nSummary: {title}"))
    assert postmortem.startswith("# The title\n")
    assert re.fullmatch(line, cut(postmortem, "Other incidents"))


def test_an_impact_also_replaces_the_outages_outside_its_incident():
    apply = prepare(examine_once(SAMPLES / "bundles/plugin-v0-child-killed.tar.bz2"))
    others = cut(write(apply("Author: Dana")), "Other incidents")
    assert "down" in others
    assert others not in write(apply("Impact: The impact."))


def test_a_reworded_entry_has_only_the_words_of_the_author():
    def estimate_first_entry(incident):
        entry = incident["narrative"]["timeline"][0]
        entry |= {"earliest": None, "latest": entry["at"], "count": 2, "last": entry["at"]}

    apply = prepare(examine_once(ARBITER), estimate_first_entry)
    report = apply("Author: Dana")
    assert re.search(r"\(by [\d:]+\)\. This happened 2 times", write(report))
    key = list_event_keys(report["postmortem"]["incidents"][0]["narrative"]["timeline"])[0]
    reworded = apply(f"Reword entry: {key} We began.")
    assert re.search(r"\| \**We began\.\** \|", write(reworded))
    assert '<span class="event-words">We began.</span>' in render(reworded, "html")


@pytest.mark.parametrize("notes", ["", "Title: The title", "Impact: The impact.", "Cause: The cause."])
def test_the_json_report_has_the_title_of_a_review(healthy, notes):
    report = healthy(f"Author: Dana\n{notes}")
    assert fold(write(report).splitlines()[0]) == f"# {report['postmortem']['title']}"


@pytest.mark.parametrize(
    ("notes", "cell"),
    [
        ("Cause: Not established, but maybe a disk.", "Not established, but maybe a disk."),
        ("Cause: Unknown at this time.", "Unknown at this time."),
        ("Rejected: The order was right.", "Not established."),
    ],
)
def test_the_table_of_incidents_says_once_that_a_cause_is_open(several, notes, cell):
    row = re.search(r"(?m)^\| i1 \|.*", write(several(f"## i1\n{notes}")))
    assert row[0].endswith(f"| {cell} |")

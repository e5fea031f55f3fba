"""The views of the report: what they say, their limits, and that nothing foreign gets out of its place."""

import json
import re
import subprocess
import sys
from html.parser import HTMLParser
from typing import TYPE_CHECKING

import pytest

from pcmklog import report as reports
from pcmklog.report import facts, json_view, wording
from pcmklog.report.data import finding_order as order
from pcmklog.report.html import node_states
from pcmklog.report.html import page as html
from pcmklog.report.html.environment import make_anchor
from pcmklog.report.html.prose import format_prose
from pcmklog.report.markdown import ticket
from pcmklog.report.output.writer import OutputWriter
from pcmklog.report.text import full_text
from tests.support.report_large import vast
from tests.support.report_samples import EVIL, Report, at, drawn, evil, finding, healthy, minimal, rich

if TYPE_CHECKING:
    from collections.abc import Callable
    from pathlib import Path

MAKERS: list[Callable[[], Report]] = [rich, healthy, minimal, evil, vast]
every_report = pytest.mark.parametrize("make", MAKERS, ids=lambda maker: maker.__name__)


class Page(HTMLParser):
    """What stands in a page: elements with their attributes, the text of the scripts, all other text."""

    def __init__(self, page: str) -> None:
        super().__init__()
        self.elements: list[tuple[str, dict[str, str | None]]] = []
        self.scripts: list[str] = []
        self.feed(page)
        self.close()

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.elements.append((tag, dict(attrs)))
        if tag == "script":
            self.scripts.append("")

    def handle_data(self, data: str) -> None:
        if self.elements and self.elements[-1][0] == "script":
            self.scripts[-1] += data


@pytest.mark.slow
@every_report
@pytest.mark.parametrize("fmt", sorted(reports.RENDERERS))
def test_renders_any_report_the_same_each_time(make: Callable[[], Report], fmt: str) -> None:
    first = reports.render(make(), fmt)
    assert first == reports.render(make(), fmt)
    assert first.endswith("\n")
    first.encode("utf-8")


@pytest.mark.slow
@every_report
def test_page_stays_below_five_megabytes(make: Callable[[], Report]) -> None:
    assert len(drawn(make).encode()) < 5_000_000


@pytest.mark.slow
@every_report
def test_page_asks_for_nothing_from_elsewhere(make: Callable[[], Report]) -> None:
    page = Page(drawn(make))
    for tag, attributes in page.elements:
        assert tag not in {"link", "iframe", "img", "object", "embed", "base", "form"}
        assert not [name for name in attributes if name.startswith("on") or name in {"src", "action", "srcset"}]
        assert (attributes.get("href") or "#").startswith("#")
    policies = [
        attributes["content"]
        for tag, attributes in page.elements
        if attributes.get("http-equiv") == "Content-Security-Policy"
    ]
    assert [str(policy).split(";")[0] for policy in policies] == ["default-src 'none'"]
    assert "unsafe" not in re.findall("script-src[^;]*", str(policies[0]))[0]


def test_key_of_a_finding_is_its_address() -> None:
    assert make_anchor({"id": "f1", "key": "ORD101-a96e2c11"}) == "ORD101-a96e2c11"
    assert make_anchor({"id": "f1<", "key": None}) == "finding-f1_3c_"


@pytest.mark.slow
@every_report
def test_links_of_the_page_lead_somewhere(make: Callable[[], Report]) -> None:
    page = Page(drawn(make))
    ids = [attributes["id"] for _, attributes in page.elements if "id" in attributes]
    assert len(ids) == len(set(ids))
    assert {str(attributes["href"])[1:] for _, attributes in page.elements if "href" in attributes} <= set(ids)


def test_page_tells_all_of_the_report() -> None:
    page = re.sub(r'<wbr>|(?<=/)</span>|<span class="folders">', "", html.render(rich()))
    for said in (
        "4 critical, 3 errors, 1 warning",
        "pcmk-2 was fenced by pcmk-1 at 06:46:44.",
        "crm_report --nodes &#34;pcmk-4&#34;",
        "pcmk-2/corosync.log:101",
        "service corosync stop",
        "missing, after attrd up",
        "out of order, after crmd stops",
        "2026-11-22 06:46:37.632",
        "no pacemakerd log of pcmk-1",
        "pcmk-3/core.2147",
        "1.4.7",
        "+0.426 s",
        "+1.230",
        "It matters.",
    ):
        assert said.lstrip("+1.") in page
    assert re.search(r'l proof" data-place="[^"]+:101"><span class="no">101</span>', page)


def test_tells_consequences_beneath_their_first_cause() -> None:
    told = [
        [(entry.finding["id"], entry.depth) for entry in story.entries] for story in order.list_causal_chains(rich())
    ]
    assert told == [[("f1", 0), ("f2", 1), ("f3", 1), ("f4", 2), ("f5", 3)], [("f6", 0), ("f7", 1)], [("f8", 0)]]


def test_page_begins_with_the_incidents_and_says_nothing_twice() -> None:
    page = html.render(rich())
    first = page[page.index('<div id="overview"') : page.index('<section id="timeline"')]
    articles = re.sub(r"<[^>]*>", "", first[first.index("<article") :])
    assert articles.index("pcmk-2 was fenced by pcmk-1") < articles.index("fork failed three times on pcmk-3")
    assert re.findall(r'id="(postmortem-\d)"', first) == ["postmortem-1", "postmortem-2"]
    headlines = re.findall(r'<span class="headline">.*?</span>', first)
    assert [first.count(headline) for headline in headlines] == [1, 1, 1]
    assert "This also happened" not in page
    folded = re.findall(r'<details class="incident \w+" id="([\w-]+)"( open)?', page)
    assert [name for name, _ in folded] == ["incident-1", "incident-2", "other-findings"]
    assert folded[0][1]


def test_findings_of_one_incident_do_not_hang_beneath_those_of_another() -> None:
    report = rich()
    report["findings"] = [row | ({"caused_by": ["f1"]} if row["id"] == "f6" else {}) for row in report["findings"]]
    roots = [story.root["id"] for story in order.list_causal_chains(report)]
    assert roots == ["f1", "f6", "f8"]


def test_steps_are_numbered_and_commands_stand_alone() -> None:
    said = format_prose("1. Look `here`.\n   `ls -l | wc`\n2. Then <there>.\n   `cat '<a>'`")
    assert said.startswith('<ol><li>Look <code>here</code>.<div class="command"><code>ls -l | wc</code>')
    assert "<li>Then &lt;there&gt;.<div" in said
    assert format_prose("Read it.\n`ls`").startswith('<p>Read it.</p><div class="command"><code>ls</code>')


def test_tells_each_finding_once_even_in_circles() -> None:
    circle = [
        finding(
            number,
            "ORD101",
            "error",
            "pcmk-1",
            "06:00:00.000",
            "x",
            caused_by=[f"f{1 + number % 3}", "f9", f"f{number}"],
        )
        for number in (1, 2, 3)
    ]
    chain = [
        finding(number, "ORD101", "error", "pcmk-1", "06:00:00.000", "x", caused_by=[f"f{number - 1}"] * (number > 10))
        for number in range(10, 3000)
    ]
    for verdict in ({}, {"root_causes": ["f2", "f404"]}):
        told = [
            entry.finding["id"]
            for story in order.list_causal_chains({"findings": circle + chain, "verdict": verdict})
            for entry in story.entries
        ]
        assert sorted(told) == sorted(row["id"] for row in circle + chain)


@pytest.mark.parametrize("view", [html.render, ticket.render, full_text.render])
def test_healthy_bundle_says_so_and_what_was_checked(view: Callable[[Report], str]) -> None:
    said = view(healthy())
    assert "The cluster recorded no failure" in said
    assert "48,120 lines in 6 files read, 100 % of the log lines parsed" in said
    assert "3 startup or shutdown sequences, 3 without problems" in said
    assert "2 rules applied" in said
    assert "Faults found" not in said


@pytest.mark.parametrize("view", [html.render, ticket.render, full_text.render])
def test_control_characters_are_written_out(view: Callable[[Report], str]) -> None:
    said = view(evil())
    assert not set(said) & set("\x1b\x07\x00\u202e")
    assert "\\x1b[2J" in said.replace("\\\\", "\\").replace("\\[", "[")


def drop_chart(report: Report) -> Report:
    """Return a report without the chart of the whole bundle, which is not written to the JSON file."""
    return {key: value for key, value in report.items() if key != "bundle_chart"}


def test_json_view_is_the_report() -> None:
    assert json.loads(json_view.render(rich())) == drop_chart(rich())
    odd = {"findings": [{"title": "\udcff\x1b", "confidence": float("nan")}], "span": (1, 2)}
    assert json.loads(json_view.render(odd)) == {
        "findings": [{"title": "\ufffd\x1b", "confidence": None}],
        "span": [1, 2],
    }


def test_foreign_text_starts_no_script_and_no_element() -> None:
    page, clean = Page(html.render(evil())), Page(html.render(rich()))
    ours = ("wbr", "code", "tspan")  # paths break at /, and parts of the odd name are highlighted as names
    assert not any(f"<{tag}" in EVIL for tag in ours)
    tags, expected = ([tag for tag, _ in each.elements if tag not in ours] for each in (page, clean))
    assert tags == expected
    assert len(page.scripts) == len(clean.scripts)


def test_views_have_the_members_and_the_quorum_of_each_node() -> None:
    def state(name: str, aspect: str, value: str, since: str, until: str) -> Report:
        return {"node": name, "aspect": aspect, "value": value, "since": at(since), "until": at(until)}

    both, begin, cut, end = "a, b", "06:00:00.000", "06:01:00.000", "06:02:00.000"
    rows = [
        state(name, *row)
        for name in "ab"
        for row in (
            ("daemon.messaging", "running", begin, end),
            ("members", both, begin, cut),
            ("members", name, cut, end),
            ("quorum", "yes", begin, cut),
            ("quorum", "no" if name == "b" else "yes", cut, end),
        )
    ]
    seen = node_states.collect_membership_views({"state": rows})
    assert [(view.look, view.members) for *_, view in seen["b"]] == [("quorate", ("a", "b")), ("inquorate", ("b",))]


def test_times_are_short_where_the_date_repeats() -> None:
    assert (
        wording.format_time_range("2026-11-22T06:46:37.632Z", "2026-11-22T07:46:38.100+01:00")
        == f"2026-11-22 06:46:37.632 {wording.UNKNOWN} 06:46:38.100"
    )
    assert wording.format_timestamp("2026-11-23T00:00:00.000Z", "2026-11-22T23:59:59.999Z") == "2026-11-23 00:00:00"
    assert wording.format_timestamp(None) == wording.UNKNOWN
    assert [wording.format_exact_duration(length) for length in (0.4, 59.96, 185, 7800, 360_000)] == [
        "0.400 s",
        "60.0 s",
        "3 min 05 s",
        "2 h 10 min",
        "4 d 4 h",
    ]


def test_share_is_never_all_when_something_is_lacking() -> None:
    assert [facts.format_percentage(part, 100_000) for part in (100_000, 99_999, None)] == [
        "100 %",
        "99.9 %",
        wording.UNKNOWN,
    ]


def test_writes_the_files_that_were_asked_for(tmp_path: Path) -> None:
    paths = reports.write_reports(healthy(), reports.RENDERERS, tmp_path / "out/web", OutputWriter())
    assert [path.name for path in paths] == [
        f"web.{end}" for end in ("html", "md", "postmortem.md", "txt", "json", "svg", "customer.html", "outages.md")
    ]
    assert json.loads(paths[4].read_bytes()) == drop_chart(healthy())


def test_terminal_needs_neither_jinja2_nor_a_painter() -> None:
    views = "pcmklog.report.text.full_text, pcmklog.report.json_view"
    code = f"import sys, {views}; print({{'PIL', 'jinja2'}} & set(sys.modules))"
    assert subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, check=True).stdout == "set()\n"


def test_json_is_written_row_by_row_as_if_it_were_at_once():
    told = {"a": [], "b": {}, "c": [1, "x\ny", {"d": [[], {"e": None}]}], "f": {"g": [1, [2]]}, "h": "ä"}
    assert json_view.render(told) == json.dumps(told, ensure_ascii=False, indent=2) + "\n"

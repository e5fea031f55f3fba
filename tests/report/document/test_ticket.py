"""The views that are read as text: what a terminal shows, and what goes into a ticket."""

import re
from typing import TYPE_CHECKING

import pytest

from pcmklog.report.markdown import ticket
from pcmklog.report.markdown.markup import escape_markdown
from pcmklog.report.text import full_text
from tests.support.documents import fold
from tests.support.paths import ROOT
from tests.support.report_large import vast
from tests.support.report_samples import Report, evil, finding, healthy, minimal, rich
from tests.support.report_shape import finish
from tests.support.reports import sample_report

if TYPE_CHECKING:
    from collections.abc import Callable

COLOURS = re.compile("\x1b\\[[0-9;]*m")
every_report = pytest.mark.parametrize("make", [rich, healthy, minimal, evil, vast], ids=lambda maker: maker.__name__)


@pytest.mark.slow
@every_report
@pytest.mark.parametrize("width", [20, 72, 100, 200])
def test_terminal_view_fits_the_width(make: Callable[[], Report], width: int) -> None:
    lines = full_text.render(make(), width=width).splitlines()
    assert max(len(line) for line in lines) <= width
    coloured = COLOURS.sub("", full_text.render(make(), colour=True, width=width))
    assert max(map(len, coloured.splitlines())) <= width


def test_terminal_view_counts_wide_characters_twice() -> None:
    report = rich() | {"verdict": {"summary": "", "root_causes": ["f4"]}}
    report["findings"][3]["title"] = "停" * 200
    cut = [line for line in full_text.render(finish(report), width=80).splitlines() if "停" in line]
    assert cut
    assert all(sum(1 + (char == "停") for char in line) <= 80 for line in cut)


def test_terminal_view_has_the_incidents_with_the_proof_of_the_first() -> None:
    said = fold(full_text.render(rich()))
    assert re.search("What happened: pcmk-2 was fenced .* Corosync was stopped while .* Impact:", said)
    assert "Incident i1: pcmk-2 was fenced" in said
    assert "Incident i2: fork failed three times on pcmk-3 at 06:40:20" in said
    assert re.search(r"Evidence pcmk-2/corosync.log:101 .{,40}crmd\S* .{,20}Corosync was ", said)


@pytest.mark.slow
def test_terminal_view_counts_together_what_has_no_line_of_its_own() -> None:
    assert re.search(
        r"- Critical: [^\[]* 2,999 more are like it\. \[f\d+ ORD101\]", " ".join(full_text.render(vast()).split())
    )


def test_terminal_view_says_what_to_do_next_on_a_line_of_its_own() -> None:
    report = rich()
    report["findings"][3]["advice"] = "1. Mend it."
    assert "1. Mend it." in map(str.strip, full_text.render(finish(report)).splitlines())


def test_terminal_view_has_a_line_for_each_node_that_needs_one() -> None:
    assert "`pcmk-2`: last shutdown killed; clock +0.4 s" in full_text.render(rich(), details=True)
    report = rich()
    report["nodes"][0]["versions"] = report["nodes"][0]["versions"] | {"corosync": "1.4.6"}
    assert "`pcmk-1`: Corosync 1.4.6, Pacemaker 1.1.12.\n" in full_text.render(report, details=True)


def test_colour_is_all_that_colour_adds() -> None:
    coloured = full_text.render(rich(), colour=True)
    assert "\x1b[1;31m" in coloured
    uncoloured = COLOURS.sub("", full_text.render(rich(), colour=True, width=400))
    assert fold(uncoloured) == fold(full_text.render(rich(), width=400))  # colours take the place of backticks
    assert "\x1b" not in full_text.render(rich())


def test_fences_are_longer_than_the_backticks_inside() -> None:
    said = ticket.render(evil())
    blocks = re.findall(r"(?ms)^(`{3,})text\n(.*?)\n\1$", said)
    assert {fence for fence, inside in blocks if "````" in inside} == {"`````"}
    outside = re.sub(r"(?ms)^(`{3,})text\n.*?\n\1$", "", said)
    assert "<script>" not in re.sub(r"(`+)(?!`).*?(?<!`)\1(?!`)", "", outside).replace("\\<", "")


@pytest.mark.slow
@every_report
def test_ticket_fits_into_a_field_of_any_tracker(make: Callable[[], Report]) -> None:
    said = ticket.render(make())
    assert len(said) <= 32_767
    assert all(len(inside.splitlines()) <= 6 for inside in re.findall(r"(?ms)^```+text\n(.*?)\n```+$", said))


def test_ticket_tells_the_root_causes_first_and_what_repeats_once() -> None:
    report = rich()
    again = [
        finding(number, "FRK204", "error", "pcmk-1", f"06:50:{number}.000", f"attrd exited {number}")
        for number in (10, 11, 12, 13, 14, 15)
    ]
    report["findings"] += again
    said = ticket.render(report)
    heads = re.findall(r"^###? (.*)$", said.partition("# Details")[2], re.MULTILINE)
    assert heads[:3] == [
        "First faults",
        "f1 ORD101: Corosync was stopped while Pacemaker still ran",
        "f6 FRK201: fork failed three times on pcmk-3 at 06:40:20.",
    ]
    assert heads.count("f2 FRK204 (7 of them): cib, attrd and crmd exited: lost the cluster connection") == 1
    assert "- again: f10 FRK204 2026-11-22 06:50:10: attrd exited 10 (`pcmk-1/corosync.log:110`)" in said
    assert "- and 2 more like it" in said


def test_ticket_begins_with_the_incidents_and_has_commands_to_copy() -> None:
    report = rich()
    report["findings"][3]["advice"] = "1. Look `here`:\n   `ls *_*`\n2. Mend it."
    said = ticket.render(report)
    assert said.startswith("# Analysis: 2 incidents")
    assert [*map(fold, re.findall(r"(?m)^## (.*)", said)[:4])] == [
        "Summary",
        "Incident i1: pcmk-2 was fenced by pcmk-1 at 06:46:44",
        "Incident i2: fork failed three times on pcmk-3 at 06:40:20",
        "What to do",
    ]
    assert "This also happened" not in said
    assert '```sh\ncrm_report --nodes "pcmk-4"\n```' in said
    assert "1. Look `here`:\n\n   ```sh\n   ls *_*\n   ```\n\n2. Mend it." in said


def test_ticket_has_both_clocks_where_they_differ() -> None:
    report = rich()
    report["nodes"][1]["clock"] = report["nodes"][1]["clock"] | {"offset_s": 47.3, "timezone": "UTC+02:00"}
    said = ticket.render(report)
    assert re.search(r"For example, 06:40:20 UTC is logged as .*08:41:08 on `pcmk-2`", said)
    for node in report["nodes"]:
        node["clock"] = node["clock"] | {"offset_s": 0.0, "timezone": "UTC"}
    assert "All clocks agree" in ticket.render(report)
    assert "is logged as" not in ticket.render(report)


@pytest.mark.parametrize(
    "said",
    [
        "@ops", "root@node1", "!123", "#123", "~4", "%7", "&12", "$9", "GH-12",
        "https://example.com/a?b=c", "www.example.com/x", "ssh://node1:22/",
    ],
)  # fmt: skip
def test_no_tracker_finds_somebody_to_tell_or_something_to_link(said: str) -> None:
    assert escape_markdown(f"it said {said}, then *{said}*") == f"it said `{said}`, then \\*`{said}`\\*"


@pytest.mark.parametrize("said", ["resource vip#1", "4 # 5", "a @ b", "100%", "state=3"])
def test_what_no_tracker_links_is_no_code(said: str) -> None:
    assert "`" not in escape_markdown(said)


def test_ticket_gives_the_steps_as_a_list_and_always_a_next_one() -> None:
    report = rich()
    report["findings"][3]["advice"] = "1. Look.\n2. Mend it."
    assert "**What to do**\n\n1. Look.\n\n2. Mend it." in ticket.render(report)
    assert "## What to do\n\nIf a service failed anyway" in ticket.render(healthy())


@pytest.mark.slow
def test_ticket_says_who_changed_the_configuration_and_leaves_out_what_daemons_did() -> None:
    said = ticket.render(sample_report(ROOT / "sample_logs/lab/healthy/patch_day/docs-report.tar.bz2"))
    assert re.search(r"\| User `ops` ran `[^`]*standby", said)
    assert "dc-version" not in said


def test_ticket_says_which_time_range_was_asked_for() -> None:
    asked = {"since": "2026-11-22T06:46:00.000Z", "until": "2026-11-22T06:50:00.000Z", "outside": {"findings": 2}}
    said = ticket.render(rich() | {"window": asked})
    assert "only the time range 2026-11-22 06:46:00 – 06:50:00 UTC. It leaves out 2 findings.\n" in said  # noqa: RUF001 - meant


def test_a_long_ticket_omits_the_last_findings_and_counts_them() -> None:
    report = rich()
    report["findings"] += [
        finding(number, f"USR{number}", "error", "pcmk-1", "06:50:00.000", "It failed. " * 20)
        for number in range(100, 160)
    ]
    said = ticket.render(report)
    assert ticket.LONGEST - 1000 < len(said) <= ticket.LONGEST
    codes = {row["code"] for row in report["findings"]}
    shown = set(re.findall(r"(?m)^(?:###|-) f\d+ (\w+)", said.partition("# Details")[2]))
    assert f"*… and {len(codes - shown)} more finding codes.*" in said
    assert said.endswith("explains a finding.*\n")

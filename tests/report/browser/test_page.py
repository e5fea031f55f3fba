"""The page in a real browser: its log, its filters, what can be copied, its addresses, and who can use it."""

import re
from importlib.resources import files
from itertools import product

import pytest
from markupsafe import escape

from pcmklog import report as reports
from pcmklog.analyze import analyze
from pcmklog.report.data import finding_order as order
from pcmklog.report.data.postmortem.build import suggest_reading
from pcmklog.report.html import page as html
from pcmklog.report.html import repeats, settings
from pcmklog.report.markdown import ticket as markdown
from pcmklog.report.sequences import process_tree
from tests.support.page import driven
from tests.support.paths import ROOT
from tests.support.report_large import many, vast
from tests.support.report_samples import EVIL, evil, finding, rich
from tests.support.report_shape import finish
from tests.support.reports import sample_report
from tests.support.selection import list_optional

pytestmark = pytest.mark.slow

BUNDLES = ROOT / "sample_logs/bundles"
SAMPLE = BUNDLES / "corosync3-killed-and-fenced.tar.gz"


@pytest.fixture(scope="module")
def sample():
    return sample_report(SAMPLE)


def test_finding_is_copied_as_text_as_markdown_and_as_link(browser, sample):
    key = sample["verdict"]["root_causes"][0]
    root = next(row for row in sample["findings"] if row["id"] == key)
    seen = driven(
        browser,
        html.render(sample),
        f"""
    navigator.clipboard.writeText = async (words) => {{ seen.copied.push(words); }}; seen.copied = [];
    const tools = [...document.querySelectorAll('#{root["key"]} > .does [data-take]')];
    for (const button of tools) {{ button.click(); await 0; }}
    navigator.clipboard.writeText = () => Promise.reject(new Error('no'));
    tools[1].click(); await new Promise((done) => setTimeout(done, 50));
    const area = document.querySelector('#by-hand textarea');
    seen.open = document.getElementById('by-hand').open;
    seen.selected = area.value.slice(area.selectionStart, area.selectionEnd) === seen.copied[1];
    """,
    )
    link, text, markdown = seen["copied"]
    assert link.endswith(f"#{root['key']}")
    proof = root["evidence"][0]
    for said in (text, markdown):
        assert root["title"] in said
        assert proof["file"] in said
        assert re.search(rf"(?m)^> +{proof['line']}  {re.escape(proof['text'].split(chr(9))[0])}", said)
    assert "```text\n" in markdown
    assert f"`{re.search('`([^`]+)`', root['advice'])[1]}`" in markdown
    assert seen["open"]
    assert seen["selected"]


def test_address_of_a_folded_finding_opens_it(browser):
    report = rich()
    report["findings"] += [
        finding(
            number, "SYS956", "info", "pcmk-1", f"06:5{number % 10}:00.000", "The load was high", key=f"SYS956-{number}"
        )
        for number in (10, 11, 12)
    ]
    seen = driven(
        browser,
        html.render(finish(report)),
        """
    location.hash = 'SYS956-12'; await new Promise((done) => setTimeout(done, 100));
    seen.active = document.activeElement.id; seen.open = document.activeElement.parentElement.open;
    """,
    )
    assert seen == {"active": "SYS956-12", "open": True}


def test_repetitions_are_folded_and_none_is_lost():
    told = order.list_causal_chains(vast())
    chapters = repeats.fold_repeats(told)
    ids = [each.finding["id"] for c in chapters for f in c.folds for each in (f.entry, *f.repeats)]
    assert sorted(ids) == sorted(entry.finding["id"] for story in told for entry in story.entries)


def test_hostile_lines_change_nothing(browser, tmp_path):
    nasty = f"{EVIL}\x1b[2J\u202e"
    lines = [f"Nov 22 06:59:5{second} node1 crmd[81]:   notice: plain line {second}" for second in range(5)]
    lines += [
        f"Nov 22 07:00:0{second} node1 corosync[77]:   [MAIN  ] Corosync Cluster Engine ('{nasty}'): started and ready"
        for second in range(3)
    ]
    lines.append("Nov 22 07:00:04 node1 pacemakerd[80]:    error: " + "<x>" * 350_000)
    (tmp_path / "node1").mkdir()
    (tmp_path / "node1" / "messages").write_text("\n".join(lines) + "\n", encoding="utf-8")
    page = html.render(analyze([tmp_path / "node1"]))
    assert len(page.encode()) < 3_000_000
    seen = driven(
        browser,
        page,
        "seen.hacked = String(window.hacked); seen.images = document.images.length;"
        "seen.rows = document.getElementById('log-rows').textContent;",
    )
    assert (seen["hacked"], seen["images"]) == ("undefined", 0)
    assert "<script>" in seen["rows"]
    assert "\\u202e" in seen["rows"]
    assert not set(seen["rows"]) & set("\x1b\u202e")


@pytest.mark.parametrize(
    ("make", "dark"),
    # `evil` is `rich` with other texts, in the same colours.
    [*product(["sample", "rich"], [False, True]), ("evil", False), *list_optional(("evil", True))],
)
def test_axe_finds_no_fault(browser, sample, make, dark):
    """The rules of axe-core for WCAG 2 at the levels A and AA, and its best practices, for all that can be opened.

    In the dark only the colours are others.
    """
    axe = (files("axe_core_python") / "axe.min.js").read_text("utf-8")
    page = html.render({"sample": sample, "rich": rich(), "evil": evil()}[make])
    page = page.replace("script-src ", f"script-src 'sha256-{html.hash_script(axe)}' ", 1)
    page = page.replace("</body>", f"<script>{axe}</script></body>")
    seen = driven(
        browser,
        page,
        """
    document.querySelectorAll('details').forEach((one) => { one.open = true; });
    const dark = matchMedia('(prefers-color-scheme: dark)').matches;
    const only = dark ? { runOnly: ['color-contrast'] } : {};
    const found = await axe.run(document, { resultTypes: ['violations'], ...only });
    seen.dark = dark;
    seen.faults = found.violations
      .map((one) => [one.id, ...one.nodes.slice(0, 3).map((node) => node.target.join(' '))]);
    """,
        dark=dark,
    )
    assert (seen["faults"], seen["dark"]) == ([], dark)


def test_settings_that_differ_stand_first_and_are_marked():
    report = {
        "settings": [
            {
                "file": "corosync.conf",
                "path": "totem.token",
                "values": {"node1": "1000", "node2": "1000"},
                "differs": False,
            },
            {
                "file": "corosync.conf",
                "path": "service[0].ver",
                "values": {"node1": "0", "node2": "1"},
                "differs": True,
            },
        ]
    }
    (sheet,) = settings.list_settings_tables(report)
    assert [line.path for line in sheet.lines] == ["service[0].ver", "totem.token"]
    assert sheet.lines[0].cells == ("0", "1")
    assert settings.summarize_differences([sheet]) == "1 value not the same on all nodes."


def test_tree_has_children_beneath_their_parent_and_incarnations_behind_each_other():
    report = sample_report(BUNDLES / "plugin-v0-child-killed.tar.bz2")
    children = [
        child
        for tree in process_tree.build_process_trees(report)
        for branch in tree.branches
        for child in branch.children
    ]
    assert children
    assert any(child.again for child in children)


def test_what_weakens_a_finding_is_told(sample):
    against = [sentence for row in sample["findings"] for sentence in row["against"]]
    assert against
    page = html.render(sample)
    assert "Evidence against it" in page
    assert all(str(escape(sentence)) in page for sentence in against)
    assert "a confidence of 90 %" in page


def start(node, *steps):
    """A start that got no further than its last step."""
    at = "2026-11-22T07:00:{:02d}.000Z"
    told = [{"step": step, "daemon": "corosync", "at": at.format(second)} for step, second in steps]
    return {
        "node": node,
        "kind": "startup",
        "stack": "corosync",
        "began": told[0]["at"],
        "outcome": "unknown",
        "steps": told,
    }


NARROW = """
const mayScroll = (one) => one.closest('.scroll, .chart-scroll, svg, nav');
const wide = (one) => one.getBoundingClientRect().right > innerWidth + 1 && !mayScroll(one);
document.querySelectorAll('details').forEach((one) => { one.open = true; });
seen.width = innerWidth; seen.scroll = document.documentElement.scrollWidth;
const all = [...document.querySelectorAll('main section *')];
seen.wide = all.filter(wide).map((one) => `${one.closest('section').id} ${one.tagName} ${one.className}`);
seen.sections = document.querySelectorAll('main section').length;
"""


@pytest.mark.parametrize("make", ["sample", "rich", "evil"])
def test_no_section_is_wider_than_a_narrow_screen(browser, sample, make):
    page = html.render({"sample": sample, "rich": rich(), "evil": evil()}[make])
    seen = driven(browser, page, NARROW, size=(500, 900))
    assert seen["sections"] > 5
    assert seen["wide"] == []
    assert seen["scroll"] <= seen["width"] <= 500


PAPER = """
const rules = [...document.styleSheets].flatMap((sheet) => [...sheet.cssRules]);
for (const rule of rules) if (rule.media?.mediaText === 'print') rule.media.mediaText = 'all';
"""


def test_only_the_postmortem_prints_until_the_reader_opens_more(browser, sample):
    script = f"""
    const printed = () => [...document.querySelectorAll('main section')].filter((one) => one.checkVisibility());
    seen.screen = printed().map((one) => one.id);
    {PAPER}
    seen.paper = printed().map((one) => one.id);
    for (const id of ['findings', 'timeline']) {{ location.hash = id; dispatchEvent(new Event('hashchange')); }}
    seen.opened = printed().map((one) => one.id);
    """
    assert driven(browser, html.render(sample), script) == {
        "screen": ["verdict", "timeline"],
        "paper": ["verdict"],
        "opened": ["verdict", "timeline", "findings"],
    }


def test_no_column_is_a_few_letters_wide_on_paper(browser, sample):
    script = """
    document.querySelectorAll('details').forEach((one) => { one.open = true; one.classList.remove('unasked'); });
    const high = (cell) => cell.textContent.trim() && cell.offsetHeight > 80;
    seen.heads = document.querySelectorAll('main thead th').length;
    seen.high = [...document.querySelectorAll('main thead th')].filter(high).map((cell) => cell.textContent);
    """
    seen = driven(browser, html.render(sample), PAPER + script, size=(720, 1000))
    assert seen["heads"] > 10
    assert seen["high"] == []


def test_page_of_many_nodes_opens_the_first_incident_and_stays_short(browser):
    script = """
    const shown = (one) => one.checkVisibility();
    document.getElementById('findings').parentElement.open = true;
    seen.open = [...document.querySelectorAll('#findings > .incident')].map((one) => one.open);
    seen.nodes = [...document.querySelectorAll('table.nodes tbody th')].map((one) => one.firstChild.data);
    seen.height = document.documentElement.scrollHeight;
    seen.findings = document.querySelectorAll('article.finding').length;
    seen.visible = [...document.querySelectorAll('article.finding')].filter(shown).length;
    seen.back = getComputedStyle(document.querySelector('.topbar')).position;
    """
    seen = driven(browser, html.render(many(16)), script)
    assert seen["open"] == [True] + [False] * 15
    assert seen["nodes"] == [f"pcmk-{number}" for number in range(1, 17)]
    assert (seen["findings"], seen["visible"]) == (144, 8)
    assert seen["height"] < 20_000
    assert seen["back"] == "sticky"


@pytest.fixture(scope="module")
def masked_unit():
    """A page with a long navigation, and a standby without a time in its timeline."""
    return html.render(sample_report(ROOT / "sample_logs/lab/service_start/unit_left_masked/webproxy-report.tar.gz"))


@pytest.mark.parametrize("width", [390, 701, 768, 1100, 1120, 1366, 1920])
def test_the_pane_does_not_cover_the_navigation(browser, masked_unit, width):
    script = """
    const isCovered = (one) => {
      one.scrollIntoView({ inline: 'end', block: 'nearest' });  // the bar scrolls if it has no room
      const box = one.getBoundingClientRect(), y = box.top + box.height / 2;
      return [box.left + 2, box.right - 2].some((x) => !one.contains(document.elementFromPoint(x, y)));
    };
    const isShown = (one) => one.checkVisibility();
    const listCovered = () => [...document.querySelectorAll('.bar :is(a, button)')].filter(isShown).filter(isCovered);
    seen.closed = listCovered().map((one) => one.textContent);
    document.getElementById('files-open').click();
    seen.open = listCovered().map((one) => one.textContent);
    seen.bar = document.querySelector('.bar').offsetHeight;
    seen.room = parseFloat(getComputedStyle(document.documentElement).scrollPaddingTop);
    """
    seen = driven(browser, masked_unit, script, size=(width, 900))
    assert (seen["closed"], seen["open"]) == ([], [])
    assert seen["bar"] <= seen["room"]  # else it hides the heading to which a link leads


@pytest.mark.parametrize(("zone", "typed"), [("Asia/Tokyo", "15:59:22"), ("UTC-03:30", "03:29:22")])
def test_scripts_show_and_read_times_in_the_zone_of_the_report(reader, sample, zone, typed):
    reader.open(
        reports.render(sample | {"display_timezone": zone}, "html"), query=f"?view=events&at=2026-11-22+{typed}"
    )
    assert reader.read("#log-rows .at")[0].startswith(typed)
    assert reader.read(".moment b") == [f"At 2026-11-22 {typed}.000 {zone}"]


def test_next_step_names_the_bundle_where_no_finding_has_one():
    report = {"nodes": [{"name": "node1"}], "bundle": {"name": "my logs.tar"}}
    assert suggest_reading(report).endswith("`pcmklog evidence 'my logs.tar' --around '<time>'`")
    report["open_lines"] = [{"at": "2026-11-22T07:00:04.248Z"}]
    assert suggest_reading(report).endswith("`pcmklog timeline 'my logs.tar' --around '2026-11-22 07:00:04' --raw`")
    report["bundle"] = {"name": "`reboot`"}
    assert "reboot" not in suggest_reading(report)


def test_page_lists_configuration_changes():
    page = html.render(rich())
    assert "<td>node pcmk-2: standby = on</td><td>root on pcmk-3 with cibadmin</td>" in page


def test_causes_from_before_the_time_range_are_marked():
    asked = {"since": "2026-11-22T06:46:38.000Z", "until": "2026-11-22T06:50:00.000Z", "causes": ["f1"], "outside": {}}
    page = html.render(rich() | {"window": asked})
    assert page.count(" · before the time range") == 1
    assert "time range 2026-11-22 06:46:38" in page


@pytest.mark.parametrize("view", [html.render, markdown.render])
def test_no_incident_is_left_out_of_the_beginning(view):
    said = view(many(16)).partition('id="timeline"' if view is html.render else "# Details")[0]
    said = re.sub(r"</?(?:code|em)>|`", "", said)
    assert all(f"pcmk-{number} was fenced at" in said for number in range(1, 17))

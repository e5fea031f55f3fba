"""The output on the pages of docs/use/ and in the README is what the program prints."""

import re
import shlex
import shutil
from pathlib import Path

import pytest

from tests.support.page import ROWS
from tests.support.paths import ROOT, SAMPLES, unpack_sample
from tools.golden import drop_rule_set

pytestmark = pytest.mark.slow

INPUTS = dict(re.findall(r"(?m)^(\w+) := (sample_logs/.+)", (ROOT / "Makefile").read_text("utf-8")))
CASE = INPUTS["FIRST_CASE"]
README = (ROOT / "README.md").read_text("utf-8")
HEADLINES = dict(re.findall(r"(?m)^\|.*\]\((sample_logs/\S+)\) \| (.+) \|$", README))
PAGE = (ROOT / "docs/use/first-case.md").read_text("utf-8")
SHOWN_OUTPUT = dict(re.findall(r"(?s)```console\n\$ pcmklog (.+?)\n(.*?)```", PAGE))
ANALYSIS = next(iter(SHOWN_OUTPUT))
OTHER_PAGES = {
    page.stem: examples
    for page in sorted((ROOT / "docs/use").glob("*.md"))
    if page.stem != "first-case"
    and (examples := re.findall(r"(?ms)^\$ (.+?)\n(.*?)(?=^\$ |^```)", page.read_text("utf-8")))
}
FLEET = ("corosync3-missing-certificate.tar.xz", "corosync3-killed-and-fenced.tar.gz", "corosync3-healthy.tar.gz")


def is_shown_truly(shown, printed):
    """Return whether a text is the printed one, wherever its lines wrap and with `...` for anything."""
    parts = (re.escape(" ".join(part.split())) for part in shown.split("..."))
    return bool(re.fullmatch(".*".join(parts), " ".join(printed.split())))


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    found = tmp_path_factory.mktemp("first-case")
    shutil.copy(ROOT / CASE, found)
    unpack_sample(ROOT / CASE, found)
    (found / "sample_logs").symlink_to(SAMPLES)
    (found / "cases").mkdir()
    for name in FLEET:
        shutil.copy(SAMPLES / "bundles" / name, found / "cases")
    return found


@pytest.fixture(scope="module")
def results(run, folder):
    """The result of each command of the page, run in its order."""
    return {command: run(*shlex.split(command), cwd=folder) for command in SHOWN_OUTPUT}


def test_the_page_follows_the_bundle_of_its_example_report_and_reads_it_once():
    assert f"cp {CASE} ." in PAGE
    assert len(SHOWN_OUTPUT) == PAGE.count("\n$ ")
    assert [command for command in SHOWN_OUTPUT if Path(CASE).name in command] == [ANALYSIS]


@pytest.mark.parametrize("command", SHOWN_OUTPUT, ids=lambda command: command.split()[0])
def test_a_command_prints_what_the_page_shows(results, command):
    done = results[command]
    assert (done.returncode, done.stderr) == (int(command.startswith(("analyze", "check"))), "")
    assert is_shown_truly(SHOWN_OUTPUT[command], done.stdout), done.stdout


@pytest.mark.usefixtures("results")
def test_the_steps_for_the_open_cause_work_in_a_browser(reader, folder):
    opening, leads, suspect, search, setting, notes = re.split(r"(?m)^\d\. \*\*.*?\*\*", PAGE)

    def find_typed(step):
        return re.findall(r"`([^`\n]+)`", step)[-1]

    def find_labels(step):
        return re.findall(r"\*(.+?)\*", step)

    def check_quotations(step):
        (pane,) = reader.read("#pane")
        assert {words in pane for words in re.findall(r'"(.+?)"', step)} == {True}, pane

    reader.open((folder / "reports" / find_typed(opening)).read_text("utf-8"))
    reader.click("#pane button", find_labels(leads)[0])
    check_quotations(leads)

    reader.click(".chosen .event-source [data-place]", find_typed(suspect))
    check_quotations(suspect)
    reader.click(ROWS, re.findall(r'"(.+?)"', suspect)[0])
    reader.click("#line button", find_labels(suspect)[-1])

    reader.press("/")
    reader.fill(":focus", find_typed(search))
    for shown, row in zip(re.findall(r"(?m)^ +(\d\d:.*)", search), reader.read(ROWS), strict=True):
        assert " ".join(row.split()).startswith(shown)

    for label in find_labels(setting):
        reader.click("#pane button", label)
    check_quotations(setting)

    opener, edit, *buttons = find_labels(notes)
    reader.click(".story-tools button", opener)
    reader.click("#editor .is-inline p")
    reader.click("#unit-tools button", edit)
    reader.fill(":focus", cause := find_typed(notes))
    for label, button in zip(buttons, ("#editor-page", "#editor-save"), strict=True):
        assert reader.read(button) == [label]
        saved = reader.download(button)
        assert (cause in saved, "Loading RDB" in saved, "monotonic clock" in saved) == (True, True, False)


@pytest.mark.usefixtures("results", "read_once")
@pytest.mark.parametrize("page", OTHER_PAGES)
def test_the_examples_of_the_other_pages_print_what_they_show(run, folder, page):
    (folder / "names.json").unlink(missing_ok=True)
    for command, shown in OTHER_PAGES[page]:
        words, _, source = command.removeprefix("pcmklog ").partition(" < ")
        done = run(*shlex.split(words), cwd=folder, input=(folder / source).read_text("utf-8") if source else None)
        assert done.returncode < 2, done.stderr
        assert is_shown_truly(shown, done.stdout), done.stdout


def test_the_example_of_the_readme_is_from_the_first_screen_of_the_demo(run, folder):
    example = re.search(r"(?s)```text\n(.*?)```", README)[1]
    printed = run("analyze", INPUTS["DEMO"], "--format", "text", cwd=folder).stdout
    assert is_shown_truly(f"...{example}...", printed), printed


def test_the_readme_has_four_headlines() -> None:
    assert len(HEADLINES) == 4


@pytest.mark.parametrize("sample", HEADLINES)
def test_a_headline_of_the_readme_is_the_whole_one_of_its_sample(run, folder, sample):
    printed = run("analyze", sample, "--format", "text", cwd=folder).stdout
    headline = re.match(r"(?s).*?\.(?=\n)", printed)[0]
    assert headline.split() == HEADLINES[sample].split()


@pytest.mark.usefixtures("results")
def test_the_post_mortem_is_the_one_among_the_example_reports(folder):
    written = (folder / "reports/case.db.postmortem.md").read_text("utf-8")
    shipped = (ROOT / "reports/webproxy-report.postmortem.md").read_text("utf-8")
    assert drop_rule_set(written, ".md") == drop_rule_set(shipped, ".md")

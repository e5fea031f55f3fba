"""What the server's tools answer, asked without the protocol."""

import pytest

from pcmklog import pipeline
from pcmklog.cli.serve.tools import Tools
from pcmklog.cli.serve.worker import PAGE, cut_page
from pcmklog.model import PcmklogError
from pcmklog.privacy.standins import StandIns
from pcmklog.report.privacy.secrets.masking import HIDDEN
from tests.support.logs import bundle, text

WORD = "Winter25xyzzy"
LONG = (52, f"alpha1 sssd[4]: {'option ' * 200}grace_period=7 {'option ' * 200}")
RETRY = (53, "alpha1 shop[9]: retrying")
LOG = [
    (50, "alpha1 corosync[7]:   [TOTEM ] A processor failed, forming new configuration."),
    (51, f"alpha1 backup[8]: connecting to 10.9.8.7 with password={WORD} now"),
    *(LONG, RETRY, RETRY),
    (54, f"alpha1 audit[5]: proctitle={f'mysqldump --password={WORD}'.encode().hex().upper()}"),
    (55, "alpha1 shop[9]: Köln reached 10.7.7.7 at 52:54:00:aa:bb:cc for anna@firma.de"),
]
CONFIG = "nodelist {\n  node {\n    ring0_addr: alpha1\n    nodeid: 1\n  }\n}\n"
FILES = {
    "alpha1/var/log/syslog": text(LOG),
    "alpha1/var/log/user.log": text([LONG, RETRY]),
    "alpha1/var/log/daemon.log": "Nov  2 10:00:53 alpha1 shop[9]: retrying\n",
    "alpha1/var/log/shop/app.log": "Shop banner\n" + "2026-11-02 10:00:56 ERROR basket is lost\n" * 2,
    "alpha1/etc/corosync/corosync.conf": CONFIG,
    "alpha1/etc/shop/shop.conf": "bind_with Autumn24plugh\n",
    "alpha1/etc/shadow": "root:Spring23plover:1:\nbin:x:1:\n",
    "beta2/var/log/syslog": text([(60, "beta2 corosync[7]:   [QUORUM] Members[1]: 2")]),
    "beta2/etc/corosync/corosync.conf": CONFIG,
}


@pytest.fixture(scope="module")
def done(tmp_path_factory):
    return pipeline.examine([bundle(tmp_path_factory.mktemp("tools"), FILES)], jobs=1)


@pytest.fixture(scope="module", params=["plain", "redacted"])
def tools(request, done):
    return Tools(done, {"redact": StandIns() if request.param == "redacted" else None})


def test_a_search_finds_the_lines_of_files_that_are_no_logs(tools):
    first, second = tools.lines("RING0_addr")
    assert "/etc/corosync/corosync.conf:3  ring0_addr: " in first
    assert [*tools.lines("ring0_addr", node=second.partition("/")[0])] == [second]
    assert [*tools.lines("ring0_addr", since="10:00:50")] == []


def test_a_search_finds_each_line_of_a_services_log_once(tools):
    assert [len([*tools.lines(word)]) for word in ("banner", "basket")] == [1, 2]


def test_a_long_line_is_cut_around_the_match_and_comes_once(tools):
    (line,) = tools.lines("grace_period")
    assert "10:00:52" in line
    assert "grace_period=7" in line
    assert len(line) < 600


def test_a_line_that_was_logged_twice_comes_twice_however_many_logs_have_it(tools):
    assert len([*tools.lines("retrying")]) == 2


@pytest.mark.parametrize("guess", [WORD, "xyzzy", "password=W", "Autumn24", "Spring23", WORD.encode().hex()])
def test_a_search_confirms_no_secret(tools, guess):
    assert [*tools.lines(guess)] == []


@pytest.mark.slow
def test_every_part_of_a_shown_line_finds_it(tools):
    lines = [line for word in ("backup", "mysqldump", "KÖLN", "bind_with", "TOTEM") for line in tools.lines(word)]
    assert len(lines) == 5
    assert HIDDEN in lines[0]
    for line in lines:
        shown = line.rstrip().partition("  ")[2]
        for part in {*shown.split(), *(shown[at : at + 9] for at in range(0, len(shown), 4))}:
            assert line in tools.lines(part), part


@pytest.mark.parametrize("word", ["nosuchword", "xyzzy", "48213"])
def test_a_search_without_a_hit_redacts_no_line(done, word):
    """Besides its cost, the numbers of later stand-ins would show that a guess was right."""
    names = StandIns()
    assert [*Tools(done, {"redact": names}).lines(word)] == []
    assert "10.9.8.7" not in names.known["address"]


def test_a_search_without_a_hit_can_be_cancelled(done):
    def cancel():
        raise TimeoutError

    with pytest.raises(TimeoutError):
        [*Tools(done, {}, cancel).lines("nosuchword")]


@pytest.mark.parametrize(("place", "count"), [("alpha1/etc/", 3), ("etc/corosync", 2), ("alpha1/shop/", 2)])
def test_a_folder_gives_its_files(done, place, count):
    _, *rows = "".join(Tools(done, {}).show(place)).splitlines()
    assert len(rows) == count


def test_a_folder_is_known_only_by_the_name_that_is_shown(done):
    tools = Tools(done, {"redact": StandIns()})
    assert "corosync.conf" in "".join(tools.show("node1/etc/"))
    with pytest.raises(PcmklogError, match="has no file"):
        tools.show("alpha1/etc/")


def test_a_known_problem_is_explained_by_its_name(tools):
    assert "".join(tools.explain("[drbd-split-brain]")).startswith("drbd-split-brain: ")


def test_pages_end_with_a_line_unless_that_is_longer_than_a_page():
    line = "x" * (PAGE // 3) + "\n"
    parts = [line * 3, "y" * PAGE + "z\n", line]
    pages = [cut_page(parts, page).removesuffix(f"\n[Continued on page {page + 1}.]") for page in range(1, 6)]
    assert pages == [line * 2, line, "y" * PAGE, f"z\n{line}", "There is no such page."]


def test_an_error_does_not_confirm_a_guessed_name(done):
    tools, errors = Tools(done, {"redact": StandIns()}), []
    for guess in ("alpha1", "gamma3"):
        with pytest.raises(PcmklogError, match="no such node") as refusal:
            [*tools.lines("retrying", node=guess)]
        errors.append(tools.mask_error(str(refusal.value), [guess]))
    assert errors[0] == errors[1]

"""A kept database stands for its bundle: the same report, whatever has to be made anew; nobody writes to it."""

import gzip
import json
import resource
import shutil
import signal
import subprocess
import sys
from contextlib import closing

import duckdb
import pytest

from pcmklog.analyze import analyze, examine, show
from pcmklog.model import Given, PcmklogError
from tests.support.paths import ROOT
from tests.support.reports import analyze_briefly, sample_report
from tests.support.selection import name_stack, pick_distinct

pytestmark = pytest.mark.slow

BUNDLES = sorted((ROOT / "sample_logs" / "bundles").iterdir())
WITH_APPLICATION = ROOT / "sample_logs/bundles/corosync3-missing-certificate.tar.xz"
RULE = """'Counts.'
from pcmklog.model import Finding
from pcmklog.rule import rule


@rule("ZZZ999", "counts", "info")
def counts(store):
    for row in store.rows("select node, min(id) as id, count(*) as n from event where node is not null group by node"):
        yield Finding(row.node, f"{row.n} events.", evidence=(row.id,))
"""


@pytest.fixture(scope="module")
def kept(tmp_path_factory):
    """The report on a bundle, and the database that was kept."""
    path = tmp_path_factory.mktemp("kept") / "a bundle's.file"
    return analyze([BUNDLES[0]], database=path), path


def remark(kept, folder, **marks):
    """A copy of the kept file that says something else of itself."""
    copy = shutil.copy(kept[1], folder / "copy")
    with duckdb.connect(copy) as connection:
        for mark, value in marks.items():
            connection.execute("update meta set value = ? where key = ?", [value, mark])
    return copy


@pytest.mark.parametrize(
    "bundle", sorted({WITH_APPLICATION, *pick_distinct(BUNDLES[::-1], name_stack)}), ids=lambda path: path.name
)
def test_the_report_is_that_of_the_bundle(bundle, tmp_path):
    report = analyze([bundle], database=tmp_path / "kept")
    assert report["findings"] or "healthy" in bundle.name
    assert json.dumps(analyze([tmp_path / "kept"])) == json.dumps(report)


@pytest.mark.parametrize("mark", ["deriving", "reading", "schema"])
def test_what_other_code_made_is_made_anew(kept, tmp_path, mark):
    copy = remark(kept, tmp_path, **{mark: "other"})
    assert json.dumps(analyze([copy])) == json.dumps(kept[0])


def when(report):
    return [(finding["code"], finding["at"]) for finding in report["findings"]]


@pytest.fixture(scope="module")
def with_clocks(tmp_path_factory):
    """The report on a bundle whose clocks were given, its database, and the report with another offset."""
    path, zones = tmp_path_factory.mktemp("clocks") / "first", {"": "+02:00"}
    report = analyze_briefly([BUNDLES[1]], database=path, given=Given(zones=zones, offsets={"rh7-a": 3600.0}))
    return report, path, analyze_briefly([BUNDLES[1]], given=Given(zones=zones, offsets={"rh7-a": 1800.0}))


@pytest.mark.parametrize("mark", ["deriving", "reading", None])
def test_what_was_said_of_the_clocks_is_kept_and_used_again(with_clocks, tmp_path, mark):
    report, _, with_other_offset = with_clocks
    assert when(report) != when(sample_report(BUNDLES[1]))
    copy = remark(with_clocks, tmp_path, **({mark: "other"} if mark else {}))
    assert when(analyze_briefly([copy], database=tmp_path / "again")) == when(report)
    assert when(analyze_briefly([tmp_path / "again"])) == when(report)
    other = analyze_briefly([copy], given=Given(offsets={"rh7-a": 1800.0}))
    assert when(other) == when(with_other_offset)


def test_a_file_of_a_later_format_is_one_sentence(kept, tmp_path):
    copy = remark(kept, tmp_path, format="2", pcmklog="9.0")
    with pytest.raises(PcmklogError, match=r"has format 2, written by pcmklog 9\.0.*use a newer pcmklog\.$"):
        analyze([copy])


@pytest.mark.parametrize(
    ("name", "bundle", "given"),
    [
        ("fencing", "FEN601", Given()),
        ("configuration", "CFG704", Given()),
        ("clocks", "CLK901", Given(year=2019, zones={"": "Asia/Tokyo"})),
    ],
)
def test_what_the_first_release_kept_opens_whole(tmp_path, name, bundle, given):
    (tmp_path / name).write_bytes(
        gzip.decompress((ROOT / f"sample_logs/stored/databases/format1/{name}.gz").read_bytes())
    )
    old, fresh = analyze([tmp_path / name]), analyze([ROOT / f"sample_logs/rules/{bundle}/bad"], given=given)
    assert old["findings"] == fresh["findings"] != []
    assert [row["path"] for row in old["sources"]] == [row["path"] for row in fresh["sources"]]
    assert old["bundle"] == fresh["bundle"]


def test_one_to_which_somebody_added_and_removed_notes_is_whole(kept, tmp_path):
    copy = remark(kept, tmp_path)
    with duckdb.connect(copy) as shell:
        shell.execute("create table mine as select range, random() as value from range(200000)")
        shell.execute("checkpoint")
        shell.execute("drop table mine")
    assert analyze([copy])["findings"] == kept[0]["findings"]


def test_a_kept_database_can_be_kept_again(kept, tmp_path):
    analyze([remark(kept, tmp_path, deriving="other")], database=tmp_path / "new")
    assert json.dumps(analyze([tmp_path / "new"])) == json.dumps(kept[0])


def test_a_secret_that_another_file_gives_away_stays_hidden(run, tmp_path):
    """Also in the database of a database: which lines give something away is kept too."""
    folder = tmp_path / "n1"
    folder.mkdir()
    lost = "Nov  2 10:00:01 n1 corosync[7]:   [TOTEM ] A processor failed, forming new configuration.\n"
    told = "Nov  2 10:00:01 n1 fenced[8]: fence_ipmilan -l admin -p Tr0ub4dor+3 -o status\n"
    (folder / "messages").write_text(lost + told)
    (folder / "syslog").write_text(f"{lost}Nov  2 10:00:01 n1 corosync[7]:   [TOTEM ] no plug Tr0ub4dor+3 here\n")
    for number, source in enumerate((folder, tmp_path / "db0", tmp_path / "db1")):
        said = run("lines", source, "--around", "10:00:01", "--within", "5s")
        assert "no plug" in said.stdout, said.stderr
        assert "Tr0ub4dor" not in said.stdout
        run("analyze", source, "--database", tmp_path / f"db{number}", "--format", "json", "--output", tmp_path / "out")


def test_the_file_of_the_user_is_never_written(kept, run, tmp_path):
    folder = tmp_path / "mount"
    folder.mkdir()
    copy = remark(kept, folder, deriving="other")
    before = copy.read_bytes()
    copy.chmod(0o444)
    folder.chmod(0o555)
    assert run("analyze", copy, "--output", "-").returncode in (0, 1)
    assert copy.read_bytes() == before
    assert [file.name for file in folder.iterdir()] == [copy.name]


def test_rules_of_the_user_work_on_it(kept, tmp_path):
    (tmp_path / "counts.py").write_text(RULE)
    found = [finding for finding in analyze([kept[1]], rules=[tmp_path])["findings"] if finding["code"] == "ZZZ999"]
    assert found
    assert all(finding["evidence"] for finding in found)


def test_a_database_of_something_else_is_one_sentence(run, tmp_path):
    other = tmp_path / "other.tar"
    with duckdb.connect(str(other)) as connection:
        connection.execute("create table meta (key varchar, value varchar); create table page as select 1")
    done = run("analyze", other, "--output", "-")
    assert (done.returncode, done.stdout, done.stderr.count("\n")) == (2, "", 1)
    assert "was not written by pcmklog" in done.stderr


@pytest.mark.parametrize("size", [12, 4096, 30000, -4096])
def test_a_damaged_database_is_one_sentence(kept, run, tmp_path, size):
    (tmp_path / "half").write_bytes(kept[1].read_bytes()[:size])
    done = run("analyze", tmp_path / "half", "--output", "-")
    assert done.returncode == 2
    assert done.stderr.count("\n") == 1
    assert "bug in pcmklog" not in done.stderr


def test_the_timeline_is_that_of_the_bundle(kept, run):
    lines = [run("timeline", path, "--around", "f1").stdout for path in (BUNDLES[0], kept[1])]
    assert lines[0] == lines[1] != ""


def test_messages_of_the_user_are_looked_for_in_its_text(kept, tmp_path):
    (tmp_path / "own.toml").write_text(
        "[[message]]\nkind = 'corosync.started'\ntemplate = 'Successfully read config from <own>'\n"
        "sample = 'Successfully read config from /etc/cluster/cluster.conf'\n"
    )
    reports = [json.dumps(analyze([path], messages=[tmp_path])) for path in (BUNDLES[0], kept[1])]
    assert reports[0] == reports[1] != json.dumps(kept[0])


def test_it_stands_for_a_whole_bundle(kept):
    with pytest.raises(PcmklogError, match="holds a whole bundle"):
        analyze([kept[1], BUNDLES[1]])


def test_a_file_that_cannot_be_written_whole_is_not_there(run, tmp_path):
    def full():
        resource.setrlimit(resource.RLIMIT_FSIZE, (1 << 16, 1 << 16))

    done = run("analyze", BUNDLES[0], "--quiet", "--output", "-", "--database", tmp_path / "kept", preexec_fn=full)
    assert (done.returncode, done.stderr.count("\n")) == (2, 1)
    assert "cannot be written" in done.stderr
    assert list(tmp_path.iterdir()) == []


def test_a_folder_that_is_not_there_is_told_before_the_work(run, tmp_path):
    done = run("analyze", BUNDLES[0], "--output", "-", "--database", tmp_path / "nowhere" / "kept", timeout=5)
    assert (done.returncode, done.stdout) == (2, "")
    assert "nowhere" in done.stderr


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
@pytest.mark.parametrize("seconds", [1.0, 2.0])
def test_an_interrupted_run_leaves_the_whole_file_or_none(tmp_path, number, seconds):
    command = [
        sys.executable,
        "-m",
        "pcmklog",
        "analyze",
        str(BUNDLES[0]),
        "-o",
        "-",
        "--database",
        str(tmp_path / "kept"),
    ]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as process:
        try:
            process.wait(seconds)
        except subprocess.TimeoutExpired:
            process.send_signal(number)
        error = process.communicate()[1]
    assert b"Traceback" not in error
    left = [file.name for file in tmp_path.iterdir()]
    assert left in ([], ["kept"])
    if left:
        assert analyze([tmp_path / "kept"])["bundle"]["name"] == BUNDLES[0].name


def test_the_files_are_listed_without_the_raw_events(kept, tmp_path):
    with duckdb.connect(copy := remark(kept, tmp_path)) as connection:
        connection.execute("drop table raw_event")
    assert show([copy]) == show([kept[1]])


def test_the_pages_of_its_file_take_no_more_memory_than_loading(kept):
    with closing(examine([kept[1]]).store) as store:
        assert store.one("select parse_formatted_bytes(current_setting('memory_limit')) as n").n <= 160e6

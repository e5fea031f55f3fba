"""A bundle is read once; the answers are the same, never stale, and trouble with the cache costs only time."""

import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import duckdb
import pytest

from pcmklog import analyze, pipeline
from pcmklog.database.internal_errors import list_failed_parts
from pcmklog.database.wrapped_lines import MAX_PASTE_LINES
from pcmklog.incidents.kept_results import Diagnoses
from pcmklog.model import Given
from pcmklog.query.cache import keys
from pcmklog.query.cache.entry import read_results
from pcmklog.query.cache.folder import MAX_UNUSED_S, list_entries, prune_entries
from pcmklog.query.cache.session import CacheSession
from tests.support.paths import ROOT, SAMPLES, unpack_sample
from tests.support.server import talk
from tests.support.shop import FAILED, write_shop

pytestmark = pytest.mark.slow

BUNDLE = SAMPLES / "lab/service_start/unit_left_masked/webproxy-report.tar.gz"
ORDERS = [(400 + n / 10, "n1", f"shopd[7]: order {n} paid") for n in range(MAX_PASTE_LINES)]
STOPPED_BY_HAND = "sudo[7]:      ops : PWD=/ ; USER=root ; COMMAND=/usr/bin/mysqladmin shutdown"
REPORT = ("analyze", "--format", "json", "--output", "-")


@pytest.fixture
def folder(tmp_path, monkeypatch):
    """The folder of the entries, in a new home whose cache is on."""
    monkeypatch.delenv("PCMKLOG_NO_CACHE")
    monkeypatch.delenv("XDG_CACHE_HOME", raising=False)
    monkeypatch.setenv("HOME", str(tmp_path))
    return tmp_path / ".cache/pcmklog/analyses"


@pytest.fixture(scope="module")
def case(tmp_path_factory):
    """An archive with a fault, just too long for a paste: enough for all that happens to an entry as a whole."""
    work = tmp_path_factory.mktemp("case")
    return Path(shutil.make_archive(work / "shop", "gztar", write_shop(work / "logs", *FAILED, *ORDERS)))


def run_in_new_home(run, bundle, home):
    """Return the first analysis of a bundle, and the cache that it left."""
    own = {name: value for name, value in os.environ.items() if name not in ("PCMKLOG_NO_CACHE", "XDG_CACHE_HOME")}
    return run(*REPORT, bundle, env=own | {"HOME": str(home)}), home / ".cache"


@pytest.fixture(scope="module")
def first_run(run, case, tmp_path_factory):
    return run_in_new_home(run, case, tmp_path_factory.mktemp("home"))


@pytest.fixture(scope="module")
def real_cache(run, tmp_path_factory):
    return run_in_new_home(run, BUNDLE, tmp_path_factory.mktemp("home"))[1]


def copy_entry(cache, folder):
    shutil.copytree(cache, folder.parents[1])
    (found,) = list_entries(folder)
    return found.path


@pytest.fixture
def entry(first_run, folder):
    return copy_entry(first_run[1], folder)


def answer(done):
    assert done.returncode < 2, done.stderr
    return done.returncode, done.stdout


def count_entries(folder):
    return len(list_entries(folder)) if folder.exists() else 0


def examine(paths, **options):
    """Return the analysis, and whether the bundle was read for it."""
    read = []
    with CacheSession() as cache:
        done = pipeline.explain(pipeline.examine(paths, cache=cache, progress=lambda *_: read.append(1), **options))
    return done, bool(read)


@pytest.mark.parametrize(
    "words",
    [
        "analyze --format html --output -",
        "analyze --format json --output - --around f1 --display-tz +08:00",
        "analyze --format json --output - --ignore RSC8 --redact",
        "evidence",
        "timeline --around f1",
        "lines --around f1",
        "why proxy",
        "whois px-south",
        "show px-south/journal.log:161",
        "check",
        "sql 'from causes'",
    ],
)
def test_the_answer_is_the_same_with_and_without_it(run, real_cache, folder, words):
    entry = copy_entry(real_cache, folder)
    command, *rest = shlex.split(words)
    os.utime(entry, (before := time.time() - 100, before))
    expected = answer(run(command, BUNDLE, *rest, "--no-cache"))
    assert entry.stat().st_mtime == pytest.approx(before, abs=1)
    assert answer(run(command, BUNDLE, *rest)) == expected
    assert entry.stat().st_mtime > before + 1
    assert count_entries(entry.parent) == 1


def test_the_names_to_redact_are_collected_once(run, real_cache, folder):
    entry = copy_entry(real_cache, folder)
    command = ("lines", BUNDLE, "--around", "f1", "--redact")
    first = answer(run(*command))
    results = [name for file in entry.glob("results-*") for name in read_results(file)]
    assert "pcmklog.report.privacy.identity.names.collect_names" in results
    assert answer(run(*command)) == first
    assert "px-south" not in first[1]


def test_the_first_use_says_so_in_one_line_and_only_the_user_can_read_it(case, run, first_run, entry):
    done, cache = first_run
    assert done.stderr.count("\n") == 1
    assert str(cache) in done.stderr
    assert run("show", case).stderr == ""
    own = cache / "pcmklog/analyses"
    assert [path for path in (own, *own.rglob("*")) if path.stat().st_mode & 0o077] == []
    assert entry.exists()


def test_nothing_is_read_or_diagnosed_a_second_time(folder):
    (first, was_read), (second, was_read_again) = examine([BUNDLE]), examine([BUNDLE])
    assert (was_read, was_read_again, count_entries(folder)) == (True, False, 1)
    results = first.store.results
    assert results.pickle_new(()).keys() == results.list_names()  # each can be kept
    assert any(name.startswith("diagnosis") for name in results.list_names())
    assert second.store.results.list_names() == results.list_names()
    assert second.reports[0].diagnosis == first.reports[0].diagnosis
    assert any(second.reports[0].diagnosis.root is finding for finding in second.findings)


def test_evidence_is_ranked_once_for_each_subject(run, real_cache, folder):
    entry = copy_entry(real_cache, folder)
    subjects = [(), ("--prompt", "--question", "Why?"), ("--around", "f1"), ("--size", "4000"), ("--redact",)]
    first = [answer(run("evidence", BUNDLE, *words)) for words in subjects]
    assert first == [answer(run("evidence", BUNDLE, *words, "--no-cache")) for words in subjects]
    names = [name for results in entry.glob("results-*") for name in read_results(results)]  # a file for each zone
    assert sum(name.startswith("evidence ") for name in names) == 2


def test_a_repeated_evidence_loads_no_rule_and_no_reader(run, real_cache, folder):
    copy_entry(real_cache, folder)
    words = ("evidence", BUNDLE, "--display-tz", "+08:00")
    first = run(*words)
    again = run(*words, fresh=True, env=os.environ | {"PYTHONPROFILEIMPORTTIME": "1"})
    assert again.stdout == first.stdout == run(*words, "--no-cache").stdout
    assert "pcmklog.query.evidence.text" in again.stderr
    assert not re.search(r"pcmklog\.(pipeline|rules\.resources|ingest\.files\.read)", again.stderr)


@pytest.mark.usefixtures("folder")
def test_a_kept_answer_with_secrets_is_not_given_to_who_did_not_ask_for_them(run, tmp_path):
    typed = (85, "n1", f"{STOPPED_BY_HAND} --password=Tapir+4711x")
    logs = write_shop(tmp_path / "logs", *FAILED, *ORDERS, typed)
    shown = ["Tapir+4711x" in run("evidence", logs, *words).stdout for words in [("--show-secrets",), ()] * 2]
    assert shown == [True, False, True, False]


@pytest.mark.parametrize(("lines", "count"), [([(85, "n1", STOPPED_BY_HAND)], 1), ([], 2)])
@pytest.mark.usefixtures("folder")
def test_a_diagnosis_without_leads_is_made_again_only_if_it_needed_them(tmp_path, lines, count):
    done, _ = examine([write_shop(tmp_path / "logs", *FAILED, *ORDERS, *lines)])
    by_id = {finding.id: finding for finding in done.findings}
    Diagnoses(done.store, done.incidents, done.findings).find(done.incidents[0], by_id, has_leads=False)
    assert sum(name.startswith("diagnosis i1") for name in done.store.results.list_names()) == count


def test_other_content_of_the_same_size_and_date_is_read_anew(case, folder, tmp_path):
    unpack_sample(case, logs := tmp_path / "logs")
    examine([logs])
    log = logs / "n1/messages"
    state = log.stat()
    log.write_bytes(log.read_bytes().replace(b"order 7 paid", b"order 7 lost"))
    os.utime(log, ns=(state.st_atime_ns, state.st_mtime_ns))
    assert examine([logs])[1]
    assert count_entries(folder) == 2


def test_files_clocks_and_messages_are_part_of_the_key(tmp_path):
    (case := tmp_path / "case").mkdir()
    (own := tmp_path / "messages").mkdir()
    seen = [keys.compute_bundle_key([case], options) for options in ({}, {"given": Given(year=2020)})]
    for file, text in ((case / "a", "x"), (case / "b", "x"), (own / "a.toml", "#"), (own / "a.toml", "##")):
        file.write_text(text)
        seen.append(keys.compute_bundle_key([case], {"messages": [own]}))
    for part in ("case.tar.001", "case.tar.002"):
        (tmp_path / part).write_text("x")
        seen.append(keys.compute_bundle_key([tmp_path / "case.tar.001"], {}))
    assert len({*seen} - {None}) == len(seen)


def test_changed_code_has_another_key(tmp_path):
    shutil.copytree(ROOT / "pcmklog", tmp_path / "pcmklog")
    script = "from pcmklog.query.cache import keys; print(keys.compute_bundle_key([], {}))"

    def compute_key():
        return subprocess.check_output([sys.executable, "-c", script], cwd=tmp_path)

    before = compute_key()
    assert compute_key() == before
    (tmp_path / "pcmklog/rules/engine/causes.toml").write_text("")
    assert compute_key() != before


def test_the_rules_of_a_user_run_each_time(case, run, entry, tmp_path):
    (rules := tmp_path / "rules").mkdir()
    (rules / "own.py").write_text(
        "import os\nfrom pcmklog.model import Finding\nfrom pcmklog.rule import rule\n"
        "@rule('OWN001', 'own', 'info')\ndef own(store):\n    yield Finding(None, os.environ['TITLE'], evidence=(1,))\n"
    )
    for title in ("First title.", "Second title."):
        assert title in run(*REPORT, case, "--rules", rules, env=os.environ | {"TITLE": title}).stdout
    assert count_entries(entry.parent) == 1


def test_pipes_pastes_machines_and_python_keep_nothing(case, run, folder):
    with case.open("rb") as stream:
        answer(run("show", "-", stdin=stream))
    answer(run("show", SAMPLES / "excerpts/address-after-update.log"))
    analyze.show([case])
    assert keys.compute_bundle_key([Path("/")], {}) is None
    assert count_entries(folder) == 0


@pytest.mark.parametrize("variable", ["PCMKLOG_NO_CACHE", "PCMKLOG_CONFIG"])
def test_a_variable_or_a_setting_turns_it_off(case, run, folder, tmp_path, variable):
    (settings := tmp_path / "config.toml").write_text("no-cache = true")
    answer(run("show", case, env=os.environ | {variable: str(settings) if "CONFIG" in variable else "1"}))
    assert not folder.exists()


def test_the_server_keeps_its_analysis(case, folder):
    assert not talk(lambda client: client.call_tool("show", {}), case).is_error
    assert count_entries(folder) == 1


def test_it_is_listed_and_cleared(case, run, entry):
    assert str(case) in run("cache").stdout
    assert run("cache", "clear").stdout.startswith("Deleted 1 bundle")
    assert not entry.exists()
    assert run("cache").stdout == "No bundle is cached.\n"


@pytest.mark.parametrize(("unused", "stays"), [(MAX_UNUSED_S - 600, True), (MAX_UNUSED_S + 600, False)])
def test_any_command_deletes_what_was_unused_for_two_days(run, entry, unused, stays):
    os.utime(entry, (time.time() - unused,) * 2)
    run("rules", "list", env=os.environ | {"PCMKLOG_NO_CACHE": "1"})
    assert entry.exists() is stays


def test_beyond_the_limit_the_least_recently_used_go(tmp_path):
    for age, letter in enumerate("abc"):
        (path := tmp_path / (letter * 32)).mkdir()
        (path / "text").write_bytes(b"x" * 100)
        os.utime(path, (time.time() - 60 * age,) * 2)
    prune_entries(tmp_path, max_bytes=250)
    assert [one.path.name[0] for one in list_entries(tmp_path)] == ["a", "b"]


@pytest.mark.parametrize("name", ["tables.duckdb", "text.zst", "entry.json", "results-*"])
def test_a_damaged_entry_is_replaced(case, run, first_run, entry, name):
    file = next(entry.glob(name))
    damaged = bytearray(file.read_bytes())
    damaged[len(damaged) // 2] ^= 1
    file.write_bytes(damaged)
    done = run(*REPORT, case)
    assert (answer(done), done.stderr) == (answer(first_run[0]), "")
    assert file.read_bytes() != damaged


@pytest.mark.parametrize("room", [1_000, 100_000, 500_000])
def test_a_full_disk_costs_only_time(case, fork_server, first_run, folder, room):
    done = fork_server.run([*REPORT, str(case)], timeout=120, max_file_bytes=room)
    assert (answer(done), done.stderr) == (answer(first_run[0]), "")
    assert [*folder.iterdir()] == []


def test_an_entry_that_failed_does_not_disturb_the_analysis_before_it_is_detached(case, tmp_path):
    """After a failed checkpoint, DuckDB refuses every query of its catalogue until that database is detached."""

    def fail_checkpoint(store):
        cursor = store.connection.cursor()
        cursor.execute(f"attach '{tmp_path / 'full.duckdb'}' as entry; create table entry.rows as select 1")
        cursor.execute("set debug_checkpoint_abort = 'before_header'")
        with pytest.raises(duckdb.Error):
            cursor.execute("checkpoint entry")
        cursor.execute("reset debug_checkpoint_abort")

    done = pipeline.explain(pipeline.examine([case], on_read=fail_checkpoint))
    assert list_failed_parts(done.store) == []


def test_a_home_without_write_access_costs_only_time(case, run, first_run, folder):
    folder.parents[1].write_text("not even root can make a folder here")
    done = run(*REPORT, case)
    assert (answer(done), done.stderr) == (answer(first_run[0]), "")


@pytest.mark.parametrize("number", [signal.SIGKILL, signal.SIGTERM])
def test_a_killed_run_costs_only_time(case, run, first_run, folder, number):
    with subprocess.Popen([sys.executable, "-m", "pcmklog", *REPORT, case], stdout=subprocess.DEVNULL) as process:
        while process.poll() is None and not (folder.exists() and any(folder.iterdir())):
            time.sleep(0.005)
        process.send_signal(number)
    assert process.returncode in (-number, 128 + number)
    assert answer(run(*REPORT, case)) == answer(first_run[0])
    assert (count_entries(folder), [*folder.glob(".*")]) == (1, [])


def test_two_runs_at_once_cost_only_time(case, run, first_run, folder):
    with ThreadPoolExecutor(2) as pool:
        answers = [*pool.map(lambda _: answer(run(*REPORT, case, fresh=True)), range(2))]
    assert answers == [answer(first_run[0])] * 2
    assert (count_entries(folder), [*folder.glob(".*")]) == (1, [])


@pytest.mark.parametrize("has_entry", [False, True])
def test_clearing_deletes_what_a_run_on_another_host_left(run, entry, folder, has_entry):
    left = folder / ".pcmklog-elsewhere-12-00ff00ff00ff00ff"
    (shutil.copytree if has_entry else os.renames)(entry, left / "entry")
    assert "the logs of 1 unfinished run" in run("cache").stdout
    assert run("cache", "clear").returncode == 0
    assert not [*folder.rglob("text.zst")]
    assert run("cache").stdout == "No bundle is cached.\n"

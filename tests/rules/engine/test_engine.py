"""The engine merges and limits by values, records what it drops, and knows no rule by its code."""

import re
from itertools import count

import pytest

from pcmklog import pipeline
from pcmklog.analyze import analyze, load
from pcmklog.incidents.grouping.incidents import find_incidents
from pcmklog.model import Finding
from pcmklog.rule import rules
from pcmklog.rules.engine import causes
from pcmklog.store import Store
from tests.support.logs import bundle, loaded
from tests.support.paths import ROOT, RULE_SAMPLES, SAMPLES

CODE = re.compile(r"\b(?:ORD|FRK|VER|MEM|QRM|FEN|CFG|RSC|CLK|SYS|LOG)\d{1,3}\b")
RESULT = "2026-01-{:02}T{:02}:{:02}:00+00:00 birch pacemaker-controld[65]: notice: Result of {} operation for {} on birch: error\n"  # noqa: E501
CIB_LOST = "Nov  2 10:00:05 birch crmd[7]: error: Connection to the CIB terminated\n"


def failed_start(resource):
    return RESULT.format(7, 9, 0, "start", resource)


def status(*resources):
    failed = "".join(
        f"  * {name}_start_0 on birch 'error' (1): call=7, status='complete', exitreason='', "
        "last-rc-change='2026-01-07 09:00:00Z', queued=0ms, exec=20ms\n"
        for name in resources
    )
    return f"[root@birch ~]# pcs status\nFailed Resource Actions:\n{failed}"


def report(folder, files, **options):
    return analyze([bundle(folder, files)], jobs=1, page=False, **options)


def dropped(found):
    return [(row["code"], row["reason"], row["superseded_by"], row["count"]) for row in found["dropped"]]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("logged", "shown", "reported"),
    [
        ("db2", ["db"], [["db"], ["db2"]]),
        ("db2", ["db2", "db"], [["db2"], ["db2", "db"]]),
        ("db", ["db"], [["db"]]),
        ("db", ["db:0"], [["db"]]),
    ],
)
def test_status_output_is_a_duplicate_only_of_the_same_resources(tmp_path, logged, shown, reported):
    found = report(tmp_path, {"messages": failed_start(logged), "status.txt": status(*shown)})
    assert sorted(one["resources"] for one in found["findings"] if one["code"] == "RSC802") == reported
    assert (("RSC802", "duplicate", "RSC802", 1) in dropped(found)) == (len(reported) == 1)


def test_findings_say_what_they_are_about(tmp_path):
    killed = "2026-01-07T12:00:00+00:00 birch pacemakerd[31]: error: pacemaker-based[33] terminated with signal 11\n"
    found = report(tmp_path, {"messages": failed_start("db") + killed})["findings"]
    assert [[one[key] for key in ("code", "resources", "operation", "daemon", "pid", "variant")] for one in found] == [
        ["RSC802", ["db"], "start", None, None, None],
        ["FRK203", [], None, "pacemaker-based", 33, "crashed"],
    ]


@pytest.mark.slow
def test_a_saved_database_has_the_values_and_the_dropped_candidates(tmp_path):
    files = {"messages": failed_start("db"), "status.txt": status("db")}
    first = report(tmp_path / "bundle", files, database=tmp_path / "case.db")
    for options in ({}, {"ignore": ["CLK"]}):  # as it was saved, and with the rules run again
        again = analyze([tmp_path / "case.db"], page=False, **options)
        assert again["findings"] == first["findings"]
        assert again["dropped"] == first["dropped"] != []


def test_a_suppressed_line_is_recorded_with_its_reason_and_place(tmp_path):
    stopping = "Nov  2 10:00:04 birch pacemakerd[3]: notice: Shutting down Pacemaker\n"
    found = report(tmp_path, {"messages": stopping + CIB_LOST})
    assert found["findings"] == []
    (row,) = (row for row in found["dropped"] if row["code"] == "FRK203")
    assert (row["reason"], row["detail"], row["node"]) == ("suppressed", "it is normal near shutdown", "birch")
    assert (row["file"].rpartition("/")[2], row["line"]) == ("messages", 2)


@pytest.mark.slow
def test_a_line_that_the_length_of_the_log_keeps_from_being_reported_leaves_a_note(tmp_path):
    others = "".join(f"Nov  2 10:00:00 birch systemd[1]: Started Session {n} of user root.\n" for n in range(600))
    found = report(tmp_path, {"messages": others + CIB_LOST})
    assert found["findings"] == []
    assert ("FRK203", "long-input", None, 1) in dropped(found)
    (note,) = found["unread"]
    assert re.search(r"messages:601 .* 60 lines .* 500 lines", note["text"])


@pytest.mark.slow
def test_many_failures_of_one_resource_do_not_hide_another(tmp_path):
    names = ["backup", *["web1"] * 1009, "hanadb"]
    log = "".join(RESULT.format(7 + n // 48, n // 2 % 24, n % 2 * 30, "start", name) for n, name in enumerate(names))
    found = report(tmp_path, {"messages": log}, select=["RSC"])
    assert [one["resources"] for one in found["findings"]] == [["backup"], *[["web1"]] * 1000, ["hanadb"]]
    assert found["findings"][1]["title"].startswith("10 earlier findings of this kind for web1 on birch")
    assert "hanadb" in found["verdict"]["summary"]
    assert dropped(found) == [("RSC802", "limit", None, 10)]


# ---------------------------------------------------------------- crash dumps

PANIC = "[  812.345678] Kernel panic - not syncing: Fatal exception\n"
RESET = (
    "2026-03-01T10:00:00+00:00 birch corosync[40]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up\n"
    "2026-03-01T10:30:00+00:00 birch corosync[40]:   [QUORUM] Members[1]: 1\n"
    "2026-03-01T10:32:00+00:00 birch kernel: Linux version 5.14.0 (mockbuild@example) #1 SMP\n"
    "2026-03-01T10:32:10+00:00 birch corosync[41]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up\n"
)


def crashes(folder, *dumps):
    """Return time and severity of each kernel crash, and whether it caused anything."""
    files = {f"birch/var/crash/{name}": PANIC.replace("812", str(800 + n)) for n, name in enumerate(dumps)}
    found = report(folder, {"birch/var/log/messages": RESET, **files})["findings"]
    assert "ORD109" in {one["code"] for one in found}
    led = {cause for one in found for cause in one["caused_by"]}
    return [(one["at"], one["severity"], one["id"] in led) for one in found if one["code"] == "SYS960"]


@pytest.mark.slow
@pytest.mark.parametrize(
    "name",
    ["127.0.0.1-2024-03-01-02:00:00/vmcore-dmesg.txt", "2024-03-01-02-00/dmesg", "202403010200/dmesg.202403010200"],
)
def test_a_crash_dump_from_before_the_logs_is_a_remark(tmp_path, name):
    assert crashes(tmp_path, name) == [("2024-03-01T02:00:00.000Z", "info", False)]


def test_a_crash_dump_without_a_date_is_no_cause(tmp_path):
    assert crashes(tmp_path, "saved/vmcore-dmesg.txt") == [(None, "warning", False)]


def test_the_crash_dump_of_a_reset_is_its_cause_beside_an_old_one(tmp_path):
    dumps = (f"127.0.0.1-{time}/vmcore-dmesg.txt" for time in ("2024-03-01-02:00:00", "2026-03-01-10:30:40"))
    assert crashes(tmp_path, *dumps) == [
        ("2024-03-01T02:00:00.000Z", "info", False),
        ("2026-03-01T10:30:40.000Z", "critical", True),
    ]


# ---------------------------------------------------------------- titles and codes

# Causes that hold only for one variant or daemon of a fault.
PASTES = {
    "CFG705-MEM407": [
        "heartbeat: [7]: ERROR: node [elm] failed authentication",
        "heartbeat: [7]: WARN: node elm: is dead",
    ],
    "CFG705-RSC802": [
        "pacemaker-controld[7]: error: A cluster connection will not be possible until the key is available",
        "pacemaker-controld[7]: notice: Result of start operation for remote1 on birch: error",
    ],
    "FEN608-ORD113": [
        "sbd[7]: error: Failed to init device /dev/sdb1",
        "systemd[1]: Dependency failed for Pacemaker High Availability Cluster Manager.",
    ],
    "FRK203-QRM501": [
        "systemd[1]: corosync.service: Main process exited, code=killed, status=9/KILL",
        "pmxcfs[8]: [status] notice: node lost quorum",
    ],
}


def conclusions(store):
    """Return everything that is concluded from a store, but for the titles."""
    found = causes.link_findings(causes.number_findings(pipeline.find(store, rules())))
    return (
        [vars(one) | {"title": "", "omits_node": False} for one in found],
        find_incidents(store, found),
        [one.id for one in causes.find_roots(found)],
        store.rows("from dropped_candidate"),
    )


def assert_titles_decide_nothing(store, monkeypatch):
    before = conclusions(store)
    init, numbers = Finding.__init__, count()

    def with_other_words(self, *args, **kwargs):
        init(self, *args, **kwargs)
        object.__setattr__(self, "title", f"Other words, number {next(numbers)}.")

    monkeypatch.setattr(Finding, "__init__", with_other_words)
    assert conclusions(store) == before
    assert next(numbers) > 0
    return before


@pytest.mark.slow
@pytest.mark.parametrize("link", PASTES)
def test_other_titles_change_no_cause(tmp_path, monkeypatch, link):
    log = "".join(f"Nov  2 10:00:05 birch {line}\n" for line in PASTES[link])
    findings, *_ = assert_titles_decide_nothing(loaded(tmp_path, {"messages": log}), monkeypatch)
    codes = {one["id"]: one["code"] for one in findings}
    assert link in {f"{codes[cause]}-{one['code']}" for one in findings for cause in one["caused_by"]}


def test_other_titles_change_no_merge(tmp_path, monkeypatch):
    store = loaded(tmp_path, {"messages": failed_start("db") + CIB_LOST, "status.txt": status("db")})
    *_, record = assert_titles_decide_nothing(store, monkeypatch)
    assert "duplicate" in {row.reason for row in record}


@pytest.mark.slow
@pytest.mark.parametrize(
    "path",
    [SAMPLES / "bundles/corosync3-killed-and-fenced.tar.gz", SAMPLES / "status", *RULE_SAMPLES.glob("QRM506/bad*")],
    ids=lambda path: path.name,
)
def test_other_titles_change_no_finding(monkeypatch, path):
    store = Store()
    load([path], store)
    assert_titles_decide_nothing(store, monkeypatch)


def sources(folder):
    return [path for path in folder.rglob("*") if path.suffix in (".py", ".toml", ".sql", ".j2", ".js")]


@pytest.mark.parametrize("code", ["RSC802", "FEN602", "MEM407"])
def test_only_rules_and_the_graph_of_causes_name_a_code(code):
    naming = {
        path.relative_to(ROOT / "pcmklog") for path in sources(ROOT / "pcmklog") if code in path.read_text("utf-8")
    }
    is_of_rule = re.compile(r"rules/\w+/[a-z]{3}\d{3}_\w+\.(py|toml)").fullmatch
    tables = {"rules/engine/causes.toml", "incidents/findings/roles.toml"}  # the second lists mere consequences
    assert {str(path) for path in naming if not is_of_rule(str(path))} <= tables


def test_the_engine_names_no_code():
    modules = [*(ROOT / "pcmklog/incidents").rglob("*.py"), *(ROOT / "pcmklog/rules/engine").glob("*.py")]
    examples = {"baseline.py"}  # its docstring shows a baseline file
    assert {path.name for path in modules if CODE.search(path.read_text("utf-8"))} == examples

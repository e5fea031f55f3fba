"""An error that was copied from the log file of a service is reported, whatever was copied together with it."""

import textwrap

import pytest

from pcmklog.model import PcmklogError
from pcmklog.parsers.pasted.wrapped_services import join_service_lines
from pcmklog.parsers.software.meanings import read_service_line
from pcmklog.report.blocks.quotations import format_message
from tests.support.reports import analyze_briefly

MESSAGE = 'FATAL:  could not create file "pg_wal/xlogtemp.88": No space left on device'
ERROR = f"2026-04-07 08:30:02.250 UTC [88] {MESSAGE}"
REDIS_MESSAGE = "Can't open the append-only file: Permission denied"
REDIS_ERROR = f"61:M 07 Apr 2026 08:30:02.250 # {REDIS_MESSAGE}"
NGINX_ERROR = "2026/04/07 08:30:02 [emerg] 51#51: bind() to 0.0.0.0:443 failed (98: Address already in use)"
HARMLESS = (
    "2026-04-07T08:30:03+00:00 db1 pacemaker-controld[70]: notice: State transition S_TRANSITION_ENGINE -> S_IDLE"
)


def write_failed_start(resource, time="2026-04-07T08:30:03+00:00"):
    return f"{time} db1 pacemaker-controld[70]: notice: Result of start operation for {resource} on db1: error"


def write_routine(count):
    return [
        f"2026-04-07 07:{n // 60:02}:{n % 60:02}.000 UTC [80] LOG:  checkpoint starting: time" for n in range(count)
    ]


def write_cluster_routine(count):
    return [HARMLESS.replace("08:30:03", f"08:{n // 60:02}:{n % 60:02}") for n in range(count)]


def analyze_lines(directory, lines, end="\n"):
    (directory / "copied.txt").write_text("\n".join(lines) + end)
    return analyze_briefly([directory / "copied.txt"], jobs=1)


def list_reported_lines(report):
    return [
        line["line"] for finding in report["findings"] if finding["code"] == "SYS966" for line in finding["evidence"]
    ]


def list_blamed_lines(report):
    (incident,) = report["postmortem"]["incidents"]
    return [line["line"] for entry in (*incident["cause"], *incident["suspects"]) for line in entry["lines"]]


def list_quoted_lines(report):
    return [row["evidence"]["line"] for row in report["postmortem"]["paste"]["quoted"]]


@pytest.mark.parametrize(
    "copy",
    [
        ERROR.replace(":  ", ":\u00a0 "),
        ERROR.replace(" ", "\u00a0"),
        ERROR.replace('"pg_wal/xlogtemp.88"', "\u201cpg_wal/xlogtemp.88\u201d"),
        f"\x1b[1;31m{ERROR}\x1b[0m",
        f"\ufeff{ERROR}",
        f"> > {ERROR}",
        f"- {ERROR}",
        f"   412\t{ERROR}",
        f"db-1  | {ERROR}",
        f"log/postgresql-Tue.log:412:{ERROR}",
    ],
)
def test_a_copied_line_is_repaired(copy):
    line = read_service_line(copy)
    assert (line.software.name, line.message) == ("postgresql", MESSAGE)


def test_the_process_id_of_redis_is_not_taken_for_a_line_number():
    assert read_service_line(REDIS_ERROR).message == read_service_line(f"7:{REDIS_ERROR}").message == REDIS_MESSAGE


def test_a_line_that_syslog_passes_on_is_not_from_the_file_of_the_service():
    assert read_service_line(f"Apr  7 08:30:02 db1 postgres[88]: {ERROR}") is None


@pytest.mark.slow
@pytest.mark.parametrize(
    "lines",
    [
        [*write_routine(99), ERROR],
        [*write_routine(499), ERROR],
        [
            *(f"2026/04/07 08:{n // 60:02}:{n % 60:02} [notice] 51#51: signal process started" for n in range(60)),
            NGINX_ERROR,
        ],
        [ERROR.replace(":  ", ":\u00a0 ")],
        [f"\x1b[31m{REDIS_ERROR}\x1b[0m"],
    ],
    ids=["100 lines", "500 lines", "nginx", "no-break space", "colours"],
)
def test_the_error_is_a_finding_and_routine_is_not_quoted(tmp_path, lines):
    report = analyze_lines(tmp_path, lines)
    assert list_reported_lines(report) == list_quoted_lines(report) == [len(lines)]


@pytest.mark.slow
@pytest.mark.parametrize("lines", [textwrap.wrap(ERROR, 72), [ERROR[:80], ERROR[80:]]], ids=["mail", "terminal"])
def test_a_wrapped_error_is_reported_in_full(tmp_path, lines):
    (finding,) = (finding for finding in analyze_lines(tmp_path, lines)["findings"] if finding["code"] == "SYS966")
    assert " ".join(MESSAGE.split()) in finding["title"]


@pytest.mark.parametrize("below", ["", "root@db1:~# df -h", NGINX_ERROR[:60], "\tSELECT 1"])
def test_only_the_rest_of_a_service_line_is_joined(below):
    assert join_service_lines([ERROR[:70], below]) == []


def test_a_coloured_line_is_quoted_without_its_codes():
    assert format_message(f"\x1b[31m{REDIS_ERROR}\x1b[0m") == format_message(REDIS_ERROR)


@pytest.mark.slow
def test_the_refusal_of_a_longer_log_names_the_limit(tmp_path):
    with pytest.raises(PcmklogError, match=r"postgresql.* 500 lines"):
        analyze_lines(tmp_path, [*write_routine(500), ERROR])


@pytest.mark.slow
@pytest.mark.parametrize("end", ["\n", ""], ids=["newline", "no newline"])
@pytest.mark.parametrize(
    ("lines", "number"),
    [
        ([ERROR, write_failed_start("sales-pgsql")], 1),
        ([ERROR, write_failed_start("sales")], 1),
        ([ERROR, write_failed_start("sales-pgsql", "2026-04-07T10:30:03+02:00")], 1),
        ([ERROR, write_failed_start("sales", "2026-04-07T08:32:00+00:00")], 1),
        ([write_failed_start("sales"), REDIS_ERROR], 2),
        ([NGINX_ERROR, write_failed_start("proxy", "Apr  7 08:30:03")], 1),
        ([*write_routine(99), ERROR, write_failed_start("sales")], 100),
    ],
    ids=[
        "named after it",
        "another name",
        "another zone",
        "two minutes later",
        "error last",
        "no year",
        "after routine",
    ],
)
def test_the_error_stays_a_finding_next_to_a_failed_start(tmp_path, lines, number, end):
    report = analyze_lines(tmp_path, lines, end)
    assert list_reported_lines(report) == [number]
    assert list_quoted_lines(report) == sorted(list_quoted_lines(report))


@pytest.mark.slow
@pytest.mark.parametrize(
    "other", [HARMLESS, write_failed_start("sales", "2026-04-07T15:00:00+00:00")], ids=["harmless", "hours later"]
)
def test_the_error_stays_a_finding_next_to_an_unrelated_line(tmp_path, other):
    assert list_reported_lines(analyze_lines(tmp_path, [ERROR, other])) == [1]


@pytest.mark.slow
def test_the_error_stays_a_finding_after_more_cluster_lines_than_an_excerpt_has(tmp_path):
    assert list_reported_lines(analyze_lines(tmp_path, [*write_cluster_routine(80), ERROR])) == [81]


@pytest.mark.slow
def test_the_error_stays_a_finding_next_to_a_failed_start_in_a_long_input(tmp_path):
    report = analyze_lines(tmp_path, [*write_cluster_routine(80), ERROR, write_failed_start("sales")])
    assert list_reported_lines(report) == [81]


def analyze_two_files(directory, cluster_line):
    paths = [directory / "first.txt", directory / "second.txt"]
    for path, line in zip(paths, (f"{write_routine(1)[0]}\n{ERROR}", cluster_line), strict=True):
        path.write_text(f"{line}\n")
    return analyze_briefly(paths, jobs=1)


@pytest.mark.slow
def test_the_error_in_a_file_of_its_own_stays_a_finding_next_to_a_failed_start(tmp_path):
    assert list_reported_lines(analyze_two_files(tmp_path, write_failed_start("sales"))) == [2]


@pytest.mark.slow
def test_the_error_in_a_file_of_its_own_stays_a_finding(tmp_path):
    assert list_reported_lines(analyze_two_files(tmp_path, HARMLESS)) == [2]


@pytest.mark.slow
def test_the_error_is_not_a_suspect_for_itself(tmp_path):
    report = analyze_lines(tmp_path, [ERROR, HARMLESS])
    assert (list_reported_lines(report), list_blamed_lines(report)) == ([1], [])


@pytest.mark.slow
def test_a_mere_symptom_is_not_a_finding_next_to_cluster_lines(tmp_path):
    symptom = ERROR.replace(MESSAGE, "FATAL:  the database system is starting up")
    assert list_reported_lines(analyze_lines(tmp_path, [symptom, HARMLESS])) == []

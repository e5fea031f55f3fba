"""The raw lines in the page: which are embedded within the budget, which are marked, and what is hidden in them."""

import json
import random
import string

import pytest

from pcmklog.analyze import analyze, build_report
from pcmklog.pipeline import examine
from pcmklog.privacy.standins import StandIns
from pcmklog.report import render
from pcmklog.report.data.lines import selection
from pcmklog.report.html import embedded_lines
from pcmklog.report.html import page as html
from tests.support.diagnosis import BOUND, line, start
from tests.support.reports import unpack_lines, with_embedded_lines

FAULT = 1205  # the second in which the start of `shop` fails
SECRET = "Xy7-geheim!"  # noqa: S105
RARE = "backupd[9]: snapshot of the volume begins"
SERVICE_LOG = "n2/var/log/widgetd/widgetd.log"


@pytest.fixture(scope="module")
def examined(tmp_path_factory):
    """An hour in which n2 logs twice a second, in words that never repeat; its service logs 200 lines a second."""
    folder, rng = tmp_path_factory.mktemp("raw") / "logs", random.Random(1)
    noise = [line(n // 2, f"chatty[5]: {''.join(rng.choices(string.ascii_letters, k=40))}") for n in range(7200)]
    own = [
        *start(FAULT - 5, "error", BOUND),
        line(FAULT - 50, RARE),
        line(FAULT - 40, "sshd[8]: Accepted publickey for root from 10.7.0.9 port 4 ssh2"),
        line(FAULT - 39, "sshd[9]: Accepted publickey for root from 10.7.0.9 port 5 ssh2"),
        line(FAULT - 30, f"deploy[7]: connecting with password={SECRET}"),
        line(FAULT - 250, "backupd[9]: an hour since the last run"),
    ]
    busy = [f"2026-11-02 10:20:{n // 200:02}.{n % 200 * 5:03} INFO served request {n}\n" for n in range(2000)]
    busy[777] = f"2026-11-02 10:20:03.885 ERROR the key {SECRET} was refused\n    at Keys.load(Keys.java:7)\n"
    files = {
        "n2/var/log/messages": sorted([*noise, *own], key=lambda text: text[:19]),
        "n1/var/log/messages": [line(second, "cron[3]: job ran", "n1") for second in range(0, 3600, 60)],
        SERVICE_LOG: ["2026-11-02 09:00:00.000 INFO long before\n", *busy],
    }
    for name, lines in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text("".join(lines))
    return examine([folder], jobs=1)


def find_row(raw, words):
    (row,) = (row for row, text in enumerate(raw["texts"]) if words in text)
    return row


@pytest.mark.slow
def test_every_line_of_every_log_is_embedded_with_its_place(examined):
    report = build_report(examined)
    raw = report["raw_lines"]
    assert len(raw["texts"]) == raw["total"] == 7200 + 8 + 60 + 2002
    row = find_row(raw, "was refused")
    assert (raw["files"][raw["file"][row]].endswith(SERVICE_LOG), raw["line"][row]) == (True, 779)
    assert raw["at"][row] % 60_000 == raw["at"][find_row(raw, "Keys.load")] % 60_000 == 3885
    assert (raw["daemons"][raw["daemon"][row]], raw["levels"][raw["level"][row]]) == ("widgetd", "error")
    page = html.render(report)
    assert sorted(unpack_lines(page)["texts"]) == sorted(raw["texts"])
    assert f"covers all {raw['total']:,} lines" in unpack_lines(page)["scope"]


@pytest.mark.slow
def test_trouble_rare_lines_and_logins_are_marked_and_routine_is_not(examined):
    raw = build_report(examined)["raw_lines"]
    expected = {
        BOUND: selection.TROUBLE,
        "was refused": selection.TROUBLE,
        RARE: selection.RARE,
        "port 4 ssh2": selection.ACTIVITY,
        "port 5 ssh2": selection.ACTIVITY,
        "an hour since": selection.PLAIN,
        "served request 500": selection.PLAIN,
        "Result of start": selection.PLAIN,
    }
    assert {words: raw["mark"][find_row(raw, words)] for words in expected} == expected


@pytest.mark.parametrize(("token_bits", "is_cut"), [(8, False), (256, True)])
def test_many_lines_fill_their_budget(token_bits, is_cut):
    chance, count = random.Random(1), 40_000
    texts = [f"job {chance.getrandbits(token_bits):x} done" for _ in range(count)]
    raw = embedded_lines.NO_LINES | {name: [0] * count for name in embedded_lines.NUMBERS}
    raw |= {f"{name}s": ["x"] for name in embedded_lines.NAMED}
    raw |= dict.fromkeys(("at", "line", "distance_ms"), [*range(count)])  # noqa: RUF024 - they are only read
    raw |= {"texts": texts, "total": count}
    data, scope = embedded_lines.pack_lines({"raw_lines": raw}, 1_000_000)
    assert (scope.lines < count, scope.complete_ms) == (is_cut, scope.lines if is_cut else None)
    assert is_cut == (850_000 < len(data) <= 1_000_000)


@pytest.mark.slow
@pytest.mark.parametrize(("limit", "value"), [("MAX_LINES", 900), ("MAX_BYTES", 60_000), (None, 30_000)])
def test_a_short_budget_keeps_rare_and_near_lines_and_says_which(examined, monkeypatch, limit, value):
    whole, room = build_report(examined)["raw_lines"], 1_000_000 if limit else value
    if limit:
        monkeypatch.setattr(selection, "MAX_WHOLE_LINES", 1000)
        monkeypatch.setattr(selection, limit, value)
    data, packed = embedded_lines.pack_lines(build_report(examined), room)
    texts = {*unpack_lines(f'<script type="application/zlib">{data}')["texts"]}
    assert packed.lines <= len(texts) < packed.total <= whole["total"]
    assert len(data) <= room
    assert all(whole["texts"][find_row(whole, words)] in texts for words in (RARE, "an hour since", "was refused"))
    fault = whole["at"][find_row(whole, "Result of start")]
    promised = {
        text for text, at in zip(whole["texts"], whole["at"], strict=True) if abs(at - fault) < packed.complete_ms
    }
    if limit:
        assert len(promised) > 50
    assert promised <= texts
    assert f"only {packed.lines:,} of the {packed.total:,} lines" in packed.describe()


def test_lines_that_are_too_many_to_scan_are_counted_and_not_promised(examined, monkeypatch):
    monkeypatch.setattr(selection, "MAX_SCANNED", 100)
    monkeypatch.setattr(selection, "MAX_WHOLE_LINES", 1000)
    packed = embedded_lines.pack_lines(build_report(examined), 1_000_000).scope
    assert packed.complete_ms == 0
    assert f"of about {packed.total + packed.not_scanned:,} lines" in packed.describe()
    assert f"among {packed.total:,} that were looked at" in packed.describe()


@pytest.mark.slow
def test_secrets_and_names_are_hidden_inside_the_compressed_lines(examined):
    shown, hidden, redacted = (
        with_embedded_lines(html.render(build_report(examined, **options)))
        for options in ({"secrets": True}, {}, {"redact": StandIns()})
    )
    assert f"deploy[7]: connecting with password={SECRET}" in shown
    assert "the key [hidden by pcmklog] was refused" in hidden
    assert SECRET not in hidden + redacted
    assert "10.7.0.9" in hidden
    assert "10.7.0.9" not in redacted
    assert "snapshot of the volume" in redacted


@pytest.mark.slow
def test_only_the_page_has_raw_lines(examined):
    assert "raw_lines" not in build_report(examined, page=False)
    assert "raw_lines" not in json.loads(render(build_report(examined), "json"))


def test_without_an_incident_the_lines_are_embedded(tmp_path):
    (tmp_path / "messages").write_text(line(0, "pacemakerd[70]:  notice: Starting Pacemaker 2.0.4") + line(1, RARE))
    assert RARE in unpack_lines(html.render(analyze([tmp_path], jobs=1)))["texts"][1]

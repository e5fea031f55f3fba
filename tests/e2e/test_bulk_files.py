"""What an analysis skips of a large sosreport is still listed, shown and masked."""

import bz2
import json

import pytest

from pcmklog import pipeline
from pcmklog.report.privacy.secrets.bundle_secrets import collect_secrets
from pcmklog.state.host.commands.logged import read_commands

pytestmark = pytest.mark.slow
BULK = "sosreport-{}-2026-11-02-abcdefg/proc/77/environ"
LOST = "corosync[40]:   [TOTEM ] A processor failed, forming new configuration."
SUDO = "sudo[{}]:  ops : TTY=pts/0 ; PWD=/root ; USER=root ; COMMAND=/usr/bin/systemctl mask shop"
CIB = '<cib epoch="1" num_updates="{}">\n<configuration/>\n<status>\n{}</status>\n</cib>\n'


@pytest.fixture(scope="module")
def bundle(tmp_path_factory):
    folder = tmp_path_factory.mktemp("bulk")
    lines = [f"shop[7]: request {number} has job {number:012x}" for number in range(24_000)]
    lines[5000] = "shop[7]: request 5000 has password=Tulip50zq"
    lines[5001] = "shop[7]: request 5001 has password=Tulip51zq"  # its twin
    lines[100::6000] = map(SUDO.format, range(4))
    lines[2000] = "sudo[0]: pam_unix(sudo:session): session closed for user root"
    lines[-1] = LOST
    for node in ("ash", "elm"):
        (bulk := folder / BULK.format(node)).parent.mkdir(parents=True)
        bulk.write_text("SHELF=7\nDB_PASSWORD=Tulip52zq\n")
        (logs := bulk.parents[2] / "var/log").mkdir(parents=True)
        times = (f"2026-11-0{1 + at // 12_000}T{at // 600 % 20:02}:{at // 10 % 60:02}:00+00:00" for at in range(24_000))
        (logs / "messages").write_text("".join(f"{at} {node} {line}\n" for at, line in zip(times, lines, strict=True)))
        for number, pair in enumerate(["", '<nvpair id="a" name="passwd" value="Tulip53zq"/>\n', ""]):
            (logs / f"pe-input-{number}.bz2").write_bytes(bz2.compress(CIB.format(number, pair).encode()))
    return folder


def test_a_bulk_file_is_listed_with_its_node(run, bundle):
    rows = json.loads(run("sql", bundle, "from files", "--format", "json").stdout)
    listed = {row["file"]: (row["node"], row["lines"]) for row in rows}
    assert [listed[BULK.format(node)] for node in ("ash", "elm")] == [("ash", 2), ("elm", 2)]


def test_a_bulk_file_is_shown_without_its_secret(run, bundle):
    shown = run("show", bundle, BULK.format("elm")).stdout
    assert "SHELF=7" in shown
    assert "DB_PASSWORD=" in shown
    assert "Tulip52zq" not in shown


def test_secrets_are_known_from_routine_lines_bulk_files_and_old_scheduler_inputs(bundle):
    assert {"Tulip51zq", "Tulip52zq", "Tulip53zq"} <= collect_secrets(pipeline.examine([bundle], jobs=1).store)


def test_the_commands_that_the_scanner_kept_are_those_in_the_saved_text(bundle, tmp_path):
    commands = read_commands(pipeline.examine([bundle], jobs=1, database=tmp_path / "case.db").store)
    assert [one.proof.line for one in commands if one.node == "ash"] == [101, 6101, 12101, 18101]
    assert commands[0].until == commands[0].ts + 190 * 60
    assert commands == read_commands(pipeline.examine([tmp_path / "case.db"]).store)

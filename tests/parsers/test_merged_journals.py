"""In one journal of several nodes, a change of the boot id is a boot only if it is that of the same node."""

import io
import json
from datetime import UTC, datetime

import pytest

from pcmklog.ingest.scanner.scan import SourceSummary
from tests.support.formats import scanner
from tests.support.scanning import scan_log

BEGIN_S = 1793610900


def make_records(turns):
    """Return a record for each host and boot, such as `n1:a`, a second apart."""
    return [
        {"__CURSOR": f"s=1;i={number};b={boot * 32};m=1;t={(BEGIN_S + number) * 10**6:x};x=1",
         "__REALTIME_TIMESTAMP": f"{BEGIN_S + number}000000", "_BOOT_ID": boot * 32, "_HOSTNAME": host,
         "SYSLOG_IDENTIFIER": "cron", "_PID": "9", "MESSAGE": "job done"}
        for number, (host, boot) in enumerate(turn.split(":") for turn in turns.split())
    ]  # fmt: skip


def stamp(record, form):
    return datetime.fromtimestamp(int(record["__REALTIME_TIMESTAMP"]) / 1e6, UTC).strftime(form)


def short(record, form="%b %d %H:%M:%S"):
    return f"{stamp(record, form)} {record['_HOSTNAME']} cron[9]: {record['MESSAGE']}\n"


def verbose(record):
    fields = "".join(f"    {name}={value}\n" for name, value in record.items() if not name.startswith("__"))
    return f"{stamp(record, '%a %Y-%m-%d %H:%M:%S.%f UTC')} [{record['__CURSOR']}]\n{fields}"


FORMS = {
    "json": (lambda record: json.dumps(record) + "\n", ""),
    "json-pretty": (lambda record: json.dumps(record, indent="\t") + "\n", ""),
    "export": (lambda record: "".join(f"{name}={value}\n" for name, value in record.items()) + "\n", ""),
    "verbose with --merge": (verbose, ""),
    # Without --merge, journalctl marks each change of the id, also that from one host to another.
    "verbose": (verbose, "-- Boot {} --\n"),
    "short": (short, "-- Boot {} --\n"),
    "short-iso": (lambda record: short(record, "%Y-%m-%dT%H:%M:%S+0000"), "-- Boot {} --\n"),
    "short, of several lines": (lambda record: short(record) + " " * 27 + "and more: text\n", "-- Boot {} --\n"),
}


def list_boots(turns, spell, marker):
    """Return the host of each boot that is read, and the number of the record that dates it."""
    records = make_records(turns)
    text = "".join(
        marker.format(record["_BOOT_ID"]) * (record["_BOOT_ID"] != before["_BOOT_ID"]) + spell(record)
        for before, record in zip(records[:1] + records, records, strict=False)
    )
    blocks = [
        block.columns for block in scan_log(scanner(), io.BytesIO(text.encode()), SourceSummary()) if block.columns
    ]
    events = (event for block in blocks for event in zip(block["kind"], block["host"], block["local"], strict=True))
    return [(host, local % 60) for kind, host, local in events if kind == "system.booted"]


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize(
    ("turns", "boots"),
    [
        ("n1:a n2:b n1:a n3:c n2:b n1:a", []),
        ("n1:a n2:b n1:a n2:b n1:c n2:b n1:c", [("n1", 4)]),
        ("n1:a n1:c n2:b n1:c", [("n1", 1)]),
        ("n1:a n1:b n1:c", [("n1", 1), ("n1", 2)]),
    ],
    ids=["no boot", "a boot between another's records", "a boot between its own", "one host"],
)
def test_only_a_new_id_of_the_same_host_is_a_boot(form, turns, boots):
    assert list_boots(turns, *FORMS[form]) == boots


def test_a_marker_without_an_id_is_a_boot_only_between_lines_of_one_host():
    assert list_boots("n1:a n2:b n1:a n1:c n2:b", short, "-- Reboot --\n") == [("n1", 3)]


def test_a_host_that_has_no_name_yet_has_booted():
    assert [at for _, at in list_boots("n1.example.com:a localhost:b n1:b n1.example.com:c", *FORMS["short"])] == [1, 3]

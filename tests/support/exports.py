"""Made-up log records, in each format in which log stores export them.

One in fifty is a sample of the catalogue, one in twenty has quotation marks, and one in a thousand a second line.
"""

import csv
import io
import json
import random
from collections.abc import Callable, Iterator
from datetime import datetime, timedelta
from itertools import count
from textwrap import indent
from typing import NamedTuple

from benchmarks.make_bundle import BEGIN, CHATTER, NODES, samples

KNOWN = 50
BOOT = "5f1c0d9a7b3e4c52a1d86e0f4b7c2a93"


class Record(NamedTuple):
    """What a program logged."""

    number: int
    moment: datetime
    host: str
    program: str
    pid: int
    message: str

    @property
    def stamp(self) -> str:
        return self.moment.isoformat(timespec="milliseconds").replace("+00:00", "Z")


def make_records() -> Iterator[Record]:
    """Yield the same endless log each time."""
    chance, moment, known = random.Random(2010), BEGIN, samples("pacemaker") + samples("corosync")
    for number in count():
        moment += timedelta(milliseconds=chance.randrange(1, 400))
        if chance.randrange(KNOWN):
            program, text = chance.choice(CHATTER)
            text = text.format(a=chance.randrange(100), b=chance.randrange(100000))
            text += ' for "web, first"' * (number % 20 == 0) + "\nand a second line" * (number % 1000 == 999)
        else:
            program, text = chance.choice(known)
        yield Record(number, moment, chance.choice(NODES), program, chance.randrange(1000, 1008), text)


def as_bsd_syslog(record: Record) -> str:
    return f"{record.moment:%b %d %H:%M:%S} {record.host} {record.program}[{record.pid}]: {record.message}"


def as_row(names: str, record: Record, *cells: object, quote_all: bool = False) -> str:
    text = io.StringIO()
    csv.writer(text, lineterminator="\n", quoting=csv.QUOTE_ALL if quote_all else csv.QUOTE_MINIMAL).writerow(cells)
    return f"{names}\n" * (record.number == 0) + text.getvalue()


def as_csv(record: Record) -> str:
    return as_row("timestamp,host,program,pid,message", record, record.stamp, *record[2:])


def as_kibana_csv(record: Record) -> str:
    stamp = f"{record.moment:%b} {record.moment.day}, {record.moment:%Y @ %H:%M:%S.%f}"[:-3]
    return as_row("@timestamp,host.name,process.name,process.pid,message", record, stamp, *record[2:])


def as_splunk_csv(record: Record) -> str:
    return as_row("_time,host,sourcetype,_raw", record, record.stamp, record.host, "syslog", as_bsd_syslog(record))


def as_graylog_csv(record: Record) -> str:
    cells = record.stamp, record.host, as_bsd_syslog(record)[len("Nov 02 10:15:01 ") :]
    return as_row("timestamp,source,message", record, *cells, quote_all=True)


def list_fields(record: Record) -> dict[str, object]:
    process = {"name": record.program, "pid": record.pid}
    return {"@timestamp": record.stamp, "host": {"name": record.host}, "process": process, "message": record.message}


def as_json(record: Record) -> str:
    return json.dumps(list_fields(record)) + "\n"


def as_json_array(record: Record) -> str:
    return (",\n" if record.number else "[\n") + indent(json.dumps(list_fields(record), indent=2), "  ")


def as_json_on_one_line(record: Record) -> str:
    return ("," if record.number else "[") + json.dumps(list_fields(record))


def list_journal_fields(record: Record) -> dict[str, str]:
    """Return the fields that journald keeps of a line that came through syslog."""
    micros = round(record.moment.timestamp() * 1e6)
    return {
        "__CURSOR": f"s={BOOT};i={record.number:x};b={BOOT};m={micros % 10**11:x};t={micros:x};x={micros * 977:x}",
        "__REALTIME_TIMESTAMP": str(micros + 20), "__MONOTONIC_TIMESTAMP": str(micros % 10**11), "_BOOT_ID": BOOT,
        "PRIORITY": "5", "SYSLOG_FACILITY": "3", "SYSLOG_IDENTIFIER": record.program, "SYSLOG_PID": str(record.pid),
        "_TRANSPORT": "syslog", "_PID": str(record.pid), "_UID": "0", "_GID": "0", "_COMM": record.program[:15],
        "_EXE": f"/usr/sbin/{record.program}", "_SYSTEMD_UNIT": f"{record.program}.service", "_MACHINE_ID": BOOT[::-1],
        "_HOSTNAME": record.host, "MESSAGE": record.message, "_SOURCE_REALTIME_TIMESTAMP": str(micros),
    }  # fmt: skip


def as_journal_json(record: Record) -> str:
    return json.dumps(list_journal_fields(record), separators=(",", ":")) + "\n"


def as_journal_export(record: Record) -> str:
    lines = (
        f"{name}\n{len(value).to_bytes(8, 'little').decode('latin-1')}{value}\n"
        if "\n" in value
        else f"{name}={value}\n"
        for name, value in list_journal_fields(record).items()
    )
    return "".join(lines) + "\n"


FORMATS: dict[str, Callable[[Record], str]] = {
    "csv": as_csv,
    "kibana-csv": as_kibana_csv,
    "splunk-csv": as_splunk_csv,
    "graylog-csv": as_graylog_csv,
    "json": as_json,
    "json-array": as_json_array,
    "json-one-line": as_json_on_one_line,
    "journal-json": as_journal_json,
    "journal-export": as_journal_export,
}
ENDINGS = {"json-array": "\n]\n", "json-one-line": "]\n"}

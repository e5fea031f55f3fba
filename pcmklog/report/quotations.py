"""Keep a view in one time zone: quote lines without their timestamps, and say so where a command needs another."""

from __future__ import annotations

import re
import time
from collections.abc import Iterable

from pcmklog.ingest.shapes.records import match_header
from pcmklog.parsers.timestamps.finder import find_timestamp
from pcmklog.report import wording
from pcmklog.report.facts import Report

TIME_ARGUMENT = re.compile(r"\d{4}-\d\d-\d\d \d\d:\d\d")
PID_AND_ROLE = re.compile(r"\[?|\d+:[A-Z] ")  # all that may stand before the timestamp of a message


def format_message(line: str | None) -> str:
    """Return a log line as its program and message.

    >>> format_message("2026-01-02T03:04:05+01:00 n1 systemd[1]: web.service: Failed")
    'systemd: web.service: Failed'
    """
    raw = (line or "").encode(errors="replace")
    header = match_header(raw)
    if header is None:
        return format_quote(line or "")
    program = (header.groupdict().get("prog") or b"").decode(errors="replace")
    message = format_quote(raw[header.end() :].decode(errors="replace").strip())
    return wording.format_log_line(f"{program}: {message}" if program else message)


def format_quote(message: str) -> str:
    """Return a message without the timestamp with which some programs begin it.

    >>> format_quote("2026/01/02 03:04:05 [emerg] bind() failed"), format_quote("date -s '2026-01-02 03:04:05'")
    ('[emerg] bind() failed', "date -s '2026-01-02 03:04:05'")
    """
    own = find_timestamp(message, time.time())
    if own and PID_AND_ROLE.fullmatch(message[: own.start]):
        message = message[own.end :].lstrip("]: ") or message
    return wording.format_log_line(message)


def describe_command_zone(report: Report, commands: Iterable[str]) -> str:
    """Return a remark if commands for the nodes have times, and the nodes have another zone than the report."""
    has_times = any(TIME_ARGUMENT.search(one) and not one.lstrip("`").startswith("pcmklog ") for one in commands)
    if has_times and (zones := wording.format_other_zones(report)):
        return f"The times in the command are the node's local time ({zones})."
    return ""

"""Keep a view in one time zone: quote lines without their timestamps, and say so where a command needs another."""

import time
from collections.abc import Iterable
from html import unescape
from math import remainder

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import ZONE_STEP_S
from pcmklog.ingest.shapes.records import match_header
from pcmklog.parsers.cleanup.copied_lines import repair_characters
from pcmklog.parsers.timestamps.finder import find_timestamp
from pcmklog.report import wording
from pcmklog.report.data.types import Report
from pcmklog.words import format_iso

NODE_TIME_REMARK = "The times in the command are the node's local time ({})."
TIME_ARGUMENT = compile_lazily(r"\d{4}-\d\d-\d\d \d\d:\d\d")
XML_ATTRIBUTE = compile_lazily(r' ([\w-]+)="([^"]*)"')
HOST_AND_PROGRAM = compile_lazily(
    r" +(?!(?i:error|fatal|warn|warning) )\w[\w.-]* (?P<program>kernel|[^\s\[:]+(?=\[))(?:\[\d+\])?: "
)
PID_AND_ROLE = compile_lazily(r"\[?|\d+:[A-Z] ")  # all that may stand before the timestamp of a message
PROCESS_IDS = compile_lazily(r"^(?:\[(?:[\d-]+|pid [^]]+|core:\w+)\] )+")  # with which some programs begin a message
BOOKKEEPING = compile_lazily(
    r'(?: (?:transition-key|transition-magic|call-id|queue-time|op-digest)="[^"]*")+'
)  # of a CIB
DETAIL = compile_lazily(
    r" \| (?:[\w-]+=|graph action |action \d+$).*"
)  # what Pacemaker's detail log has for developers
ROUTINE_LEVEL = compile_lazily(r"^([\w-]+: )(?:notice|info): ")


def condense_line(line: str) -> str:
    """Return the program and the message of a log line, without routine levels and the details for developers."""
    message = describe_recorded_operation(line) or format_message(DETAIL.sub("", BOOKKEEPING.sub(" …", line)))
    return ROUTINE_LEVEL.sub(r"\1", message)


def find_written_time(line: str, corrected: str) -> str | None:
    """Return the time that a line itself has, given its time on the cluster's clock.  Both are ISO 8601.

    Return None if they are a second or more apart, because the node's clock was wrong.

    >>> line = "Jan  2 05:04:06.010 n1 corosync[7]: [QUORUM] Members[1]: 1"
    >>> find_written_time(line, "2026-01-02T03:04:05.950Z"), find_written_time(line, "2026-01-02T03:03:21.010Z")
    ('2026-01-02T03:04:06.010Z', None)
    """
    moment = wording.parse_utc_time(corrected)
    written = find_timestamp(line, moment.timestamp()) if moment else None
    if moment is None or written is None:
        return corrected
    correction = remainder(written.local_time - moment.timestamp(), ZONE_STEP_S)  # whatever the line's time zone is
    return format_iso(moment.timestamp() + correction) if abs(correction) < 1 else None


def shorten_header(line: str) -> str:
    """Return the program and the verbatim message of a log line, with `...` in the place of details for developers.

    >>> shorten_header("2026-01-02T03:04:05+01:00 n1 pacemaker-controld[7]:  notice: Stopping | id=4")
    'pacemaker-controld: notice: Stopping ...'
    """
    return format_message(DETAIL.sub(" ...", BOOKKEEPING.sub(" ...", line)))


def format_message(line: str | None) -> str:
    """Return a log line as its program and message.

    >>> format_message("2026-01-02T03:04:05+01:00 n1 systemd[1]: web.service: Failed")
    'systemd: web.service: Failed'
    """
    raw = (line or "").encode(errors="replace")
    header = match_header(raw)
    if header is None:
        return _format_without_header(line or "")
    program = (header.groupdict().get("prog") or b"").decode(errors="replace")
    message = format_quote(raw[header.end() :].decode(errors="replace").strip())
    return wording.format_log_line(f"{program}: {message}" if program else message)


def _format_without_header(line: str) -> str:
    """Return a line that no format fits; that may be syslog with a date in another language."""
    if not line.isprintable():
        from pcmklog.parsers.software.meanings import read_service_line  # noqa: PLC0415 - few lines have colours

        line = repair_characters(line) if read_service_line(line) else line
    stamp = find_timestamp(line, time.time())
    if stamp and not line[: stamp.start].strip() and (tag := HOST_AND_PROGRAM.match(line, stamp.end)):
        return wording.format_log_line(f"{tag['program']}: {format_quote(line[tag.end() :].strip())}")
    return format_quote(line)


def format_quote(message: str) -> str:
    """Return a message without the timestamp with which some programs begin it.

    >>> format_quote("2026/01/02 03:04:05 [emerg] bind() failed"), format_quote("date -s '2026-01-02 03:04:05'")
    ('[emerg] bind() failed', "date -s '2026-01-02 03:04:05'")
    """
    own = find_timestamp(message, time.time())
    if own and PID_AND_ROLE.fullmatch(message[: own.start]):
        message = message[own.end :].lstrip("]: ") or message
    return wording.format_log_line(message)


def strip_message_prefix(message: str) -> str:
    """Return a message as a sentence quotes it, without its own timestamp and process IDs.

    >>> strip_message_prefix("2026-01-02 03:04:05 UTC [1136] FATAL: timeout")
    'FATAL: timeout'
    """
    return PROCESS_IDS.sub("", format_quote(PROCESS_IDS.sub("", message))) or message


def describe_recorded_operation(line: str) -> str:
    """Return in words what a line of the CIB records of one operation; empty for any other line.

    >>> describe_recorded_operation('<lrm_rsc_op operation_key="db_stop_0" rc-code="1" op-status="2" exec-time="20"/>')
    'The CIB records db_stop_0 with execution status 2 and OCF status 1, after 20 ms.'
    >>> describe_recorded_operation('<lrm_rsc_op id="db_last_0"')
    ''
    """
    if not line.lstrip().startswith("<lrm_rsc_op ") or line.count("<lrm_rsc_op ") > 1:
        return ""
    values = {name: unescape(value) for name, value in XML_ATTRIBUTE.findall(line)}
    name = values.get("operation_key") or values.get("id")
    if not (name and values.keys() >= {"op-status", "rc-code"}):
        return ""
    text = f"The CIB records {name} with execution status {values['op-status']} and OCF status {values['rc-code']}"
    if values.get("exec-time", "0") != "0":
        text += f", after {values['exec-time']} ms"
    reason = values.get("exit-reason")
    return wording.format_log_line(f"{text}: {reason}" if reason else f"{text}.")


def describe_command_zone(report: Report, commands: Iterable[str]) -> str:
    """Return a remark if commands for the nodes have times, and the nodes have another zone than the report."""
    has_times = any(TIME_ARGUMENT.search(one) and not one.lstrip("`").startswith("pcmklog ") for one in commands)
    if has_times and (zones := wording.format_other_zones(report)):
        return NODE_TIME_REMARK.format(zones)
    return ""

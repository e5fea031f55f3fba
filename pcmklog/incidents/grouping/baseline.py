"""Findings that were accepted: what a nightly run need not tell again.

    [[accepted]]
    code = "SYS956"
    node = "node1"               # without it on any node
    reason = "the backup runs at night"
    until = 2027-03-31           # without it for good

An earlier JSON report can take the place of such a file: then what it has is known, and what is later is new.
"""

import json
import tomllib
from collections.abc import Sequence
from datetime import UTC, date, datetime, time, timedelta
from pathlib import Path
from typing import Any, NamedTuple

from pcmklog.common.decoding import read_text_file
from pcmklog.common.table_keys import warn_of_unknown_keys
from pcmklog.incidents.incident import Incident
from pcmklog.model import Finding, PcmklogError

KEYS = {"code": str, "node": str, "reason": str, "until": date}


class Accepted(NamedTuple):
    """What is known of one kind of finding, on one node or on all, up to a moment."""

    code: str
    node: str | None
    reason: str
    until: float | None = None

    def covers(self, finding: Finding, now: float) -> bool:
        """Whether the finding is meant; one without a time is taken to be of today."""
        if finding.code != self.code or (self.node and self.node not in (finding.node, *finding.nodes)):
            return False
        return self.until is None or (now if finding.at is None else finding.at) <= self.until


def load_baseline(path: Path) -> list[Accepted]:
    """Return the findings that a file accepts; raise PcmklogError if it cannot be read or is no baseline."""
    try:
        text = read_text_file(path)
        is_json = text.lstrip().startswith("{")
        told = json.loads(text) if is_json else tomllib.loads(text)
    except OSError as error:
        raise PcmklogError(f"The baseline {path} cannot be read: {error.strerror}.") from error
    except ValueError as error:
        raise PcmklogError(f"The baseline {path} is not understood: {error}.") from error
    if str(told.get("schema", "")).startswith("pcmklog.report/"):
        return _of_report(told, path)
    entries = told.get("accepted", [] if told and not is_json else None)
    if not isinstance(entries, list):
        raise PcmklogError(f"The baseline {path} is neither a list of [[accepted]] findings nor a JSON report.")
    warn_of_unknown_keys(told, ["accepted"], f"The baseline {path}")
    accepted = []
    for number, entry in enumerate(entries, 1):
        name = f"Entry {number} of the baseline {path}"
        if isinstance(entry, dict) and entry.keys() - KEYS:
            # Without a misspelled `node` or `until`, the entry would accept more findings than its author meant.
            warn_of_unknown_keys(entry, KEYS, name, "pcmklog ignores this entry.")
        else:
            accepted.append(_entry(entry, name))
    return accepted


def _entry(entry: Any, name: str) -> Accepted:
    if not isinstance(entry, dict) or not {"code", "reason"} <= entry.keys():
        raise PcmklogError(f"{name} wants at least a code and a reason.")
    for key, value in entry.items():
        if not isinstance(value, KEYS[key]):
            raise PcmklogError(f"{name} has a {key} that is not understood: it may have {', '.join(KEYS)} (a date).")
    until = entry.get("until")
    # The day is part of it.
    end = (datetime.combine(until, time(), UTC) + timedelta(days=1)).timestamp() if until else None
    return Accepted(entry["code"].upper(), entry.get("node"), entry["reason"], end)


def _of_report(report: dict[str, Any], path: Path) -> list[Accepted]:
    """What an earlier report has; a finding that comes again after its end is new."""
    try:
        last = report["bundle"]["span"][1]
        until = datetime.fromisoformat(last).timestamp() if last else None
        found = {(str(row["code"]), row["node"], row["at"] is None) for row in report["findings"]}
    except (KeyError, TypeError, ValueError, IndexError) as error:
        raise PcmklogError(f"The baseline {path} is no whole JSON report.") from error
    # A setting has no time: it is as wrong as it was.
    return [
        Accepted(code, node, f"in {path.name}", None if timeless else until)
        for code, node, timeless in sorted(found, key=str)
    ]


def split_accepted(
    findings: Sequence[Finding], incidents: Sequence[Incident], known: Sequence[Accepted], now: float
) -> tuple[list[Finding], list[Incident], list[tuple[Finding, Accepted]]]:
    """Separate the new findings from the accepted ones; an incident with anything new in it stays whole."""
    accepted = {
        finding.id: (finding, entry)
        for finding in findings
        if (entry := next((entry for entry in known if entry.covers(finding, now)), None))
    }
    fresh = [incident for incident in incidents if any(name not in accepted for name in incident.findings)]
    needed = {name for incident in fresh for name in incident.findings}
    needed |= {cause for finding in findings if finding.id not in accepted for cause in finding.caused_by}
    gone = [each for name, each in accepted.items() if name not in needed]
    left = {finding.id for finding, _ in gone}
    return [finding for finding in findings if finding.id not in left], fresh, gone

"""Sosreports with weeks of routine, of which only a part becomes events."""

import gzip

import pytest

from benchmarks.make_sosreports import Amounts, make_sosreports
from pcmklog import analyze

CERTIFICATE = "/etc/haproxy/certs/shop-2027.pem"
REMOVAL = f"sudo[4711]:     carol : TTY=pts/1 ; PWD=/srv ; USER=root ; COMMAND=/usr/bin/rm {CERTIFICATE}"


@pytest.mark.slow
def test_a_cause_made_three_weeks_before_its_failure_is_found(tmp_path):
    _, lb02 = make_sosreports(tmp_path, Amounts(files=400, mb=6, rotated_mb=6, inputs=0, sar=0), "folders")
    oldest = min((lb02 / "var/log").glob("messages-*.gz"))
    lines = gzip.decompress(oldest.read_bytes()).decode().splitlines(keepends=True)
    at = len(lines) * 9 // 10
    assert lines[at].startswith("Dec  6")  # the failure is on 27 December
    lines.insert(at, f"{lines[at][:15]} lb02 {REMOVAL}\n")
    oldest.write_bytes(gzip.compress("".join(lines).encode(), 1))

    (incident,) = analyze.analyze([tmp_path])["incidents"]

    (cause,) = (one for one in incident["diagnosis"]["statements"] if one["role"] == "cause" and "carol" in one["text"])
    assert f"rm {CERTIFICATE}" in cause["text"]
    assert any(line["file"].endswith(oldest.name) and line["line"] == at + 1 for line in cause["evidence"])

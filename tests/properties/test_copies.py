"""A second copy of a log changes nothing."""

import re
from datetime import datetime
from itertools import product
from pathlib import PurePosixPath

import pytest

from tests.properties.trial import analyze_files, load_bundle
from tests.properties.variations import list_logs
from tests.support.paths import SAMPLES

pytestmark = pytest.mark.slow

CLUSTER_LINE = re.compile(rb"corosync|pacemaker|crmd|pengine|lrmd|stonith")
TIME = rb"(?m)^(?P<at>\w{3} \d\d [\d:]{8})[.\d]* "
PACEMAKER_LINE = re.compile(
    TIME + rb"(?P<host>\S+) (?P<name>\S+) *\[(?P<pid>\d+)\] \S+\s+(?P<text>(?:notice|warning|error|crit):.*?)(?: \| |$)"
)
COROSYNC_LINE = re.compile(TIME + rb"\[(?P<pid>\d+)\] (?P<host>\S+) (?P<name>corosync) \w+ +(?P<text>.*)")


def copy_file(data):
    return data


def copy_lines(data):
    """Return the lines of the cluster's daemons as a second log has them, which began a little later."""
    return b"".join([line for line in data.splitlines(keepends=True) if CLUSTER_LINE.search(line)][1:])


def copy_to_syslog(data):
    """Return the lines of pacemaker.log and corosync.log as syslog has them: whole seconds, and no details."""
    found = (*PACEMAKER_LINE.finditer(data), *COROSYNC_LINE.finditer(data))
    return b"".join(b"%s %s %s[%s]: %s\n" % one.group("at", "host", "name", "pid", "text") for one in found)


def summarize(report):
    return {
        "findings": sorted((one["code"], one["severity"], one["title"]) for one in report["findings"]),
        "incidents": [(one["title"], one["began"], one["ended"], one["recovered"]) for one in report["incidents"]],
        "impact": [one["text"] for one in report["impact"]],
        "outages": [(one["resource"], one["down"], one["up"]) for row in report["services"] for one in row["outages"]],
        "end": [one["text"] for part in ("nodes", "services") for one in report["present"][part]],
    }


def analyze_with_copies(bundle, copy):
    """Return the report on a bundle, and that with a copy of each text log beside it."""
    files, before = load_bundle(bundle)
    logs = [PurePosixPath(name) for name in list_logs(files, before) if ".journal" not in name]
    copies = {str(log.with_name(f"second-{log.name}")): copy(files[str(log)]) for log in logs}
    return before, analyze_files(files | copies, datetime.fromisoformat(before["bundle"]["span"][1]).timestamp())


@pytest.mark.parametrize(
    ("name", "copy"),
    [
        *product(
            ["bundles/plugin-v0-child-killed.tar.bz2", "bundles/cman-leave-refused.tar.gz"], [copy_file, copy_lines]
        ),
        *product(
            ["lab/service_failure/stopped_by_hand", "lab/service_start/agent_not_executable"],
            [copy_file, copy_to_syslog],
        ),
    ],
)
def test_a_second_copy_of_a_log_changes_nothing(name, copy):
    before, after = analyze_with_copies(SAMPLES / name, copy)
    assert any("second-" in one["path"] and one["lines"] for one in after["sources"])
    assert summarize(after) == summarize(before)

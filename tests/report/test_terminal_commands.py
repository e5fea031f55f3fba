"""Commands in the summary can be read and pasted."""

import shlex

import pytest

from pcmklog.report.text.commands import wrap_shell_command
from pcmklog.report.text.full_text import render
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report

COMMAND = "sbd -d <sbd disk> message 'a b' --update off --force | grep -i <some word> > /tmp/out"


@pytest.mark.parametrize("width", range(24, 90, 7))
def test_a_command_is_not_broken_inside_a_placeholder_or_before_a_value(width):
    text = "\n".join(wrap_shell_command(COMMAND, width))
    assert all(part in text for part in ("-d <sbd disk>", "'a b'", "--update off", "| grep", "<some word>", "> /tmp"))
    assert shlex.split(text.replace("\\\n", "")) == shlex.split(COMMAND)


def test_our_own_commands_name_the_bundle():
    report = sample_report(SAMPLES / "bundles/corosync3-killed-and-fenced.tar.gz")
    incident = {**report["postmortem"]["incidents"][0], "now": ["See why:\n`pcmklog why <bundle> vip`"]}
    changed = {**report, "postmortem": {**report["postmortem"], "incidents": [incident]}}
    assert "pcmklog why corosync3-killed-and-fenced.tar.gz vip" in render(changed)

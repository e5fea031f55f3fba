"""Redaction replaces the cluster's name, or says that it kept it."""

import pytest

from pcmklog.pipeline import examine
from pcmklog.privacy.standins import StandIns
from pcmklog.report.privacy.redaction import Redaction
from tests.support.diagnosis import line, start
from tests.support.logs import bundle


def write_bundle(folder, name, *messages):
    log = "".join([*start(100, "ok"), *(line(200, text) for text in messages)])
    return bundle(folder, {"n2/messages": log, "n2/corosync.conf": f"totem {{\nversion: 2\ncluster_name: {name}\n}}\n"})


def test_a_name_is_replaced_that_has_unusual_letters_or_is_only_logged(tmp_path):
    messages = (
        "pmxcfs[7]: [status] notice: update cluster info (cluster name  zorg, version = 6)",
        'pacemaker-based[9]:  info: ++ <nvpair id="a" name="cluster-name" value="blarg"/>',
    )
    redaction = Redaction(examine([write_bundle(tmp_path, "\u00d6lwerk", *messages)], jobs=1).store, StandIns())
    assert redaction.text("blarg zorg \u00d6lwerk") == "cluster1 cluster2 cluster3"
    assert not redaction.standins.kept_clusters


@pytest.mark.parametrize(("command", "name"), [("lines", "storage"), ("redact", "2026")])
def test_a_command_warns_once_of_a_name_that_stays(run, tmp_path, command, name):
    options = ("-o", tmp_path / "copy.tar") if command == "redact" else ("--redact",)
    done = run(command, write_bundle(tmp_path / "in", name), "--quiet", *options)
    assert done.stderr.count(f'The cluster\'s name "{name}" was not replaced') == 1

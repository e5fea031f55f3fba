"""Sentences say only what was logged: who acted, what a task was given, and when a node joined."""

import pytest

from pcmklog import analyze, pipeline
from pcmklog.incidents.causes.citations import cite_change, quote_act
from pcmklog.incidents.claims.observed import ConfigurationChanged
from pcmklog.incidents.comparisons.changes.candidates import list_candidates
from pcmklog.incidents.failures.successes import list_joins
from pcmklog.report.narrative.clauses.leads import describe_subject
from pcmklog.state.config.changes import read_changes
from pcmklog.state.host.actions.activities import read_administration
from tests.support.diagnosis import line, report_of, start
from tests.support.paths import ROOT

TASK = "ansible-ansible.builtin.file[40]: Invoked with path=/srv/shop/data mode=0700 owner=backup state=directory"
ARGUMENTS = "path=/srv/shop/data mode=0700 owner=backup state=directory"


def examine(tmp_path, *lines):
    (tmp_path / "messages").write_text("".join(lines))
    return pipeline.examine([tmp_path], jobs=1).store


def test_a_task_is_quoted_with_its_module_and_arguments(tmp_path):
    store = examine(tmp_path, line(10, TASK), *start(100, "error"))
    (candidate,) = list_candidates(store, (), float("inf"))
    assert describe_subject(candidate.record) == f'Ansible called the module "file": {ARGUMENTS}'
    (activity,) = read_administration(store)
    assert "chmod" in activity.subject
    assert quote_act(activity) == f'the Ansible task with the module file and the arguments "{ARGUMENTS}"'


def test_a_task_that_may_have_been_a_repair_is_not_called_a_command(tmp_path):
    denied = "widgetd[700]: fatal: cannot open /srv/shop/data/a.db: Permission denied"
    report = report_of(
        tmp_path,
        *start(100, "ok"),
        line(200, "ansible-ansible.builtin.file[40]: Invoked with path=/srv/shop/data mode=0000"),
        *start(900, "error", denied),
        line(1000, "ansible-ansible.builtin.file[41]: Invoked with path=/srv/shop/data mode=0500"),
    )
    text = str(report["postmortem"])
    assert 'by the Ansible task with the module file and the arguments "path=/srv/shop/data mode=0500"' in text
    assert "chmod 0500" not in text
    assert "chmod 0000" not in text


def test_the_departure_of_a_peer_is_no_join(tmp_path):
    views = ((10, "2"), (20, "1 2"), (30, "1 2 3"), (40, "1 2"), (50, "2"), (60, "1 2"))
    lines = (line(at, f"corosync[9]:   [QUORUM] Members[{len(ids.split())}]: {ids}") for at, ids in views)
    store = examine(tmp_path, *lines)
    assert [join.at % 3600 for join in list_joins(store, "n2")] == [20, 60]


@pytest.mark.slow
def test_the_constraint_of_a_fence_handler_is_not_credited_to_root():
    bundles = [*(ROOT / "sample_logs/lab/storage/drbd_fence_constraint_left").glob("*.tar*")]
    store = analyze.examine(bundles).store
    (change,) = (change for change in read_changes(store) if change.program)
    claim = cite_change(store, change, "before", "inferred")
    assert isinstance(claim, ConfigurationChanged)
    assert (change.user, claim.program, claim.user) == ("root", "DRBD's fence handler", "DRBD's fence handler")

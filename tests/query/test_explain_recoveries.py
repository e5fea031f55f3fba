"""`pcmklog explain` shows each guide and runbook that advice points to."""

import re

import pytest

from pcmklog.query.explain import describe_name
from pcmklog.query.explain_recoveries import NOT_PLAYED, describe_recovery
from pcmklog.rules.advice.hazard_steps import load_words
from pcmklog.rules.advice.runbook import load_guides, load_runbooks
from tests.support.advice import PACKAGE

POINTER = re.compile(r'(?:\[goal:\s+|`pcmklog\s+explain\s+|\bguide = ")([a-z][a-z0-9-]+)[]`"]')


def read_page(name):
    return " ".join(describe_name(name, ()).split())


@pytest.mark.slow
def test_each_guide_that_the_package_names_exists():
    files = (path for path in PACKAGE.rglob("*") if path.suffix in (".py", ".toml"))
    names = {name for path in files for name in POINTER.findall(path.read_text("utf-8"))}
    assert {"rebuild-replica", "hung-shutdown", "confirm-fencing"} <= names
    assert [name for name in names if not read_page(name)] == []


@pytest.mark.parametrize("name", [*load_guides(), *load_runbooks()])
def test_a_page_has_commands_and_says_whether_it_was_played(name):
    page = describe_name(name, ())
    assert re.search(r"(?m)^ {16}\S", page)
    assert not re.search(r"@[a-z]|\[(?:reads|asks|changes|interrupts|loses-data|goal)", page)
    is_tested = name in load_runbooks() or "tested" in load_guides()[name]
    assert (NOT_PLAYED in read_page(name)) != is_tested


def test_the_guide_for_replicas_has_the_steps_of_each_service():
    page = read_page("rebuild-replica")
    assert [word for word in ("PGSQL.lock", "--update LATEST", "--update 1000", "REPLICAOF") if word not in page] == []


def list_in_order(page, *commands):
    return sorted(commands, key=page.index)


def test_a_new_drbd_disk_gets_its_metadata_before_it_is_attached():
    commands = ["drbdadm detach", "drbdadm create-md", "drbdadm attach", "drbdadm invalidate"]
    page = read_page("replace-drbd-disk")
    assert list_in_order(page, *commands) == commands
    assert "unless that is external" not in page


def test_a_discarded_copy_cannot_be_promoted_when_the_maintenance_ends():
    page = read_page("rebuild-replica")
    commands = [
        "--name standby --update on",
        "--name master-<resource> --delete",
        "crm_simulate",
        "one node: crm_attribute --name maintenance-mode --update false",
        "--name standby --update off",
    ]
    assert list_in_order(page, *commands) == commands


def test_a_stopped_cluster_is_in_maintenance_mode_before_it_starts():
    commands = ["CIB_file=/var/lib/pacemaker/cib/cib.xml crm_attribute", "systemctl start corosync pacemaker"]
    assert list_in_order(read_page("rebuild-replica"), *commands) == commands


def test_a_known_problem_and_a_guide_of_one_name_are_both_shown():
    page = read_page("drbd-split-brain")
    assert page.index("symptom") < page.index("--discard-my-data")


def test_a_runbook_names_only_the_hazards_that_withhold_it_and_its_conditions():
    [(_, rows)], words = describe_recovery("node-runs"), load_words()
    limits = " ".join(text for label, text in rows if label == "not while")
    named = {kind for kind, hazard in words.hazard.items() if hazard.clause in limits}
    assert named == {"unfenced", "copies", "dlm", "partition", "nodelists"}
    assert f"`pcmklog explain {words.hazard['dlm'].guide}`" in limits
    assert words.unmet["cannot-act-alone"] in read_page("node-runs")


@pytest.mark.parametrize("name", ["failure-cleared", "maintenance-ended", "resource-restarted"])
def test_the_effects_on_resources_name_no_nodes(name):
    [(_, rows)] = describe_recovery(name)
    effects = " ".join(text for label, text in rows if label == "effect")
    assert "<resources>" in effects
    assert "<nodes>" not in effects

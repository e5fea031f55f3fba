"""The migration of the plugin from `ver: 0` to `ver: 1` has one procedure, and all advice points to it."""

import re

import pytest

from pcmklog.analyze import load_rules
from pcmklog.query.explain import describe_name

GUIDE = "migrate-to-ver-1"


def list_commands(page):
    return re.findall(r"(?m)^ {16}(\S.*)", page)


def list_changes(page):
    return [line for line in list_commands(page) if line.startswith(("service", "chkconfig", "crm_attribute"))]


@pytest.mark.parametrize("text", ["ver: 0", "ver:0", "ver=0", "\tver: 0\n", "ver: 1"])
def test_the_setting_finds_the_procedure(text):
    assert describe_name(text, ()).startswith(f"{GUIDE}: ")


@pytest.mark.parametrize("text", ["ver: 2", "ver: 10", "server: 0"])
def test_another_setting_does_not(text):
    assert GUIDE not in describe_name(text, ())


def test_the_commands_are_those_that_were_run_on_a_cluster():
    steps, way_back = describe_name(GUIDE, ()).split("\nThe way back")
    stop = ["crm_attribute --name stop-all-resources --update true", "service pacemaker stop", "service corosync stop"]
    resume = "crm_attribute --name stop-all-resources --update false"
    start = ["service corosync start", "service pacemaker start"]
    assert list_changes(steps) == [*stop, "chkconfig pacemaker on", *start, resume]
    assert list_changes(way_back) == [*stop, "chkconfig pacemaker off", "service corosync start", resume]
    assert "Corosync 1.4.7, Pacemaker 1.1.7" in " ".join(steps.split())


@pytest.mark.parametrize("name", [GUIDE, "restart-all-nodes", "VER309"])
def test_only_a_page_about_cman_disables_corosync_at_boot(name):
    assert "chkconfig corosync off" not in describe_name(name, load_rules([]))


def test_the_move_to_cman_is_separate_and_uses_init_scripts():
    page = describe_name("migrate-to-cman", ())
    assert "chkconfig corosync off" in list_commands(page)
    assert "systemctl" not in page


@pytest.mark.parametrize("code", ["VER301", "VER302", "VER303", "FRK201", "FRK203", "FRK206"])
def test_a_rule_that_advises_ver_1_points_to_the_procedure(code):
    page = " ".join(describe_name(code, load_rules([])).split())
    assert f"`pcmklog explain {GUIDE}`" in page
    assert "restart-all-nodes" not in page
    assert "enable pacemaker" not in page

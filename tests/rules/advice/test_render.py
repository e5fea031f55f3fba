"""Advice has the commands that the node of a finding has, with their place and their warning."""

import re

import pytest

from pcmklog.incidents.catalogue import get_entry
from pcmklog.rules.advice.environment import Environment, stack_environment
from pcmklog.rules.advice.next_step import find_first_safe_step
from pcmklog.rules.advice.render import render_advice, render_steps
from pcmklog.words import version_key

NAMES = {"node": "node1", "resource": "vip"}
VARIANTS = "1. Look:\n   `my-quorum -s`\n   With CMAN:\n   `my-cman status`\n2. Wait."


def first_safe_step(advice):
    step = find_first_safe_step(render_steps(advice, stack_environment("corosync"), NAMES.get))
    return step and step.text


def on(stack, advice, **names):
    return render_advice(advice, stack_environment(stack), (NAMES | names).get)


def commands(reference, stack=None, shell=None, **releases):
    known = {product: (version_key(release),) * 2 for product, release in releases.items()}
    environment = Environment(stack_environment(stack).facts, known).with_facts(shell=shell)
    return re.findall(r"(?m)^ +`(.*)`$", render_advice(f"1. Do it:\n   {reference}", environment, NAMES.get))


@pytest.mark.parametrize(
    ("stack", "expected"),
    [
        ("corosync", ["systemctl stop pacemaker corosync"]),
        ("cman", ["service pacemaker stop", "service cman stop"]),
        ("plugin-v1", ["service pacemaker stop", "service corosync stop"]),
        ("plugin-v0", ["service corosync stop"]),
    ],
)
def test_services_are_stopped_as_the_stack_stops_them(stack, expected):
    assert commands("@stop-cluster", stack) == expected


@pytest.mark.parametrize(
    ("reference", "known", "expected"),
    [
        ("@show-fence-devices", {"shell": "pcs", "pcs": "0.9.169"}, ["pcs stonith show --full"]),
        ("@show-fence-devices", {"shell": "pcs", "pcs": "0.11.7"}, ["pcs stonith config"]),
        ("@start-all-nodes", {"shell": "crmsh", "crmsh": "4.3.1"}, ["systemctl start corosync pacemaker"]),
        ("@start-all-nodes", {"shell": "crmsh", "crmsh": "4.4.0"}, ["crm cluster start --all"]),
        ("@show-fencing-history", {"pacemaker": "1.1.12"}, ["stonith_admin --history node1 --verbose"]),
        ("@probe-resources", {"pacemaker": "1.1.7"}, ["crm_resource --reprobe"]),
        ("@probe-resources", {"pacemaker": "2.1.7"}, ["crm_resource --refresh"]),
        ("@show-drbd", {"drbd": "8.9.10"}, ["cat /proc/drbd"]),
        ("@delay-fence-device", {"pacemaker": "1.1.17"}, []),
        ("@explain-resource", {"pacemaker": "1.1.17"}, []),
        ("@cancel-wait-for-all", {"corosync": "2.3.3"}, []),
        ("@reload-corosync-conf", {"stack": "corosync", "corosync": "2.3.1"}, []),
        ("@reload-corosync-conf", {"stack": "corosync", "corosync": "3.1.7"}, ["corosync-cfgtool -R"]),
        ("@reload-corosync-conf", {"stack": "cman", "cman": "3.0.12"}, ["cman_tool version -r <config version>"]),
        ("@show-node-name", {"pacemaker": "1.1.8"}, ["uname -n"]),
        ("@list-agents", {"pacemaker": "1.1.7"}, ["ls /usr/lib/ocf/resource.d/<provider>"]),
    ],
)
def test_a_command_is_that_of_the_release(reference, known, expected):
    assert commands(reference, **known) == expected


def test_the_detail_log_is_where_the_release_keeps_it():
    (new,), (old,) = (commands("@search-detail-log pattern=x", pacemaker=release) for release in ("2.0.0", "1.1.24"))
    assert "/var/log/pacemaker/" in new
    assert "/var/log/pacemaker/" not in old


def test_a_release_that_is_not_known_is_named():
    assert "(Pacemaker 1.1.18 and later):\n" in on(None, "1. Ask:\n   @explain-resource")


def test_a_step_without_its_command_is_left_out_and_the_others_are_numbered_again():
    assert on("cman", "1. Reset:\n   @reset-failed-services\n2. Wait.") == "1. Wait."


def test_where_the_stack_is_not_known_the_alternative_is_shown():
    assert "With CMAN:\n   `cman_tool status`" in on(None, "1. Look:\n   @show-quorum")
    assert "cman_tool" not in on("corosync", "1. Look:\n   @show-quorum")


def test_each_command_has_its_node_once():
    advice = on("corosync", "1. Look:\n   @show-load\n   @show-memory\n   @show-load\n   @show-fencing-history")
    assert [re.sub(r".* on ", "", line).strip() for line in advice.splitlines()] == [
        "node1:",
        "`uptime`",
        "`free -m`",
        "a node other than node1:",
        "`stonith_admin --history node1 --verbose`",
    ]
    assert on("corosync", "1. Look on <node>:\n   @show-load") == "1. Look on node1:\n   `uptime`"


def test_a_drastic_step_has_its_precondition_and_effect_and_is_no_next_step():
    template = "1. Start it:\n   @force-start\n2. Look:\n   @show-load"
    advice = on("corosync", template)
    assert re.search(r"Danger: this starts vip .* only if vip is disabled and .* on node1", advice)
    assert re.fullmatch(r"Look\. .* on node1:\n`uptime`", first_safe_step(template))
    assert first_safe_step("1. Start it:\n   @force-start") is None


def test_a_restart_says_what_it_does_on_that_stack():
    assert "fails to stop, the node can be fenced" in on("corosync", "1. Restart:\n   @restart-cluster")
    assert "If HA is armed" in on("proxmox", "1. Restart:\n   @restart-cluster")


def test_the_commands_that_a_user_wrote_out_stay():
    assert on("cman", "Restart it.\n`systemctl restart shop && echo <node>`") == (
        "Restart it.\n`systemctl restart shop && echo node1`"
    )
    assert on("corosync", "1. Stop:\n   `systemctl stop pacemaker`") == "1. Stop:\n   `systemctl stop pacemaker`"


def test_a_written_out_command_of_the_table_is_spelled_for_the_stack():
    assert on("cman", "1. Stop:\n   `systemctl stop pacemaker`") == "1. Stop:\n   `service pacemaker stop`"


def test_a_written_out_command_that_is_drastic_is_no_next_step():
    advice = "1. Try:\n   `crm_resource --force-start -r <resource> -V`\n2. Wait."
    assert first_safe_step(advice) == "Wait."


def test_only_the_written_out_command_of_the_stack_is_left():
    assert on("cman", VARIANTS) == "1. Look:\n   `my-cman status`\n2. Wait."
    assert on("corosync", VARIANTS) == "1. Look:\n   `my-quorum -s`\n2. Wait."
    assert on(None, VARIANTS) == VARIANTS


def test_names_are_filled_in_unless_a_shell_could_take_them_for_more():
    assert on(None, "`crm_resource -r <resource> -N <node>`") == "`crm_resource -r vip -N node1`"
    assert on(None, "`crm_resource -r <resource>`", resource="$(reboot)") == "`crm_resource -r <resource>`"
    assert on(None, "`crm_resource -r <resource>`", resource="--force") == "`crm_resource -r <resource>`"
    assert on(None, "Start <resource>.", resource="the <node>") == "Start the <node>."
    assert on(None, "On <node>: `ssh <node>`", node=None) == "On the node: `ssh <node>`"


def test_a_step_that_its_author_calls_dangerous_is_no_next_step():
    assert first_safe_step("1. Wipe it.\n   Danger: this deletes the data.\n   `wipe`\n2. Wait.") == "Wait."


def test_of_unnumbered_advice_the_next_step_is_as_many_sentences_as_say_enough():
    short = "Find the limit. Raise it in the unit file of the daemon that could not fork."
    assert first_safe_step(f"{short} Then restart.") == short
    long = "Stop Pacemaker first, then Corosync, in this order on all nodes of the cluster."
    assert first_safe_step(f"{long} Then start it.") == long


def test_a_step_that_begins_with_its_node_repeats_it_only_after_a_caution():
    advice = on("corosync", "1. On <node>, restart the cluster:\n   @restart-cluster")
    assert [part.count("node1") for part in advice.split("Caution:")] == [1, 1]
    assert on("corosync", "1. On <node>, look:\n   @show-load").count("node1") == 1


def test_a_blacklisted_module_is_also_sought_in_the_files_of_packages():
    step = get_entry("watchdog-module-blocked").step.replace("\n", "\n   ")
    assert "/etc/modprobe.d /lib/modprobe.d" in render_advice(f"1. {step}", Environment())

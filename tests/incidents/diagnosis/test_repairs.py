"""A command shows an intent: "gone" and "undo this" need its effect, or an exact inverse on each node."""

from dataclasses import replace
from math import inf

import pytest

from pcmklog.incidents.causes.judging.judge import judge_changes
from pcmklog.incidents.failures.harm import Success
from pcmklog.state.history import repairs
from tests.incidents.diagnosis.scenes import form_ring, operate, ran, start_corosync, tell, write_corosync_conf
from tests.incidents.diagnosis.trials import LOST_LINK, fail, judge, make_history, run
from tests.rules.checks.cibs import primitive
from tests.support.diagnosis import line

FILE = "/srv/shop/data/a.db"
MISSING, DENIED = f"cannot open {FILE}: No such file or directory", f"cannot open {FILE}: Permission denied"


def judge_repair(harm, *acts):
    return judge_changes(harm, make_history(*acts))[0].repair.state


@pytest.mark.parametrize(
    ("error", "command", "later", "state"),
    [
        (MISSING, f"rm {FILE}", f"chown shop: {FILE}", "tried"),
        (MISSING, f"rm {FILE}", f"touch {FILE}", "tried"),
        (MISSING, f"rm {FILE}", f"cp /backup/a.db {FILE}", "tried"),
        (MISSING, f"mv {FILE} /tmp/a", f"mv /tmp/a {FILE}", "gone"),
        (MISSING, f"mv {FILE} /tmp/", f"mv /tmp/a.db {FILE}", "gone"),
        (MISSING, f"mv {FILE} /tmp/a", f"mv /tmp/b {FILE}", "tried"),
        (DENIED, f"chown root {FILE}", f"rm {FILE}", "tried"),
        (DENIED, f"chmod a-r {FILE}", f"chmod a+x {FILE}", "tried"),
        (DENIED, f"chmod a-r {FILE}", f"chmod g+r {FILE}", "tried"),
        (DENIED, f"chmod a-r {FILE}", f"chmod a+r {FILE}", "gone"),
        (DENIED, "chmod -R a-r /srv/shop/data", "chmod a+r /srv/shop/data", "tried"),
        ("Unit shop.service is masked", "systemctl mask shop", "systemctl unmask shop", "gone"),
    ],
)
def test_a_later_command_is_a_repair_if_it_is_the_inverse_or_the_service_then_works_there(error, command, later, state):
    acts = run(500, command), run(1100, later)
    assert judge_repair(fail(error), *acts) == judge_repair(fail(error, Success(1200, "n1")), *acts) == state
    assert judge_repair(fail(error, Success(1200, "n2")), *acts) == "gone"


@pytest.mark.parametrize(
    ("commands", "state"),
    [
        (("sed -i s/local/remote/ {}", "sed -i s/remote/local/ {}"), "gone"),
        (("sed -i s/local/remote/ {}", "sed -i s/remote// {}"), "tried"),
        (("sed -i s/local/remote/ {}", "sed -i /remote/d {}"), "tried"),
        (("sed -i s/local/remote/ {}", "rm {}"), "tried"),
        (("sed -i s/local/local,remote/ {}", "sed -i s/,remote// {}"), "gone"),
        (("sed -i s/local/local,remote/ {}", "sed -i /,remote/d {}"), "tried"),
        (("echo bind remote >> {}", "sed -i /remote/d {}"), "gone"),
        (("echo bind remote >> {}", "sed -i s/remote// {}"), "tried"),
        (("echo bind remote >> {}", "rm {}"), "tried"),
        (("cat /tmp/a | tee -a {}", "rm {}"), "tried"),
        (("vi {}", "rm {}"), "tried"),
        (("echo bind remote > {}", "sed -i /remote/d {}"), "tried"),
        (("echo bind remote > {}", "rm {}"), "gone"),
        (("cp /tmp/a {}", "rm {}"), "gone"),
        (("cp /tmp/a {}", "rm -r /etc/shop/conf.d/site"), "tried"),
        (("cp {} /tmp/old", "cp /tmp/a {}", "rm {}"), "tried"),
        (("cp /tmp/a {}", "rm {}", "cp /tmp/a {}", "rm {}"), "gone"),
    ],
)
def test_a_removal_reverts_only_what_the_change_added(commands, state):
    acts = [run(at, command.format("/etc/shop/conf.d/site/a.conf")) for at, command in enumerate(commands, 500)]
    history, change = make_history(*acts), acts[-2][0]
    assert repairs.judge_repair(change, history.find_end(change), history, lambda *_: inf).state == state


def test_it_has_to_be_repaired_on_each_node():
    acts = [run(500, f"rm {FILE}", node) for node in ("n2", "n1")] + [run(1100, f"touch {FILE}", "n1")]
    assert judge_repair(fail(MISSING, Success(1200, "n2")), *acts, run(1100, f"cp /backup/a.db {FILE}")) != "gone"


def test_an_attempt_before_the_failure_does_not_clear_a_change_whose_error_is_seen():
    assert judge(fail(MISSING), run(500, f"rm {FILE}"), run(600, f"chown shop: {FILE}"))[0] == "cause"


@pytest.mark.parametrize("command", ["chmod -R 666 /srv/shop/data", "chmod 666 /srv/shop/data"])
def test_a_folder_is_entered_by_its_execute_bit(command):
    assert judge(fail(DENIED), run(500, command)) == ["cause"]


def test_a_route_under_which_the_link_came_back_is_not_its_cause():
    harm = replace(LOST_LINK, successes=[Success(1016, "n2")])
    acts = run(995, "ip route del 192.0.2.0/24 dev bond0"), run(997, "ip route add 192.0.2.0/24 dev bond1")
    assert judge(harm, *acts) == ["candidate", "not repaired"]
    assert judge(harm, run(997, "ip route add blackhole 192.0.2.1/32")) == ["cause"]


def test_the_report_keeps_the_step_after_a_chown_of_the_deleted_file(tmp_path):
    lines = (
        *operate(100, "start", "ok"),
        ran(500, f"rm {FILE}"),
        *operate(1000, "start", "error", f"widgetd[7]: {MISSING}"),
    )
    shop = primitive("shop", "systemd:widgetd", {"home": "/srv/shop/data"})
    steps = tell(tmp_path, *lines, ran(1100, f"chown shop: {FILE}"), resources=shop).steps
    assert "already reverted" not in steps
    assert f'"chown shop: {FILE}" was run on n2 at 10:18:20, but' in steps
    assert f"estore {FILE} on n2, including its owner and permissions, from a backup" in steps


@pytest.mark.parametrize(("script", "place"), [("s/remote//", "n1 and n2"), ("s/remote/local/", "n2")])
def test_an_edit_is_still_to_be_reverted_where_a_later_one_is_not_its_inverse(tmp_path, script, place):
    path = "/etc/widgetd/a.conf"
    lines = (
        *operate(100, "start", "ok"),
        *(ran(500, f"sed -i s/local/remote/ {path}", node) for node in ("n1", "n2")),
        *operate(1000, "start", "error", f'widgetd[7]: unknown directive "remote" in {path}:3'),
        ran(1100, f"sed -i {script} {path}", "n1"),
        ran(1100, f"sed -i s/remote// {path}"),
    )
    assert (
        f'{path} on {place}, change "remote" back to "local"'
        in tell(tmp_path, *lines, resources=primitive("shop", "systemd:widgetd")).steps
    )


def lose_link(*commands, is_back=True):
    lines = [*start_corosync(10, "n1"), *start_corosync(10, "n2"), *(ran(1996, one) for one in commands)]
    for node, peer in (("n1", 2), ("n2", 1)):
        said = f"[KNET  ] link: host: {peer} link: 0 is down", "[TOTEM ] A processor failed, forming new configuration."
        lines += [line(2000, f"corosync[87]:   {text}", node) for text in said]
        lines += form_ring(2006, node, node[1], f" left: {peer}")
        lines += [line(2006, f"corosync[87]:   [TOTEM ] Failed to receive the leave message. failed: {peer}", node)]
        back = [line(2020, f"corosync[87]:   [KNET  ] rx: host: {peer} link: 0 is up", node)]
        lines += [*back, *form_ring(2021, node, "1 2", f" joined: {peer}")] if is_back else []
    return lines


@pytest.mark.slow
@pytest.mark.parametrize(
    "commands",
    [
        ("ip link set eth0 master bond0", "ip addr add 192.0.2.2/24 dev bond0"),
        ("ip route del 192.0.2.0/24 dev eth0", "ip route add 192.0.2.0/24 dev bond0"),
        ("iptables -I INPUT -p udp -j DROP",),
    ],
)
def test_nothing_is_undone_once_the_link_is_up_again_under_the_change(tmp_path, commands):
    shutdown = [
        line(2090, "corosync[87]:   [MAIN  ] Node was shut down by a signal"),
        *form_ring(2091, "n1", "1", " left: 2"),
    ]
    told = tell(tmp_path, *lose_link(*commands), *shutdown, files=write_corosync_conf())
    is_proven = "DROP" in commands[0]  # the other commands only coincide with the loss of the link
    assert f"ops ran: {commands[0]}" in told.said("cause" if is_proven else "before")
    assert bool(told.said("cause")) == is_proven
    assert ("The link was up again at 10:33:4" in told.steps) == is_proven
    assert not any(text in told.steps for text in ("`ip addr del", "`ip route del", "`iptables -D", 'change that "'))


def test_a_node_is_never_to_remove_its_own_ring_address(tmp_path):
    lines = lose_link("ip addr add 192.0.2.2/24 dev bond0", is_back=False)
    assert "192.0.2.2" not in tell(tmp_path, *lines, files=write_corosync_conf()).steps


def test_a_rule_whose_quotes_the_log_has_lost_is_undone_in_words(tmp_path):
    lines = lose_link("iptables -I INPUT 1 -p udp -m comment --comment test of fencing -j DROP", is_back=False)
    steps = tell(tmp_path, *lines, files=write_corosync_conf()).steps
    assert "revert it" in steps
    assert 'change that "iptables -I INPUT 1' in steps
    assert "iptables -D" not in steps


def test_a_reload_of_the_network_is_the_cause_if_a_line_shows_an_interface_going_down(tmp_path):
    said = "device (eth0): state change: activated -> deactivating (reason 'connection-removed')"
    lines = (
        *lose_link("systemctl reload NetworkManager", is_back=False),
        line(1997, f"NetworkManager[9]: <info>  [1.2] {said}"),
    )
    assert "ops ran: systemctl reload NetworkManager" in tell(tmp_path, *lines, files=write_corosync_conf()).said(
        "cause"
    )

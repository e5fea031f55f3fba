"""A change is the cause only if it survives the tests of need, time, content, control, repair and rivals."""

from dataclasses import replace

import pytest

from pcmklog.incidents.diagnosis.judge import Condition, find_repair, judge_changes, judge_condition
from pcmklog.incidents.diagnosis.reach import Strength
from pcmklog.incidents.failures.footprints import Need, list_error_needs
from pcmklog.incidents.failures.harm import SharedRun, Success
from pcmklog.state.history.changes import Session
from tests.incidents.diagnosis.trials import LOST_LINK, NEEDS, fail, judge, make_history, run, set_value

EDIT, UNDO = (f"sed -i s/{pair}/ /etc/shop/main.conf" for pair in ("strict/loose", "loose/strict"))
COMMENT = "sed -i '$a # seen in ticket 7' /etc/shop/main.conf"
REFUSAL, DENIED = "fatal: handshake rejected", "cannot open /srv/shop/data/a.db: Permission denied"
DROP = "iptables -I INPUT -p udp -j DROP"
ENDED = fail(kind="run", alive=985, needs=[*NEEDS, Need("pid", "700")])
SHELL = [Session("n2", 990, 995)]


@pytest.mark.parametrize(
    ("harm", "acts", "expected"),
    [
        (fail(REFUSAL), [run(500, EDIT)], "cause"),
        (fail(), [run(500, EDIT)], "candidate"),
        (fail(REFUSAL, has_gap=True), [run(500, EDIT)], "candidate"),
        (fail(REFUSAL, successes=()), [run(500, EDIT)], "candidate"),
        (fail(REFUSAL), [run(500, EDIT, "n1")], "other node"),
        (fail(REFUSAL), [run(500, EDIT.replace("shop", "mail"))], "not needed"),
        (fail(REFUSAL), [run(1010, EDIT)], None),
        (fail(REFUSAL), [run(500, EDIT), run(600, UNDO)], "undone"),
        (fail(REFUSAL), [run(600, UNDO), run(500, EDIT)], "restored"),
        (fail(REFUSAL), [run(500, COMMENT)], "content"),
        (fail("No space left on device"), [run(500, EDIT)], "content"),
        (fail(DENIED), [run(500, "rm -r /srv/shop/data")], "content"),
        (fail(DENIED), [run(500, "chmod 666 /srv/shop/data/a.db")], "content"),
        (fail(REFUSAL, Success(600, "n2")), [run(500, EDIT)], "worked here"),
        (fail(REFUSAL, Success(1010, "n1")), [run(500, EDIT), run(501, EDIT, "n1")], "worked on peer"),
        (fail(REFUSAL, Success(1200, "n2")), [run(500, EDIT)], "not repaired"),
        (fail("", Success(1200, "n2")), [run(500, EDIT), run(1100, UNDO)], "cause"),
        (fail(DENIED, Success(1200, "n2")), [run(500, "chmod 0 /srv/shop/data/a.db")], "cause"),
        (ENDED, [run(990, EDIT)], "not loaded"),
        (fail(REFUSAL, kind="run", alive=985), [run(500, EDIT), run(990, "systemctl reload shop")], "cause"),
        (fail(kind="stop", starts=[Success(600, "n2")]), [run(500, EDIT)], "worked here"),
    ],
)
def test_the_verdict_on_a_change(harm, acts, expected):
    assert judge(harm, *acts)[0] == expected


def test_two_survivors_are_both_suspects_until_the_error_names_one():
    acts = run(500, "sed -i '$a pool_sise 4' /etc/shop/a.conf"), run(700, "vi /etc/shop/b.conf")
    assert judge(fail(REFUSAL), *acts) == ["candidate", "candidate"]
    assert judge(fail("fatal: pool_sise is rejected"), *acts) == ["cause", "rival"]


def test_a_shell_that_was_open_may_have_repaired_it():
    harm = fail(REFUSAL, Success(1200, "n2"))
    assert judge(harm, run(500, EDIT), sessions=[Session("n2", 1100, 1150)]) == ["candidate"]


def test_a_change_of_shared_files_goes_with_their_file_system():
    harm = fail(DENIED, shared=[SharedRun("/srv/shop", "n1", 200, 800)])
    assert judge(harm, run(900, "chown -R root /srv/shop/data", "n1")) == ["other node"]
    assert judge(harm, run(500, "chown -R root /srv/shop/data", "n1")) == ["cause"]


FAULTS = {
    "typo": (
        fail('unknown directive "pool_sise" in /etc/shop/main.conf:7'),
        ["sed -i '$a pool_sise 4' /etc/shop/main.conf", "echo pool_sise 4 | tee -a /etc/shop/main.conf"],
    ),
    "mode": (fail(DENIED), ["chmod 0 /srv/shop/data/a.db", "chown -R root: /srv/shop", "chmod 700 /srv/shop/data"]),
    "port": (fail("0.0.0.0:8080: Address already in use"), ["systemd-run nc -lk 8080", "socat TCP-LISTEN:8080 -"]),
    "kill": (ENDED, ["kill -9 700", "kill -s KILL 700", "pkill -x shop", "systemctl --no-block restart shop.service"]),
    "link": (
        LOST_LINK,
        [
            DROP, "iptables -P INPUT DROP", "iptables -A INPUT -s 192.0.2.0/24 -j REJECT", "ufw enable",
            "nft 'add table inet t; add rule inet t input udp dport { 53, 5000-5999 } drop'", "nft -f /etc/rules.nft",
            "firewall-cmd --remove-port=5405/udp", "firewall-cmd --reload", "systemctl restart firewalld",
            "ip -4 addr flush dev bond0", "ip link set bond0 down", "nmcli con down bond0", "service iptables restart",
            "tc qdisc add dev bond0 root netem loss 100%", "systemctl enable nftables; systemctl restart nftables",
        ],
    ),
}  # fmt: skip
INNOCENT = [
    COMMENT, "chmod 600 /etc/mail.conf", "cp -p /srv/shop/data/a.db /var/backups/a", "nc -l 9090", "kill -9 4711",
    "kill -s 0 700", "pkill -HUP shop", "systemctl restart shop-exporter", "systemctl status shop stop-the-world",
    "iptables -L -n", "iptables -A INPUT -p tcp --dport 22 -j ACCEPT", "iptables -A INPUT -p udp --dport 161 -j DROP",
    "iptables -A INPUT -s 198.51.100.7 -j DROP", "iptables-restore --test rules", "nft -c -f /etc/rules.nft",
    "nft add table inet empty", "nft list chain inet filter add", "firewall-cmd --add-port=443/tcp",
    "firewall-cmd --permanent --remove-service=high-availability", "ufw --dry-run enable", "ip link show up",
    "ip link set bond1 up", "ip link set eth7 mtu 1400", "ip addr add 198.51.100.2/24 dev bond0", "ip netns add test",
    "nmcli con show up", "ifconfig -a bond0", "ethtool -S bond0", "systemctl status firewalld",
]  # fmt: skip


@pytest.mark.parametrize(("name", "command"), [(name, one) for name, (_, forms) in FAULTS.items() for one in forms])
def test_a_cause_stays_in_each_of_its_forms_and_among_innocent_changes(name, command):
    harm, fault = FAULTS[name][0], run(995, command)
    innocent = [run(at, one) for one in INNOCENT for at in (993, 997)]
    first, *others = judge(harm, fault, *innocent)
    assert first == "cause"
    assert {"cause", "candidate"}.isdisjoint(others)
    assert judge(harm, run(996, command, tool="audit"), fault)[0] == "cause"


@pytest.mark.parametrize("name", FAULTS)
def test_without_its_witness_no_innocent_change_takes_the_place_of_a_cause(name):
    assert {"cause", "candidate"}.isdisjoint(judge(FAULTS[name][0], *(run(995, one) for one in INNOCENT)))


def test_a_change_of_the_network_counts_just_before_the_loss_and_on_its_nodes():
    assert judge(LOST_LINK, run(950, DROP), run(1003, DROP), run(997, DROP, "n3")) == ["too early", None, "other node"]
    assert judge(LOST_LINK, run(950, DROP, until=996)) == ["cause"]


def test_rules_of_unknown_content_need_both_ends_and_no_rival():
    load = run(997, "nft -f /etc/rules.nft")
    assert judge(replace(LOST_LINK, is_confirmed=False), load) == ["candidate"]
    assert judge(LOST_LINK, load, run(998, "ufw enable", "n1")) == ["candidate", "candidate"]
    assert judge(replace(LOST_LINK, is_confirmed=False), run(990, DROP), load) == ["cause", "rival"]
    assert judge(replace(LOST_LINK, is_on_each=True), load) == ["candidate"]


@pytest.mark.parametrize(
    ("harm", "acts", "sessions", "expected"),
    [
        (LOST_LINK, [run(None, DROP)], [], "undated"),
        (LOST_LINK, [run(None, DROP)], SHELL, "candidate"),
        (LOST_LINK, [run(None, DROP), run(1060, DROP.replace("-I", "-D"))], SHELL, "cause"),
        (ENDED, [run(None, "kill -9 700")], SHELL, "cause"),
        (ENDED, [run(None, "systemctl stop shop")], SHELL, "candidate"),
        (replace(ENDED, errors=["code=killed, status=9/KILL"]), [run(None, "systemctl stop shop")], SHELL, "content"),
        (FAULTS["typo"][0], [run(None, FAULTS["typo"][1][0])], [], "cause"),
        (fail(REFUSAL), [run(None, "vi /etc/shop/main.conf"), run(1060, UNDO)], SHELL, "undated"),
    ],
)
def test_a_command_without_a_time_needs_a_second_witness(harm, acts, sessions, expected):
    assert judge(harm, *acts, sessions=sessions)[0] == expected


@pytest.mark.parametrize(
    ("message", "is_named"),
    [
        ("the primary refused us: no entry in peers.acl", True),
        ("no entry in /srv/shop/peers.acl", True),
        ("no entry in /etc/other/peers.acl", False),
        ("no entry in old-peers.acl", False),
    ],
)
def test_an_error_may_name_an_edited_file_without_its_folder(message, is_named):
    harm = replace(ENDED, errors=[message], needs=[*list_error_needs([message])])
    assert (judge(harm, run(999, "sed -i /^allow/d /srv/shop/peers.acl")) == ["cause"]) is is_named


def test_the_value_that_the_error_names_comes_before_the_newest():
    acts = set_value(500, "pool", "alpha", "gamma"), set_value(600, "check", "true", "false")
    assert judge(fail("unknown pool gamma"), *acts) == ["cause", "rival"]
    assert judge(fail("ready=false"), *acts) == ["candidate", "candidate"]


def test_the_old_value_is_the_one_that_has_worked():
    history = make_history(set_value(500, "pool", "alpha", "beta"), set_value(600, "pool", "beta", "gamma"))
    assert judge_changes(fail("unknown pool gamma"), history)[0].change.value.old == "alpha"


def test_a_value_that_was_undone_is_the_first_or_is_of_another_resource_is_not_blamed():
    harm = fail("unknown pool gamma")
    for old in ("gamma", None):
        assert judge(harm, set_value(500, "pool", old, "beta"), set_value(600, "pool", "beta", old)) == [
            "undone",
            "restored",
        ]
    assert judge(harm, set_value(500, "pool", "alpha", "gamma", "wiki")) == ["not needed"]
    assert judge(replace(harm, successes=()), set_value(500, "pool", None, "gamma")) == ["first value"]


def test_the_only_value_that_was_set_between_the_failures_and_a_success_was_wrong():
    login, delay = set_value(130, "password", "a", "b"), set_value(131, "delay", "1", "2")
    assert find_repair({"shop"}, [100, 120], 135, make_history(login)) == login[0]
    assert find_repair({"shop"}, [100, 120], 135, make_history(login, delay)) is None
    assert find_repair({"shop"}, [100, 150], 155, make_history(login)) is None


@pytest.mark.parametrize(
    ("condition", "later", "role"),
    [
        (Condition(Strength.FITS, ["n2"]), [], "candidate"),
        (Condition(Strength.FITS, ["n2"]), [Success(1010, "n1")], "cause"),
        (Condition(Strength.FITS, ["n1", "n2"]), [Success(1010, "n1")], "candidate"),
        (Condition(Strength.FITS, is_named=True), [], "cause"),
        (Condition(Strength.FITS, ["n2"], 500), [], "cause"),
        (Condition(Strength.FITS, ["n2"], 500, rivals=1), [], "candidate"),
        (Condition(Strength.FITS, ["n2"], 50), [], None),
        (Condition(Strength.FITS, ["n2"], 1100), [], None),
        (Condition(Strength.FITS, ["n2"], 500, 600), [], None),
        (Condition(Strength.MAY_BREAK, ["n2"]), [Success(1010, "n1")], "candidate"),
        (Condition(Strength.MAY_BREAK, ["n2"]), [Success(1200, "n2")], None),
    ],
)
def test_a_difference_or_a_trap_takes_the_tests_of_time_control_and_repair(condition, later, role):
    assert judge_condition(condition, fail(REFUSAL, *later)).role == role


def test_of_several_lines_of_a_history_only_the_last_is_blamed():
    acts = run(None, "service shop stop"), run(None, "systemctl stop shop")
    assert judge(replace(ENDED, errors=["inactive"]), *acts, sessions=SHELL) == [None, "cause"]


def test_a_route_or_an_address_counts_only_if_it_is_about_a_peer():
    routes = (run(995, f"ip route add {prefix} via 10.0.0.1") for prefix in ("192.0.2.0/28", "192.0.2.16/28"))
    assert judge(LOST_LINK, *routes) == ["cause", "content"]
    harm = replace(LOST_LINK, needs=[Need("address", f"192.0.2.{n}") for n in (1, 2)])
    added = [run(995, f"ip addr add 192.0.2.{n}/32 dev eth1") for n in (1, 2, 9)]
    assert judge(harm, *added) == ["cause", "content", "not needed"]
    assert judge(replace(harm, endpoints=()), added[1]) == ["candidate"]


def test_a_unit_file_can_give_any_error_and_is_the_cause_once_its_removal_has_helped():
    path = "/etc/systemd/system/shop.service.d/hardening.conf"
    error, copy = "cannot write: Read-only file system", run(500, f"cp /tmp/new {path}")
    assert judge(fail(error), copy) == ["candidate"]
    assert judge(fail(error, Success(1200, "n2")), copy, run(1100, f"rm {path}"))[0] == "cause"


def test_a_good_start_clears_the_stop_before_it_but_no_lasting_change():
    harm = replace(ENDED, starts=[Success(992, "n2")])
    stop, removal = run(990, "systemctl stop shop"), run(990, "rm -r /srv/shop/data")
    assert (judge(ENDED, stop), judge(harm, stop)) == (["cause"], ["worked here"])
    assert judge(harm, removal) == judge(ENDED, removal) != ["worked here"]

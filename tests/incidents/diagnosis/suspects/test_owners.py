"""The owner of what an error names is blamed if its state explains the failure, and a bystander is not."""

import re
from types import SimpleNamespace

import pytest

from pcmklog.incidents.causes.suspects.owners.devices import select_move, select_rejected_value
from pcmklog.incidents.causes.suspects.owners.inventory import select_missing_interface, select_port_holder
from pcmklog.incidents.causes.suspects.owners.providers import (
    describe_provider_state,
    ended_without_stop,
    list_providers,
)
from pcmklog.incidents.failures.errors import describe_error
from pcmklog.incidents.failures.reasons import list_named_things
from pcmklog.state.host.collected.inventory import Interface, Inventory, Listener
from pcmklog.state.placement.needs import are_colocated, is_ordered_after
from tests.incidents.diagnosis.scenes import (
    FRONT,
    PROOF,
    SCHEDULER,
    SHOP,
    VOLUME,
    ask_for_fencing,
    end_fencing,
    make_run,
    make_subject,
    operate,
    read_cib,
    tell,
)
from tests.rules.checks.cibs import pairs, primitive
from tests.support.diagnosis import line

REFUSED = "cannot connect to 127.0.0.1:7000: Connection refused"
TOKENS = Inventory(listeners=(Listener(7000, "", "tokend", PROOF),))
UNBOUND = "widgetd[700]: bind to 192.0.2.50:8443 failed: Cannot assign requested address"
UNMOUNTED = "widgetd[700]: cannot open /srv/shop/orders.db: No such file or directory"
UNREACHED = "widgetd[700]: cannot connect to 192.0.2.50:7000: No route to host"


def make_error(message, *names):
    return describe_error(make_subject(names), [message])


# ---------------------------------------------------------------------- providers


def test_the_provider_has_the_very_address_or_the_innermost_folder():
    inner = primitive("inner", "ocf:heartbeat:Filesystem", {"directory": "/srv/shop/mail"})
    client = primitive("client", "stonith:fence_apc", {"ip": "192.0.2.9"})
    cib = read_cib(VOLUME + inner + FRONT + client)

    def find(message):
        return [one.resource for one in list_providers(cib, list_named_things(message))]

    assert find("192.0.2.50 /srv/shop/mail/a /srv/shop/b") == ["front", "inner", "volume"]
    assert find("192.0.2.5 192.0.2.9 /srv/shopping/a /srv") == []


def test_orders_and_colocations_hold_through_groups_and_in_their_direction():
    constraints = (
        '<rsc_order id="o" first="g" then="shop"/><rsc_colocation id="c" rsc="shop" with-rsc="front" score="9"/>'
    )
    cib = read_cib(f'<group id="g">{VOLUME}{FRONT}</group>{SHOP}{primitive("other")}', constraints)
    assert is_ordered_after(cib, "shop", "volume")
    assert is_ordered_after(cib, "front", "volume")
    assert not is_ordered_after(cib, "volume", "front")
    assert are_colocated(cib, "volume", "shop")
    assert not are_colocated(cib, "other", "shop")
    loose = read_cib(f'<group id="g">{pairs("meta_attributes", "g", {"ordered": "false"})}{VOLUME}{SHOP}</group>')
    assert not is_ordered_after(loose, "shop", "volume")


@pytest.mark.parametrize(
    ("runs", "state"),
    [
        ([make_run("n2", 10)], None),
        ([], None),
        ([make_run("n2", None, first_seen=500)], None),  # it was found running, since before the logs
        ([make_run("n1", None, first_seen=500)], None),
        ([make_run("n1", 10)], "elsewhere"),
        ([make_run("n2", 10, 80)], "stopped"),
        ([make_run("n1", 10, 80), make_run("n2", 120)], "not started"),
    ],
)
def test_the_state_of_a_provider(runs, state):
    assert describe_provider_state(runs, "n2", 90, 100) == state


def test_a_start_before_the_provider_is_back_came_too_early():
    restarted, cut_short = [make_run("n2", 10, 80), make_run("n2", 120)], [make_run("n2", 10, 95)]
    assert describe_provider_state(restarted, "n2", 90, 100, is_start=True) == "not started"
    assert describe_provider_state(cut_short, "n2", 90, 100, is_start=True) == "stopped"


@pytest.mark.slow
def test_the_report_orders_a_resource_after_its_file_system(tmp_path):
    lines = *operate(2000, "start", "error", UNMOUNTED), *operate(2004, "start", "ok", resource="volume")
    told = tell(tmp_path, *lines, resources=f'{SHOP}<clone id="volumes">{VOLUME}</clone>')
    state = r"volume provides /srv/shop/orders\.db.* not yet started.* No ordering .*shop wait for volume"
    assert re.search(state, told.said("cause")[-1])
    assert 'first="volumes" then="shop"' in told.steps


@pytest.mark.slow
def test_no_second_order_is_advised_against_that_of_a_group(tmp_path):
    lines = *operate(2000, "start", "error", UNBOUND), *operate(2100, "start", "ok", resource="front")
    told = tell(tmp_path, *lines, resources=f'<group id="g">{SHOP}{FRONT}</group>')
    assert "Put front before shop in their group" in told.steps
    assert "rsc_order" not in told.steps


@pytest.mark.slow
def test_an_address_that_is_reached_from_anywhere_needs_no_colocation(tmp_path):
    front = *operate(100, "start", "ok", resource="front"), *operate(1900, "stop", "ok", resource="front")
    told = tell(tmp_path, *front, *operate(2000, "start", "error", UNREACHED), resources=SHOP + FRONT)
    assert re.search("front was not running.* No ordering .*shop wait for front", told.said("cause")[-1])
    assert "rsc_order" in told.steps
    assert "rsc_colocation" not in told.steps


@pytest.mark.slow
@pytest.mark.parametrize(
    ("error", "constraints", "is_blamed"),
    [
        (UNBOUND, "", True),
        (UNBOUND, '<rsc_colocation id="c" rsc="shop" with-rsc="front" score="100"/>', False),
        ("widgetd[700]: error: the catalogue at 192.0.2.50 has an unknown format", "", False),
    ],
)
def test_an_address_on_another_node_explains_only_a_failed_bind(tmp_path, error, constraints, is_blamed):
    lines = *operate(100, "start", "ok", resource="front", node="n1"), *operate(2000, "start", "error", error)
    told = tell(tmp_path, *lines, resources=SHOP + FRONT, constraints=constraints)
    assert any(re.search("on another node.* No constraint", one) for one in told.said("cause")) == is_blamed
    assert ("rsc_colocation" in told.steps) == is_blamed


@pytest.mark.slow
def test_a_provider_that_ran_long_before_the_error_is_only_a_candidate(tmp_path):
    lines = (
        *operate(2000, "start", "error", lasts=60),
        line(2058, UNMOUNTED),
        *operate(2000, "start", "ok", resource="volume"),
    )
    told = tell(tmp_path, *lines, resources=SHOP + VOLUME)
    assert told.said("candidate")[0].startswith("resource volume provides")


# ---------------------------------------------------------------------- a file that was left


def test_a_run_that_was_stopped_or_goes_on_left_no_file():
    lost = make_run("n1", 10, 80, "node lost")
    assert ended_without_stop([lost], 100) == lost
    assert ended_without_stop([lost, make_run("n2", 85, 90, "stopped")], 100) is None
    assert ended_without_stop([lost, make_run("n3", 85)], 100) is None


@pytest.mark.slow
@pytest.mark.parametrize(
    ("error", "command"),
    [
        ("lock file '/srv/shop/my $(id).lock' exists", "mv -n <path> <path>.stale"),
        ("lock file '/srv/shop/my shop.lock' exists", "mv -n '/srv/shop/my shop.lock' '/srv/shop/my shop.lock'.stale"),
        ("unable to lock /srv/shop/orders.db", None),
    ],
)
def test_only_a_lock_file_is_called_stale_and_moved(tmp_path, error, command):
    fenced = *operate(100, "start", "ok", node="n1"), *ask_for_fencing(1990, "n2", "n1"), end_fencing(1992, "n2", "n1")
    lines = (
        *fenced,
        *operate(1993, "start", "ok", resource="volume"),
        *operate(2000, "start", "error", f"widgetd[700]: {error}"),
    )
    unfilled = ["path"] * ("$" in error)
    told = tell(tmp_path, *lines, resources=f'<group id="g">{VOLUME}{SHOP}</group>', unfilled=unfilled)
    origin = r"left on the shared storage \(volume\).* shop last ran on n1.* fenced"
    assert any(re.search(origin, one) for one in told.said("cause")) == bool(command)
    assert f"`{command}`" in told.steps if command else "mv " not in told.steps


# ---------------------------------------------------------------------- the inventory


@pytest.mark.parametrize(("nic", "name"), [("bond7", "nic"), ("bond0", None), ("bond0:1", None), ("uplink0", None)])
def test_an_interface_is_missing_unless_the_node_has_it_by_any_name(nic, name):
    resource = read_cib(primitive("shop", "ocf:heartbeat:IPaddr2", {"nic": nic})).resources["shop"]
    error = make_error(f'Device "{nic}" does not exist')
    assert (
        select_missing_interface(
            resource, error, Inventory((Interface("bond0", is_up=True, proof=PROOF, other_names=("uplink0",)),))
        )
        == name
    )
    assert select_missing_interface(resource, error, Inventory()) is None


@pytest.mark.slow
@pytest.mark.parametrize("vlan", ["", primitive("vlan", "ocf:heartbeat:iface-vlan")])
def test_the_report_names_the_interfaces_unless_the_cluster_creates_some(tmp_path, vlan):
    links = (
        "1: lo: <LOOPBACK,UP,LOWER_UP> mtu 65536 state UNKNOWN\n2: bond0: <BROADCAST,UP,LOWER_UP> mtu 1500 state UP\n"
    )
    lines = operate(2000, "start", "error", 'IPaddr2(shop)[700]: ERROR: Device "bond7" does not exist')
    resources = primitive("shop", "ocf:heartbeat:IPaddr2", {"nic": "bond7"}) + vlan
    unfilled = [] if vlan else ["value"]
    told = tell(tmp_path, *lines, resources=resources, files={"n2/sysstats.txt": links}, unfilled=unfilled)
    assert any(re.search("nic=bond7.* no such interface on n2.* bond0", one) for one in told.said("cause")) != bool(
        vlan
    )
    assert ("a value that is valid on every node" in told.steps) != bool(vlan)


@pytest.mark.parametrize(
    ("listener", "holds"),
    [
        (Listener(8443, "*", "previewd", PROOF), True),
        (Listener(8443, "192.0.2.50", "previewd", PROOF), True),
        (Listener(8443, "127.0.0.1", "previewd", PROOF), False),
        (Listener(8444, "", "previewd", PROOF), False),
        (Listener(8443, "", "previewd", PROOF, 50.0), False),
        (Listener(8443, "", "widgetd", PROOF), False),
        (Listener(8443, "", "systemd", PROOF), False),
    ],
)
def test_the_holder_of_a_port_is_another_program_on_that_address(listener, holds):
    assert bool(select_port_holder(make_error("192.0.2.50:8443: Address already in use"), [listener])) == holds


@pytest.mark.slow
@pytest.mark.parametrize("later", [[], operate(2500, "start", "ok")])
def test_the_holder_is_not_to_be_stopped_if_the_resource_has_started_since(tmp_path, later):
    sockets = 'tcp   LISTEN 0  128  0.0.0.0:8443  0.0.0.0:*  users:(("java",pid=84,fd=3))\n'
    lines = operate(2000, "start", "error", "widgetd[700]: 0.0.0.0:8443: Address already in use")
    told = tell(tmp_path, *lines, *later, files={"n2/sysstats.txt": sockets})
    assert any(re.match("java .*port 8443 on n2 .*collected", one) for one in told.said("cause")) != bool(later)
    assert ("java no longer uses port 8443 on n2" in told.steps) != bool(later)


# ---------------------------------------------------------------------- fence devices

PDU = primitive("pdu", "stonith:fence_apc", {"ip": "192.0.2.9", "username": "power", "pcmk_host_map": "n1:rack-a;n2:7"})


@pytest.mark.parametrize(
    ("error", "value"),
    [
        ("Can't find port with name rack-a!", "rack-a"),
        ("Plug 7 not found", "7"),
        ("authentication failed for power", "power"),
        ("connect to 192.0.2.9 port 22: No route to host", "192.0.2.9"),
        ("connect to 192.0.2.90 port 22: No route to host", None),
        ("module not found in line 7", None),
        ("Timed out waiting for rack-a to power off", None),
        ("192.0.2.9 has an expired certificate", None),
    ],
)
def test_a_value_is_rejected_if_each_attempt_objects_to_it(error, value):
    devices = [*read_cib(PDU).resources.values()]
    found = select_rejected_value(devices, [[error], ["Failed", error]])
    assert (found.value if found else None) == value
    assert select_rejected_value(devices, [[error]]) is None
    assert select_rejected_value(devices, [[error], ["Connection lost"]]) is None


def complain(error, *seconds):
    return [line(at, f"pacemaker-fenced[113]:  warning: fence_apc[{at}] stderr: [ {error} ]") for at in seconds]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("error", "role", "sentence", "step"),
    [
        (
            "Failed: Can't find port with name rack-a!",
            "cause",
            "rack-a, .*pcmk_host_map of pdu.* plug",
            "pcmk_host_map of pdu, replace rack-a",
        ),
        (
            "authentication failed for power",
            "cause",
            "power, .*username of pdu.* rejects",
            "user name power or the password in pdu",
        ),
        (
            "connect to 192.0.2.9: No route to host",
            "candidate",
            "192.0.2.9, .* ip of pdu.* Either",
            "Check whether 192.0.2.9 is the address of pdu",
        ),
    ],
)
def test_the_report_names_the_parameter_of_the_device(tmp_path, error, role, sentence, step):
    told = tell(tmp_path, *complain(error, 2000, 2030), resources=PDU, unfilled=["options"] * (role == "candidate"))
    assert re.match(f"both failed attempts mention {sentence}", told.said(role)[0])
    assert step in told.steps


def test_the_errors_during_a_failed_fencing_count_too(tmp_path):
    errors = complain("Failed: Can't find port with name rack-a!", 2001, 2005)
    lines = *ask_for_fencing(2000, "n2", "n1"), *errors, end_fencing(2006, "n2", "n1", "Error occurred")
    told = tell(tmp_path, *lines, resources=PDU)
    assert any(one.startswith("both failed attempts mention rack-a") for one in told.said("cause"))
    assert "pcmk_host_map of pdu, replace rack-a" in told.steps


def test_a_move_explains_only_the_failures_between_its_plan_and_its_end():
    move = SimpleNamespace(ts=100.0)
    assert select_move([move], [110, 120], []) is move
    assert select_move([move], [90, 120], []) is None
    assert select_move([move], [110, 400], []) is None
    assert select_move([move], [110, 120], [105]) is None


@pytest.mark.slow
@pytest.mark.parametrize(
    ("moved", "resources", "is_blamed"),
    [("front", FRONT, True), ("vip_192.0.2.50", "", True), ("vip_192.0.2.5", "", False), ("front", "", False)],
)
def test_the_address_that_was_moving_is_known_by_the_cib_or_by_its_id(tmp_path, moved, resources, is_blamed):
    plan = line(1990, f"{SCHEDULER}Actions: Move       {moved}     ( n2 -> n1 )")
    errors = complain("Unable to connect to https://192.0.2.50:8006", 2000, 2005)
    told = tell(tmp_path, plan, *errors, resources=resources, unfilled=["options"] * (not is_blamed))
    cause = f"fence_apc could not reach .*192.0.2.50 .*moving {moved}.* 10:33:10"
    assert [bool(re.match(cause, one)) for one in told.said("cause")] == [True] * is_blamed
    assert (f"--resource {moved} --meta --set-parameter resource-stickiness" in told.steps) == is_blamed

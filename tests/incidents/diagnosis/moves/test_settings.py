"""The setting behind a fencing that timed out, and the step for an attribute that a rule misses."""

import pytest

from pcmklog.incidents.causes.moves.fencing.waits import is_used_up, read_limit
from pcmklog.parsers.cib.document import parse_cib
from pcmklog.rules.advice.render import describe_place
from pcmklog.state.placement.reasons import Reason
from pcmklog.state.placement.remedies import lift_step

WITHIN = "Fence agent did not complete within "


def write_pairs(tag, owner, values):
    pairs = "".join(f'<nvpair id="{owner}-{name}" name="{name}" value="{value}"/>' for name, value in values.items())
    return f'<{tag} id="{owner}-set">{pairs}</{tag}>'


def make_cib(device=None, properties=None, tested="zone", transient=None):
    status = write_pairs("instance_attributes", "status-2", transient or {})
    return parse_cib(
        f"""<cib><configuration><crm_config>{write_pairs("cluster_property_set", "options", properties or {})}
        </crm_config><nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes><resources>
        <primitive id="pdu" class="stonith" type="fence_apc">{write_pairs("instance_attributes", "pdu", device or {})}
        </primitive></resources><constraints><rsc_location id="ban" rsc="pdu"><rule id="rule" score="-INFINITY">
        <expression id="test" attribute="{tested}" operation="not_defined"/></rule></rsc_location></constraints>
        </configuration><status><node_state id="2" uname="b"><transient_attributes id="2">{status}
        </transient_attributes></node_state></status></cib>""".encode()
    )


@pytest.mark.parametrize(
    ("device", "properties", "error", "name", "is_short"),
    [
        ({"pcmk_reboot_timeout": "5s"}, {"stonith-timeout": "120"}, f"{WITHIN}5s", "pcmk_reboot_timeout", True),
        ({"pcmk_off_timeout": "5s"}, {"stonith-timeout": "10"}, "Timer expired", "stonith-timeout", True),
        ({}, {}, f"{WITHIN}1m", "stonith-timeout", False),
        ({"delay": "80"}, {"stonith-timeout": "90"}, f"{WITHIN}1m30s", "stonith-timeout", True),
        ({"power_timeout": "2"}, {}, "Timed out waiting to power OFF", "power_timeout", True),
    ],
)
def test_the_limit_is_found_in_the_order_of_the_fencer(device, properties, error, name, is_short):
    limit = read_limit(make_cib(device, properties), "pdu", "reboot", error)
    assert (limit.name, limit.is_short, is_used_up(limit, error, 12.0)) == (name, is_short, True)


@pytest.mark.parametrize("error", [f"{WITHIN}5s", "Timer expired", "Connection refused"])
def test_a_limit_that_was_not_used_up_is_not_blamed(error):
    assert not is_used_up(read_limit(make_cib(), "pdu", "reboot", error), error, 12.0)


def lift(tested="zone", transient=None, former_value=""):
    reason = Reason("rule", "pdu", "a", ("ban",), "", subject="ban", attributes=(tested,))
    return lift_step(reason, make_cib(tested=tested, transient=transient), former_value)


def test_an_attribute_is_set_for_good_with_the_value_of_a_peer_or_its_former_one():
    step = lift(transient={"zone": "prod"})
    assert "node=a name=zone value=prod" in step
    assert "node=b name=zone value=prod" in step
    assert "node=a name=zone value=east" in lift(former_value="east")


def test_a_ping_attribute_is_not_set_by_hand():
    assert "@set-node-attribute" not in lift("pingd", {"pingd": "1"})


def test_no_other_node_is_named_where_none_is_left():
    assert "other than" not in describe_place("other", "b and a", frozenset("ab"))
    assert describe_place("other", "b and a", frozenset("abc")) == "a node other than b and a"

"""The settings by which a fence device switches off another node than its target."""

import pytest

from pcmklog.incidents.causes.suspects.wrong_node import select_mistake
from pcmklog.parsers.cib.document import parse_cib
from pcmklog.rules.checks.fence_devices import read_devices
from tests.rules.checks.cibs import cib, primitive


def make_device(name="pdu", **parameters):
    return primitive(name, "stonith:fence_apc", parameters)


def make_pair(first, second):
    return make_device("a", pcmk_host_list="n1", **first) + make_device("b", pcmk_host_list="n2", **second)


@pytest.mark.parametrize(
    ("devices", "setting"),
    [
        (make_device(pcmk_host_map="n1:n2;n2:n1"), "n1:n2 in pcmk_host_map"),
        (make_device(pcmk_host_map="n1:4;n2:4"), "n1:4 in pcmk_host_map"),
        (make_device(pcmk_host_list="n1 n2", plug="7"), "plug=7"),
        (make_pair({"plug": "n2"}, {"plug": "n1"}), "plug=n2"),
        (make_pair({"ip": "192.0.2.9"}, {"ip": "192.0.2.9"}), "ip=192.0.2.9"),
        (make_device(pcmk_host_map="n1:3;n2:4"), None),
        (make_device(pcmk_host_list="n1 n2", ip="192.0.2.9"), None),
        (make_pair({"ip": "192.0.2.8", "plug": "1"}, {"ip": "192.0.2.9", "plug": "1"}), None),
    ],
)
def test_the_setting_that_leads_to_the_victim(devices, setting):
    known = read_devices(parse_cib(cib(devices, nodes="n1 n2").encode()))
    mistake = select_mistake(known.values(), None, "n1", "n2")
    assert (mistake and mistake.setting) == setting

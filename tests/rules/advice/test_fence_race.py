"""A fixed delay ends a fence race only on a device that fences one of the two nodes."""

import shutil

import pytest

from tests.state.placement.cibs import cib, pairs, primitive
from tests.support.paths import SAMPLES
from tests.support.reports import analyze_briefly


def device(name, hosts, more=""):
    parameters = pairs(f"{name}-p", f"pcmk_host_list={hosts} {more}".strip(), "instance_attributes")
    return primitive(name, inside=parameters, agent='class="stonith" type="fence_ipmilan"')


OWN = device("ipmi1", "node1") + device("ipmi2", "node2")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("devices", "setting"),
    [
        (None, "f-pdu --set-parameter pcmk_delay_max"),
        (device("f-pdu", "node1,node2"), "f-pdu --set-parameter pcmk_delay_max"),
        (OWN + device("f-pdu", "node1,node2"), "f-pdu --set-parameter pcmk_delay_max"),
        (OWN, "ipmi1 --set-parameter pcmk_delay_base"),
        (device("f-pdu", "node1,node2", "pcmk_delay_max=8"), "f-pdu --set-parameter pcmk_delay_base"),
    ],
    ids=["no CIB", "shared", "own and shared", "own", "random delay"],
)
def test_the_delay_fits_the_devices(tmp_path, devices, setting):
    bundle = shutil.copytree(SAMPLES / "rules/FEN605/bad", tmp_path / "bundle")
    if devices:
        text = cib("", status="", fence=devices).replace('uname="a"', 'uname="node1"')
        (bundle / "node1/cib.xml").write_text(text.replace('uname="b"', 'uname="node2"'))
    (advice,) = (one["advice"] for one in analyze_briefly([bundle], select=["FEN605"])["findings"])
    assert f"`crm_resource --resource {setting} " in advice
    assert advice.count("--set-parameter pcmk_delay") == 1

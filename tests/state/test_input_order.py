"""The scheduler's inputs are in the order in which it wrote them."""

from pcmklog.state.placement.history import find_input
from tests.support.logs import loaded

INPUT = """<cib epoch="{}" num_updates="0" admin_epoch="0" execution-date="1798720377"><configuration><crm_config/>
<nodes><node id="1" uname="node1"/></nodes><resources/><constraints/></configuration>
<status><node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member"/></status></cib>"""


def test_of_two_series_in_one_second_the_higher_version_is_the_newer(tmp_path):
    store = loaded(tmp_path, {"pe-warn-10": INPUT.format(11), "pe-input-7": INPUT.format(13)})
    assert find_input(store).path.endswith("pe-input-7")

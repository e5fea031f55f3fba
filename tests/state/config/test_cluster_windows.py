"""Long timeouts in the configuration extend the windows that depend on them."""

import pytest

from pcmklog.common.windows import FENCING_RESULT_S, JOIN_S, LOSS_DETECTION_S, STONITH_TIMEOUT_S
from pcmklog.state.config.cluster_windows import (
    find_fence_action_s,
    find_fencing_result_s,
    find_join_s,
    find_loss_detection_s,
)
from pcmklog.state.fencing.requests import read_fencings
from tests.support.logs import loaded

REQUEST = "a crmd[7]:   notice: Executing reboot fencing operation (9) on b (timeout=900000)\n"
RESULT = "a stonith-ng[6]:   notice: Operation reboot of b by a for crmd: OK\n"
DEFAULTS = (LOSS_DETECTION_S, STONITH_TIMEOUT_S, FENCING_RESULT_S, JOIN_S)


def load_cluster(folder, totem="", properties=None, log=f"Nov  2 10:00:00 {REQUEST}"):
    pairs = "".join(f'<nvpair id="{key}" name="{key}" value="{value}"/>' for key, value in (properties or {}).items())
    options = f'<crm_config><cluster_property_set id="options">{pairs}</cluster_property_set></crm_config>'
    files = {
        "a/messages": log,
        "a/corosync.conf": f"totem {{\nversion: 2\n{totem}\n}}\n",
        "a/cib.xml": f'<cib epoch="1"><configuration>{options}</configuration></cib>',
    }
    return loaded(folder, files)


@pytest.mark.parametrize(
    ("totem", "properties", "expected"),
    [
        ("token: 3000", {"stonith-timeout": "20s", "dc-deadtime": "20s"}, DEFAULTS),
        ("token: soon", {"stonith-timeout": "long", "stonith-watchdog-timeout": "-1"}, DEFAULTS),
        ("token: 100000", {"stonith-timeout": "15min", "dc-deadtime": "300"}, (230, 900, 1085, 330)),
        ("token: 100000\nconsensus: 200000", {"fencing-watchdog-timeout": "200s"}, (310, 200, 245, JOIN_S)),
    ],
)
def test_a_window_covers_the_configured_timeout(tmp_path, totem, properties, expected):
    store = load_cluster(tmp_path, totem, properties)
    finders = (find_loss_detection_s, find_fence_action_s, find_fencing_result_s, find_join_s)
    assert tuple(find(store) for find in finders) == expected


@pytest.mark.parametrize(
    ("timeout", "later_line", "outcomes"),
    [
        ("900s", RESULT, ["succeeded"]),
        ("60s", RESULT, ["no result", "succeeded"]),
        ("900s", REQUEST, ["no result", "no result"]),
    ],
)
def test_a_late_result_belongs_to_its_request_if_the_timeout_allows_it(tmp_path, timeout, later_line, outcomes):
    log = f"Nov  2 10:00:00 {REQUEST}Nov  2 10:05:00 {later_line}"
    store = load_cluster(tmp_path, properties={"stonith-timeout": timeout}, log=log)
    assert [row.outcome for row in read_fencings(store)] == outcomes

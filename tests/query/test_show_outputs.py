"""Which outputs of a collector are readable where they differ between nodes."""

import pytest

from pcmklog.query.show.reader import is_system_state


@pytest.mark.parametrize(
    ("path", "is_readable"),
    [
        ("sos/sos_commands/networking/ip_route_show_table_all", True),
        ("sos/sos_commands/networking/ip_-6_route_show_table_all", True),
        ("sos/ip_route", True),
        ("sos/sos_commands/libraries/ldconfig_-p_-N_-X", True),
        ("sos/sos_commands/networking/ip_-s_xfrm_state", False),
        ("sos/sos_commands/ipmitool/ipmitool_lan_print", False),
        ("sos/root/ip_notes", False),
    ],
)
def test_only_outputs_without_keys_stay_readable(path, is_readable):
    assert is_system_state(path) is is_readable

"""Only a difference in where a service listens that shuts its clients out counts."""

import pytest

from pcmklog.model import Line
from pcmklog.state.host.listeners import compare_listeners
from pcmklog.state.host.peer_files import FileLine


@pytest.mark.parametrize(
    ("here", "there", "kind"),
    [
        ("bind 127.0.0.1 -::1", "bind 0.0.0.0", "loopback"),
        ("listen_addresses = 'localhost' # what to use", "listen_addresses = '*'", "loopback"),
        ("bind-address = 127.0.0.1", "bind-address = 192.0.2.9", "loopback"),
        ("Listen 127.0.0.1:80", "Listen 80", "loopback"),
        ("port = 5433", "port = 5432", "port"),
        ("bind *:8080", "bind *:80", "port"),
        ("bind 127.0.0.1 192.0.2.1", "bind 127.0.0.1 192.0.2.2", None),
        ("bind 127.0.0.1", "bind localhost", None),
        ("bind 0.0.0.0", "bind 127.0.0.1", None),
    ],
)
def test_two_settings_are_compared(here, there, kind):
    found = compare_listeners("/etc/x", [FileLine("n1", here, Line(1, 1))], [FileLine("n2", there, Line(2, 1))])
    assert (found and found.kind) == kind

"""A fencing operation has no effect if its devices are set to run an action that switches nothing off."""

from types import SimpleNamespace

import pytest

from pcmklog.database.rows import make_row
from pcmklog.state.fencing import requests
from pcmklog.state.fencing.requests import Request, _find_idle_action


@pytest.mark.parametrize(
    ("actions", "is_idle"),
    [(["status"], True), (["off"], False), ([""], False), (["", "status"], False), ([], False)],
)
def test_only_a_request_whose_devices_all_did_nothing_is_idle(monkeypatch, actions, is_idle):
    def make_device(action):
        return SimpleNamespace(parameters=SimpleNamespace(text={"pcmk_reboot_action": action}.get))

    devices = {f"pdu{number}": make_device(action) for number, action in enumerate(actions)}
    monkeypatch.setattr(requests, "find_input", lambda *_: make_row(source=1))
    monkeypatch.setattr(requests, "load_cib", lambda *_: SimpleNamespace(resources=devices))
    rows = [make_row(kind="fencing.device_result", device=name, action="reboot") for name in devices]
    assert _find_idle_action(None, Request("n1", rows, closed=100.0)) == ("status" if is_idle else "")

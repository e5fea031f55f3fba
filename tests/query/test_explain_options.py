"""`pcmklog explain NAME` shows the entries of the table of options."""

import pytest

from pcmklog.parsers.options import SCOPES, load_options
from pcmklog.query.explain import describe_name


def explain(text):
    return " ".join(describe_name(text, ()).split())


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("totem.token", "default 3000 ms; 1000 ms before 3.1"),
        ("runtime.config.totem.token = 1000", "1000 is the default of some releases."),
        ("totem.interface[0].knet_ping_timeout", "default The token timeout divided by knet_pong_count."),
        ("fencing-enabled=no", "stonith-enabled: cluster property"),
        ("stonith-timeout=1min", "1min is the default."),
        ('on-fail="block"', "block is not the usual default. The cluster does nothing more"),
        ("no-quorum-policy=frieze", "frieze is not one of the choices."),
        ("target-role=Slave", "Slave is not the default. The resource may run, but is not promoted"),
        ("kind", "Optional: The order applies only"),
        ("master-max", "also master-max"),
        ("shutdown-lock", "releases Pacemaker since 2.0.4"),
        ("sbd_delay_start", "set in /etc/sysconfig/sbd"),
    ],
)
def test_an_option_is_explained(text, said):
    assert said in explain(text)


def test_each_option_has_its_page():
    assert [
        name for scope in SCOPES for name, one in load_options(scope).items() if one.what not in explain(name)
    ] == []


def test_a_name_of_several_scopes_shows_all_unless_a_path_selects_one():
    headings = ("timeout: option of an operation", "timeout: quorum option of Corosync")
    assert [one in explain("timeout") for one in headings] == [True, True]
    assert [one in explain("quorum.device.timeout") for one in headings] == [False, True]


def test_the_name_of_an_agent_keeps_its_page():
    page = explain("delay")
    assert 0 < page.index("declared") < page.index("delay: parameter of a fence device")


@pytest.mark.parametrize("text", ["token was lost", "timeout=20 expired", "example.token", "no-such-option=1", "="])
def test_other_text_is_no_option(text):
    assert explain(text) == ""


def test_a_value_stays_text():
    assert "\x1b" not in explain("on-fail=\x1b[2J")

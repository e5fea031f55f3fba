"""No drop-in is advised that closes an ordering cycle, and each one is followed by its test."""

import pytest

from pcmklog.model import Line
from pcmklog.parsers.inventory.unit_properties import parse_dumped_units, parse_shown_units, parse_unit_file
from pcmklog.rules.advice.table import load_commands
from pcmklog.state.host.boots.unit_order import COROSYNC, PACEMAKER, UnitOrder
from tests.incidents.diagnosis.scenes import operate, tell
from tests.support.diagnosis import line


def number(text):
    return [(Line(1, place), row) for place, row in enumerate(text.splitlines(), 1)]


def read_files(files):
    return UnitOrder(
        found for unit, text in files.items() for found in parse_unit_file(unit, number(f"[Unit]\n{text}"))
    )


@pytest.mark.parametrize(
    ("files", "follows"),
    [
        ({"db@a.service": "After=multi-user.target"}, [COROSYNC, PACEMAKER]),
        ({"db@.service": "After = x.mount \\\n# why\n  pacemaker.service\nAfter="}, [COROSYNC, PACEMAKER]),
        ({"keys.service": "Before=db@a.service\nAfter=graphical.target"}, [COROSYNC, PACEMAKER]),
        ({"db@.service": "After=ha.target", "ha.target": "Wants=pacemaker.service"}, [COROSYNC, PACEMAKER]),
        ({"db@.service": "After=dlm.service"}, [COROSYNC]),
        ({"db@.service": "Wants=pacemaker.service\n#After=pacemaker.service\n[Service]\nAfter=dlm.service"}, []),
        ({"db@.service": "After=b.service", "b.service": "After=db@a.service"}, []),
    ],
)
def test_the_order_is_followed_through_other_units(files, follows):
    order = read_files(files)
    assert [daemon for daemon in (COROSYNC, PACEMAKER) if order.find_chain("db@a.service", [daemon])] == follows


def test_the_listings_of_systemd_give_the_order():
    shown = 'After=x.target "a\\\\x2db.mount"\nDescription=Stock\nId=db.service\n\nId=y.service\nAfter=dlm.service'
    dumped = "-> Unit a\\x2db.mount:\n\tAfter: pacemaker.service (origin-file)\n\tRemainAfterExit: no"
    order = UnitOrder([*parse_shown_units(number(shown)), *parse_dumped_units(number(dumped))])
    assert order.find_chain("db.service", [PACEMAKER]) == ("db.service", "a\\x2db.mount", PACEMAKER)


@pytest.mark.parametrize(("state", "is_enforced"), [("active", True), ("inactive", False)])
def test_an_order_holds_only_through_units_that_run(state, is_enforced):
    shown = f"Id=keys.service\nAfter=db.service\nBefore=corosync.service\nActiveState={state}"
    assert UnitOrder(parse_shown_units(number(shown))).enforces("db.service", PACEMAKER) is is_enforced


def test_an_order_in_a_cycle_does_not_hold():
    order = read_files({"db.service": "Before=pacemaker.service\nAfter=multi-user.target"})
    assert not order.enforces("db.service", PACEMAKER)


def test_each_command_that_orders_a_unit_ends_with_the_test():
    spellings = [spelling for entry in load_commands().values() for spelling in (entry.default, *entry.variants)]
    ordering = [spelling for spelling in spellings if "After=" in "".join(spelling.run)]
    assert {(spelling.run[-1][:22], "cycle" in spelling.note) for spelling in ordering} == {
        ("systemd-analyze verify", True)
    }


LATE = "[Unit]\nAfter=multi-user.target\n"
SHOWN = "#==[ Command ]====#\n# /bin/systemctl show 'srv.mount' | sort\nAfter=pacemaker.service\nId=srv.mount\n"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "is_safe"),
    [
        ({"n1/etc/systemd/system/srv.mount.d/late.conf": LATE}, False),
        ({"n2/systemd.txt": SHOWN}, False),
        ({"n2/etc/fstab": "nas:/a /srv nfs rw,x-systemd.after=pacemaker.service 0 0\n"}, False),
        ({"n2/usr/lib/systemd/system/srv.mount": LATE, "n2/etc/systemd/system/srv.mount": "[Unit]\n"}, True),
    ],
)
def test_the_drop_in_is_withheld_if_any_node_has_the_opposite_order(tmp_path, files, is_safe):
    failed = operate(1010, "start", "error", "widgetd[700]: cannot open /srv/orders.db: No such file or directory")
    boot = [line(1060, f"systemd[1]: {text}") for text in ("Mounted /srv.", "Startup finished in 60s.")]
    steps = tell(tmp_path, *failed, *boot, files=files).steps
    assert ("After=srv.mount" in steps, "would create an ordering cycle" in steps) == (is_safe, not is_safe)

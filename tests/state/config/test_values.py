"""The old and new values of changes, whom they touch, and the command whose session they fall into."""

import bz2

import pytest

from pcmklog.model import Line
from pcmklog.state.config.changes import read_changes
from pcmklog.state.config.commands import Command, match_command
from pcmklog.state.config.values import HIDDEN, ValueChange
from tests.support.logs import loaded

START = "Nov 22 07:00:00.000 node1 pacemakerd          [78] (main) \tnotice: Starting Pacemaker 2.1.5\n"
HEAD = "Nov 22 07:12:{:02}.124 node1 pacemaker-based     [80] (cib_perform_op) \tinfo: "
RESOURCES = "/cib/configuration/resources"
DB = f"{RESOURCES}/primitive[@id='db']"
PAIR = f"{DB}/instance_attributes[@id='p']/nvpair[@id='{{}}']"
CIB = """<cib epoch="6" admin_epoch="0" execution-date="1795331000"><configuration><resources><primitive id="db">
<instance_attributes id="p"><nvpair id="a" name="port" value="1"/><nvpair id="b" name="user" value="pg"/>
<nvpair id="c" name="passwd" value="Zeb-ra77x"/></instance_attributes>
<operations><op id="m" name="monitor" interval="10s" timeout="20s"/></operations></primitive></resources>
<constraints><rsc_location id="ban" rsc="db" node="node2" score="-INFINITY"/></constraints></configuration></cib>
"""


def log_updates(updates: dict[int, list[str]]) -> dict[str, str]:
    lines = [START]
    for epoch, edits in updates.items():
        done = f"Completed cib_replace operation for section 'all': OK (rc=0, origin=node1/cibadmin/2, version=0.{epoch}.0)"  # noqa: E501
        lines += [f"{HEAD.format(epoch)}{text}\n" for text in (f"Diff: +++ 0.{epoch}.0 (null)", *edits, done)]
    return {"pacemaker.log": "".join(lines)}


@pytest.mark.slow
@pytest.mark.parametrize("saved", ["cib-5.raw", "pe-input-1.bz2"])
def test_old_values_come_from_a_saved_cib_and_repeated_ones_are_no_change(tmp_path, saved):
    (tmp_path / saved).write_bytes(bz2.compress(CIB.encode()) if saved.endswith("bz2") else CIB.encode())
    edits = [
        f"+  {DB}:  @id=db",
        f"+  {PAIR.format('a')}:  @value=2",
        f"+  {PAIR.format('b')}:  @name=user, @value=pg, @id=b",
        f"+  {PAIR.format('c')}:  @value=other",
        f"+  {DB}/operations/op[@id='m']:  @interval=10s, @timeout=5s",
        "-- /cib/configuration/constraints/rsc_location[@id='ban']",
    ]
    (change,) = read_changes(loaded(tmp_path, log_updates({7: edits})))
    assert change.values == (
        ValueChange("db", "port", "1", "2", "a"),
        ValueChange("db", "passwd", HIDDEN, HIDDEN, "c"),
        ValueChange("db", "timeout", "20s", "5s", "m", kind="operation", operation="monitor"),
    )
    assert (change.owners, change.ids) == (("db", "node2"), ("a", "c", "m"))
    assert change.edits[0] == "resource db: port: 1 -> 2"


def test_a_value_that_is_set_back_after_a_gap_in_the_log_is_a_change(tmp_path):
    files = log_updates({9: [f"+  {PAIR.format('a')}:  @value=1"]}) | {"cib-5.raw": CIB}
    (change,) = read_changes(loaded(tmp_path, files))
    assert change.values == (ValueChange("db", "port", None, "1", "a"),)


def test_values_of_added_elements_have_their_own_owners_and_are_remembered(tmp_path):
    added = [
        f'++ {RESOURCES}:  <group id="g"/>',
        '++    <primitive id="db">',
        '++      <instance_attributes id="p">',
        '++        <nvpair id="a" name="port" value="1"/>',
        "++      </instance_attributes>",
        "++    </primitive>",
        '++    <meta_attributes id="gm">',
        '++      <nvpair id="r" name="target-role" value="Stopped"/>',
    ]
    under_another_id = [
        f"-- {PAIR.format('a')}",
        f"""++ {DB}/instance_attributes[@id='p']:  <nvpair id="z" name="port" value="3"/>""",
    ]
    unknown = [f"+  {PAIR.format('p-user')}:  @value=pg", f"-- {PAIR.format('z')}"]
    first, second, third = read_changes(loaded(tmp_path, log_updates({7: added, 8: under_another_id, 9: unknown})))
    assert first.values == (
        ValueChange("db", "port", None, "1", "a", is_added=True),
        ValueChange("g", "target-role", None, "Stopped", "r", kind="meta", is_added=True),
    )
    assert second.values == (ValueChange("db", "port", "1", "3", "z"),)
    assert third.values == (ValueChange("db", "user", None, "pg", "p-user"), ValueChange("db", "port", "3", None, "z"))


@pytest.mark.parametrize(
    ("sessions", "expected"),
    [
        ([(40, 101)], 40),
        ([(90, 95)], None),
        ([(90, None)], 90),
        ([(40, None)], None),
        ([(90, 100.5), (101, 110)], 90),
        ([(80, 105), (90, 99)], 80),
        ([(10, 500), (99, None)], 99),
    ],
    ids=["long", "over", "no end", "no end and old", "the next one", "a short one between", "typed in a shell"],
)
def test_a_change_belongs_to_the_command_that_was_running(sessions, expected):
    found = match_command([Command(ts, "n1", "", "pcs", Line(1, 1), "sudo", until) for ts, until in sessions], 100)
    assert (found and found.ts) == expected


def test_the_proof_of_a_change_is_the_line_that_differs(tmp_path):
    (tmp_path / "cib-5.raw").write_text(CIB)
    edits = [f"+  {DB}:  @id=db", f"+  {PAIR.format('a')}:  @value=2", f"+  {PAIR.format('b')}:  @value=other"]
    logs = log_updates({7: edits})
    logs["node2/pacemaker.log"] = (START + logs["pacemaker.log"]).replace(" node1 ", " node2 ")
    (change,) = read_changes(loaded(tmp_path, logs))
    assert (change.proof.line, change.get_proof("b").line) in ((4, 5), (5, 6))

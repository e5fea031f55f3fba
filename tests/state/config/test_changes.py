"""Who changed what: from the CIB's log in both forms, from the scheduler's inputs, and from what people typed."""

import bz2

import pytest

from pcmklog.analyze import analyze, answers, load, timeline
from pcmklog.model import Line
from pcmklog.query.timeline.columns import render
from pcmklog.state.config.changes import Change, ValueChange, has_set_other_values, read_changes
from pcmklog.store import Store
from pcmklog.timeline import Wanted
from tests.support.paths import ROOT

START = "Nov 22 07:00:00.000 node1 pacemakerd          [78] (main) \tnotice: Starting Pacemaker 2.1.5\n"
HEAD = "Nov 22 07:12:02.124 node1 pacemaker-based     [80] (cib_perform_op) \tinfo: "
NEW = """Diff: --- 0.6.3 2
Diff: +++ 0.7.0 (null)
+  /cib:  @epoch=7, @num_updates=0
+  {crm_config}/cluster_property_set[@id='o']/nvpair[@id='o-stonith-enabled']:  @value=false
++ {constraints}:  <rsc_location id="cli-ban-vip-on-node1" rsc="vip" role="Started" node="node1" score="-INFINITY"/>
-- {resources}/primitive[@id='old']
++ {resources}:  <primitive id="db" class="ocf" provider="heartbeat" type="pgsql"/>
++                                  <instance_attributes id="db-params">
++                                    <nvpair id="db-params-port" name="port" value="5432"/>
Completed cib_apply_diff operation for section 'all': OK (rc=0, origin=node2/cibadmin/2, version=0.7.0)
Diff: --- 0.7.0 2
Diff: +++ 0.8.0 (null)
+  {resources}/primitive[@id='db']/instance_attributes[@id='db-params']/nvpair[@id='db-params-port']:  @value=5433
Completed cib_modify operation for section resources: OK (rc=0, origin=node1/crm_resource/5, version=0.8.0)
Diff: --- 0.8.0 2
Diff: +++ 0.8.1 (null)
++ /cib/status:  <node_state id="9"/>""".format(
    **{name: f"/cib/configuration/{name}" for name in ("crm_config", "constraints", "resources")}
).splitlines()
OLD = """Nov 22 07:12:40 node1 cib: [55]: info: cib:diff: - <cib admin_epoch="0" epoch="1" num_updates="1" />
Nov 22 07:12:40 node1 cib: [55]: info: cib:diff: + <cib epoch="2" num_updates="1" admin_epoch="0" update-client="crmd" >
Nov 22 07:12:40 node1 cib: [55]: info: cib:diff: +   <configuration >
Nov 22 07:12:40 node1 cib: [55]: info: cib:diff: +     <crm_config >
Nov 22 07:12:40 node1 cib: [55]: info: cib:diff: +       <cluster_property_set id="cib-bootstrap-options" >
Nov 22 07:12:40 node1 cib: [55]: info: cib:diff: +         <nvpair id="x" name="no-quorum-policy" value="ignore" \
__crm_diff_marker__="added:top" />
Nov 22 07:12:40 node1 cib: [55]: info: cib:diff: +       </cluster_property_set>
Nov 22 07:12:40 node1 cib: [55]: info: cib:diff: +     </crm_config>
Nov 22 07:12:40 node1 cib: [55]: info: cib:diff: +   </configuration>
Nov 22 07:12:40 node1 cib: [55]: info: cib:diff: + </cib>
Nov 22 07:12:40 node1 cib: [55]: info: cib_process_request: Operation complete: op cib_modify for section crm_config \
(origin=local/crm_attribute/4, version=0.2.1): ok (rc=0)
"""
CIB = """<cib epoch="{epoch}" admin_epoch="0" update-origin="node1" update-client="cibadmin" update-user="anna"
 execution-date="{ran}"><configuration><crm_config><cluster_property_set id="o"><nvpair id="o-stonith-enabled"
 name="stonith-enabled" value="{value}"/></cluster_property_set></crm_config><resources>{more}</resources>
</configuration><status/></cib>"""
TYPED = "pcs property set stonith-enabled=false"
SUDO = f"Nov 22 07:12:01 node2 sudo:     anna : TTY=pts/0 ; PWD=/ ; USER=root ; COMMAND=/sbin/{TYPED}"
AUDIT = (
    f"Nov 22 07:12:01 node2 audit: type=USER_CMD msg=audit(1.1:8): pid=9 auid=1000 cmd={TYPED.encode().hex().upper()}"
)
PCSD = f"I, [2026-11-22T07:12:01.180235 #371]  INFO -- : Running: /usr/sbin/{TYPED}"


def found(folder):
    store = Store()
    load([folder], store)
    return read_changes(store)


def log(folder, *extra):
    (folder / "pacemaker.log").write_text(START + "".join(f"{HEAD}{line}\n" for line in NEW) + "".join(extra))


def test_the_log_tells_each_change_in_words(tmp_path):
    log(tmp_path)
    first, second = found(tmp_path)
    assert first.edits == (
        "property stonith-enabled = false",
        "location constraint cli-ban-vip-on-node1 added (rsc vip, node node1, score -INFINITY, role Started)",
        "resource old removed",
        "resource db added (ocf:heartbeat:pgsql)",
    )
    assert (first.node, first.tool, first.by_hand) == ("node2", "cibadmin", True)
    assert (second.edits, second.tool) == (("resource db: port: 5432 -> 5433",), "crm_resource")


def test_passwords_are_not_told(tmp_path):
    (tmp_path / "pacemaker.log").write_text(
        START + "".join(f"{HEAD}{line}\n" for line in NEW).replace('"port"', '"passwd"').replace("5433", "Zeb-ra77x")
    )
    assert found(tmp_path)[1].edits == ("resource db: passwd changed",)


@pytest.mark.parametrize("prefix", ["cib:diff: ", "cib:diff"])  # the second is that of 1.1.5
def test_releases_before_1_1_12_are_read_too(tmp_path, prefix):
    (tmp_path / "corosync.log").write_text(OLD.replace("cib:diff: ", prefix))
    (change,) = found(tmp_path)
    assert (change.edits, change.tool, change.node) == (
        ("property no-quorum-policy = ignore",),
        "crm_attribute",
        "node1",
    )


def test_inputs_of_the_scheduler_tell_what_no_log_has(tmp_path):
    (tmp_path / "pacemaker.log").write_text(START)
    inputs = (
        (5, 1795331000, "true", ""),
        (5, 1795331050, "true", ""),
        (6, 1795331100, "false", '<primitive id="db"/>'),
    )
    for number, (epoch, ran, value, more) in enumerate(inputs):
        text = CIB.format(epoch=epoch, ran=ran, value=value, more=more)
        (tmp_path / f"pe-input-{number}.bz2").write_bytes(bz2.compress(text.encode()))
    (change,) = found(tmp_path)
    assert {*change.edits} == {"resource db added", "property stonith-enabled: true -> false"}
    assert (change.user, change.tool) == ("anna", "cibadmin")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("file", "line", "user"), [("auth.log", SUDO, "anna"), ("audit.log", AUDIT, "1000"), ("pcsd.log", PCSD, "")]
)
def test_what_was_typed_stands_beside_the_change(tmp_path, file, line, user):
    for node in ("node1", "node2"):
        (tmp_path / node).mkdir()
        (tmp_path / node / "pacemaker.log").write_text(START.replace("node1", node))
    log(tmp_path / "node1")
    read = line.replace(TYPED, "pcs status")
    (tmp_path / "node2" / file).write_text(f"{line}\n{read}\n")
    first, second = found(tmp_path)
    assert first.command.endswith(TYPED)
    assert (first.user, second.command) == (user, "")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("typed", "command"),
    [
        (["# configure property stonith-enabled=false"], "crm configure property stonith-enabled=false"),
        (
            ["# configure", "configure# property stonith-enabled=false", "configure# show", "configure# delete old",
             "configure# commit", "configure# exit", "# resource", "resource# status"],
            "crm configure property stonith-enabled=false; delete old",
        ),
        (["configure# property stonith-enabled=false"], ""),
        (["# configure show", "# quit"], ""),
    ],
    ids=["one command", "a session", "not committed", "read only"],
)  # fmt: skip
def test_what_was_typed_in_the_shell_of_crmsh_stands_beside_the_change(tmp_path, typed, command):
    for node in ("node1", "node2"):
        (tmp_path / node).mkdir()
        (tmp_path / node / "pacemaker.log").write_text(START.replace("node1", node))
    log(tmp_path / "node1")
    said = "".join(f"Nov 22 07:12:01 node2 crmsh.ui_context: INFO: crm(live/node2){each}\n" for each in typed)
    (tmp_path / "node2/crmsh.log").write_text(said)
    assert found(tmp_path)[0].command == command


@pytest.mark.slow
def test_changes_are_in_the_report_the_timeline_and_sql(tmp_path):
    bundle = [ROOT / "sample_logs/bundles/corosync3-partition.tar.bz2"]
    report = analyze(bundle, database=tmp_path / "kept")
    (change,) = (change for change in report["changes"] if change["by_hand"])
    assert change["edits"][0] == "property stonith-enabled = false"
    assert "cib_perform_op" in change["evidence"]["text"]
    (entry,) = timeline(bundle, Wanted(where="kind = config.changed")).entries
    assert entry.text.endswith("(changed by root)")
    (told,) = (line for line in render(timeline([tmp_path / "kept"], Wanted()), brief=True).splitlines() if "±" in line)
    assert "± pcmk-1: configuration changed by root: property stonith-enabled = false; " in told
    for known in (answers([tmp_path / "kept"]), answers(bundle)):
        (answer,) = known.ask('select "user", tool, len(edits) from changes where by_hand')
        assert next(answer.batches) == [("root", "cibadmin", 3)]


def test_edits_between_two_inputs_are_in_the_order_of_the_configuration(tmp_path):
    (tmp_path / "pacemaker.log").write_text(START)
    names = ("web", "db", "vip", "mail", "disk", "cache", "queue", "proxy")
    for number, kind in enumerate(("Dummy", "Stateful")):
        more = "".join(f'<primitive id="{name}" type="{kind}"/>' for name in names)
        text = CIB.format(epoch=5 + number, ran=1795331000 + 50 * number, value="true", more=more)
        (tmp_path / f"pe-input-{number}.bz2").write_bytes(bz2.compress(text.encode()))
    (change,) = found(tmp_path)
    assert change.edits == tuple(f"resource {name}: type = Stateful" for name in names)


@pytest.mark.parametrize(
    ("name", "author"),
    [("hana_ha1_site_srHook_B", "a resource agent or hook"), ("lpa_ha1_lpt", "a resource agent or hook"),
     ("stonith-enabled", "anna")],
)  # fmt: skip
def test_what_an_agent_maintains_was_not_set_by_who_typed_meanwhile(tmp_path, name, author):
    lines = (
        "Diff: --- 0.6.3 2",
        "Diff: +++ 0.7.0 (null)",
        f'++ /cib/configuration/crm_config/cluster_property_set[@id=\'o\']:  <nvpair id="a" name="{name}" value="1"/>',
        "Completed cib_modify operation for section crm_config: OK (rc=0, origin=node2/crm_attribute/2, version=0.7.0)",
    )
    (folder := tmp_path / "node2").mkdir()
    text = START + "".join(f"{HEAD}{line}\n" for line in lines)
    (folder / "pacemaker.log").write_text(text.replace("node1", "node2"))
    (folder / "auth.log").write_text(f"{SUDO}\n")
    assert [change.author for change in found(tmp_path)] == [author]


def test_a_command_that_has_had_its_effect_did_not_make_the_next_change(tmp_path):
    lines = [
        "Diff: --- 0.6.0 2",
        "Diff: +++ 0.7.0 (null)",
        '++ /cib/configuration/resources:  <primitive id="db" class="ocf" provider="heartbeat" type="pgsql"/>',
        "Completed cib_apply_diff operation for section 'all': OK (rc=0, origin=node1/cibadmin/2, version=0.7.0)",
        "Diff: --- 0.7.0 2",
        "Diff: +++ 0.8.0 (null)",
        "+  /cib/configuration/crm_config/cluster_property_set[@id='o']/nvpair[@id='o-maintenance-mode']:  @value=true",
        "Completed cib_modify operation for section crm_config: OK (rc=0, origin=node1/crm_attribute/5, version=0.8.0)",
    ]
    heads = [HEAD] * 4 + [HEAD.replace("07:12:02", "07:12:10")] * 4
    (tmp_path / "pacemaker.log").write_text(START + "".join(f"{a}{b}\n" for a, b in zip(heads, lines, strict=True)))
    typed = "Nov 22 07:12:01 node1 crmsh.ui_context: INFO: crm(live/node1)# configure load update /root/shop.crm\n"
    (tmp_path / "crmsh.log").write_text(typed)
    assert [one.command for one in found(tmp_path)] == ["crm configure load update /root/shop.crm", ""]


@pytest.mark.parametrize(
    ("command", "is_excluded"),
    [
        ("crm_resource -r db --meta -p priority -v 10", True),
        ("pcs resource meta db priority=10 target-role=Stopped", False),
        ("sh -c pcs resource meta db priority=10; pcs resource disable db", False),
        ("crm configure load update /root/db.crm", False),
    ],
)
def test_a_command_that_spells_out_one_value_did_not_set_the_next(command, is_excluded):
    def make_change(name, value):
        values = (ValueChange("db", name, None, value, f"db-{name}"),)
        return Change(
            1.0,
            "0.7.0",
            "node1",
            "crm_resource",
            "anna",
            command,
            by_hand=True,
            differences=(),
            proof=Line(1, 1),
            values=values,
        )

    first, second = make_change("priority", "10"), make_change("target-role", "Stopped")
    assert has_set_other_values(command, second, [first]) == is_excluded

"""What an agent or a handler keeps in the CIB or on disk protects data: no next step takes it away."""

import re

import pytest

from pcmklog.analyze import analyze, check, why
from tests.state.placement.cibs import DOWN, cib, history, node, pairs, primitive, wrap
from tests.support.diagnosis import report_of, start

DRBD = primitive("db", agent='class="ocf" provider="linbit" type="drbd"')
PROMOTABLE = wrap("clone", "ms", DRBD, meta="promotable=true")
SECONDARY = node("b", history("db", "start"), transient="master-db=10")


def location(name, *tests, role="", rule="rule"):
    """Return a constraint that bans `ms` where all tests hold; a test is `attribute operation value`."""
    expressions = "".join(
        '<expression id="e{}" attribute="{}" operation="{}" value="{}"/>'.format(number, *test.split())
        for number, test in enumerate(tests)
    )
    role = f'role="{role}"' if role else ""
    return f'<rsc_location id="{name}" rsc="ms"><rule id="{rule}" {role} score="-INFINITY">{expressions}</rule></rsc_location>'  # noqa: E501


def fence(prefix="drbd-fence-by-handler-r0", test="#uname ne a"):
    return location(f"{prefix}-ms", test, role="Master", rule=f"{prefix}-rule-ms")


def save(tmp_path, *arguments, **more):
    (tmp_path / "cib.xml").write_text(cib(*arguments, **more))
    return [tmp_path / "cib.xml"]


def list_lifts(paths):
    def collect(value):
        if isinstance(value, dict) and value.get("lift"):
            yield value["lift"]
        for each in value.values() if isinstance(value, dict) else value if isinstance(value, list) else ():
            yield from collect(each)

    return [*dict.fromkeys(collect(why(paths, "db")))]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("constraint", "attributes"),
    [(fence(), {}), (fence("my-prefix-r0"), {}), (fence(test="site ne north"), {"a": "site=north", "b": "site=south"})],
    ids=["default", "with --id-prefix", "with --fencing-attribute"],
)
def test_the_fencing_constraint_of_drbd_asks_for_the_node_with_the_data(tmp_path, constraint, attributes):
    paths = save(tmp_path, PROMOTABLE, constraint, node("a", state=DOWN) + SECONDARY, **attributes)
    report = analyze(paths)
    step = report["verdict"]["next"]
    assert "outdated" in step
    assert re.search(r"Start the cluster on a\b.*\n`systemctl start corosync pacemaker`", step)
    (advice,) = (finding["advice"] for finding in report["findings"] if finding["variant"] == "blocked")
    for text in (advice, "\n".join(list_lifts(paths))):
        before, deletion, _ = text.partition("cibadmin --delete")
        assert deletion
        assert "Danger: this lets an outdated copy be promoted" in before
        assert "crm_attribute" not in text
    assert "cibadmin" not in str(report["postmortem"]["incidents"])


def test_with_that_node_online_the_replication_is_looked_at(tmp_path):
    status = node("a", history("db", "start"), transient="master-db=-INFINITY") + SECONDARY
    assert "drbdadm status" in analyze(save(tmp_path, PROMOTABLE, fence(), status))["verdict"]["next"]


@pytest.mark.parametrize(
    "name",
    [
        "hana_ha1_site", "lpa_ha1_lpt", "pg-data-status", "db2hadr-i1_i2_SAMPLE_reint", "master-db", "#health-azure",
        "db-last-known-good", "named-in-a-parameter",
    ],
)  # fmt: skip
def test_an_attribute_that_an_agent_keeps_is_not_set_by_hand(tmp_path, name):
    parameters = pairs("own", "attribute=named-in-a-parameter", "instance_attributes")
    resources = wrap("clone", "ms", primitive("db", inside=parameters))
    paths = save(tmp_path, resources, location("only-good", f"{name} ne good"), a=f"{name}=bad", b=f"{name}=bad")
    (lift,) = list_lifts(paths)
    assert "Do not" in lift
    assert "`crm_mon" in lift
    assert "--update" not in lift
    assert "--delete" not in lift


def test_an_attribute_of_the_administrator_may_be_set(tmp_path):
    resources = wrap("clone", "ms", primitive("db"))
    paths = save(tmp_path, resources, location("only-north", "site ne north"), a="site=south", b="site=south")
    assert all("--name site --update" in lift for lift in list_lifts(paths))


@pytest.mark.parametrize(("state", "is_ended"), [("IN_EVENT", False), ("STOPPING", False), ("AVAILABLE", True)])
def test_a_standby_for_the_maintenance_of_a_host_is_left_to_its_agent(tmp_path, state, is_ended):
    attributes = f"standby=on azure-events_curNodeState={state}"
    lifts = list_lifts(save(tmp_path, primitive("db"), a=attributes, b=attributes))
    assert {"--update off" in lift for lift in lifts} == {is_ended}


PGSQL = "pgsql(shop)[700]: ERROR: My data may be inconsistent. You have to remove /srv/PGSQL.lock file to force start."
GALERA = "shop[700]: [ERROR] WSREP: It may not be safe to bootstrap the cluster from this node."


@pytest.mark.slow
@pytest.mark.parametrize("line", [PGSQL, GALERA], ids=["pgsql", "galera"])
def test_a_refusal_that_protects_data_is_not_overridden(tmp_path, line):
    step = report_of(tmp_path, *start(2000, "error", line))["verdict"]["next"]
    assert step.startswith("Do not force the start on n2")


STATUS = """Cluster Summary:
  * Current DC: b (version 2.1.7) - partition with quorum
  * Last updated: Mon Mar  3 10:00:00 2025

Node List:
  * Online: [ b ]
  * OFFLINE: [ a ]

Full List of Resources:
  * Clone Set: ms [db] (promotable):
    * Unpromoted: [ b ]
    * Stopped: [ a ]
"""


def save_configuration(tmp_path, constraints):
    """Save a CIB as it is on disk or in a listing: without a status."""
    (tmp_path / "cib.xml").write_text(re.sub(r"(?s)<status.*</status>", "", cib(PROMOTABLE, constraints)))
    return [tmp_path]


@pytest.mark.slow
def test_why_names_a_ban_of_the_promoted_role_without_a_status(tmp_path):
    paths = save_configuration(tmp_path, fence())
    (explanation,) = why(paths, "ms")["explanations"]
    assert explanation["summary"].endswith("from a and b. It can be promoted only on a:")
    assert any("outdated" in lift for lift in list_lifts(paths))


def test_status_output_beside_a_configuration_gives_the_cause_of_the_live_cib(tmp_path):
    (tmp_path / "status.txt").write_text(f"[root@b ~]# pcs status\n{STATUS}")
    report = analyze(save_configuration(tmp_path, fence()))
    (finding,) = (one for one in report["findings"] if one["code"] == "RSC810")
    assert finding["severity"] == "error"
    assert "because of the constraint drbd-fence-by-handler-r0-ms and the absence of a" in finding["title"]
    assert "outdated" in report["verdict"]["next"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("constraints", "status"),
    [("", STATUS), (fence(), STATUS.replace("Unpromoted", "Promoted"))],
    ids=["free", "older"],
)
def test_a_configuration_is_no_cause_unless_it_fits_the_status_output(tmp_path, constraints, status):
    (tmp_path / "status.txt").write_text(status)
    report = analyze(save_configuration(tmp_path, constraints))
    assert "blocked" not in [one["variant"] for one in report["findings"]]


@pytest.mark.slow
@pytest.mark.parametrize(("constraints", "status"), [(fence(), "failed"), (fence("own"), "failed"), ("", "passed")])
def test_check_fails_while_a_copy_is_outdated_and_does_not_advise_the_deletion(tmp_path, constraints, status):
    (cluster,) = check(save_configuration(tmp_path, constraints))["clusters"]
    (result,) = (one for one in cluster["checks"] if one["name"] == "drbd-outdated")
    assert result["status"] == status
    assert ("drbdadm status" in str(result), "cibadmin --delete" in str(result)) == (status == "failed", False)

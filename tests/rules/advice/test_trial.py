"""A change of the configuration is tried on the bundle's cluster before it is advised."""

import re

import pytest

from pcmklog.parsers.cib.document import parse_cib
from pcmklog.parsers.cib.edits import apply_edits
from pcmklog.pipeline import examine
from pcmklog.rules.advice.environment import detect_environment
from pcmklog.rules.advice.render import render_steps
from pcmklog.rules.advice.table import load_commands
from pcmklog.words import PLACEHOLDER
from tests.rules.checks.bundles import corosync, write
from tests.rules.checks.cibs import ban, cib, history, online, primitive
from tests.support.promotable import FOLLOWERS, colocate, make_cib

IPMI = primitive("ipmi", "stonith:fence_ipmilan", {"pcmk_host_list": "a b c"})
SCSI = primitive("scsi", "stonith:fence_scsi", {"pcmk_host_list": "a b"}, {"provides": "unfencing"})
GROUP = f'<group id="shop">{primitive("fs")}{primitive("db")}{primitive("web")}</group>'
TWO_MONITORS = '<op id="fast" name="monitor" interval="30s"/><op id="slow" name="monitor" interval="1h"/>'
OFF = {"stonith-enabled": "false"}


def load_cluster(folder, xml, conf=None):
    """Return a function that renders a step for the cluster with these files."""
    files = {"cib.xml": xml, "corosync.conf": conf}
    paths = write(folder, {name: text for name, text in files.items() if text})
    environment = detect_environment(examine(paths, select=["LOG"]).store)
    return lambda text: render_steps(f"1. Do it:\n{text}", environment, {}.get)[-1]


@pytest.fixture(scope="module")
def advise(tmp_path_factory):
    sticky = GROUP.replace(primitive("fs"), primitive("fs", meta={"resource-stickiness": "100"}))
    resources = IPMI + sticky + primitive("mail", ops=TWO_MONITORS) + primitive("old", meta={"target-role": "Stopped"})
    status = online("a", history("fs") + history("db") + history("web")) + online("b") + online("c")
    xml = cib(resources, '<rsc_order id="o" first="db" then="web"/>', nodes="a b c", status=status)
    return load_cluster(tmp_path_factory.mktemp("cluster"), xml, corosync("a b c", "consensus: 7000"))


@pytest.mark.parametrize(
    ("reference", "failure"),
    [
        ("@set-host-list fence_device=ipmi nodes='a b'", "the name c is not in the host list or map"),
        ("@set-property property=stonith-enabled value=false", "Fencing is disabled"),
        ("@order-start first=web resource=fs", "db, fs and web wait for each other"),
        ("@move-to-end-of-group group=shop resource=db last=web", "db and web wait for each other"),
        ("@colocate-resources first=old resource=mail", "mail cannot be started"),
        ("@set-operation-option operation=slow name=interval value=30s", "two monitors with one interval"),
        ("@reload-corosync-conf sets=totem.token=10000", "consensus is 7000 ms"),
        ("@reload-corosync-conf sets=quorum.expected_votes=5", "would have no quorum"),
    ],
)
def test_a_step_after_which_a_check_fails_is_not_advised(advise, reference, failure):
    step = advise(reference)
    assert step.command_lines == ()
    assert failure in step.text
    assert "Do it" not in step.text


@pytest.mark.parametrize(
    "reference",
    [
        "@set-fence-parameter fence_device=ipmi name=pcmk_reboot_timeout value=90s",
        "@set-meta-attribute resource=old name=target-role value=Started",
        "@set-meta-attribute resource=gone name=target-role value=Started",
        "@set-parameter resource=mail name=port",
    ],
)
def test_a_harmless_step_is_advised_as_it_is(advise, reference):
    step = advise(reference)
    assert step.text == f"Do it. Run this command on one node:\n   `{step.command_lines[0]}`"


def test_what_comes_before_a_refused_command_stays_and_what_follows_it_goes(advise):
    step = advise("@show-status\nOrder them:\n@order-start first=web resource=fs\nThen retry:\n@clean-up")
    assert step.commands == ("show-status",)
    assert not re.search("Order them|Then retry", step.text)


def test_a_new_parameter_names_the_running_services_that_restart_with_it(advise):
    assert "Caution: db and web may restart" in advise("@set-parameter resource=db name=port value=1").text


def test_with_unfencing_a_change_of_any_fence_device_has_a_caution(tmp_path):
    advise = load_cluster(tmp_path, cib(IPMI + SCSI + GROUP))
    for reference in (
        "@set-host-list fence_device=scsi nodes='a b'",
        "@set-host-map fence_device=scsi",
        "@delay-fence-device fence_device=ipmi",
        "@randomize-fence-delay",
        "@set-fence-parameter fence_device=scsi name=pcmk_reboot_timeout value=90s",
        "@set-operation-timeout operation=scsi-mon seconds=90",
    ):
        assert "Caution: this makes the cluster unfence" in advise(reference).text, reference
    assert "Caution" not in advise("@set-operation-timeout operation=db-mon seconds=90").text


def test_without_a_cib_a_change_of_a_fence_device_mentions_unfencing(tmp_path):
    assert "fence_scsi" in load_cluster(tmp_path, None, corosync("a b"))("@randomize-fence-delay").text


def test_fencing_is_not_enabled_without_a_device_unless_an_earlier_step_creates_one(tmp_path):
    advise = load_cluster(tmp_path, cib(GROUP, properties=OFF), corosync("a b"))
    assert advise("@enable-fencing").commands == ()
    assert advise("@create-fence-device\n2. Then:\n@enable-fencing").commands == ("enable-fencing",)
    assert "fencing is disabled" in advise("@reload-corosync-conf sets=quorum.two_node=1").text


def test_a_repair_of_fencing_that_opens_a_race_comes_with_the_delay(tmp_path):
    advise = load_cluster(tmp_path, cib(IPMI + GROUP, properties=OFF), corosync("a b", quorum="two_node: 1"))
    step = advise("@enable-fencing")
    assert step.commands == ("enable-fencing",)
    assert "pcmk_delay_max on ipmi" in step.text


def test_past_the_limit_a_step_says_that_it_was_not_tried(tmp_path):
    nodes = " ".join(f"n{number}" for number in range(32))
    advise = load_cluster(tmp_path, cib("".join(primitive(f"r{number}") for number in range(160)), "", OFF, nodes))
    steps = [advise(f"@enable-resource resource=r{number}") for number in range(5)]
    assert ["not tried" in step.text for step in steps] == [False] * 4 + [True]


def test_each_command_that_writes_the_configuration_says_what_it_changes():
    writes = re.compile(
        r"cibadmin --(create|modify|delete|replace)|--(set|delete)-parameter|crm_attribute.*--(upd|del)"
    )
    spellings = {name: command.default for name, command in load_commands().items()}
    silent = {name for name, entry in spellings.items() if writes.search(str(entry.run)) and not entry.edits}
    stop_on_purpose = {"disable-resource", "start-standby"}
    outside_the_model = {
        "delete-promotion-score",
        "preview-end-of-maintenance",
        "set-stored-maintenance-mode",
        "mark-postgresql-latest",
        "set-schema",
        "set-postgresql-score",
        "delete-transient-attribute",
        "remove-node-id",
        "replace-configuration",
    }
    assert silent == stop_on_purpose | outside_the_model


def test_each_edit_of_the_table_changes_a_copy_and_leaves_the_original():
    def dump(parsed):
        return [(element.tag, dict(element.attributes)) for element in parsed.root.walk()]

    values = {"resource": "db", "fence device": "ipmi", "node": "a", "group": "shop", "operation": "db-mon"}
    values |= {"constraint": "cli-ban-db-on-a", "element": "ipmi-pcmk_host_list", "first": "fs"}
    original = parse_cib(cib(IPMI + GROUP, ban("db", "a")).encode())
    before = dump(original)
    for name, command in load_commands().items():
        for edit in command.default.edits:
            filled = [PLACEHOLDER.sub(lambda found: values.get(found[1], "7"), word) for word in edit]
            assert dump(apply_edits(original, [filled])) != before == dump(original), name


def test_an_edit_copes_with_a_rule_that_refers_to_itself_and_with_the_new_names_of_properties():
    loop = '<rsc_location id="l" rsc="db"><rule id="r" score="1"><rule id-ref="r"/></rule></rsc_location>'
    original = parse_cib(cib(GROUP, loop, {"fencing-enabled": "false"}).encode())
    assert apply_edits(original, [("set-property", "stonith-enabled", "true")]).is_fencing_enabled


PROMOTE_THEN_FS = '<rsc_order id="o" first="db-clone" first-action="promote" then="fs" then-action="start"/>'
FS_THEN_PROMOTE = '<rsc_order id="o" first="fs" then="db-clone" then-action="promote"/>'
CYCLE = '<rsc_order id="o" first="fs" then="web-clone"/><rsc_order id="p" first="web-clone" then="fs"/>'


@pytest.mark.slow
@pytest.mark.parametrize(
    ("constraints", "reference", "failure"),
    [
        (FOLLOWERS, "@order-start first=vip resource=db-clone", "db and vip wait for each other"),
        (FOLLOWERS, "@order-start first=app resource=db-clone", "app and db wait for each other"),
        (FOLLOWERS + CYCLE, "@order-start first=vip resource=db-clone", "db and vip wait for each other"),
        (PROMOTE_THEN_FS, "@order-start first=fs resource=db-clone", "db and fs wait for each other"),
        (FS_THEN_PROMOTE, "@order-start first=db-clone resource=fs", ""),
        (FOLLOWERS, "@order-start first=fs resource=db-clone", ""),
        ("", "@order-resources first=fs resource=web-clone", "web runs on one node only"),
        ("", "@set-meta-attribute resource=web-clone name=clone-max value=1", "web runs on one node only"),
        (colocate("db-clone", "fs"), "@colocate-resources first=db-clone resource=web-clone", "web runs on one node"),
        (ban("db-clone", "a"), "@colocate-resources first=db-clone resource=web-clone", "web runs on one node"),
        (ban("web-clone", "a") + ban("web-clone", "b"), "@clear-ban resource=web-clone node=a", ""),
        ("", "@colocate-resources first=db-clone resource=web-clone", ""),
        ("", "@colocate-resources first=web-clone resource=fs", ""),
    ],
    ids=lambda value: value[:30],
)
def test_no_change_lets_a_clone_wait_for_itself_or_run_on_one_node(tmp_path, constraints, reference, failure):
    step = load_cluster(tmp_path, make_cib(constraints))(reference)
    assert failure in step.text
    assert bool(step.commands) != bool(failure)


@pytest.mark.slow
def test_a_resource_gets_no_second_primary_that_may_run_on_another_node(tmp_path):
    advise = load_cluster(tmp_path, make_cib())
    assert "with both fs and vip" in advise("@order-resources first=fs resource=app").text
    assert advise("@colocate-resources first=web-clone resource=app").commands

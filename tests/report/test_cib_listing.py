"""The configuration is listed as pcs does, for the time that is asked for, and without secrets."""

from xml.sax.saxutils import quoteattr

import pytest

from pcmklog.parsers.cib.document import parse_cib
from pcmklog.parsers.shells import translate_configuration
from pcmklog.pipeline import examine
from pcmklog.query.show.cib_listing import describe_fit, find_configuration, list_configuration, list_resource
from pcmklog.state.config.in_force import VersionSighting, find_version
from tests.support.cib_facts import describe_model
from tests.support.paths import SAMPLES

BEGIN = 1_790_000_000


def write_cib(resources="", constraints="", root=""):
    return (
        f'<cib admin_epoch="0" {root}><configuration><crm_config/><nodes><node id="1" uname="n1"/></nodes>'
        f"<resources>{resources}</resources><constraints>{constraints}</constraints></configuration><status/></cib>"
    ).encode()


def write_resource(name, value):
    pair = f'<instance_attributes id="a"><nvpair id="b" name="{name}" value={quoteattr(value)}/></instance_attributes>'
    return f'<primitive id="db" class="lsb" type="db">{pair}</primitive>'


def read_sample(name):
    return (SAMPLES / "listings" / name / "cib.xml").read_bytes()


@pytest.fixture(scope="module")
def store(tmp_path_factory):
    folder = tmp_path_factory.mktemp("inputs")
    for number, epoch in enumerate((5, 6, 9, 10)):
        root = f'epoch="{epoch}" execution-date="{BEGIN + 100 * number}"'
        cib = write_cib(write_resource("password", "Zq7+known"), root=root)
        (folder / f"pe-input-{number}").write_bytes(cib[:-40] if epoch == 10 else cib)
    return examine([folder], jobs=1).store


@pytest.mark.parametrize("name", ["web", "site"])
def test_the_reader_of_pcs_config_gets_the_same_configuration_back(store, name):
    lines = list_configuration(store, parse_cib(read_sample(name)), secrets=True)
    translation = translate_configuration("\n".join(lines))
    assert translation.unread == ()
    assert describe_model(translation.xml) == describe_model(read_sample(name))


@pytest.mark.parametrize(
    ("sample", "name", "shown", "left_out"),
    [
        ("web", "ip", ["ip=192", "stickiness=200", "Resource: fs", "web-with-drbd", "any-before"], ["xfs", "apart"]),
        ("web", "web", ["ip=192", "xfs", "timeout=90s"], ["Resource: drbd"]),
        ("web", "drbd:1", ["clone-max=2", "drbd-needs-site"], ["web-connected"]),
        ("web", "pdu-a", ["pdus-avoid-cedar", "Level 2"], ["Level 1"]),
        ("site", "postfix", ["db-before-front", "Tags:"], ["Bundle:"]),
    ],
)
def test_a_resource_comes_with_what_encloses_it_and_the_constraints_on_these(store, sample, name, shown, left_out):
    text = "\n".join(list_resource(store, parse_cib(read_sample(sample)), name))
    assert [part for part in (*shown, *left_out) if part in text] == shown


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("passwd", "tulip"),
        ("pasword", "a 'b\" tulip"),
        ("snmp_priv_passwd", "a\ntulip"),
        ("repl_pw", "4711"),
        ("token_file", "tulip"),
        ("community", "tulip"),
        ("passwd_script", "/bin/echo tulip"),
        ("options", '--user=a --password="b tulip"'),
        ("url", "https://admin:tulip@bmc/"),
        ("comment", "Zq7+known"),
    ],
)
def test_secrets_are_listed_only_on_request(store, name, value):
    cib, secret = parse_cib(write_cib(write_resource(name, value))), "tulip" if "tulip" in value else value
    assert secret not in "".join(list_configuration(store, cib) + list_resource(store, cib, "db"))
    assert secret in "".join(list_resource(store, cib, "db", secrets=True))


def test_rules_that_refer_to_each_other_are_listed_once(store):
    cib = parse_cib(
        write_cib(constraints='<rsc_location id="l" rsc="x"><rule id="r"><rule id-ref="r"/></rule></rsc_location>')
    )
    assert sum("Rule:" in line for line in list_configuration(store, cib)) == 2


@pytest.mark.parametrize(
    ("seconds", "epoch", "fit"),
    [(-50, 5, "unknown"), (50, 5, "exact"), (150, 6, "probable"), (250, 9, "exact"), (350, 9, "older")],
)
def test_the_nearest_readable_cib_stands_for_a_time(store, seconds, epoch, fit):
    saved = find_configuration(store, BEGIN + seconds)
    assert (saved.version, saved.fit) == ((0, epoch), fit)
    assert describe_fit(store, saved)


@pytest.mark.parametrize(
    ("at", "collected", "epoch", "is_certain"),
    [(5, 8, 6, False), (10, 8, 7, True), (25, 8, 8, True), (25, 9, 8, False), (None, 9, 9, True), (None, 7, 8, True)],
)
def test_logged_updates_date_the_versions(at, collected, epoch, is_certain):
    updates = [VersionSighting(10, (0, 7), is_update=True), VersionSighting(20, (0, 8), is_update=True)]
    assert find_version(updates, (0, collected), at) == ((0, epoch), is_certain)

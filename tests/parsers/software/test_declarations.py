"""The table has what agents declare, and only a parameter that is really wrong is a misfit."""

import pytest

from pcmklog.parsers.cib.document import parse_cib
from pcmklog.parsers.cib.resources import collect_parameters
from pcmklog.parsers.software.declarations import Misfit, find_declaration, list_declared_agents, list_misfits
from tests.rules.checks.cibs import cib, pairs

ADDRESS = {"ip": "192.0.2.5"}
LUKS = {"encrypted_dev": "/dev/sdb", "crypt_dev": "safe"}
SWITCH = {"ip": "192.0.2.9", "username": "ops"}


def test_an_agent_is_found_by_its_full_name_or_its_type():
    galera = find_declaration("galera")
    assert galera is find_declaration("ocf:heartbeat:galera")
    assert (galera.agent, galera.is_promotable) == ("ocf:heartbeat:galera", True)
    assert galera.release.startswith("resource-agents 4.")
    assert galera.parameters["wsrep_cluster_address"].is_required
    assert find_declaration("fence_ipmilan").agent == "stonith:fence_ipmilan"
    assert find_declaration("ocf:pacemaker:Dummy").agent == "ocf:pacemaker:Dummy"


@pytest.mark.parametrize("agent", ["ocf:site:galera", "systemd:nginx", "lsb:mysql", "", "../suse/SAPHana", "ipaddr2"])
def test_other_agents_have_no_declaration(agent):
    assert find_declaration(agent) is None


@pytest.mark.parametrize("name", ["SAPHana", "SAPHanaController", "SAPHanaTopology"])
def test_the_agents_of_hana_are_found_under_the_provider_of_rhel_too(name):
    assert find_declaration(f"ocf:heartbeat:{name}") is find_declaration(f"ocf:suse:{name}") is not None


def test_the_advised_timeout_is_that_of_the_action_and_role():
    hana, drbd = find_declaration("SAPHana"), find_declaration("ocf:linbit:drbd")
    assert [hana.find_timeout("monitor", role) for role in ("", "Master", "unpromoted")] == [700] * 3
    assert [drbd.find_timeout(*asked) for asked in (["start"], ["monitor"], ["migrate_to"])] == [240, 20, None]


@pytest.mark.slow
def test_every_agent_loads_and_its_own_defaults_fit():
    agents = list_declared_agents()
    assert {"stonith:fence_aws", "ocf:heartbeat:azure-events-az", "ocf:heartbeat:pgsqlms"} <= set(agents)
    for declaration in map(find_declaration, agents):
        defaults = {name: one.default for name, one in declaration.parameters.items()}
        assert {one.kind for one in list_misfits(declaration, defaults)} <= {"missing"}, declaration.agent
        assert not [text for text in defaults.values() if "$" in text or "pcmklog" in text], declaration.agent


@pytest.mark.parametrize(
    ("agent", "parameters", "misfit"),
    [
        ("IPaddr2", {"nic": "eth0"}, Misfit("missing", "ip")),
        ("IPaddr2", {"ip": ""}, Misfit("missing", "ip")),
        ("IPaddr2", {"IP": "192.0.2.5"}, Misfit("misspelt", "IP", "ip", "192.0.2.5")),
        ("IPaddr2", ADDRESS | {"cidr_netmsak": "24"}, Misfit("misspelt", "cidr_netmsak", "cidr_netmask", "24")),
        ("IPaddr2", ADDRESS | {"arp_interval": "200ms"}, Misfit("ill-typed", "arp_interval", value="200ms")),
        ("IPaddr2", ADDRESS | {"flush_routes": "ture"}, Misfit("ill-typed", "flush_routes", value="ture")),
        ("ocf:pacemaker:ping", {"hostlist": "gw"}, Misfit("misspelt", "hostlist", "host_list", "gw")),
        ("crypt", LUKS | {"use_clevis": "false", "crypt_type": "luks2"}, Misfit("missing", "key_file")),
        ("fence_apc", {"ipaddr": "192.0.2.9"}, Misfit("missing", "username")),
        ("fence_ipmilan", {"method": "reset"}, Misfit("ill-typed", "method", value="reset")),
    ],
)
def test_a_wrong_parameter_is_one_misfit(agent, parameters, misfit):
    assert list_misfits(find_declaration(agent), parameters) == [misfit]


@pytest.mark.parametrize(
    ("agent", "parameters"),
    [
        ("IPaddr2", ADDRESS | {"of_a_newer_release": "1", "trace_ra": "1", "OCF_CHECK_LEVEL": "10", "nic2": "eth1"}),
        ("IPaddr2", ADDRESS | {"cidr_netmask": "255.255.255.0", "cidr_netmsak": "24", "arp_count": "lrm://"}),
        ("ocf:pacemaker:ping", {"host_list": "gw", "dampen": "5s", "timeout": "2s"}),
        ("Filesystem", {"device": "/dev/sdb", "directory": "/srv", "force_unmount": "safe"}),
        ("aws-vpc-move-ip", {"address": "192.0.2.5", "routing_table": "rtb-1"}),
        ("rabbitmq-server-ha", {"host_ip": "192.0.2.5", "erlang_cookie": "abc"}),
        ("fence_apc", {"ipaddr": "192.0.2.9", "login": "ops", "passwd": "x", "pcmk_host_map": "a:1"}),
        ("fence_apc", SWITCH | {"power-wait": "5s", "provides": "unfencing"}),
        ("fence_ipmilan", {"lanplus": "True", "privlvl": "OPERATOR"}),
        ("fence_sbd", {}),
        ("crypt", LUKS | {"use_clevis": "true"}),
    ],
)
def test_what_real_clusters_have_is_no_misfit(agent, parameters):
    assert list_misfits(find_declaration(agent), parameters) == []


def test_parameters_of_rules_parents_and_references_count_as_set():
    rule = '<rule id="r" score="1"><expression id="e" attribute="#uname" operation="eq" value="a"/></rule>'
    by_rule = (
        f'<instance_attributes id="on-a">{rule}<nvpair id="p" name="device" value="/dev/sdb"/></instance_attributes>'
    )
    mount = '<primitive id="{}" class="ocf" provider="heartbeat" type="Filesystem">{}</primitive>'
    members = mount.format("one", by_rule) + mount.format("two", '<instance_attributes id-ref="on-a"/>')
    group = f'<group id="all">{pairs("instance_attributes", "all", {"directory": "/srv"})}{members}</group>'
    parsed = parse_cib(cib(group).encode())
    for name in ("one", "two"):
        values = {key: one.value for key, one in collect_parameters(parsed, parsed.resources[name]).items()}
        assert list_misfits(find_declaration("Filesystem"), values) == []

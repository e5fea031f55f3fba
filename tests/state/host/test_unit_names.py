"""The names of units that systemd logs only by their descriptions."""

from math import inf

import pytest

from pcmklog.state.host.boots.dependencies import list_stop_dependencies
from pcmklog.state.host.boots.unit_hosts import list_unit_hosts
from pcmklog.state.host.boots.unit_names import KnownDescriptions, map_descriptions
from pcmklog.state.host.boots.units import read_changes_of_units, read_unit_changes
from pcmklog.state.resources.last_words import find_last_words
from pcmklog.state.resources.outside.units import find_outside_stop
from tests.rules.checks.cibs import cib, primitive
from tests.support.diagnosis import line
from tests.support.logs import loaded

ENDED = "{}: Deactivated successfully."
FAILED = "{}: Failed with result 'exit-code'."
# Each case has a description, the name that must be found for it, and the messages of one second on n1.
CASES = [
    ("Clean stop", "clean.service", [ENDED.format("clean.service"), "Stopped Clean stop."]),
    (
        "Failed stop",
        "stuck.service",
        ["Stopping Failed stop...", FAILED.format("stuck.service"), "Stopped Failed stop."],
    ),
    ("New failure", "new.service", [FAILED.format("new.service"), "Failed to start New failure."]),
    ("Old failure", "old.service", ["Failed to start Old failure.", "Unit old.service entered failed state."]),
    ("Two failures", "", [FAILED.format("a.service"), "Failed to start Two failures.", FAILED.format("b.service")]),
    ("Repeated job", "job.service", [ENDED.format("job.service"), "Finished Repeated job."] * 2),
    ("Stays active", "", [ENDED.format("other.service"), "Finished Stays active."]),
    ("After a mount", "", [ENDED.format("srv.mount"), "Stopped After a mount."]),
    ("After a target", "", [ENDED.format("c.service"), "Stopped target Timers.", "Stopped After a target."]),
    ("Twin", "", [ENDED.format("d.service"), "Stopped Twin.", ENDED.format("e.service"), "Stopped Twin."]),
    ("/srv/my-shop", r"srv-my\x2dshop.mount", ["Mounted /srv/my-shop."]),
    ("/usr/bin/true", "", ["Started /usr/bin/true."]),
    ("Archive", "mnt-old.mount", ["Mounted Archive."]),
    ("Cluster Controlled web@a", "web@a.service", ["Started Cluster Controlled web@a."]),
    ("Keys - main", "keys.service", ["Started Keys - main."]),
    ("From a drop-in", "broker.service", ["Started From a drop-in."]),
    ("Tunnel wg/0", "tunnel@wg-0.service", ["Started Tunnel wg/0."]),
    ("Tunnel monitor", "", ["Started Tunnel monitor."]),
    ("Any worker", "", ["Started Any worker."]),
    ("Listed unit", "listed.service", ["Starting Listed unit..."]),
    ("Shown unit", "shown.service", ["Starting Shown unit..."]),
    ("Database", "db.service", ["Started Database."]),
    ("Corosync Cluster Engine", "corosync.service", ["Starting Corosync Cluster Engine..."]),
]
UNIT_FILES = {
    "mnt-old.mount": "Description=Archive",
    "keys.service": "Description=Keys - main",
    "broker.service.d/site.conf": "Description=From a drop-in\nRequires=keys.service",
    "tunnel@.service": "Description=Tunnel %I",
    "multi-user.target.wants/tunnel@wg-0.service": "",
    "worker@.service": "Description=Any worker",
    "multi-user.target.wants/worker@1.service": "",
}
OUTPUTS = {
    "systemctl_list-units_--all": "  listed.service   loaded activating start   start Listed unit\n",
    "systemctl_status_--all": "* shown.service - Shown unit\n   Active: active (running)\n",
}
BOUND_STOP = ["Stopping Cluster Controlled broker...", "Stopped Cluster Controlled broker.", "Stopping Keys - main..."]


@pytest.fixture(scope="module")
def store(tmp_path_factory):
    seconds = [*(messages for _, _, messages in CASES), BOUND_STOP]
    own = [line(10 * place, f"systemd[1]: {text}", "n1") for place, texts in enumerate(seconds) for text in texts]
    peer = [line(5, f"systemd[1]: {text}", "n2") for text in ("db.service: Succeeded.", "Stopped Database.")]
    old = [line(5, f"systemd: {text}", "n3") for text in ("Unit f.service entered failed state.", "Stopped Bound.")]
    files = {"n1/var/log/messages": own, "n2/var/log/messages": peer, "n3/var/log/messages": old}
    files = {path: "".join(lines) for path, lines in files.items()}
    files |= {f"n1/etc/systemd/system/{name}": f"[Unit]\n{text}\n" for name, text in UNIT_FILES.items()}
    files |= {f"n1/sos_commands/systemd/{name}": text for name, text in OUTPUTS.items()}
    files["n1/cib.xml"] = cib(primitive("mqtt", "systemd:broker"), nodes="n1 n2 n3")
    return loaded(tmp_path_factory.mktemp("names"), files)


@pytest.mark.parametrize(("description", "unit"), [case[:2] for case in CASES])
def test_a_description_gets_the_name_that_the_bundle_proves(store, description, unit):
    assert map_descriptions(store, "n1").get(description, "") == unit


def test_a_failure_does_not_name_the_next_stop_if_clean_stops_are_logged_without_names(store):
    assert [step.unit for step in read_unit_changes(store, "n3", -inf, inf)] == ["f.service", ""]


@pytest.mark.parametrize(
    ("descriptions", "unit"),
    [
        ([("n1", "Stock", "a.service"), ("n2", "Stock", "b.service")], "a.service"),
        ([("n2", "Stock", "a.service"), ("n3", "Stock", "b.service")], ""),
        ([("n2", "Stock", "a.service"), ("n1", "Orders", "a.service")], ""),
        ([("n2", "Stock", "a.service"), ("n1", "Cluster Controlled a", "a.service")], "a.service"),
        ([(None, "Stock", "a.service"), ("n1", "Stock", "b.service")], ""),
    ],
    ids=["own node first", "peers disagree", "described differently here", "a resource here", "a file of no node"],
)
def test_a_peer_gives_the_name_only_if_nothing_contradicts_it(descriptions, unit):
    assert KnownDescriptions(descriptions).find_unit("n1", "Stock") == unit


def test_a_node_that_logged_only_the_description_has_run_the_unit(store):
    assert list_unit_hosts(store, "db.service") == {"n1", "n2"}


def test_the_end_of_a_service_begins_with_a_line_that_has_only_its_description(store):
    assert find_last_words(store, "n1", ["stuck"], 0.0, 4e9).message == "Stopping Failed stop..."


def test_a_stop_by_description_is_outside_the_cluster_and_has_its_dependency(store):
    stopping = next(step for step in read_changes_of_units(store, ["broker.service"]) if step.action == "stopping")
    assert find_outside_stop(store, ["mqtt"], "n1", stopping.ts + 5).ts == stopping.ts
    (dependency,) = list_stop_dependencies(store, "n1", "broker.service", stopping.ts)
    assert (dependency.step.unit, dependency.directive) == ("keys.service", "Requires")

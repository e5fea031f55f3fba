"""An error is a cause only if it concerns the resource, the node and the run that failed."""

import re

import pytest

from tests.incidents.first_faults import QUIET, configure, first, move, read, start
from tests.support.documents import read_summary
from tests.support.shop import FAILED, analyze_shop, controller, result, stop

pytestmark = pytest.mark.slow

MISSING = "cannot open /etc/shopd/extra.conf: No such file or directory"
SYMPTOM = "shopd(db)[901]: ERROR: shopd failed to start"
LEFT = *stop(200, "n1", "vip"), *stop(202, "n1", "db")


@pytest.fixture
def tell(tmp_path):
    def analyze_lines(*lines, cib=None):
        return analyze_shop(tmp_path, *lines, *QUIET, more={"n2/cib.xml": cib or configure(depot="/srv/depot")})

    return analyze_lines


def blame(report):
    """Return the headline and the cause."""
    return f"{first(report)['title']['text']} {read(report, 'cause')}"


def probe(at, said):
    asked = "Requesting local execution of probe operation for db on n2 | transition_key=1 op_key=db_monitor_0"
    ended = "Result of probe operation for db on n2: Not running | call=5 key=db_monitor_0 rc=7"
    return controller(at, "n2", asked), (at + 0.1, "n2", said), controller(at + 0.2, "n2", ended)


def relay(key, text):
    return f"pacemaker-controld[65]:  notice: {key}@n2 output [ {text} ]"


# ---------------------------------------------------------------------- this run


@pytest.mark.parametrize("said", [f"shopd(db)[880]: ERROR: {MISSING}", relay("db_monitor_0", MISSING)])
def test_an_error_in_the_probe_of_a_stopped_resource_is_no_cause(tell, said):
    report = tell(*probe(204.5, said), *move("shopd(db)[901]: INFO: starting"))
    assert "extra.conf" not in blame(report)
    assert first(report)["grade"] != "cause"


def test_an_error_of_the_probe_that_the_start_repeats_is_the_cause(tell):
    report = tell(*probe(204.5, f"shopd(db)[880]: ERROR: {MISSING}"), *move(f"shopd(db)[901]: ERROR: {MISSING}"))
    assert "/etc/shopd/extra.conf was not found" in blame(report)


def test_what_the_probe_prints_too_is_not_the_failure(tell):
    text = "RTNETLINK answers: Invalid argument"
    report = tell(*probe(204.5, relay("db_monitor_0", text)), *move(), (208.01, "n2", relay("db_start_0", text)))
    assert "RTNETLINK" not in blame(report)


@pytest.mark.parametrize("said", [f"shopd(db)[950]: ERROR: {MISSING}", relay("db_stop_0", MISSING)])
def test_an_error_in_the_stop_after_the_failure_is_no_cause(tell, said):
    report = tell(*LEFT, *start(205, "n2", SYMPTOM), *stop(208.1, "n2", "db", 0.4), (208.3, "n2", said))
    assert "extra.conf" not in read_summary(report)


def test_with_whole_seconds_an_error_beside_a_good_stop_still_counts(tmp_path):
    said = f"shopd(db)[901]: ERROR: {MISSING}", "shopd(db)[902]: ERROR: shopd failed to start"
    lines = *stop(204, "n2", "db"), start(205, "n2")[0], *((205, "n2", text) for text in said)
    report = analyze_shop(tmp_path, *LEFT, *lines, result(205, "n2", "start", "db", 1), *QUIET, digits=0)
    assert "extra.conf was not found" in blame(report)


def test_an_error_of_each_good_monitor_is_not_why_one_failed(tell):
    said = [(at, "n1", f"shopd(db)[{at}]: ERROR: {MISSING}") for at in (39, 59, 79, 99)]
    assert "missing" not in blame(tell(*said, *FAILED))


def test_an_error_of_the_failed_monitor_alone_is_the_cause(tell):
    said = [(at, "n1", f"shopd(db)[{at}]: INFO: all is well") for at in (39, 59, 79)]
    assert "was not found" in blame(tell(*said, (99, "n1", f"shopd(db)[99]: ERROR: {MISSING}"), *FAILED))


def test_an_error_that_good_monitors_followed_is_not_why_one_failed(tell):
    said = [(at, "n1", f"shopd[77]: [error] {MISSING}") for at in (50, 150, 250, 390)]
    assert "missing" not in blame(tell(*said, *((at + 300, node, text) for at, node, text in FAILED)))


@pytest.mark.parametrize(("peer", "is_cause"), [((), True), (((85, "n2", f"shopd[66]: [error] {MISSING}"),), False)])
def test_an_error_that_a_healthy_peer_logs_too_is_no_cause(tell, peer, is_cause):
    assert ("was not found" in blame(tell(*peer, (90, "n1", f"shopd[77]: [error] {MISSING}"), *FAILED))) == is_cause


def test_the_test_that_a_probe_fails_for_lack_of_a_folder_is_no_cause(tell):
    asked, lack, _ = probe(204, "postfix(db)[880]: INFO: Postfix directory '/etc/out' not readable during probe.")
    error = "Postfix main configuration must contain correct 'alternate_config_directories' parameter."
    ended = f"Result of probe operation for db on n2: Not installed ({error}) | call=5 key=db_monitor_0 rc=5"
    lines = asked, lack, (204.15, "n2", f"postfix(db)[880]: ERROR: {error}"), controller(204.2, "n2", ended)
    report = tell(*lines, cib=configure("postfix", config_dir="/etc/out").replace('"site"', '"heartbeat"'))
    assert not read(report, "cause")
    assert "/etc/out" in read(report, "suspects")


@pytest.mark.parametrize(
    "printed", ["line 9: ip: command not found", "9: ip: not found", "9: /usr/sbin/ip: Permission denied"]
)
def test_what_an_agent_concludes_from_a_command_that_did_not_run_is_no_cause(tell, printed):
    output = 208.01, "n2", relay("db_start_0", f"/usr/lib/ocf/resource.d/heartbeat/IPaddr2: {printed}")
    failed = *move("IPaddr2(db)[901]: ERROR: Invalid interface name [eth0]"), output
    report = tell(*start(50, "n1", rc=0), *failed, cib=configure("IPaddr2", nic="eth0"))
    assert printed in read(report, "cause")
    assert "eth0" not in blame(report)


def test_a_command_that_a_good_run_lacks_too_leaves_the_error_of_the_agent(tell):
    printed = relay("db_start_0", "/usr/lib/ocf/resource.d/site/shopd: 9: arping: not found")
    failed = move("shopd(db)[901]: ERROR: Invalid OCF_RESKEY_lanes [many]", printed)
    report = tell(*start(50, "n2", printed, rc=0), *stop(60, "n2", "db"), *failed, cib=configure(lanes="many"))
    assert "lanes" in blame(report)
    assert "arping" not in blame(report)


# ---------------------------------------------------------------------- it went on


def test_a_warning_after_which_the_agent_worked_on_is_no_cause(tell):
    warning = "shopd(db)[901]: WARNING: Directory /var/run is not writable by shop"
    report = tell(*move(warning, "shopd(db)[901]: INFO: Changing permissions", SYMPTOM))
    assert "denied" not in blame(report)


def test_a_warning_in_the_form_of_noise_is_left_out(tell):
    warning = "shopd(db)[901]: WARNING: Directory /var/run is not writable by shop, attempting to fix."
    assert "not writable" not in read_summary(tell(*move(warning, SYMPTOM)))


def test_a_warning_right_before_the_failure_is_its_cause(tell):
    assert "extra.conf was not found" in blame(tell(*move(f"shopd(db)[901]: WARNING: {MISSING}", SYMPTOM)))


@pytest.mark.parametrize(
    ("error", "is_cause"), [(MISSING, False), ("cannot bind to port 8480: Address already in use", True)]
)
def test_a_service_that_became_ready_has_survived_its_error(tell, error, is_cause):
    report = tell(*move(f"shopd[77]: {error}", "shopd[77]: ready to accept connections", SYMPTOM))
    assert (first(report)["grade"] == "cause") == is_cause


# ---------------------------------------------------------------------- this resource


def test_the_error_of_another_agent_is_no_cause(tell):
    report = tell(*move("cart(vip)[300]: ERROR: cannot read /srv/depot: Permission denied", SYMPTOM))
    assert "denied" not in blame(report)


@pytest.mark.parametrize(
    ("error", "is_cause"), [("No such file or directory", False), ("No space left on device", True)]
)
def test_the_failed_request_of_a_client_is_no_cause(tell, error, is_cause):
    said = f'shopd[77]: [error] open() "/srv/depot/logo.png" failed ({error}), client: 192.0.2.7, request: "GET /"'
    assert (first(tell((90, "n1", said), *FAILED))["grade"] == "cause") == is_cause


@pytest.mark.parametrize(("standard", "is_cause"), [('"ocf" provider="site"', True), ('"systemd"', False)])
def test_only_an_agent_can_have_sent_a_request_that_failed_together_with_the_monitor(tell, standard, is_cause):
    said = (
        'shopd[77]: [error] open() "/srv/depot/a.png" failed (Permission denied), client: 192.0.2.7, request: "GET /"'
    )
    cib = configure(depot="/srv/depot").replace('"ocf" provider="site"', standard)
    assert (first(tell((99.5, "n1", said), *FAILED, cib=cib))["grade"] == "cause") == is_cause


def test_a_command_line_in_a_symptom_is_no_reason(tell):
    command = 'su - root -c "cd ; nohup /usr/sbin/shopd -c /etc/shopd.conf >> /dev/null 2>&1 & "'
    gone = relay("db_start_0", "/usr/lib/ocf/resource.d/site/shopd: 76: kill: No such process")
    report = tell(*move(f"shopd(db)[901]: ERROR: db: {command} could not be started", gone))
    assert first(report)["grade"] != "cause"


def test_the_folder_on_which_a_command_works_is_no_rejected_file(tell):
    report = tell(*move(relay("db_start_0", "mount: /srv/depot: fsconfig() failed: tmpfs: Unknown parameter 'sise'.")))
    assert "a configuration was rejected" in blame(report)
    assert "Correct /srv/depot" not in read_summary(report)


def test_a_socket_that_a_server_cannot_create_is_a_reason(tell):
    report = tell(*move("shopd[77]: cannot bind UNIX socket (No such file or directory) [/run/stats/shop.sock]"))
    assert "because /run/stats was not found" in blame(report)


def test_the_program_that_reports_an_error_is_not_its_subject(tell):
    cib = configure("mysql", binary="/usr/sbin/mariadbd").replace('"site"', '"heartbeat"')
    report = tell(*move("mysqld[77]: [ERROR] /usr/sbin/mariadbd: unknown variable 'bufer-size=3'"), cib=cib)
    assert "does not know the option bufer-size" in blame(report)
    assert "binary is" not in blame(report)


# ---------------------------------------------------------------------- this node, and other services


def test_the_reason_on_the_next_node_is_told_as_that_nodes(tell):
    again = start(228, "n1", 'shopd[77]: fatal: unknown directive "body_sise" in /etc/shopd/main.conf:3')
    report = tell(*move(), *again, *stop(232, "n1", "db"))
    assert "body_sise" in read(report, "cause")
    assert "on n1" in read(report, "cause")
    assert "no reason was found" not in read_summary(report)
    assert re.search(r"Cause: [^:]*main\.conf was rejected on n1", read_summary(report))
    assert "/etc/shopd/main.conf" in " ".join(first(report)["actions"])


APART = configure().replace('<group id="shop">', "").replace("</group>", "").replace('"IPaddr2"', '"cart"')


def fail_both(*said):
    failed = start(205, "n2", f"shopd(db)[901]: ERROR: {MISSING}"), start(240, "n2", *said, rsc="vip")
    return *LEFT, *failed[0], *stop(209, "n2", "db"), *failed[1], *stop(244, "n2", "vip")


def test_a_second_service_has_its_own_cause_and_step(tell):
    report = tell(*fail_both("cart(vip)[902]: ERROR: User pgadm doesn't exist"), cib=APART)
    assert "because" not in first(report)["title"]["text"]
    assert "extra.conf" in read(report, "cause")
    assert "pgadm" in read(report, "cause")
    assert all(text in " ".join(first(report)["actions"]) for text in ("pgadm", "--cleanup -r db", "--cleanup -r vip"))


def test_a_second_service_without_a_reason_does_not_get_that_of_the_first(tell):
    report = tell(*fail_both(), cib=APART)
    assert "because" not in first(report)["title"]["text"]
    sentences = read_summary(report).split(". ")
    assert any("vip" in sentence and "was not found" in sentence for sentence in sentences)
    assert [sentence for sentence in sentences if re.search("vip .*because .*extra", sentence)] == []


def test_two_services_with_one_reason_have_one_cause(tell):
    report = tell(*fail_both(f"cart(vip)[902]: ERROR: {MISSING}"), cib=APART)
    assert "because /etc/shopd/extra.conf was not found" in first(report)["title"]["text"]

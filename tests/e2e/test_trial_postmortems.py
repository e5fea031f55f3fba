"""What a customer reads who sends the bundle before the repair, on recorded trials."""

import json
import re
from datetime import UTC, datetime
from functools import cache

import pytest

from pcmklog.analyze import analyze
from pcmklog.report import render
from pcmklog.timeline import Wanted
from tests.support.documents import fold
from tests.support.paths import SAMPLES
from tools.score.trials.views.rebuilt import list_asked

pytestmark = pytest.mark.slow
ACTIONS = "## What to do"


@pytest.fixture(scope="module")
def read(tmp_path_factory):
    get_work_folder = cache(tmp_path_factory.mktemp)  # a trial is unpacked once

    @cache
    def analyze_episode(trial, number, since):
        folder, tmp_path = SAMPLES / "trials" / trial, get_work_folder(trial)
        truth = json.loads((folder / "truth.json").read_text("utf-8"))
        next(list_asked(folder, truth, tmp_path, [number]))
        began = datetime.fromtimestamp(truth["episodes"][(since or number) - 1]["began"]["at"], UTC)
        return analyze([tmp_path / f"asked-{number}"], jobs=1, page=False, window=Wanted(f"{began:%F %T} +00:00"))

    def read_view(trial, number, since=None, view="postmortem"):
        return fold(render(analyze_episode(trial, number, since), view))

    return read_view


def cut(text, heading):
    """Return a section of a post-mortem, up to the next heading of any level."""
    return text.partition(f"## {heading}")[2].partition("##")[0]


def cut_answer(text, label):
    """Return a part of the short answer, such as "Cause", up to the next part or heading."""
    return re.search(rf"\*\*{label}[^*]*:\*\*(.*?)(?:\*\*|##)", text)[1]


def test_a_node_without_pacemaker_is_told_before_the_finished_outage_of_another_incident(read):
    text = read("trio9102", 3)
    assert "books-db went down (between 13:16:57 and 13:17:05)" in text  # not before its stop
    assert "Incident i1: kyiv is out of the cluster because pacemaker was not enabled" in text
    assert "kyiv is running Corosync but not Pacemaker" in cut(text, "Summary")
    assert "A separate outage of books belongs to another incident" in text
    assert "No service can fail over to kyiv" in cut_answer(text, "Still at risk")
    assert "| planned | 13:15:53 | books (5 seconds) and shop (9 seconds) |" in cut(text, "Summary")


def test_a_node_that_stopped_itself_is_started_after_the_repair(read):
    assert "systemctl start corosync pacemaker" in read("trio9102", 4).partition("daemon-reload")[2]


def test_a_killed_service_is_not_blamed_on_the_corosync_of_another_node(read):
    text = read("trio9102", 9)
    assert "shop-web" not in text.partition("## Timeline")[0] + cut(text, "Evidence")
    assert "shop-web was down for 13 seconds" in cut(text, "Other incidents")
    assert "stop Pacemaker before Corosync" in cut(text, "What to do")


def test_an_earlier_stop_on_another_node_is_not_asked_about(read):
    text = read("trio9102", 10)
    assert re.findall(r"books-db was stopped outside the cluster's control on (\w+)", text) == ["lima"]
    assert "Ask your administrators" not in text


def test_full_shared_memory_explains_why_pacemaker_keeps_failing(read):
    text = read("trio9102", 11)
    assert "file system /dev/shm was remounted with a size of only 12M" in text
    steps = text.partition(ACTIONS)[2]
    assert steps.index("mount -o remount,size=50% /dev/shm") < steps.index("systemctl start")


def test_all_misnamed_nodes_are_listed_and_the_loss_of_a_node_is_examined(read):
    text = read("trio9102", 14)
    assert "doha.corp.example doha kyiv lima'" in text
    assert "was not found: doha went down" in cut(text, "Not established")
    assert "Find out why doha stopped responding" not in text
    assert "Node doha went down uncleanly" in read("trio9102", 14, view="text")


def test_a_stale_health_attribute_is_deleted_on_every_node(read):
    text = read("trio9102", 15)
    assert text.count("'#health-backup' --delete") == 3
    assert text.count("Repair what the health attribute reports") == 1
    assert text.index("node-health-strategy=none") < text.index("--delete")
    cause = cut_answer(text, "Cause")
    assert re.search(r"13:38:38[^.]*node-health-strategy", cause)  # the attributes did nothing before
    assert re.search(r"13:38:18[^.]*Ansible[^.]*#health-backup", cause)  # although an agent could set this attribute


def test_no_service_is_sent_back_to_a_node_with_the_same_fault(read):
    text = read("pair9108", 4)
    assert "was changed on kyiv and lima" in text.partition("##")[0]
    assert text.index("Comment out that line") < text.index("unstandby")


def test_the_return_of_another_service_does_not_end_a_hung_shutdown(read):
    text = read("pair9108", 8)
    assert "not resolved: the shutdown of Pacemaker stalled on lima" in cut_answer(text, "State at the end")
    assert not re.search("(has|had) recovered|was over", text)
    assert "lima is running Corosync but no working Pacemaker" in text
    assert "systemctl restart pacemaker" in text  # a start would do nothing


def test_the_cluster_user_gets_the_id_of_its_files(read):
    assert 'useradd -r -M -u "$(stat -c %u /var/lib/pacemaker/cib)" -g haclient' in read("pair9108", 10)


def test_corosync_is_restarted_to_read_its_reverted_file(read):
    revert = "'s|sha384|sha256|' /etc/corosync/corosync.conf"
    assert "systemctl restart corosync pacemaker" in read("pair622", 2).partition(revert)[2]


def test_a_replaced_unit_explains_the_wrong_order_of_a_shutdown(read):
    text = read("pair622", 8)
    assert "because the Pacemaker unit on prd7a lacks its dependency on Corosync" in text
    assert "After=corosync.service and Requires=corosync.service" in text


def test_pacemaker_gets_its_files_back(read):
    assert "chown -R hacluster:haclient /var/lib/pacemaker" in read("pair622", 10)


def test_separate_causes_are_told_apart_and_the_repair_comes_first(read):
    text = read("pair622", 12)
    assert "separate causes" in text
    assert "timeout of cache-kv was changed from 100s to 3s" in cut_answer(text, "Cause")
    assert not re.search(
        "stop of cache-kv[^.]*timed out", cut_answer(text, "Cause")
    )  # the stop that timed out is the failure
    assert text.index("back to 100 s") < text.index("If the action by Ansible")


def test_the_node_whose_shutdown_exposed_a_ban_is_started_again(read):
    assert re.search(r"(?i)When the work is done, .*start the cluster on prd7a", read("pair622", 13))


def test_the_move_before_a_failed_restart_has_its_length(read):
    text = read("pair9113", 1)
    move = r"cache was down for 8 seconds, from 16:07:24 [^.]*\. The service moved [^.]*prd7a"
    assert re.search(move, cut(text, "Other incidents"))


def test_a_frozen_daemon_explains_the_fencing_after_its_clients_exit(read):
    assert "prd7a was fenced because pacemaker-based was frozen" in read("pair9113", 2).partition("##")[0]
    assert "prd7a was fenced at 16:09:46" in read("pair9113", 2)


def test_a_fence_agent_that_cannot_be_executed_is_restored(read):
    text = read("pair9113", 10)
    assert "dest=/usr/sbin/fence_pdu" in text
    assert "2. Restore /usr/sbin/fence_pdu on prd7a" in text


def test_an_old_change_is_not_why_a_node_is_out_after_a_later_fault(read):
    text = read("trio9102", 14, since=4)
    assert "doha was out of the cluster from 13:18:38 to 13:19:08" in text
    assert "is out of the cluster because" not in text
    assert "reset-failed" not in " ".join(re.findall(r"\*\*Cause:\*\*.*?\*\*", text))  # it was part of a repair


def test_an_outage_may_begin_with_the_stop_whose_unit_ends_later(read):
    text = read("pair9108", 3)
    assert "shop-web went down (between 13:13:52 and 13:13:57)" in text
    assert "nrpe" not in text


def test_the_move_of_a_reboot_is_told_beside_the_outage_that_its_boot_caused(read):
    others = cut(read("trio9102", 5), "Other incidents")
    assert re.search(r"from 13:19:5\d [^.]*\. The service moved [^.]*kyiv", others)


def test_a_boot_comes_before_the_start_that_failed_in_it(read):
    text = read("pair9113", 9)
    assert re.search("systemctl reboot.*booted.*Corosync failed to start", cut(text, "Timeline"))
    assert "could not resolve an address in its configuration" in cut_answer(text, "Cause")


def test_a_node_that_had_a_newer_release_may_have_booted_an_old_image(read):
    text = read("pair9113", 15)
    assert "started with Pacemaker 2.1.5, although it had previously run 3.0.0" in text
    assert "Upgrade the schema" not in text


def test_a_recovery_that_waited_for_another_service_says_so(read):
    assert "cache-kv was delayed until the start operation of portal-httpd timed out" in read("pair9113", 19)


def test_of_two_edits_only_that_of_the_login_rules_explains_a_refused_login(read):
    text = read("pair9121", 4)
    assert "authentication_timeout" not in text.replace(cut(text, "Timeline"), "")
    assert "s/trust/scram-sha-256/" in text  # a method is no secret
    assert "Revert the edit of /srv/books/data/pg_hba.conf on the node that has books-fs mounted (last: prd7a)" in text
    assert 'change "scram-sha-256" back to "trust"' in text
    assert "may have served clients" in cut_answer(text, "Impact")


def test_the_removed_address_of_a_service_does_not_explain_a_partition(read):
    text = read("pair9121", 11)
    assert "was not found: a network link of prd7b and prd7a failed" in cut(text, "Not established")
    assert "because" not in text.partition("Cluster trial9121")[0]
    assert "what took the link down" not in text
    assert "Start the cluster on prd7b" in text


def test_a_stop_by_hand_is_the_trigger_even_if_its_unit_then_timed_out(read):
    text = read("pair9128", 2)
    assert re.search("20:07:44[^.]*nginx -s quit", cut_answer(text, "Cause"))
    assert "between 20:07:44 and 20:07:49" in text


def test_a_failure_after_a_good_failover_is_not_blamed_on_the_lost_node(read):
    text = read("pair9128", 7)
    assert "books and shop were down for 3 seconds" in cut_answer(text, "Impact")
    assert "was not found: books-db failed a health check on prd7b" in cut(text, "Not established")
    assert "Its last clean stop" not in text  # that stop took as long as the one that was cut short
    assert "Ask your administrators" not in text


def test_a_node_whose_fatal_shutdown_took_long_is_not_taken_for_stopped_on_purpose(read):
    text = read("four9130", 1)
    assert "elm is out of the cluster because" in text.partition("##")[0]
    assert text.index("chmod +x") < text.index("systemctl start corosync pacemaker")


def test_a_sandbox_of_systemd_explains_a_read_only_log(read):
    text = read("four9130", 11)
    assert "sets ProtectSystem=strict" in text
    assert "hardening.conf:3 ProtectSystem=strict" in cut(text, "Evidence")
    assert "corosync -t" not in text  # it would pass outside the sandbox


def test_a_file_that_came_without_a_logged_command_is_reverted_on_all_nodes_that_have_it(read):
    assert "drop-in file on ash, elm, fir and yew" in read("four9130", 12).partition(ACTIONS)[2]


@pytest.mark.parametrize(
    ("trial", "number", "command"),
    [
        ("four9130", 6, "chown -R root:root /var/lib/pacemaker/cib"),
        ("four9130", 7, "mount -o remount,size=16M /dev/shm"),
        ("pair9128", 12, "fallocate -l 2M /srv/pgrun/trace.pcap"),
    ],
)
def test_a_last_command_without_a_time_is_the_cause_of_its_own_error(read, trial, number, command):
    text = read(trial, number)
    assert command in cut_answer(text, "Cause")
    assert "The time of the command is not certain" in cut(text, "Not established")


def test_a_last_route_without_a_time_is_shown_for_a_fencing(read):
    text = read("pair9121", 11)
    assert re.match("# prd7b was fenced", text)
    assert "10.20.0.8/29" in cut(text, "Comparisons")


def test_a_stop_of_pacemaker_is_told_before_the_reboot(read):
    timeline = read("four9130", 6).partition("## Timeline")[2]
    assert timeline.index("systemctl stop pacemaker") < timeline.index("systemctl reboot")


def test_a_slow_stop_of_a_unit_is_downtime_from_its_begin(read):
    assert "cache-kv was down for 19 seconds, from 20:44:12" in cut_answer(read("four9130", 4), "Impact")


def test_a_command_that_is_both_a_linked_change_and_the_trigger_is_quoted_once(read):
    assert cut_answer(read("four9130", 4), "Cause").count("systemctl stop redis-server") == 1


def test_a_pacemaker_that_was_just_disabled_is_told_even_if_it_is_soon_started_by_hand(read):
    text = read("four9130", 4)
    assert "systemctl enable pacemaker" in text
    assert "fir was out of the cluster from 20:43:50 to 20:44:48" in text
    assert "No fix is logged" in cut(text, "Other incidents")
    rejoined = "The node rejoined the Corosync membership."
    assert rejoined in read("four9130", 4, view="json")
    assert rejoined not in cut(text, "Timeline")  # of the main incident, which does not concern fir


def test_the_unit_that_holds_a_port_is_stopped_and_the_result_is_checked(read):
    steps = read("pair9128", 3).partition(ACTIONS)[2]
    assert steps.index("systemctl stop debug-tap") < steps.index("cleanup")


def test_a_fencing_is_in_the_headline_and_the_impact(read):
    text = read("pair9128", 9)
    assert "prd7a was fenced" in text.partition("##")[0]
    assert "prd7a was fenced at 20:18:43" in cut_answer(text, "Impact")


def test_a_removed_address_is_down_from_its_removal(read):
    assert "| about 17:47:41 | prd7a | **Service cache went down.** |" in read("pair9121", 11)


def test_an_interface_that_goes_down_takes_the_addresses_of_its_network_along(read):
    assert "| about 13:12:57 | lima | **Service shop went down.** |" in read("trio9102", 1)


def test_a_rule_for_the_port_of_corosync_cuts_no_clients_off(read):
    assert "cache went down (between 13:36:07 and 13:36:11)" in read("pair9108", 15)


def test_a_start_by_hand_that_failed_is_told(read):
    assert re.search(r"\| 20:49:07 \|.*systemctl start --no-block pacemaker", read("four9130", 7))


def test_login_rules_are_loosened_only_where_they_were_tightened(read):
    text = read("pair9121", 4)
    assert 'only in the lines that begin with "local" and had "trust" before' in text
    assert "grep" not in text


def test_what_nodes_and_services_share_is_told_once_on_the_screen(read):
    text = read("trio9102", 15, view="text")
    assert "are down because node-health-strategy treats doha, kyiv and lima as unhealthy" in text
    assert "Impact: Resource groups books and shop went down at about 13:38:38" in text
    assert "13:38:38 kyiv Service books went down" in text
    assert "13:38:39 lima Service shop went down" in text
    assert "doha, kyiv and lima have #health-backup=yellow" in text
    assert "node-health-strategy" in cut_answer(read("trio9102", 15), "Cause")


def test_what_may_move_a_running_service_is_a_step_of_its_own(read):
    screen = read("trio9102", 16, view="text")
    assert "resource cleanup shop-web" in screen
    later = read("trio9102", 16).partition("2. Remove the constraint")[2]
    assert later.index("resource clear shop") < later.index("resource cleanup shop-web")


def test_the_screen_names_a_fencing_before_what_led_to_it(read):
    assert "was fenced" in read("trio9102", 8, view="text").partition("Cause:")[0]


def test_the_screen_says_that_a_service_which_refuses_its_monitor_may_serve_clients(read):
    assert "may have served clients" in read("pair9121", 4, view="text")


def test_a_new_authkey_is_to_be_copied_while_the_cluster_is_stopped(read):
    assert "stop the cluster on all nodes, copy the new key to each" in read("pair622", 17)

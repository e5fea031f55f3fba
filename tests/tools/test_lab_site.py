"""Root's shell, Ansible and the life of a site, as far as they need no root."""

import json
import sys
from collections import Counter
from itertools import islice

import pytest

from tools.lab.machine import LabError
from tools.lab.playbooks import format_inventory, format_playbook
from tools.lab.site.plan import LIFE, STREAMS, choose_job, plan_events
from tools.lab.terminal import type_commands

NODES = ["db-a", "db-b"]
# A terminal with a shell, which keeps its history only if it is left with `exit`.
SHELL = r"""
import sys
typed = []
while (command := input("root@db-a:~# ")) != "exit":
    typed.append(command)
    print(command, f"\x1b[1m{command.upper()}\x1b[0m", sep="\r\n", end="\r\n")
    if command == "reboot":
        sys.exit()
    if command == "ask":
        input("Sure? ")
with open(sys.argv[1], "w") as history:
    history.write("\n".join(typed))
"""


@pytest.fixture
def login(tmp_path):
    return [sys.executable, "-c", SHELL, str(tmp_path / "history")]


def list_events(seed, stream, count=60):
    return list(islice(plan_events(seed, stream, NODES), count))


def test_each_command_is_typed_at_its_own_prompt_and_the_shell_is_left(login, tmp_path):
    assert list(type_commands(login, ["cd /etc", "ls"], 60)) == [("cd /etc", "CD /ETC"), ("ls", "LS")]
    assert (tmp_path / "history").read_text() == "cd /etc\nls"


def test_only_the_last_command_may_end_the_session(login):
    assert list(type_commands(login, ["reboot"], 60)) == [("reboot", "REBOOT")]
    with pytest.raises(LabError, match="ended before `ls`"):
        list(type_commands(login, ["reboot", "ls"], 60))


def test_a_refused_login_is_told_with_its_reason():
    with pytest.raises(LabError, match="Permission denied"):
        list(type_commands([sys.executable, "-c", "print('Permission denied')"], ["ls"], 60))


def test_a_command_that_asks_a_question_does_not_hang_the_run(login):
    with pytest.raises(LabError, match="No prompt came"):
        list(type_commands(login, ["ask"], 0.2))


@pytest.mark.parametrize("command", ["ls\nls", "ls\t"])
def test_a_key_that_the_shell_would_act_on_is_refused(login, command):
    with pytest.raises(LabError, match="cannot be typed"):
        list(type_commands(login, [command], 60))


@pytest.mark.parametrize(("user", "becomes"), [("root", False), ("ops", True)])
def test_only_the_operator_runs_a_playbook_through_sudo(user, becomes):
    tasks = [{"copy": {"dest": "/etc/motd", "content": "a: 'b'\n"}}]
    (play,) = json.loads(format_playbook(tasks, user))
    assert (play["remote_user"], play["become"], play["tasks"]) == (user, becomes, tasks)


def test_the_inventory_names_each_node_by_its_address():
    assert format_inventory({"db-a": "10.20.0.11"}).startswith("db-a ansible_host=10.20.0.11 ")


@pytest.mark.parametrize("stream", STREAMS)
def test_the_seed_decides_what_happens(stream):
    assert list_events(1, stream) == list_events(1, stream) != list_events(2, stream)


@pytest.mark.parametrize("stream", STREAMS)
def test_the_first_round_has_every_kind_of_event(stream):
    counts = LIFE[stream]["round"]
    assert Counter(event.kind for event in list_events(1, stream, sum(counts.values()))) == counts


def test_each_site_has_some_of_the_chatter_and_it_recurs():
    heard = set()
    for seed in range(10):
        lines = [event.entry for event in list_events(seed, "routine") if event.kind == "chatter"]
        programs = Counter(line["program"] for line in lines)
        assert len(programs) == LIFE["chatter_per_site"]
        assert min(programs.values()) > 1
        assert not any("{" in line["text"] for line in lines)
        heard |= set(programs)
    assert heard == {line["program"] for line in LIFE["chatter"]}


def test_sites_differ_in_the_job_that_fails():
    assert {choose_job(seed)["name"] for seed in range(20)} == {job["name"] for job in LIFE["job"]}

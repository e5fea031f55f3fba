"""Commands do what their step says, and no more."""

import os
import re
import stat
import subprocess

import pytest

from pcmklog.rules.advice.environment import stack_environment
from pcmklog.rules.advice.render import render_steps


def render(reference, shell=None):
    return render_steps(f"1. Do it:\n{reference}", stack_environment("corosync").with_facts(shell=shell), {}.get)[0]


@pytest.mark.needs("bash")
@pytest.mark.parametrize(("kind", "own"), [("uid", os.getuid()), ("gid", os.getgid())])
def test_a_new_id_keeps_the_setuid_bits(tmp_path, kind, own):
    """The commands run on one folder, and give its files to their present owner, which also clears the bits."""
    program = tmp_path / "the server"
    program.touch()
    program.chmod(0o6751)
    lines = render(f"@change-{kind} name={own} old={own} new={own}").command_lines
    script = "\n".join(line for line in lines if line.startswith(("find ", "xargs ")))
    script = re.sub(r"(?m)^find .*? -xdev", "find .", script).replace("/root/", "")
    assert "/ " not in script
    subprocess.run(["bash", "-e"], input=script, text=True, cwd=tmp_path, check=True)
    assert stat.S_IMODE(program.stat().st_mode) == 0o6751


def test_crmsh_reorders_a_group_in_one_commit():
    (line,) = render("@move-to-end-of-group group=shop resource=db", "crmsh").command_lines
    assert line.endswith("'modgroup shop remove db' 'modgroup shop add db' commit | crm configure")


def test_the_whole_cluster_keeps_quorum_until_its_resources_have_stopped():
    step = render("@stop-all-nodes\n@start-all-nodes")
    assert step.command_lines[:2] == ("systemctl stop pacemaker", "systemctl stop corosync")
    assert "on all nodes before you run the next one on any" in step.text


@pytest.mark.parametrize("name", ["stop-cluster", "restart-cluster", "reboot-node"])
def test_a_command_that_takes_a_vote_away_asks_for_the_quorum_of_the_others(name):
    assert "the other nodes keep quorum" in render(f"@{name}").text


def test_a_note_stands_below_its_own_command():
    text = render("@stop-all-nodes\nThen start it again:\n@start-all-nodes").text
    assert text.index("Finish each command") < text.index("Then start it again")


def test_two_like_commands_share_their_caution():
    assert render("@remove-location constraint=a\n@remove-location constraint=b").text.count("Caution:") == 1

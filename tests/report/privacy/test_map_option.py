"""Every command with `--redact --map` holds the lock of the map, and saves each stand-in that it shows."""

import json
import subprocess
import sys

import pytest

from pcmklog.privacy import standins

LOG = """\
Nov 22 07:00:00 erpdb1 pacemakerd[70]:   notice: Starting Pacemaker 2.0.4
Nov 22 07:00:01 erpdb1 root: no route to 10.7.0.9
"""


@pytest.mark.slow
def test_sql_waits_for_the_map_and_saves_the_addresses_of_its_answer(tmp_path):
    (tmp_path / "messages").write_text(LOG)
    path = tmp_path / "names.json"
    command = [sys.executable, "-m", "pcmklog", "sql", tmp_path / "messages", "from log", "--redact", "--map", path]
    with standins.lock_map(path):
        second = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)
        said = second.stderr.readline()
        standins.StandIns({"node": {"first": "node1"}}).save(path)
    second.communicate()
    assert "Waiting" in said
    saved = json.loads(path.read_text())
    assert (saved["node"], saved["address"]) == ({"first": "node1", "erpdb1": "node2"}, {"10.7.0.9": "192.0.2.1"})

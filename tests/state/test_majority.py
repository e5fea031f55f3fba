"""The final state of a split cluster is that of the partition which has quorum."""

import shutil

import pytest

from pcmklog.pipeline import examine
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.state.membership.majority import Sides, find_sides
from tests.rules.checks.bundles import write
from tests.support.paths import SAMPLES, unpack_sample

SAMPLE = SAMPLES / "lab/startup/authkey_differs_after_reboot"
STATUS = """Cluster Summary:
  * Stack: corosync
  * Current DC: {host} (version 2.1.5-a3f44794f94) - partition {quorum} quorum
  * Last updated: Sun Mar  1 {time} 2026 on {host}
  * 3 nodes configured
  * 1 resource instance configured

Node List:
{unclean}  * Online: [ {online} ]

Full List of Resources:
  * web\t(ocf:heartbeat:Dummy):\t {web}
"""


def show(host, online, *, quorum, time="10:00:00"):
    absent = "OFFLINE" if quorum else "UNCLEAN (offline)"
    unclean = "".join(f"  * Node {node}: {absent}\n" for node in "abc" if node not in online)
    words = {"quorum": "with" if quorum else "WITHOUT", "web": "Started a" if quorum else "Stopped"}
    return {f"{host}/crm_mon.txt": STATUS.format(host=host, time=time, unclean=unclean, online=online, **words)}


def load(folder, files):
    for name in files:
        (folder / name).parent.mkdir(exist_ok=True)
    write(folder, files)
    return examine([folder], select=["LOG"]).store


def list_hazards(state):
    return [(hazard.kind, hazard.nodes) for hazard in state.hazards]


@pytest.mark.slow
@pytest.mark.parametrize("removed", ["", "edge[12]/cib.xml", "edge[12]/*.txt", "edge2"])
def test_the_members_of_the_quorate_partition_do_not_wait_for_fencing(tmp_path, removed):
    unpack_sample(next(SAMPLE.glob("*.tar.*")), tmp_path)
    for path in tmp_path.glob(f"*/{removed}") if removed else ():
        shutil.rmtree(path) if path.is_dir() else path.unlink()
    state = read_final_state(examine([tmp_path], select=["LOG"]).store)
    assert state.nodes == {"edge1": "member", "edge2": "member", "edge3": "separated"}
    assert list_hazards(state) == [("partition", ("edge3",))]
    assert state.find_places()["edge-proxy"].nodes == ("edge1",)


@pytest.mark.slow
def test_status_output_alone_shows_which_side_has_quorum(tmp_path):
    store = load(tmp_path, show("a", "a b", quorum=True) | show("c", "c", quorum=False, time="10:00:30"))
    state = read_final_state(store)
    assert find_sides(store) == Sides(frozenset("ab"), frozenset("c"))
    assert list_hazards(state) == [("partition", ("c",))]
    assert state.find_places()["web"].nodes == ("a",)


@pytest.mark.slow
@pytest.mark.parametrize(("online", "time"), [("a b c", "10:00:30"), ("a b", "15:00:00")])
def test_an_outdated_claim_to_quorum_hides_no_unfenced_node(tmp_path, online, time):
    store = load(tmp_path, show("a", online, quorum=True) | show("c", "c", quorum=False, time=time))
    assert find_sides(store) == Sides()
    assert ("unfenced", ("a",)) in list_hazards(read_final_state(store))

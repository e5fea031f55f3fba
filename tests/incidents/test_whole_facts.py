"""An incident has all that its logs show: each outage, what decided, and what is still wrong in the end."""

import os
from pathlib import Path

import pytest

from pcmklog.pipeline import examine
from tests.support.logs import bundle
from tests.support.paths import SAMPLES
from tests.support.reports import analyze_briefly
from tests.support.shop import (
    CIB,
    analyze_shop,
    boot,
    corosync,
    result,
    stop,
    write_shop,
)

pytestmark = pytest.mark.slow


def test_a_stop_that_is_slow_to_take_effect_belongs_to_the_fault_that_asked_for_it(tmp_path):
    cib = CIB.replace("<resources>", '<resources><primitive id="web" class="systemd" type="nginx"/>')
    report = analyze_shop(
        tmp_path,
        result(50, "n1", "start", "web"),
        (
            100,
            "n2",
            "pacemaker-schedulerd[64]:  error: systemd resource web is active on 2 nodes (attempting recovery)",
        ),
        *stop(100.1, "n1", "web", seconds=8),
        (106, "n1", "systemd[1]: Stopping nginx.service - A web server..."),
        result(112, "n1", "start", "web"),
        more={"n2/cib.xml": cib},
    )
    assert [(row["service"], row["incident"], row["seconds"]) for row in report["impact"]] == [("web", "i1", 6)]


@pytest.mark.parametrize(("score", "named"), [(500, ["other"]), (60, ["other", "web-home"]), ("INFINITY", [])])
def test_a_move_back_names_the_constraints_that_outweighed_the_stickiness(tmp_path, score, named):
    files = {path.name: path.read_text() for path in (SAMPLES / "rules/RSC814/bad").iterdir()}
    files["cib.xml"] = files["cib.xml"].replace(
        "</constraints>",
        f'<rsc_location id="other" rsc="web" node="node1" score="{score}"/></constraints><rsc_defaults>'
        '<meta_attributes id="m"><nvpair id="s" name="resource-stickiness" value="100"/></meta_attributes>'
        "</rsc_defaults>",
    )
    title = "".join(found.title for found in examine([bundle(tmp_path, files)]).findings if found.code == "RSC814")
    assert [name for name in ("other", "web-home") if name in title] == named


@pytest.mark.parametrize(("links", "is_back"), [(2, False), (3, False), (2, True)])
def test_a_link_that_stays_down_is_not_told_as_over(tmp_path, links, is_back):
    ups = [*((4, link) for link in range(links)), (110, 1), *([(140, 1)] if is_back else [])]
    report = analyze_shop(
        tmp_path,
        *(corosync(at, "n1", f"[KNET  ] rx: host: 2 link: {link} is up") for at, link in ups),
        *(corosync(at, "n1", "[KNET  ] link: host: 2 link: 1 is down") for at in (100, 130)),
        corosync(300, "n2", "[KNET  ] pmtud: Global data MTU changed to: 1397"),
    )
    (finding,) = (row for row in report["findings"] if row["code"] == "MEM404")
    assert (finding.get("variant") == "left-down") != is_back
    assert ("redundancy" in finding["title"]) == (links == 2 and not is_back)


@pytest.mark.parametrize("is_peer_silent", [True, False])
def test_a_node_that_boots_alone_waits_for_a_peer_whose_log_has_ended(tmp_path, is_peer_silent):
    write_shop(
        tmp_path,
        *boot(200),
        corosync(204, "n1", "[VOTEQ ] Waiting for all cluster members. Current votes: 1 expected_votes: 2"),
        corosync(204, "n1", "[QUORUM] Members[1]: 1"),
        (
            240,
            "n1",
            "pacemaker-schedulerd[64]:  warning: Fencing and resource management disabled due to lack of quorum",
        ),
    )
    if is_peer_silent:
        (log,) = (path for path in (tmp_path / "n2").iterdir() if path.suffix != ".xml")
        log.write_text("".join(log.read_text().splitlines(keepends=True)[:-1]))
    report = analyze_briefly([tmp_path])
    assert ("had not seen n2" in str(report["postmortem"])) == is_peer_silent
    assert any("without quorum" in text for text in report["present"]["sentences"]) == is_peer_silent


@pytest.mark.corpus
def test_a_loss_of_quorum_is_blamed_on_each_corosync_that_had_ended():
    (path,) = Path(os.environ["PCMKLOG_CORPUS"]).glob("misses/s02i-*/*.tar.gz")
    cause = analyze_briefly([path])["incidents"][0]["brief"][-1]
    stops = [sentence for sentence in cause.split(". ") if "Corosync" in sentence]
    assert [node for node in ("alpha", "beta", "gamma") if node in str(stops)] == ["alpha", "beta"]

"""The judge, the grades and the catalogue, on plain values."""

import re

import pytest

from pcmklog.incidents.catalogue import Remedy, list_patterned, load_catalogue
from pcmklog.incidents.causes.chain import MOVES
from pcmklog.incidents.causes.grading.assessment import grade_claims
from pcmklog.incidents.causes.judging.rulings import NOTED, POSSIBLE, PROVEN, Suspect, link_suspect, select_links
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.claims.observed import HostRecorded, ProgramLogged
from pcmklog.rules.advice.render import REFERENCE, parse_reference
from pcmklog.rules.advice.table import load_commands
from pcmklog.rules.engine.user_causes import GIVEN
from pcmklog.words import PLACEHOLDER

FIX, TEST = Remedy("shop", "Undo it."), Remedy("shop", "Compare it.")
STATE = Concluded(kind="key-generated", values=(("node", "n1"),), basis="inferred", evidence=(1,))
PROOF = HostRecorded(text="root ran: corosync-keygen", basis="inferred", evidence=(2,))


def judge(ruling):
    return link_suspect(Suspect(ruling, [STATE], fix=[FIX], test=[TEST], proofs=[PROOF]))


def log_error(quote):
    return ProgramLogged(role="cause", program="widgetd", quote=quote, basis="inferred", evidence=(3,))


@pytest.mark.parametrize(
    ("ruling", "roles", "remedy"),
    [
        (PROVEN, ["cause", "cause"], FIX),
        (POSSIBLE, ["candidate"], TEST),
        (NOTED, ["clue"], TEST),
    ],
)
def test_only_a_cause_gets_its_proofs_and_its_fix(ruling, roles, remedy):
    link = judge(ruling)
    assert [claim.role for claim in link.claims] == roles
    assert link.remedies == (remedy,)


def test_a_cause_leaves_no_room_for_a_candidate():
    cause, candidate = judge(PROVEN), judge(POSSIBLE)
    assert select_links([candidate, cause]) == [cause]
    assert select_links([candidate]) == [candidate]
    assert select_links([candidate], is_explained=True) == []


@pytest.mark.parametrize(
    ("quote", "grade"),
    [
        ("cannot write /srv/shop/log: No space left on device", "cause"),
        ("umount: /srv/shop: target is busy", "failure"),
        ("Timed out after 20s", "failure"),
    ],
)
def test_an_error_is_a_cause_only_if_it_says_what_was_wrong(quote, grade):
    assert grade_claims([log_error(quote)]) == [grade]


def test_beside_a_state_that_can_be_changed_the_error_is_the_failure():
    claims = [log_error("cannot open /etc/corosync/authkey: Permission denied"), *judge(PROVEN).claims]
    assert grade_claims(claims) == ["failure", "cause", "cause"]
    assert grade_claims(judge(POSSIBLE).claims) == ["suspect"]


def test_moves_stay_few():
    assert sum(map(len, MOVES.values())) <= 25


def test_each_command_of_the_catalogue_is_in_the_table():
    steps = (getattr(entry, key) for entry in load_catalogue().values() for key in ("step", "test"))
    names = {parse_reference(reference).name for step in steps for reference in REFERENCE.findall(step)}
    assert names
    assert names - load_commands().keys() == set()


@pytest.mark.parametrize("name", [name for name, entry in list_patterned().items() if entry.pattern])
def test_a_pattern_matches_its_sample_and_fills_each_placeholder(name):
    entry = load_catalogue()[name]
    found = re.search(entry.pattern, entry.sample)
    texts = " ".join(getattr(entry, key) for key in ("text", "because", "step", "test"))
    given = (*GIVEN, "path") if entry.in_file else GIVEN
    assert {*PLACEHOLDER.findall(texts)} <= {*given, *(group for group, value in found.groupdict().items() if value)}

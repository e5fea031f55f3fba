"""No advised change of the CIB leaves anything stopped or unpromoted, according to Pacemaker's own scheduler.

`pytest -s` shows how many commands were simulated, and why the others were not.
"""

import os
import random
import re
from collections import Counter
from itertools import permutations, product

import pytest

from pcmklog.pipeline import examine
from pcmklog.rules.advice.environment import detect_environment
from pcmklog.rules.advice.render import fill_command, render_steps
from pcmklog.rules.advice.table import load_commands
from tests.support import advice_simulation as simulation
from tests.support.advice_simulation import APPLIED, InstanceLoss, simulate_answers, simulate_steps
from tests.support.advised_changes import ask_commands, list_labelled, list_samples
from tests.support.paths import SAMPLES, corpus_folder, unpack_sample
from tests.support.promotable import FOLLOWERS, NAMES, WITH_PROMOTED, colocate, make_cib
from tests.support.scheduler import TOOLS
from tests.support.selection import WANTS_ALL

pytestmark = [pytest.mark.slow, pytest.mark.needs(*TOOLS)]

SEED = os.environ.get("PCMKLOG_SEED", "1")
PARTS = 16 if WANTS_ALL else 1  # no test may take ten minutes
BROKEN_INPUTS = {"template-1.xml": "rsc2 has the id that crm_resource needs for the meta-attributes of rsc1"}
DISABLE = "`crm_resource --resource fs --meta --set-parameter target-role --parameter-value Stopped`"


def draw(cases, count):
    """Return a seeded choice of the cases."""
    if WANTS_ALL:
        return cases
    return random.Random(SEED).sample(cases, min(count, len(cases)))


@pytest.fixture(scope="module")
def counts():
    counted = Counter()
    yield counted
    print("", *(f"{count:5} {result}" for result, count in sorted(counted.items())), sep="\n")


@pytest.fixture(params=range(PARTS))
def assert_harmless(request, counts):
    def simulate(bundles, count):
        failures = []
        for bundle in draw(bundles[request.param :: PARTS], count):
            if reason := BROKEN_INPUTS.get(bundle[0].name):
                counts[f"bundle left out: {reason}"] += 1
                continue
            outcomes = simulate_answers(ask_commands(bundle))
            counts.update(["bundles", *(outcome.result for outcome in outcomes)])
            failures += (f"{bundle[0]}: {outcome}" for outcome in outcomes if outcome.is_failure)
        assert not failures, "\n".join(failures)

    return simulate


def test_the_advice_for_the_samples_is_harmless(assert_harmless):
    assert_harmless(list_samples(), count=40)


@pytest.mark.corpus
def test_the_advice_for_the_corpus_is_harmless(assert_harmless):
    assert_harmless(list_labelled(corpus_folder()), count=20)


@pytest.mark.corpus
def test_the_advice_for_the_inputs_of_pacemakers_own_tests_is_harmless(assert_harmless, tmp_path):
    unpack_sample(corpus_folder() / "scheduler/inputs.tar.xz", tmp_path)
    assert_harmless([(file,) for file in sorted(tmp_path.glob("xml/*.xml"))], count=10)


@pytest.mark.corpus
def test_the_inputs_whose_advice_once_did_harm(tmp_path):
    unpack_sample(corpus_folder() / "scheduler/inputs.tar.xz", tmp_path)
    for name in ("rsc-maintenance", "promoted-unmanaged-monitor", "bug-suse-707150", "whitebox-imply-stop-on-fence"):
        outcomes = simulate_answers(ask_commands((tmp_path / f"xml/{name}.xml",)))
        assert [outcome for outcome in outcomes if outcome.is_failure] == [], name


@pytest.fixture(scope="module")
def unordered_cib(tmp_path_factory):
    """The file of a PostgreSQL cluster whose address follows the promoted instance, without its order."""
    folder = tmp_path_factory.mktemp("unordered")
    unpack_sample(next(SAMPLES.glob("lab/*/old_primary_locked/*.tar.gz")), folder)
    file = folder / "cib.xml"
    file.write_text(re.sub("<rsc_order [^>]*/>", "", (folder / "ledger-report/pgsyd2/cib.xml").read_text()))
    return file


def test_the_order_that_is_advised_for_a_promotable_clone_is_harmless(unordered_cib):
    orders = [outcome for outcome in simulate_answers(ask_commands((unordered_cib,))) if "order" in outcome.line]
    assert {(outcome.result, outcome.losses) for outcome in orders} == {(APPLIED, ())}


def test_the_simulation_finds_a_clone_that_waits_for_its_own_address(unordered_cib):
    (outcome,) = simulate_steps(unordered_cib.read_text(), ["`pcs constraint order ledger-ip then ledger-db-clone`"])
    assert InstanceLoss("start of all nodes", "ledger-db", "started", 0) in outcome.losses


def test_no_standby_is_to_be_ended_for_a_node_that_never_joined():
    outcomes = simulate_answers(ask_commands((SAMPLES / "old_stacks/unknown-ver.tar.bz2",)))
    assert [outcome for outcome in outcomes if outcome.is_failure] == []


def test_a_stop_is_a_loss_unless_the_step_announces_it():
    (silent,) = simulate_steps(make_cib(), [DISABLE])
    (announced,) = simulate_steps(make_cib(), [f"Caution: this stops fs and all that depends on it.\n{DISABLE}"])
    assert InstanceLoss("present state", "fs", "started", 0) in silent.losses
    assert not announced.losses


def test_maintenance_mode_is_no_loss_and_hides_none():
    begin, end = (f"`crm_attribute --name maintenance-mode --update {value}`" for value in ("true", "false"))
    outcomes = simulate_steps(make_cib(), [begin, DISABLE, end])
    scenarios = [{loss.scenario for loss in outcome.losses} for outcome in outcomes]
    assert scenarios == [set(), {"start of all nodes"}, {"present state"}]


@pytest.mark.parametrize(
    ("xml", "line", "result"),
    [
        ("", "pcs resource enable fs", simulation.NO_CIB),
        ("primitive fs Filesystem", "pcs resource enable fs", simulation.UNREADABLE),
        (make_cib(), "pcs resource enable <resource>", simulation.NEEDS_VALUE),
        (make_cib(), "pcs resource cleanup fs", simulation.NEEDS_CLUSTER),
        (make_cib(), "crm_resource --clear --resource fs", simulation.UNCHANGED),
        (make_cib(), "crm_resource --clear --resource gone", simulation.REFUSED),
        (make_cib(), "pcs resource polish fs", simulation.UNKNOWN),
    ],
    ids=lambda value: value[:30],
)
def test_what_is_not_simulated_has_a_reason(xml, line, result):
    assert [outcome.result for outcome in simulate_steps(xml, [f"`{line}`"])] == [result]


def test_a_constraint_is_withheld_or_harmless(tmp_path):
    (tmp_path / "cib.xml").write_text(make_cib())
    environment = detect_environment(examine([tmp_path / "cib.xml"], select=["LOG"]).store)
    cases = [*product(("order-start", "order-resources", "colocate-resources"), permutations(NAMES, 2))]
    outcomes = []
    for name, (first, then) in draw(cases, count=12):
        (step,) = render_steps(f"1. Do it:\n@{name}", environment, {"first": first, "resource": then}.get)
        outcomes += simulate_steps(make_cib(), [step.text])
    assert [outcome for outcome in outcomes if outcome.losses or outcome.result != APPLIED] == []


@pytest.mark.parametrize(
    ("name", "first", "then"),
    [
        ("order-address-of-primary", "db-clone", "vip"),
        ("order-after-promotion", "db-clone", "app"),
        ("order-before-promotion", "fs", "db-clone"),
    ],
)
def test_each_spelling_of_an_order_with_a_promotion_works(name, first, then):
    entry, lookup = load_commands()[name], {"first": first, "resource": then}.get
    xml = make_cib(FOLLOWERS + colocate("fs", "db-clone", WITH_PROMOTED))
    for spelling in (entry.default, *entry.variants):
        outcomes = [*simulate_steps(xml, [f"`{fill_command(run, lookup)}`" for run in spelling.run])]
        assert {(outcome.result, outcome.losses) for outcome in outcomes} == {(APPLIED, ())}, outcomes

"""No table of the package has a key that nothing reads, unless its form says that the keys are data."""

# ruff: noqa: SLF001 - the loaders of several tables are private

import tomllib
from collections import defaultdict
from copy import deepcopy
from pathlib import Path
from typing import NamedTuple

import pytest

from pcmklog.common import packaged
from pcmklog.common.table_keys import read_record
from pcmklog.common.user_files import Keys, Names
from pcmklog.incidents import catalogue
from pcmklog.incidents.causes.moves import releases
from pcmklog.incidents.causes.suspects.ordering import lacks
from pcmklog.incidents.comparisons.changes import subsystems
from pcmklog.incidents.sequences import faults
from pcmklog.ingest.time.sync import causal_bounds
from pcmklog.model import PcmklogError
from pcmklog.parsers import options
from pcmklog.report.chart.content.rows import load_styles
from pcmklog.report.data.step_table import milestones
from pcmklog.rules.advice import guard, hazard_steps, runbook
from pcmklog.rules.engine import causes, patterns, suppress
from pcmklog.state.divergence import readings
from pcmklog.state.host.commands import effects, runtime_changes
from pcmklog.state.host.commands import options as command_options
from pcmklog.state.procedures import model as procedures
from pcmklog.state.reactions import matching
from pcmklog.timeline.entry import load_kinds
from tests.support.table_forms import FORMS, CheckedByLoader, check_form, check_table, find_kind

PACKAGE = Path(packaged.__file__).parents[1]
PATHS_BY_KIND = defaultdict(list)
for toml in sorted(PACKAGE.rglob("*.toml")):
    relative = toml.relative_to(PACKAGE).as_posix()
    PATHS_BY_KIND[find_kind(relative)].append(relative)

LOADERS = {
    "incidents/catalogue/*": catalogue._load_tables.__wrapped__,
    "incidents/causes/release_symptoms.toml": releases._load_symptoms.__wrapped__,
    "incidents/causes/suspects/ordering/lacks.toml": lacks.load_lacks.__wrapped__,
    "incidents/comparisons/changes/subsystems.toml": subsystems.load_subsystems.__wrapped__,
    "ingest/time/sync/pairs.toml": causal_bounds.load_message_pairs.__wrapped__,
    "parsers/options/*": lambda: [options.load_options.__wrapped__(scope) for scope in options.SCOPES],
    "incidents/sequences/faults.toml": faults.load_fault_models.__wrapped__,
    "report/data/step_table/milestones.toml": lambda: [
        milestones.load_milestones.__wrapped__(kind) for kind in ("startup", "shutdown")
    ],
    "rules/advice/hazards.toml": hazard_steps.load_words.__wrapped__,
    "rules/advice/risks.toml": guard.load_risks.__wrapped__,
    "rules/advice/runbooks/*": runbook.load_runbooks.__wrapped__,
    "rules/engine/causes.toml": causes.load_graph.__wrapped__,
    "rules/engine/contexts.toml": patterns.load_named_contexts.__wrapped__,
    "rules/engine/harmless.toml": suppress._load.__wrapped__,
    "state/divergence/readings.toml": readings.load_readings.__wrapped__,
    "state/host/commands/effects.toml": effects._load_table.__wrapped__,
    "state/host/commands/options.toml": command_options._load_syntaxes.__wrapped__,
    "state/host/commands/runtime_changes.toml": runtime_changes.load_settings.__wrapped__,
    "state/procedures/procedures.toml": procedures.load_procedures.__wrapped__,
    "state/reactions/reactions.toml": matching.load_entries.__wrapped__,
    "timeline/kinds.toml": load_kinds.__wrapped__,
    "report/chart/content/phases.toml": load_styles.__wrapped__,
}
"""The loaders, without their caches, of the kinds whose forms leave some keys to the loader."""


def walk(form, value, place=()):
    """Yield each table inside a value with its form, and the keys and indexes that lead to it."""
    if isinstance(value, list):
        for index, item in enumerate(value):
            yield from walk(form, item, (*place, index))
    elif isinstance(value, dict):
        assert form is not None, f"the form does not say whether the keys under {place} are fixed or data"
        yield form, value, place
        for key, inner in value.items():
            yield from walk(form.find_inner(key), inner, (*place, key))


def misspell(data, place, key):
    """Return a copy of a table in which the entry at `place` also has its key with an added letter."""
    changed = entry = deepcopy(data)
    for step in place:
        entry = entry[step]
    entry[f"{key}q"] = entry[key]
    return changed


@pytest.fixture
def load_changed(monkeypatch):
    """Runs the loader of a kind on other content for one of its files."""
    read_table = packaged.read_table

    def load_changed(kind, path, data):
        monkeypatch.setattr(packaged, "read_table", lambda file: data if file == PACKAGE / path else read_table(file))
        monkeypatch.setattr(releases, "_load_table", releases_table)
        monkeypatch.setattr(readings, "get_table", readings_table)
        LOADERS[kind]()

    releases_table, readings_table = releases._load_table.__wrapped__, readings.get_table.__wrapped__
    return load_changed


def test_each_table_has_a_form_and_each_form_has_a_table():
    assert PATHS_BY_KIND.get(None) is None, "add these tables to tests/support/table_forms.py"
    assert PATHS_BY_KIND.keys() == FORMS.keys()


@pytest.mark.parametrize("kind", FORMS)
def test_no_table_has_an_unknown_key(kind):
    for path in PATHS_BY_KIND[kind]:
        check_table(path, packaged.read_table(PACKAGE / path))


@pytest.mark.parametrize("kind", FORMS)
def test_each_fixed_key_is_refused_if_it_is_misspelled(kind, load_changed):
    tried = set()
    for path in PATHS_BY_KIND[kind]:
        data = tomllib.loads((PACKAGE / path).read_text())
        for form, table, place in walk(FORMS[kind], data):
            untried = [] if isinstance(form, Names) else [key for key in table if (form, key) not in tried]
            for key in untried:
                tried.add((form, key))
                changed = misspell(data, place, key)
                with pytest.raises(PcmklogError) as refusal:  # noqa: PT012 - one of the two calls runs
                    if isinstance(form, CheckedByLoader):
                        load_changed(kind, path, changed)
                    else:
                        check_table(path, changed)
                where, _, problem = str(refusal.value).rpartition(": ")
                assert problem.startswith(f"`{key}q` is not a known key")
                assert Path(path).name in where
                assert all(str(step + 1 if isinstance(step, int) else step) in where for step in place)
    assert tried or (isinstance(FORMS[kind], Names) and FORMS[kind].other is None)


class Entry(NamedTuple):
    name: str
    text: str
    if_: str = ""


def test_a_record_takes_given_fields_and_keywords():
    assert read_record(Entry, {"text": "t", "if": "i"}, "x.toml", name="n") == Entry("n", "t", "i")


@pytest.mark.parametrize(
    ("entry", "problem"),
    [
        ({"txet": "t"}, "`txet` is not a known key. The most similar key is `text`."),
        ({"text": "t", "name": "other"}, "`name` is not a known key. The known keys are if, text."),
        ({}, "`text` is missing."),
    ],
)
def test_a_wrong_record_is_refused_with_its_file_entry_and_key(entry, problem):
    with pytest.raises(PcmklogError) as refusal:
        read_record(Entry, entry, "x.toml, [a]", name="n")
    assert str(refusal.value) == f"x.toml, [a]: {problem}"


def test_an_entry_inside_an_array_is_identified_by_its_number():
    form = Keys(step=Keys(by=Names(Keys("text"))))
    with pytest.raises(PcmklogError, match=r"^x\.toml, \[\[step\]\] 2, \[by\.n1\]: `txet` "):
        check_form(form, {"step": [{}, {"by": {"n1": {"txet": ""}}}]}, "x.toml")

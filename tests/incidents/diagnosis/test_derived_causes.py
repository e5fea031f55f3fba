"""A cause is an entry of the catalogue: its maker gives a value to each placeholder, and it is worded late."""

import ast
import re
from types import SimpleNamespace

from pcmklog.cli.fleet.causes import list_cause_kinds
from pcmklog.incidents.catalogue import get_entry, load_derived
from pcmklog.incidents.causes.suspects.owners.devices import Rejected
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import conclude, goes_deeper
from pcmklog.report.narrative.clauses.conclusions import describe_conclusion, name_concluded
from pcmklog.state.divergence.readings import DivergenceWords
from pcmklog.words import NOBODY, PLACEHOLDER, told_on
from tests.support.paths import ROOT

SUPPORT = cite("inferred", 1, 100.0, "n1")
MAKERS = {"conclude", "observe"}
OF_CLAIM = {"node", "on", "at", "role"}
UNPACKED = {"ValueRejected": Rejected._fields, "diverged": DivergenceWords._fields}


def list_calls():
    """Yield the entry of each call of a maker, and its keywords: the value of a constant, else `...`."""
    sources = (path.read_text() for path in (ROOT / "pcmklog/incidents").rglob("*.py"))
    for call in (
        node for text in sources if re.search(r"(conclude|observe)\(", text) for node in ast.walk(ast.parse(text))
    ):
        if isinstance(call, ast.Call) and MAKERS & {*map(ast.unparse, (call.func, *call.args[:1]))}:
            name = next(argument.value for argument in call.args if isinstance(argument, ast.Constant))
            given = {word.arg: getattr(word.value, "value", ...) for word in call.keywords}
            given |= dict.fromkeys((*OF_CLAIM, *UNPACKED.get(name, ())), ...)
            yield name, given | ({"length": ...} if "seconds" in given else {})


def list_needed(entry, text, given):
    """Yield the placeholders of all wordings that a call can lead to."""
    for placeholder in PLACEHOLDER.findall(text):
        keyword, _, name = placeholder.rpartition(" ")
        if not keyword:
            yield name
            continue
        choices = entry.case[name] if keyword == "case" else {...: entry.if_[name]}
        if isinstance(given.get(name), str):
            choices = {...: choices[given[name]]}
        for wording in (entry.else_.get(name, ""), *(choices.values() if name in given else ())):
            yield from list_needed(entry, wording, given)


def test_every_entry_has_a_maker_that_fills_its_placeholders():
    calls = [*list_calls()]
    assert load_derived() <= {name for name, _ in calls}
    for name, given in calls:
        entry = get_entry(name)
        assert {*list_needed(entry, entry.text + entry.because, given)} <= given.keys(), name


def test_a_value_that_looks_like_a_placeholder_stays_text():
    claim = conclude("RingAddressGone", SUPPORT, address="<node>", new="<if new>")
    assert PLACEHOLDER.findall(describe_conclusion(claim)) == ["node", "if new"]


def test_times_are_worded_for_the_view():
    claim = conclude("LoadedAtBoot", SUPPORT, path="/etc/a", booted=200.0)
    assert "1970" not in describe_conclusion(claim)
    with told_on(1e9):
        assert describe_conclusion(claim).count("1970-01-01") == 2


def test_a_headline_names_no_unknown_node():
    claims = (
        conclude("PortHeld", cite("logged", 1, None, node), port=80, program="a") for node in ("n1", NOBODY, None)
    )
    assert [bool(name_concluded(claim)) for claim in claims] == [True, False, False]


def test_a_circumstance_replaces_no_finding():
    assert goes_deeper(conclude("PortHeld", SUPPORT))
    assert not goes_deeper(conclude("StartedOutside", SUPPORT))


def test_a_fleet_gets_the_names_that_earlier_releases_stored():
    claims = conclude("ChangeLost", SUPPORT, kind="mtu"), conclude("PortHeld", SUPPORT), conclude("misstep", SUPPORT)
    report = SimpleNamespace(select_graded=lambda _: claims, root=SimpleNamespace(code="RSC802", variant=""))
    assert list_cause_kinds(report) == ["change lost (mtu)", "concluded (misstep)", "port held"]

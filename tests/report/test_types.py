"""The declared type of the report is that of real reports."""

from types import UnionType
from typing import Any, Literal, NotRequired, get_args, get_origin, get_type_hints, is_typeddict

import pytest

from pcmklog.analyze import analyze
from pcmklog.report.data.types import Report
from tests.support.paths import ROOT


def mismatches(value, kind, place):
    """The places at which a value is not of its type; a typed dictionary has its required keys, and no others."""
    if kind is Any:
        return []
    if get_origin(kind) is Literal:
        return [] if value in get_args(kind) else [f"{place}: {value!r}"]
    if isinstance(kind, UnionType):
        return min((mismatches(value, each, place) for each in get_args(kind)), key=len)
    if is_typeddict(kind) and isinstance(value, dict):
        hints = get_type_hints(kind)
        optional = {
            key for key, hint in get_type_hints(kind, include_extras=True).items() if get_origin(hint) is NotRequired
        }
        inner = (mismatches(value[key], hints[key], f"{place}.{key}") for key in hints.keys() & value.keys())
        return [f"{place}.{key}" for key in (hints.keys() ^ value.keys()) - optional] + [
            one for some in inner for one in some
        ]
    if is_typeddict(kind) or not isinstance(value, get_origin(kind) or kind):
        return [f"{place}: {value!r}"]
    items = (value.values() if isinstance(value, dict) else value) if get_args(kind) else ()
    return [one for item in items for one in mismatches(item, get_args(kind)[-1], place)]


@pytest.mark.slow
@pytest.mark.parametrize("bundle", ["bundles/plugin-v0-child-killed.tar.bz2", "rules/FEN601/bad"])
def test_a_report_has_the_declared_keys_and_types(bundle):
    assert mismatches(analyze([ROOT / "sample_logs" / bundle]), Report, "report") == []

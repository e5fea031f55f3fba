"""What people write behind a bundle without knowing an option."""

from pathlib import Path

import pytest

from pcmklog.cli.options import FilterOptions
from pcmklog.cli.words import parse_arguments, split_arguments, suggest_command
from pcmklog.model import PcmklogError


@pytest.fixture
def bundle(tmp_path):
    path = tmp_path / "case.tar"
    path.touch()
    return path


def test_times_and_names_need_no_option(bundle):
    bundles, chosen, names = parse_arguments(
        [bundle, "resource", "vip", "from", "10", "min", "before", "f1", "to", "f1"], FilterOptions()
    )
    assert (bundles, names) == ([bundle], ["vip"])
    assert (chosen.since, chosen.until) == ("10 min before f1", "f1")


def test_a_finding_or_a_time_alone_is_the_middle_of_the_range(bundle):
    assert parse_arguments([bundle, "f3"], FilterOptions())[1].around == "f3"
    assert parse_arguments([bundle, "10:15", "vip"], FilterOptions())[1:] == (FilterOptions(around="10:15"), ["vip"])


def test_a_noun_without_a_name_after_it_is_a_word_to_search_for(bundle):
    assert parse_arguments([bundle, "node"], FilterOptions(), takes_names=True)[2] == ["node"]
    assert parse_arguments([bundle, "node", "since", "10:15"], FilterOptions(), takes_names=True)[2] == ["node"]
    assert parse_arguments([bundle, "node", "db1"], FilterOptions(), takes_names=True)[2] == ["db1"]


def test_the_name_may_come_first(bundle):
    assert split_arguments(["vip", str(bundle)]) == ([bundle], ["vip"])


def test_a_missing_file_is_no_name(bundle):
    assert split_arguments([bundle, "node2.tar.gz"]) == ([bundle, Path("node2.tar.gz")], [])


def test_a_time_is_missing(bundle):
    with pytest.raises(PcmklogError, match="no time behind `around`"):
        parse_arguments([bundle, "around"], FilterOptions())


def test_commands_of_other_tools_lead_to_ours(run):
    assert suggest_command("resource") == "pcmklog whois BUNDLE NAME"
    assert "`pcmklog transition BUNDLE 10 12` does that" in run("diff", "a.tar", "1", "2").stderr

"""The comparison of outputs shows what a change changes, and nothing else."""

import pytest

from tools.compare_outputs.__main__ import build_parser, choose_inputs, list_differences, main, write_unreached
from tools.compare_outputs.differences import Difference, Group, compare_records, group_differences, write_group
from tools.compare_outputs.inputs import ROOT, find_inputs
from tools.compare_outputs.record import flatten_json, record_input
from tools.compare_outputs.records import CAUSES, COMMANDS, JSON, STATUS, VIEWS, Record, load_record
from tools.compare_outputs.trees import copy_working_tree, record_tree

SOURCE = "links.list_lowered_token"


def choose(folder, *arguments):
    return choose_inputs(build_parser().parse_args(["HEAD", "--keep", str(folder), *arguments]))


@pytest.mark.slow
def test_a_removed_source_shows_in_its_case_and_in_no_other(tmp_path):
    inputs = choose(tmp_path, "--only", "lab/network/token_lowered", "excerpts/")
    tree = copy_working_tree(tmp_path / "tree")
    sources = tree / "pcmklog/incidents/causes/suspects/sources.py"
    sources.write_text(sources.read_text().replace(f"{SOURCE},", ""))
    before, after = record_tree(ROOT, inputs, tmp_path), record_tree(tree, inputs, tmp_path)
    groups = group_differences(list_differences(inputs, before, after))
    assert {name for group in groups for name in group.names} == {"lab/network/token_lowered"}
    assert [group.example.view for group in groups[:2]] == [CAUSES, COMMANDS]
    assert any(SOURCE in line for line in groups[0].example.removed)
    assert {view for key in inputs for view in load_record(before / key).views} == set(VIEWS)
    unreached = next(write_unreached(inputs, before))
    assert ("killers.list_killers" in unreached, SOURCE in unreached) == (True, False)
    written = {file: file.stat().st_mtime_ns for file in after.iterdir()}
    assert {file: file.stat().st_mtime_ns for file in record_tree(tree, inputs, tmp_path).iterdir()} == written


def test_equal_differences_are_one_group_behind_the_exit_statuses():
    pairs = {
        "a": ({"text": ["down for 3 s"], STATUS: ["0"]}, {"text": ["out for 3 s"], STATUS: ["1"]}),
        "b": ({"text": ["down for 41 s"], STATUS: ["1"]}, {"text": ["out for 41 s"], STATUS: ["0"]}),
    }
    found = ((name, each) for name, pair in pairs.items() for each in compare_records(*map(Record, pair)))
    groups = [(group.example.view, group.names) for group in group_differences(found)]
    assert groups == [(STATUS, ["a"]), (STATUS, ["b"]), ("text", ["a", "b"])]


def test_a_new_item_of_a_list_shifts_no_other():
    old, new = (Record({JSON: [*flatten_json({"rows": [{"id": name} for name in names]})]}) for names in ("bc", "abc"))
    assert [*compare_records(old, new)] == [Difference(JSON, (), (".rows[].id: 'a'",))]


def test_a_step_that_only_comes_from_other_code_is_no_difference():
    assert not [*compare_records(*(Record({COMMANDS: ["ls"]}, {"ls": origin}) for origin in ("rule", "remedy")))]


def test_a_long_line_is_shown_where_it_differs_and_as_text():
    group = Group(Difference("md", ("x" * 500 + "old",), ("x" * 500 + "\x1b[2Jnew",)), ["a"])
    _, old, new = write_group(group, is_full=False)
    assert (old[-3:], new[-3:], "\x1b" in new) == ("old", "new", False)


def test_a_refused_input_is_recorded(tmp_path):
    assert record_input([tmp_path / "absent"]).views[STATUS][0].startswith("2 ")


def test_the_archives_of_a_case_are_one_input_whose_key_follows_its_files(tmp_path):
    (tmp_path / "case").mkdir()
    (tmp_path / "case/expect.json").write_text('{"bundle": ["a.tar", "b.tar"]}')
    for name in ("case/a.tar", "case/b.tar", "paste.log", "README.md"):
        (tmp_path / name).touch()
    case, paste = find_inputs(tmp_path, tmp_path)
    assert (len(case.paths), paste.name) == (2, "paste.log")
    key = case.compute_key()
    case.paths[1].write_text("more")
    assert case.compute_key() != key


@pytest.mark.slow
def test_a_larger_draw_reuses_a_smaller_one(tmp_path):
    assert choose(tmp_path, "--draw", "3").keys() < choose(tmp_path, "--draw", "9").keys()


@pytest.mark.slow
@pytest.mark.parametrize("arguments", [["no-such-commit"], ["HEAD", "no-such-folder"], ["HEAD", "--only", "?!"]])
def test_what_cannot_be_compared_ends_with_status_2(tmp_path, arguments):
    with pytest.raises(SystemExit, match="2"):
        main([*arguments, "--draw", "1", "--keep", str(tmp_path)])

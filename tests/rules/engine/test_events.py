"""The `[[event]]` entries of a rule's table select entries of the timeline."""

import tomllib

import pytest

from pcmklog.common.user_files import RULE_TABLE, read_user_file
from pcmklog.model import EntryName, PcmklogError
from pcmklog.rules.engine.events import match_patterns
from pcmklog.rules.engine.tables import parse_table
from pcmklog.timeline.entry import Details, Entry

LOST = 'kinds = ["node-lost"]\ntitle = "{node} was lost"\n'
KILLED = 'kinds = ["daemon-killed"]\ntitle = "{program} was killed[ by signal {signal}|, somehow][ ({times})]"\n'


def read_patterns(*entries):
    text = 'code = "ZZZ001"\n' + "".join(f"[[event]]\n{entry}\n" for entry in entries)
    return parse_table(tomllib.loads(text), "site.toml", thorough=True).events


def make_entry(ts, kind, node, *, is_routine=False, **details):
    return Entry(float(ts), kind, node, (int(ts),), Details(**details), is_routine)


def match(timeline, *entries):
    return [*match_patterns(read_patterns(*entries), timeline)]


def test_a_finding_names_its_entry_and_takes_its_subject():
    (found,) = match([make_entry(5, "daemon-killed", "ash", program="crmd", pid=7, signal=9)], KILLED)
    assert (found.title, found.entry) == ("crmd was killed by signal 9.", EntryName("daemon-killed", "ash", 5.0))
    assert (found.node, found.at, found.evidence, found.daemon, found.pid) == ("ash", 5.0, (5,), "crmd", 7)


def test_a_value_is_never_read_as_a_template():
    (found,) = match([make_entry(5, "daemon-killed", "ash", program="[{pid}|x]")], KILLED)
    assert found.title == "[{pid}|x] was killed, somehow."


def test_the_first_pattern_whose_details_match_takes_the_entry():
    timeline = [make_entry(ts, "daemon-killed", "ash", program="crmd", signal=ts) for ts in (9, 11)]
    found = match(timeline, f'{KILLED}details = {{ signal = "^11$" }}\nvariant = "crash"', KILLED)
    assert [(finding.at, finding.variant) for finding in found] == [(11, "crash"), (9, "")]


def test_routine_entries_count_only_on_request():
    timeline = [make_entry(5, "node-lost", "ash", is_routine=True)]
    assert (len(match(timeline, LOST)), len(match(timeline, f"{LOST}with_routine = true"))) == (0, 1)


def test_repeats_within_the_window_are_one_finding():
    timeline = [make_entry(ts, "daemon-killed", "ash", program="crmd", pid=ts, signal=9) for ts in (1, 50, 100, 300)]
    found = match(timeline, f"{KILLED}fold_within = 'burst_gap'")
    assert [(finding.at, finding.until, finding.evidence) for finding in found] == [
        (1, 100, (1, 50, 100)),
        (300, None, (300,)),
    ]
    assert found[0].title == "crmd was killed by signal 9 (3 times)."


@pytest.mark.parametrize(
    ("condition", "lost"),
    [
        ('preceded_by = [{ kinds = ["fenced"], within = 10 }]', ["ash"]),
        ('preceded_by = [{ kinds = ["fenced"], within = 2 }]', []),
        ('preceded_by = [{ kinds = ["fenced"], within = 10, on = "any-node" }]', ["ash", "birch"]),
        ('preceded_by = [{ kinds = ["fenced"], within = 10, on = "peer" }]', ["birch"]),
        ('preceded_by = [{ kinds = ["fenced"], within = 10, details = { device = "sbd" } }]', []),
        ('preceded_by = [{ kinds = ["node-lost"], within = 10, on = "any-node" }]', ["birch"]),
        ('unless_preceded_by = [{ kinds = ["fenced"], within = 10 }]', ["birch"]),
        ('followed_by = [{ kinds = ["quorum-gained"], within = 30 }]', ["birch"]),
        ('unless_followed_by = [{ kinds = ["quorum-gained"], within = 30 }]', ["ash"]),
    ],
)
def test_another_entry_can_be_required_or_be_an_excuse(condition, lost):
    timeline = [
        make_entry(1, "fenced", "ash", device="ipmi"),
        make_entry(5, "node-lost", "ash", nodes=("cedar",)),
        make_entry(6, "node-lost", "birch", nodes=("ash",)),
        make_entry(20, "quorum-gained", "cedar", nodes=("cedar", "birch")),
    ]
    assert [finding.node for finding in match(timeline, f"{LOST}{condition}")] == lost


@pytest.mark.parametrize(
    ("entry", "problem"),
    [
        ('kinds = ["node-lost"]', "`title` is missing"),
        (
            LOST.replace("node-lost", "node-gone"),
            "`node-gone` is not a kind of timeline entry. The most similar",
        ),
        (LOST.replace("{node}", "{host}"), "unknown placeholder {host}"),
        (f'{LOST}details = {{ colour = "red" }}', "`details` has the unknown detail `colour`"),
        (f"{LOST}details = {{ signal = 9 }}", "the values of `details` must be strings"),
        (f'{LOST}details = {{ peer = "(" }}', "`details` is not a regular expression"),
        (f'{LOST}extra = ["colour"]', "`extra` has the unknown detail `colour`"),
        (f"{LOST}fold_within = 'lunch_break'", "unknown time window `lunch_break`"),
        (f"{LOST}fold_within = -1", "`fold_within` must be a positive number"),
        (f'{LOST}preceded_by = [{{ kinds = ["fenced"] }}]', "`within` is missing"),
        (f'{LOST}preceded_by = [{{ kinds = ["fenced"], within = 5, on = "all" }}]', "`on` must be one of"),
    ],
)
def test_a_wrong_entry_is_refused_with_its_place(entry, problem):
    with pytest.raises(PcmklogError, match=rf"site\.toml, \[\[event\]\] 1.*{problem}"):
        read_patterns(entry)


def read_users_table(text):
    return read_user_file(RULE_TABLE, tomllib.loads(f'code = "ZZZ001"\n{text}'), "site.toml", lambda _: None)


@pytest.mark.parametrize(
    ("line", "misspelt", "meant"),
    [
        ('folowed_by = [{ kinds = ["fenced"], within = 5 }]', "folowed_by", "followed_by"),
        ("fold_withn = 5", "fold_withn", "fold_within"),
        ('preceded_by = [{ kinds = ["fenced"], withn = 5 }]', "withn", "within"),
        ('unless_followed_by = [{ kinds = ["fenced"], within = 5, detail = { device = "x" } }]', "detail", "details"),
    ],
)
def test_an_unknown_key_in_a_users_entry_is_an_error_with_a_suggestion(line, misspelt, meant):
    problem = f"`{misspelt}` is not a known key. The most similar key is `{meant}`"
    with pytest.raises(PcmklogError, match=rf"site\.toml, \[\[event\]\] 1.*{problem}"):
        read_users_table(f"[[event]]\n{LOST}{line}")


def test_an_unknown_key_in_another_section_of_the_same_file_is_only_a_warning(caplog):
    table = read_users_table(f'[impact]\ntexxt = "x"\n[[event]]\n{LOST}')
    assert (table["impact"], len(table["event"])) == ({}, 1)
    assert "`texxt` is not a known key" in caplog.text


@pytest.mark.parametrize(("window", "ending"), [("30s", "window."), ("30", "window."), ("burst_gab", "`burst_gap`.")])
def test_the_error_for_an_unknown_window_shows_how_to_write_seconds(window, ending):
    with pytest.raises(PcmklogError, match=r"a number of seconds .* `within = 30`") as error:
        read_patterns(f'{LOST}followed_by = [{{ kinds = ["fenced"], within = "{window}" }}]')
    assert str(error.value).endswith(ending)
    assert "loss_to_fencing" not in str(error.value)

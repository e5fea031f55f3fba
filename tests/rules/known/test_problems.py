"""Each known problem of the package fits its samples, names its sources, and advises only commands that read."""

import re
import shlex

import pytest

from pcmklog.model import Line
from pcmklog.report.privacy.secrets.masking import extract_secrets
from pcmklog.rules.known.matching import NoSetup, Record, ReleaseCheck, match_problems
from pcmklog.rules.known.speakers import list_speakers
from pcmklog.rules.known.table import list_problems
from pcmklog.rules.known.wording import search_wording
from pcmklog.rules.known.words import write_step
from pcmklog.words import version_key
from tests.support.paths import ROOT

PROBLEMS = list_problems()
# How the commands begin that were read in their manuals and change nothing.
READING = (ROOT / "tests/rules/known/reading_commands.txt").read_text().splitlines()


class AffectedRelease(NoSetup):
    def check_releases(self, *_):
        return ReleaseCheck(release="1")


def list_records(sample):
    return [Record(text, Line(1, number)) for number, text in enumerate(sample.splitlines(), 1)]


def fits(problem, sample):
    return bool(match_problems(list_records(sample), AffectedRelease(), problems=[problem]))


def test_there_are_as_many_as_files():
    assert len(PROBLEMS) == len([*(ROOT / "pcmklog/rules/known/problems").rglob("*.toml")]) >= 150


def test_each_fits_its_samples_and_not_the_similar_lines():
    assert [one.id for one in PROBLEMS if not (one.samples and one.counter_samples)] == []
    assert [(one.id, text) for one in PROBLEMS for text in one.samples if not fits(one, text)] == []
    assert [(one.id, text) for one in PROBLEMS for text in one.counter_samples if fits(one, text)] == []


def test_each_symptom_has_a_sample():
    def has_sample(problem, symptom):
        lines = (record.text for sample in problem.samples for record in list_records(sample))
        return any(search_wording(symptom.text, line) is not None for line in lines)

    assert [(one.id, sign.text) for one in PROBLEMS for sign in one.symptoms if not has_sample(one, sign)] == []


def test_each_names_its_sources_and_what_to_do():
    assert [
        one.id for one in PROBLEMS if not one.sources or not all(url.startswith("http") for url in one.sources)
    ] == []
    assert [one.id for one in PROBLEMS if one.kind == "setup" and not (one.check and one.remedy)] == []
    assert [one.id for one in PROBLEMS if one.kind == "bug" and not one.releases] == []


def test_a_bug_is_fixed_after_it_came():
    ranges = {one.id: one.releases for one in PROBLEMS if one.releases and one.releases.fixed}
    assert [name for name, one in ranges.items() if version_key(one.since) >= version_key(one.fixed)] == []


def test_the_commands_only_read():
    def reads(command):
        words = [*shlex.shlex(re.sub(r"<\w+>", "x", command), posix=True, punctuation_chars=True)]
        first, *filters = re.sub(r"'[^']*'", "x", command).split(" | ")
        is_plain = {";", "&&", "||", ">", ">>", "&", "$"}.isdisjoint(words)
        is_listed = any(f"{first} ".startswith(f"{start} ") for start in READING)
        return is_plain and is_listed and all(one.startswith(("grep ", "wc ", "head", "tail")) for one in filters)

    assert [one.command for one in PROBLEMS if one.command and not reads(one.command)] == []


def test_no_word_of_a_problem_is_taken_for_a_secret():
    steps = (write_step(one, {}, has_rivals=rivals) for one in PROBLEMS for rivals in (True, False))
    texts = [*steps, *(f"{one.title}. {one.what} {one.remedy}" for one in PROBLEMS)]
    assert [text for text in texts if extract_secrets(text)] == []


@pytest.mark.parametrize(
    ("older", "newer"),
    [
        ("Scheduling Node beta for STONITH", "Scheduling node beta for fencing"),
        ("since no STONITH resources have been defined", "since no fencing resources have been defined"),
        ("Resource web is active on 2 nodes", "ocf resource web might be active on 2 nodes"),
        ("ipmi can fence beta: static-list", "ipmi can fence (reboot) beta: static-list"),
        ("ipmi can fence beta: dynamic-list", "ipmi is eligible to fence (reboot) beta: dynamic-list"),
        ("Could not map uname=beta to a UUID", "Could not map name=beta to a UUID"),
        ("share the same cluster node id '2'!", "share the same cluster nodeid 2"),
    ],
)
def test_a_condition_holds_in_the_wording_of_each_release(older, newer):
    def list_deciding(line):
        return {
            problem.id
            for problem in PROBLEMS
            for condition in (*problem.requires, *problem.confirm, *problem.rule_out)
            if condition.line and search_wording(condition.line.text, line) is not None
        }

    assert list_deciding(older) == list_deciding(newer) != set()


AGENT_LINE = re.compile(r" ([\w-]+)\(\S+\)\[\d+\]: ((ERROR|WARNING|INFO): (.*))")


def list_pasted_forms(sample):
    """Yield a sample of an agent's lines as debug-start prints it and, if it is one error, as a failed action."""
    said = [*map(AGENT_LINE.search, sample.splitlines())]
    if all(said) and len({one[1] for one in said}) == 1:
        heading = f"Operation start for res1 (ocf:heartbeat:{said[0][1]}) returned: 'error' (1)"
        yield [heading, *(f" >  stderr: Mar 12 10:15:02 {one[2]}" for one in said)]
        if len(said) == 1 and said[0][3] == "ERROR":
            yield [f"  * res1_start_0 on alpha 'error' (1): call=9, status='complete', exitreason='{said[0][4]}'"]
            yield [f"  * res1 start on alpha returned 'error' ({said[0][4]}) at Thu Mar 12 10:15:02 2026 after 40ms"]


def test_each_fits_the_words_of_its_agent_in_debug_start_and_in_a_failed_action():
    def fits_paste(problem, lines):
        records = zip(list_records("\n".join(lines)), list_speakers(lines), strict=True)
        return match_problems([one._replace(speaker=name) for one, name in records], AffectedRelease(), None, [problem])

    forms = [(one, lines) for one in PROBLEMS for sample in one.samples for lines in list_pasted_forms(sample)]
    assert len(forms) > 100
    assert [(one.id, lines[-1]) for one, lines in forms if not fits_paste(one, lines)] == []

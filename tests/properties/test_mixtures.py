"""No mixture of log lines raises an exception, in the analysis or in a view. PCMKLOG_SEED draws other mixtures."""

import os

import pytest

from pcmklog.parsers.headers import formats
from tests.properties.mixtures import Mixture, draw_mixture, list_lines_by_format, try_mixture

FIRST_SEED = int(os.environ.get("PCMKLOG_SEED", "0"))
MIXTURES = 40
PAST_FAILURES = {
    "a line without host and year after a full date": (
        b"2024-05-06T09:00:00+00:00 quorum1 systemd[1]: Started Session 9 of user admin.\n"
        b"May 06 09:01:12 error   Can't open NSS DB directory (13): Permission denied\n"
    ),
}


def test_mixtures_draw_from_every_header_format():
    assert {*list_lines_by_format()} == {form.NAME for form in formats()}


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(FIRST_SEED, FIRST_SEED + MIXTURES))
def test_a_mixture_raises_no_exception(seed, tmp_path):
    _, failures = try_mixture(draw_mixture(seed), tmp_path)
    assert not failures, failures[0].trace


@pytest.mark.slow
@pytest.mark.parametrize("text", PAST_FAILURES.values(), ids=PAST_FAILURES)
def test_a_mixture_that_once_failed_is_analysed(text, tmp_path):
    assert try_mixture(Mixture({"excerpt.txt": text}), tmp_path) == (True, [])

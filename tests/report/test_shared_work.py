"""What is done once, or for many texts together, gives the same as doing it each time."""

import pytest

from pcmklog.report.html import page
from pcmklog.report.html.prose import format_time
from pcmklog.report.privacy.secrets import masking
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report


@pytest.mark.slow
def test_a_page_that_is_rendered_again_keeps_nothing_that_a_limit_changes(monkeypatch):
    report = sample_report(SAMPLES / "bundles" / "corosync3-killed-and-fenced.tar.gz")
    monkeypatch.setattr(page, "MOST_BYTES", page.FIXED_BYTES // 100)
    monkeypatch.setattr(page, "FIXED_BYTES", -(10**9))  # the limits are halved each time
    monkeypatch.setattr(page, "LEAST", 512)
    shared = page.render(report)
    monkeypatch.setattr(page.Fragments, "once", lambda *_, caller: caller())
    assert page.render(report).splitlines() == shared.splitlines()


def test_a_time_that_is_none_is_escaped():
    assert format_time('"><b>\x1b').count("&#34;&gt;&lt;b&gt;\\x1b") == 3


def test_secrets_are_hidden_in_each_batch(monkeypatch):
    monkeypatch.setattr(masking, "BATCH", 2)
    texts = ["", "İ passwd=Zq7wvx", "started", "Größe", "passwd=Zq7wvx", "said Hunter2Hunter2", "é hunter2hunter2"] * 2
    masker = masking.Masker(["Hunter2Hunter2"])
    assert masker.hide_all(texts) == [*map(masker.hide, texts)] != texts


def test_a_cut_list_of_parameter_names_does_not_cover_the_next_line():
    texts = ['op-secure-params=" passwd', "passwd=Zq7wvx", 'said "x"']
    assert "Zq7wvx" not in masking.Masker().hide_all(texts)[1]

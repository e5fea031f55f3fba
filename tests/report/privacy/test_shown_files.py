"""`pcmklog show` prints none of the secrets of the other masking tests, wherever the shown lines begin."""

import pytest

from pcmklog.analyze import examine, make_redactor
from pcmklog.query.show.answer import show_place
from pcmklog.query.show.output import render_text
from pcmklog.query.show.reader import FileReader
from pcmklog.report.privacy.masking import HIDDEN
from pcmklog.report.privacy.standins import StandIns
from tests.report.privacy import test_masking as named
from tests.report.privacy import test_secret_kinds as kinds
from tests.report.privacy import test_unnamed_values as unnamed
from tests.report.privacy import test_wrapped_secrets as wrapped
from tests.support.diagnosis import line

FORMS = [
    *named.LINES,
    *named.listed("secrets.txt"),
    *(form.replace("@@", "{}") for form in (*(unnamed.SUDO + edit for edit in unnamed.EDITS), *unnamed.LINES)),
]
CONTINUED = '''\
password: |
  walnut first
  hazel second
port: 5432
secret = """
almond third
"""
db_password = \\
cashew fourth
<password>
  4711
</password>
# was pecan
'''
FILES = ("n2/etc/shop/shop.conf", "n2/opt/shop/shop.yml", "n2/notes.txt", "n2/var/log/shop/shop.log")


def make_show(paths, redact=None):
    done = examine(paths, jobs=1)
    reader = FileReader(done.store, make_redactor(done, secrets=False, redact=redact), replaces_names=bool(redact))
    return lambda place, diff=False: show_place(reader, {}, place, 0, diff=diff)


def read_each_line(show, name):
    """The file as a whole, and its first lines once more, each asked for alone."""
    whole = [*show(name).lines]
    alone = (cited for found in whole[:60] for cited in show(f"{name}:{found.number}").lines)
    return "\n".join(found.text for found in (*whole, *alone))


@pytest.mark.slow
@pytest.mark.parametrize("redact", [None, StandIns()], ids=["plain", "redacted"])
def test_no_line_of_any_kind_of_file_has_one(tmp_path, redact):
    files = {"syslog": [line(kinds.FAULT + 1, f"deploy[7]: {text}") for text in kinds.fill(kinds.IN_SYSLOG)]}
    files["n2/var/log/audit/audit.log"] = [f"{text}\n" for text in kinds.AUDIT]
    secrets = []
    for place, name in enumerate(FILES):  # with values of its own, which no other file makes known
        in_records = [f"Zq{number}f{place}7wv" for number in range(len(kinds.RECORDS))]
        in_forms = [f"S3cr+t!x{place}n{number}q" for number in range(len(FORMS))]
        forms = (form.replace("{}", value) for form, value in zip(FORMS, in_forms, strict=True))
        files[name] = [f"{text}\n" for text in (*kinds.fill(in_records), *forms)]
        files[name.replace("n2", "n1")] = ["port 1\n"]
        secrets += [*in_records, *in_forms]
    show = make_show([kinds.write_bundle(tmp_path, files)], redact)
    texts = [read_each_line(show, name) for name in (*FILES, "n2/messages", "audit.log")]
    texts += ["".join(render_text(show(name, diff=True))) for name in FILES[:3]]
    assert all(HIDDEN in text for text in texts)
    shown = "\n".join(texts)
    assert not [*kinds.find_leaks(shown), *(secret for secret in secrets if secret in shown)]


def test_ordinary_words_below_the_name_of_a_secret_are_hidden_in_configuration(tmp_path):
    show = make_show([kinds.write_bundle(tmp_path, {name: [CONTINUED] for name in FILES[:2]})])
    for shown in (read_each_line(show, name) for name in FILES[:2]):
        assert "port: 5432" in shown
        assert not [word for word in ("walnut", "hazel", "almond", "cashew", "4711", "pecan") if word in shown]


@pytest.mark.slow
@pytest.mark.parametrize("text", [wrapped.MAIL, wrapped.TERMINAL], ids=["mail", "terminal"])
def test_no_part_of_a_wrapped_secret_is_shown(tmp_path, text):
    (tmp_path / "mail.txt").write_text(text)
    shown = read_each_line(make_show([tmp_path / "mail.txt"]), "mail.txt")
    assert HIDDEN in shown
    assert not [part for part in ("wintermute", "Xk4neuro", "Straylight") if part in shown]

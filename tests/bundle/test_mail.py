"""Mails as people save them: the log in the text, attached, or twice as text and HTML."""

import tracemalloc
from email import message_from_bytes
from email.message import EmailMessage

import pytest

from pcmklog.analyze import analyze
from pcmklog.bundle import open_bundle, walk
from pcmklog.bundle.containers.mail import drop_encoded_html, drop_html_alternative, extract_attachments, is_mail

LOG = "Nov  2 10:15:01 node1 corosync[2112]:   [TOTEM ] A processor failed, forming new configuration.\n"


def mail(text=LOG):
    made = EmailMessage()
    made["From"], made["To"], made["Subject"] = "a@example.com", "b@example.com", "Cluster"
    made.set_content(text)
    return made


def test_what_is_attached_becomes_a_file():
    made = mail("See the attached log.\n")
    made.add_attachment(LOG.encode(), maintype="application", subtype="octet-stream", filename="messages")
    data = made.as_bytes()
    assert is_mail(data)
    assert [(entry.name, entry.open().read()) for entry in extract_attachments(drop_html_alternative(data))] == [
        ("messages", LOG.encode())
    ]


def test_a_text_that_stands_there_as_html_too_is_read_once():
    made = mail()
    made.add_alternative(f"<p>{LOG}</p>", subtype="html")
    data = made.as_bytes()
    assert data.count(b"A processor failed") == 2
    assert drop_html_alternative(data).count(b"A processor failed") == 1
    assert drop_html_alternative(data).count(b"\n") == data.count(b"\n")


def test_a_log_is_no_mail():
    assert not is_mail(LOG.encode())
    assert not is_mail(b"Subject: the cluster\n" + LOG.encode())


def test_a_mailbox_has_several_mails():
    made = mail("See the attached log.\n")
    made.add_attachment(LOG.encode(), maintype="application", subtype="octet-stream", filename="messages")
    box = b"\n".join(b"From a@example.com Mon Nov  2 10:20:01 2026\n" + made.as_bytes() for _ in range(2))
    assert [entry.name for entry in extract_attachments(box)] == ["messages", "messages"]


@pytest.mark.slow
def test_the_year_of_a_log_is_that_of_its_mail(tmp_path):
    made = mail(LOG)
    made["Date"] = "Mon, 02 Nov 2015 12:50:31 +0100"
    (tmp_path / "ticket.eml").write_bytes(made.as_bytes())
    assert analyze([tmp_path / "ticket.eml"])["incidents"][0]["began"].startswith("2015-11-02")


def test_encoded_html_becomes_a_file():
    made = EmailMessage()
    made["From"], made["To"], made["Subject"] = "a@example.com", "b@example.com", "Cluster"
    made.set_content(f"<p>{LOG.strip()}</p><p>{LOG.strip()}</p>", subtype="html", cte="quoted-printable")
    data = made.as_bytes()
    assert [entry.open().read().count(LOG.strip().encode()) for entry in extract_attachments(data)] == [2]
    assert drop_encoded_html(data).count(b"A processor") == 0
    assert drop_encoded_html(data).count(b"\n") == data.count(b"\n")


def attach(made, content):
    made.add_attachment(content, maintype="application", subtype="octet-stream")
    return made


@pytest.mark.parametrize("is_attached", [True, False])
def test_a_mail_takes_at_most_four_times_its_size_in_memory(tmp_path, monkeypatch, is_attached):
    log = LOG * 20_000
    made = attach(mail(), log.encode()) if is_attached else mail(log)
    size = (tmp_path / "case.eml").write_bytes(made.as_bytes())
    monkeypatch.setattr(walk, "MAX_MAIL_BYTES", size)  # a read reserves this much, if only as address space
    tracemalloc.start()
    try:
        assert sum(1 for _ in open_bundle([tmp_path / "case.eml"])) == 1 + is_attached
        assert tracemalloc.get_traced_memory()[1] < 4 * size
    finally:
        tracemalloc.stop()


@pytest.mark.parametrize("newline", [b"\n", b"\r\n"])
def test_nested_parts_are_those_that_the_standard_library_finds(newline):
    made = mail()
    made.add_alternative("<p>Hello</p>", subtype="html")
    made.add_attachment(attach(mail(), b"forwarded"))
    data = attach(made, b"own").as_bytes().replace(b"\n", newline)
    parts = enumerate(message_from_bytes(data).walk())
    expected = [(f"part-{n}", one.get_payload(decode=True)) for n, one in parts if "octet" in one.get_content_type()]
    assert len(expected) == 2
    assert [(entry.name, entry.open().read()) for entry in extract_attachments(data)] == expected


@pytest.mark.parametrize("missing", range(100, 104))
def test_an_attachment_that_is_cut_off_is_read_up_to_there(missing):
    (entry,) = extract_attachments(attach(mail(), LOG.encode() * 5).as_bytes()[:-missing])
    assert entry.open().read().startswith(LOG.encode() * 4)

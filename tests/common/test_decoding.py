"""Logs and users' files give the same text in each encoding that Windows tools save."""

import pytest

from pcmklog.cli.settings import FILE, read_config_file
from pcmklog.common.decoding import decode_text, make_decoder
from pcmklog.incidents.grouping.baseline import Accepted, load_baseline
from pcmklog.ingest.catalog import Catalog
from pcmklog.pipeline import load_rules
from pcmklog.rules.engine.tables import find_table

WORDS = "Größe überschritten für 5 €"
SAVED = {
    "UTF-8": lambda text: text.encode(),
    "UTF-8 with a mark": lambda text: text.encode("utf-8-sig"),
    "UTF-16 LE": lambda text: f"\ufeff{text}".encode("utf-16-le"),
    "UTF-16 BE": lambda text: f"\ufeff{text}".encode("utf-16-be"),
    "Windows-1252": lambda text: text.encode("cp1252"),
}


@pytest.fixture(params=SAVED)
def save(request):
    return lambda text: SAVED[request.param](f"{text}\n".replace("\n", "\r\n"))


def test_a_file_may_be_decoded_in_pieces_of_any_size(save):
    data, decoder = save(WORDS), make_decoder()
    pieces = [decoder.decode(bytes([byte])) for byte in data]
    assert "".join(pieces) + decoder.decode(b"", final=True) == decode_text(data) == f"{WORDS}\r\n"


@pytest.mark.parametrize(
    ("data", "text"),
    [
        ("节点 köln ".encode() + b"\xff\x81 " + "köln".encode(), "节点 köln ÿ\ufffd köln"),
        ("köln ".encode("utf-8-sig") + b"k\xf6ln", "köln köln"),
        ("köln 节".encode()[:-1], "köln \ufffd"),
        (b"\xff\xfea\0\0\xdcb\0c", "a\ufffdb\ufffd"),
    ],
)
def test_invalid_bytes_do_not_change_the_rest(data, text):
    assert decode_text(data) == text


def test_rules_and_messages_are_read(save, tmp_path):
    (tmp_path / "rule.toml").write_bytes(save(f'code = "ORD101"\n[variant.own]\nwhy = "{WORDS}"'))
    (tmp_path / "message.toml").write_bytes(
        save(f'emitter = ["shopd"]\n[[message]]\nkind = "a.b"\ntemplate = "{WORDS}"')
    )
    assert [template.text for template in Catalog.load([tmp_path]).templates if template.user] == [WORDS]
    try:
        load_rules([tmp_path])
        assert find_table("ORD101").variants["own"]["why"] == WORDS
    finally:
        load_rules()


def test_the_settings_and_a_baseline_are_read(save, tmp_path, monkeypatch):
    text = f'[[accepted]]\ncode = "ORD101"\nreason = "{WORDS}"'
    (path := tmp_path / "own.toml").write_bytes(save(text))
    monkeypatch.setenv(FILE, str(path))
    assert read_config_file() == f"{text}\n"
    assert load_baseline(path) == [Accepted("ORD101", None, WORDS)]

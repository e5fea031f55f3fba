"""The processes that scan a bundle find its secrets, and a saved database finds them again by its flags."""

import pytest

from pcmklog.bundle import open_bundle
from pcmklog.database.rawtext import FrameSpool
from pcmklog.ingest.files import blocks
from pcmklog.ingest.files.markers import Marker
from pcmklog.ingest.files.read import read_bundle
from pcmklog.ingest.scanner import scan
from pcmklog.report.privacy.secrets.bundle_secrets import (
    clear_unneeded_secret_flags,
    collect_secrets,
    get_secret_search,
)
from pcmklog.report.privacy.secrets.masking import ORDINARY, Masker
from pcmklog.report.privacy.secrets.search import MANY_HITS, SecretSearch
from pcmklog.store import Store
from tests.support.reading import catalog

HEADER = "Nov  2 10:15:01 node1 backup[7]: "
EVENT = "Nov  2 10:15:01 node1 pacemakerd[51]:  notice: Forked child 7 for process cib\n"
FILLER = f"{HEADER}copied {'a file, ' * 20}\n" * 3000
KEY = "MIIEvQIBADANBgkqhkiG9w0BAQEFAASCBKcwggSjAgEAAoIBAQC7VJTUt9Us8cKj"
PLACES = {
    "Xq7-plain-9z": f"{HEADER}login with password=Xq7-plain-9z\n",
    "Xq7-escaped-9z": f"{HEADER}first#011second password=Xq7-escaped-9z\n",
    "Xq7-reset-9z": f"{HEADER}cut{chr(0) * 40}{HEADER}password=Xq7-reset-9z\n",
    KEY: f"{HEADER}-----BEGIN PRIVATE KEY-----\n{HEADER}{KEY}\n{HEADER}-----END PRIVATE KEY-----\n",
}


def read(folder, text, jobs=1):
    (folder / "messages").write_text(text)
    store = Store()
    read_bundle(open_bundle([folder]), store, catalog(), jobs=jobs, secrets=get_secret_search(store))
    return store


def find_again(store):
    """Return the secrets as a saved database does, which has only the text and the flags."""
    clear_unneeded_secret_flags(store)
    store.cached_results.clear()
    return collect_secrets(store)


@pytest.mark.slow
@pytest.mark.parametrize("jobs", [1, 2])
def test_secrets_are_known_without_reading_the_text_again(tmp_path, monkeypatch, jobs):
    monkeypatch.setattr(scan, "MIN_BLOCKS_FOR_WORKERS", 0)
    monkeypatch.setattr(scan, "count_threads", lambda: 1)
    store = read(tmp_path, EVENT + "".join(2 * FILLER + line for line in [*PLACES.values()] * 2), jobs)
    store.use(FrameSpool())
    assert collect_secrets(store) == {*PLACES}
    store.use(None)
    assert find_again(store) == {*PLACES}
    assert len(store.rows("from chunk where signs & ? <> 0", int(Marker.SECRET))) == len(PLACES)


@pytest.mark.parametrize(
    ("upper", "lower", "secret"),
    [
        ("mysql --password \\", "  Xq7-below-9z", "Xq7-below-9z"),
        ("-----BEGIN PRIVATE KEY-----", KEY, KEY),
        ("-----BEGIN PGP PRIVATE KEY BLOCK-----", KEY, KEY),
        ("-----BEGIN SECRET KEY-----", KEY, KEY),
    ],
)
def test_a_secret_may_begin_in_the_block_before(tmp_path, monkeypatch, upper, lower, secret):
    first = f"{EVENT}{FILLER}{HEADER}{upper}\n"
    monkeypatch.setattr(blocks, "BLOCK_BYTES", len(first))
    store = read(tmp_path, f"{first}{HEADER}{lower}\n{FILLER}")
    assert secret in collect_secrets(store)
    assert secret in find_again(store)


@pytest.mark.parametrize(
    "text",
    [
        "snmpwalk -c Xq7sieved9z h",
        "snmpwalk %2Dc Xq7sieved9z h",
        "run ['snmpwalk', '-c', 'Xq7sieved9z']",
        "snmpwalk \\\n -c Xq7sieved9z h",
        "snmpd[7]: token: Xq7sieved9z",
        "snmpd[7]: пароль: Xq7sieved9z",
    ],
)
@pytest.mark.parametrize("lines", [1, MANY_HITS])
def test_lines_that_only_name_a_program_do_not_hide_one_with_its_secret(text, lines):
    routine = "snmpd[7]: Received request 4e01-c9a3\n" * lines
    assert SecretSearch().find(f"{routine}{text}\n{routine}".encode()).values == {"Xq7sieved9z"}


@pytest.mark.parametrize(
    ("above", "below"),
    [
        ("<name>password</name>\n", "<value>@@</value>"),
        ("password: |\n\n", "\n  @@"),
        ("asked for password\n", "sent: @@"),
    ],
)
def test_a_value_may_stand_in_the_frame_below_its_name(above, below):
    search = SecretSearch()
    for line, text in enumerate((FILLER + above, f"{below.replace('@@', 'Xq7-below-9z')}\n{FILLER}")):
        search.add((1, line), search.find(text.encode()), b"")
    assert "Xq7-below-9z" in search.values


@pytest.mark.parametrize(
    "form", ["<password>\n  {}\n</password>\n", "a long command that ends in --password \\\n  {}\n"]
)
def test_a_repeated_line_may_have_another_secret_below_it(form):
    secrets = {"Xq7-first-9z", "Xq7-second-9z"}
    assert SecretSearch().find("".join(map(form.format, sorted(secrets))).encode()).values >= secrets


@pytest.mark.parametrize("ordinary", [*(name.decode() for name in ORDINARY), "call=7 key=vip_start_0 "])
def test_an_ordinary_word_hides_no_secret_beside_it(ordinary):
    forms = ("{} password=Xq7-beside-9z", "{} connect scott/Xq7-beside-9z", "fence_ilo {} -p Xq7-beside-9z")
    assert "Xq7" not in "".join(Masker().hide_all([form.format(ordinary) for form in forms]))

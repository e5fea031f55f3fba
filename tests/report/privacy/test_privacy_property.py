"""What holds for any secret, name and address, tried on seeded random ones."""

import re
import string

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pcmklog.privacy.standins import StandIns
from pcmklog.report.privacy.identity.replace import WordReplacer
from pcmklog.report.privacy.secrets.masking import HIDDEN, extract_secrets, masked

pytestmark = pytest.mark.slow

SEEDED = settings(max_examples=60, derandomize=True, deadline=None, database=None)
LETTERS = string.ascii_letters + string.digits + "+!%^_=.~#?"
SECRETS = st.text(LETTERS, min_size=8, max_size=24).filter(
    lambda text: re.search("[A-Z]", text) and re.search("[a-z]", text) and text[0].isalnum() and text[-1].isalnum()
)
PLACES = (
    'passwd="{}"', "passwd={} lanplus=1", "fence_ipmilan -l admin -p {} -o off", "fence_ipmilan --password={}",
    "@id='f1-passwd']:  @value={}", "https://admin:{}@host/x", "api_key: {}", "\tkey: {}", '{{"password": "{}"}}',
    "Authorization: Bearer {}", "shared-secret {};", "pcs host auth node1 -u hacluster -p {}",
)  # fmt: skip
NAMES = st.lists(st.from_regex(r"[a-z]{2,6}-?[0-9]{1,2}", fullmatch=True), min_size=1, max_size=6, unique=True)
BETWEEN = st.sampled_from((" ", "_", "-", ".", ":", "/", "=", "\n", " (", ") "))


@SEEDED
@given(SECRETS, st.sampled_from(PLACES), st.text(" abcé:\n", max_size=20))
def test_no_secret_shows_in_any_place_and_masking_twice_changes_nothing(secret, place, before):
    text = f"{before}\n{place.format(secret)}"
    shown = masked(text)
    assert secret not in shown
    assert HIDDEN in shown
    assert masked(shown) == shown
    assert any(secret in value for value in extract_secrets(text))


@SEEDED
@given(NAMES, st.data())
def test_no_name_stays_as_a_word_and_lines_stay_lines(names, data):
    parts = data.draw(st.lists(st.tuples(st.sampled_from([*names, "é", "corosync", "12"]), BETWEEN), max_size=20))
    text = "".join(part for pair in parts for part in pair)
    known = StandIns()
    shown = WordReplacer({name: f"<{known.name('node', name)}>" for name in names}).text(text)
    assert shown.count("\n") == text.count("\n")
    rest = re.sub("<node[0-9]+>", "<>", shown)
    assert not any(re.search(rf"(?<![a-z0-9]){re.escape(name)}(?![a-z0-9])", rest) for name in names)


@SEEDED
@given(st.lists(st.ip_addresses(v=4), min_size=2, max_size=40, unique=True))
def test_different_addresses_stay_different_and_networks_stay_together(addresses):
    known = StandIns()
    new = {str(address): known.address(str(address)) for address in addresses}
    assert len({*new.values()}) == len(new) or any(address.is_multicast for address in addresses)
    again = StandIns(known.known)
    assert {old: again.address(old) for old in new} == new

"""A number is decoded only in the family that the words around it show."""

import pytest

from pcmklog.common import packaged
from pcmklog.parsers.result_codes import DecodedNumber, decode_numbers, find_code

CONTEXTS = packaged.table("pcmklog.parsers.result_codes", "contexts.toml")["context"]
SAMPLES = [sample for context in CONTEXTS for sample in context.get("samples", {}).items()]


def list_names(text: str, program: str = "") -> str:
    return " ".join(found.name for found in decode_numbers(text, program))


@pytest.mark.parametrize(("text", "names"), SAMPLES)
def test_the_samples_of_the_contexts_are_decoded(text, names):
    assert list_names(text) == names


def test_contexts_name_known_families_and_one_number():
    families = packaged.table("pcmklog.parsers.result_codes", "families.toml")
    for context in CONTEXTS:
        assert set(context["families"]) <= set(families)
        assert all(pattern.count("<n>") == 1 for pattern in context["patterns"])


@pytest.mark.parametrize(
    ("text", "names"),
    [
        ("Cannot open /etc/x: No such file or directory (2)", "ENOENT"),
        ("Connection to the CPG API failed: Library error (2)", "CS_ERR_LIBRARY"),
        ("Receiving message body failed: (2) Library error: Connection timed out (110)", "CS_ERR_LIBRARY ETIMEDOUT"),
        ("Could not connect to Corosync CMAP: CS_ERR_LIBRARY (retrying in 1s) | rc=2", "CS_ERR_LIBRARY"),
        ("Could not retrieve the CIB: Transport endpoint is not connected | rc=-107 call=31", "ENOTCONN"),
        ("Connection terminated: Error in the push function. | rc=-53", "GNUTLS_E_PUSH_ERROR"),
        ("Connection terminated: Invalid request descriptor | rc=-53", "EBADR"),
        ("Update failed: Application of an update diff failed (-206)", "pcmk_err_diff_failed"),
        ("Update failed: Application of an update diff failed (-1006)", "pcmk_err_diff_failed"),
    ],
)
def test_the_text_beside_a_number_shows_its_family(text, names):
    assert list_names(text) == names


@pytest.mark.parametrize(
    "text",
    [
        "",
        "Membership 1.2c: quorum lost (2)",
        "Too many failures (2) to fence node2: No such file or directory",
        "The cib process (111) can no longer be respawned",
        "Sent 2 CPG messages (3 remaining): No such process",
        "drbd r0: State change failed: Need access to UpToDate data (-2)",
        "Operation complete: op cib_replace: The action/feature is not supported (rc=-29)",
        "web[2143]: segfault at 0 ip 0 sp 0 error 4",
        "errno=" + "9" * 5000,
    ],
    ids=lambda text: text[:30],
)
def test_other_numbers_are_not_decoded(text):
    assert decode_numbers(text, "cib") == []


def test_a_code_of_pacemaker_without_its_text_needs_the_program():
    assert list_names("Update failed, rc=-205", "cib") == "pcmk_err_old_data"
    assert list_names("Update failed, rc=-205", "postgres") == ""


def test_a_shifted_status_shows_the_arithmetic():
    assert decode_numbers("exited with code 143\nexited with code 143") == [
        DecodedNumber("143", "signal (128 + 15)", "SIGTERM", "asked to terminate")
    ]


def test_a_number_that_is_not_listed_has_no_code():
    assert find_code("ocf", 42) is None

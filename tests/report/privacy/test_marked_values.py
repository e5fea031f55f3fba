"""Masking is measured in both directions: no marked secret is readable, and the marked harmless values are."""

import json
import tarfile

import pytest

from pcmklog.report.privacy.secrets.masking import HIDDEN, masked
from tests.support.marked_values import LOOKS, list_leaks, list_losses, read_cases, show_cases, write_bundle
from tests.support.paths import ROOT
from tests.support.reports import unpack_lines

TABLES = ROOT / "tests/samples/privacy"
HIDDEN_BY_DESIGN = {
    "shop": [],
    "variants": ["Quarterly2026"],  # a description, in which it looks like a password
    "hospital": [],
    "shipping": [
        "tracker2027",  # looks like a password, under a name of one word
        "credentialsttl 2 hours",  # later words of a line in an unknown format
    ],
    "compound": [],
    "university": [],
    # Each is the only argument behind an unknown name of one word, without an operator.
    "settings": ["burr", "medium_mesh", "millstone", "millstone"],
    "lookalikes": [],
    # The following tables are difficult on purpose.  No rule tells these values from a password in their place.
    "utility": ["skip", "KEYRING:persistent", "Enterprise2027"],
    "airport": [
        "gate14-atb", "desko-penta", "65010:200", "ticket-apronA", "Terminal2West", "fids", "fids-db-auth", "fids-db",
        "remember=5", "KEYRING:persistent:%{uid}", "authpriv.*", "@@loghost2:6514", "hello", "replicator", "pgbackrest",
        "archive-push", "T2", "airside",
    ],
    "brewery": [
        "0x81010002", "Shopfloor2027", "coarse", "Users_2026", "SELECT usename FROM pg_shadow", "PILS-0412",
        "Maerzen2027", "Ec2InstanceMetadata", "LabelZebra2", "system.run[*]", "%d{ISO8601} %p %m%n", "FLUSHALL",
        "bottling-2", "leitstand", "cat /etc/msmtp.pw", "Label printer line 2", "Cellar rack",
    ],
    "library": [
        "Central_2027", "Catalog2027", "Volunteer02", "4F2A9C1B", "biblioserver", "kiosk1", "CPL", "cracklib-small",
        "Closed on Monday", "sealkey", "Password|MFA", "bindSearchAuthenticator", "Library", "sip1:6001",
    ],
}  # fmt: skip
WITH_OPEN_SECRETS = ("shop", "variants", "compound", "settings")


@pytest.mark.parametrize(
    ("name", "look"),
    [(name, look) for name in HIDDEN_BY_DESIGN for look in (LOOKS if name in WITH_OPEN_SECRETS else ["word"])],
)
def test_secrets_are_hidden_and_harmless_values_stay(tmp_path, name, look):
    cases = read_cases(TABLES / f"values-{name}.txt", look)
    shown = [*zip(cases, show_cases(tmp_path, cases), strict=True)]
    assert [secret for case, forms in shown for secret in list_leaks(case, forms)] == []
    assert [value for case, forms in shown for value in list_losses(case, forms)] == HIDDEN_BY_DESIGN[name]


def read_outputs(run, folder, bundle, options):
    """Return the text of each report and command that quotes the bundle."""
    commands = {
        "summary": ("analyze", bundle, "-f", "json", "-f", "html", "-f", "md", "-f", "postmortem", "-o", "reports"),
        "lines": ("lines", bundle),
        "evidence": ("evidence", bundle),
        "show": ("show", bundle, "n2/var/log/secure"),
    }
    outputs = {name: run(*words, *options, cwd=folder).stdout for name, words in commands.items()}
    outputs["ask"] = run("ask", bundle, "--dry-run", *([] if options else ["--real-names"]), cwd=folder).stdout
    outputs |= {path.name: path.read_text(encoding="utf-8") for path in (folder / "reports").iterdir()}
    (page,) = (text for name, text in outputs.items() if name.endswith(".html"))
    outputs["lines of the HTML report"] = json.dumps(unpack_lines(page))
    run("redact", bundle, "-o", "copy.tar", cwd=folder)
    with tarfile.open(folder / "copy.tar") as copy:
        outputs["copy"] = "".join(copy.extractfile(file).read().decode() for file in copy if file.isfile())
    return outputs


@pytest.mark.slow
@pytest.mark.parametrize(("name", "options"), [("shop", []), ("hospital", ["--redact"]), ("compound", [])])
def test_no_output_has_a_secret(run, tmp_path, name, options):
    cases = read_cases(TABLES / f"values-{name}.txt", "word")
    bundle, _ = write_bundle(tmp_path / "in", cases)
    outputs = read_outputs(run, tmp_path, bundle, options)
    assert all(outputs.values())
    assert HIDDEN in outputs["copy"]
    secrets = [secret for case in cases for secret in case.secrets if not secret.isdecimal() or len(secret) > 6]
    assert [(output, secret) for output, text in outputs.items() for secret in secrets if secret in text] == []


@pytest.mark.parametrize(
    ("text", "shown"),
    [
        (
            "Invoked with path=/etc/redis/redis.conf regexp=^requirepass line=requirepass tulips state=present",
            "Invoked with path=/etc/redis/redis.conf regexp=^requirepass line=requirepass ? state=present",
        ),
        ("systemctl show mariadb -p TimeoutStopUSec", "systemctl show mariadb -p TimeoutStopUSec"),
        ("systemctl stop mariadb; mariadb -p tulips", "systemctl stop mariadb; mariadb -p ?"),
        ("s/password_min_length=8/password=tulips", "s/password_min_length=?"),
        ("sed s/password_min_length=8/password=tulips", "sed s/password_min_length=8/password=?"),
    ],
)
def test_only_the_secret_is_replaced(text, shown):
    assert masked(text).replace(HIDDEN, "?") == shown

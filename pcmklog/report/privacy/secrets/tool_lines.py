"""Secrets in the lines of Ansible and Puppet, where the name that tells of one stands apart from its value."""

from __future__ import annotations

from pcmklog.report.privacy.secrets.patterns import NO_QUOTES, SecretPattern, make_secret_pattern

SECRET_NAME = "(?:passw|secret|_token)"  # noqa: S105 - a pattern
NEEDS = "passw secret _token"
ARGUMENT = NO_QUOTES + r"(?P<bare>(?!None\b)\S.*?)(?= [a-z_]+=|$)"  # Ansible writes no quotes


def _guess(needs: str, head: str, value: str) -> SecretPattern:
    """Return a place whose value is not hidden elsewhere too, unless it looks random."""
    return make_secret_pattern(needs, head, value)._replace(is_certain=False)


TOOL_LINES = (
    (r"Invoked with [^\n]*", _guess("stdin=", r"\sstdin=", ARGUMENT)),
    (rf"(?m)^(?=.*\boption=\S{{0,60}}{SECRET_NAME}).*", _guess(NEEDS, r"(?<!\S)value=", ARGUMENT)),
    (r"(?m)^(?=.*pgpass).*", _guess("pgpass", r"\bline=(?:[^\s:]+:){4}", ARGUMENT)),
    (
        rf"(?m)^(?=.*(?i:{SECRET_NAME}))(?=.* (?:changed|defined) ').*",
        _guess(NEEDS, r"(?: changed|' to|' as) '", NO_QUOTES + r"(?P<bare>.*?)(?=' to '|'(?: \(corrective\))?$)"),
    ),
)
"""Lines, and where the secret stands in them."""

"""Secrets in the lines of Puppet, where the name that tells of one stands apart from its value."""

from pcmklog.report.privacy.secrets.patterns import NO_QUOTES, SecretPattern, make_secret_pattern

SECRET_NAME = "(?:passw|secret|_token)"  # noqa: S105 - a pattern
NEEDS = "passw secret _token"


def _guess(needs: str, head: str, value: str) -> SecretPattern:
    """Return a place whose value is not hidden elsewhere too, unless it looks random."""
    return make_secret_pattern(needs, head, value)._replace(is_certain=False)


TOOL_LINES = (
    (
        rf"(?m)^(?=.*(?i:{SECRET_NAME}))(?=.* (?:changed|defined) ').*",
        _guess(NEEDS, r"(?: changed|' to|' as) '", NO_QUOTES + r"(?P<bare>.*?)(?=' to '|'(?: \(corrective\))?$)"),
    ),
)
"""Lines, and where the secret stands in them."""

"""The user name of a failed login, which is a password if somebody typed it at the wrong prompt."""

from pcmklog.report.privacy.secrets.appearance import is_unlike_account, is_unlike_unix_account
from pcmklog.report.privacy.secrets.patterns import NO_QUOTES, SecretPattern, make_secret_pattern

USER = NO_QUOTES + r"""(?P<bare>\S+?)(?=["']*(?:[,.:]?(?!\S)|@'|\) \S+ on ))"""
"""A user name without the quotes and punctuation after it, as in `user "bob",`, `'bob'@'host'` or `(to bob) al on`."""


def _match_user(needs: tuple[str, ...], head: str, *, is_unix: bool) -> SecretPattern:
    """Return the pattern for an implausible user name after `head`, in a line that has one of the texts in `needs`."""
    is_password = is_unlike_unix_account if is_unix else is_unlike_account
    place = make_secret_pattern("", rf"""(?:{head})["']?""", USER, lambda user: not is_password(user.strip("()")))
    return place._replace(needs=frozenset(needs))


FAILED_LOGINS = (
    # OpenSSH, PAM, login(1), su(1) and pcsd.
    _match_user(
        ("invalid user ", "illegal user ", "about user ", "failed login", "failed su "),
        r"\b(?:invalid|illegal|information about) user |\bfailed login (?:by|.{1,80}? for) |\bfailed su \(to ",
        is_unix=True,
    ),
    # The audit log, and databases.  These may name an existing account, which the reader has to know.
    _match_user(
        (' acct="', "failed for user ", "denied for user "),
        r' acct=(?=".{1,400}res=failed)|\b(?:failed|denied) for user ',
        is_unix=False,
    ),
)

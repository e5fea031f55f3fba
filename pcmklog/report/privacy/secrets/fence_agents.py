"""The secrets of fence agents in commands.  Here a number is a secret too, as it is not behind other programs."""

from pcmklog.parsers.secret_names import FENCE_SECRET, NAMES
from pcmklog.report.privacy.secrets.patterns import (
    FOLLOWS,
    OPTION,
    UNLESS_EMPTY,
    SecretPattern,
    is_level_or_nothing,
    make_secret_pattern,
)

NAME = rf"""(?!token["'=: ]+\d{{1,6}}\b){FENCE_SECRET}"""
"""But for Corosync's token timeout, which the same line may have."""
NEEDS = "<name> community token"
CALLED = r"""(?=["',]*\s+["']?-)(?:(?!ipmitool)[^|;&\n]){0,2000}"""
"""The options behind the name of an agent; for ipmitool, `-p` is a port."""
SETS_SECRET = rf"\s(?:-p\s*|--set-parameter[ =])[\w.-]*(?:{NAMES}[a-z\d]*|{NAME})(?![\w.-])"
WITHOUT_LOGIN = "kdump|virt|xvm|tool|node|check|ack"


def _match_letters(needs: str, letters: str) -> SecretPattern:
    head = rf"(?<![\w-])-(?-i:[{letters}]){FOLLOWS}(?!-)"
    place = make_secret_pattern(needs, head, exempt=is_level_or_nothing)
    return place._replace(options=tuple(f"-{letter}" for letter in {*letters.lower()}))


FENCE_COMMANDS = (
    # A listing has the agent on another line.  A community of BGP has a colon.
    (None, make_secret_pattern("community", r"""\bcommunity["']?[=:] ?(?=["']?(?:\d+|0x[\da-f]+)(?![\w:.]))""")),
    (
        r"\b(?:fence_\w+|stonith)\b[^|\n]{0,2000}",
        make_secret_pattern(
            NEEDS, rf"(?:(?<![\w.-]){NAME}={UNLESS_EMPTY}|--{NAME}{OPTION}(?!-))", exempt=is_level_or_nothing
        ),
    ),
    (rf"\bfence_(?!{WITHOUT_LOGIN})\w+{CALLED}", _match_letters("fence_", "pPc")),
    (rf"\bfence_(?:aws|aliyun)\w*{CALLED}", _match_letters("fence_aws fence_aliyun", "as")),
    (r"\bipmitool\b[^|;&\n]{0,2000}", _match_letters("ipmitool", "Pky")),
    (
        rf"(?i)\bcrm_resource\b(?=[^|;&\n]{{0,2000}}{SETS_SECRET})[^|;&\n]{{0,2000}}",
        make_secret_pattern("crm_resource", rf"\s(?:-v|--parameter-value){OPTION}", exempt=is_level_or_nothing),
    ),
    (
        r"\bresource\s+param\s[^|\n]{0,2000}",
        make_secret_pattern(NEEDS, rf"\sset\s+{NAME}\s+", exempt=is_level_or_nothing),
    ),
)
"""Commands, and where the secret stands in them."""

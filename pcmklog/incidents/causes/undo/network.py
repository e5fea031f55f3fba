"""Find the command that takes a change of the network or of a packet filter back.

Source: ip-route(8) and ip-address(8) 6.1, iptables(8) 1.8.9, firewall-cmd(1) 1.3, nft(8) 1.0.6, ufw(8) 0.36.
"""

import re

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.causes.undo.effects import invert_link_down
from pcmklog.incidents.causes.undo.guard import Undo
from pcmklog.state.history.change import Change

INVERSES = (
    (r"(ip (?:-[46] )?(?:r|ro|route|a|addr|address)) add (.+)", r"\1 del \2"),
    (r"(ip6?tables\S* (?:-t \w+ |-w )*)(?:-[AI]|--append|--insert) (\S+) (?:\d+ )?(.+)", r"\1-D \2 \3"),
    (r"(firewall-cmd --direct) --add-rule (.+)", r"\1 --remove-rule \2"),
    (r"(firewall-cmd (?:--zone=\S+ )?)--remove-((?:port|service)[= ]\S+)", r"\1--add-\2"),
    (r"ufw ((?:deny|reject) .+)", r"ufw delete \1"),
)
"""A command and its inverse.  What a rule or route has replaced is not known, so such a command has none."""
NEW_CHAIN = compile_lazily(r"\badd chain (\w+ [\w-]+ [\w-]+) \{(?![^}]*\bdrop\b)")


def invert_network_change(change: Change, words: str) -> Undo:
    """Return the undo of a change; `words` is the entry for one without an exact inverse."""
    if change.kind == "link-down" and change.call.program:
        return invert_link_down(change)._replace(words=words, values={"interface": change.target})
    command = change.call.text
    if change.statement and change.statement.is_garbled:
        return Undo(words)
    if change.call.program == "nft":  # a single rule can be deleted only by its handle
        own = [chain for chain in NEW_CHAIN.findall(command) if change.target.startswith(f"{chain} ")]
        return Undo(words, "invert-new-chain", {"chain": own[0]}) if own else Undo(words)
    for pattern, inverse in INVERSES:
        if found := re.fullmatch(pattern, command):
            entry = "invert-filter" if change.kind == "filtered" else "invert-route"
            return Undo(words, entry, {"earlier command": found.expand(inverse)})
    return Undo(words)

"""Tell whether a few lines without a known message are about a cluster, and which of them report trouble."""

from collections.abc import Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.explained import has_only_examples
from pcmklog.parsers.trouble_words import ERROR_WORDS

COMMANDS = (
    r"pcs [a-z]+|crm (?:-\S+ )*(?:conf|status|res|node|cluster|ra\b)\w*|crm_[a-z]+|cibadmin|stonith_admin"
    r"|attrd_updater|corosync-[a-z-]+|fence_[a-z_]+|sbd -\w|drbd(?:adm|setup|meta)|dlm_tool|pvecm|ha-manager|ocf-tester"
)
DAEMONS = r"corosync|pacemakerd|pacemaker[-_][a-z]+d|sbd|dlm_controld|boothd?|pmxcfs"
AGENT_HELPERS = r"storage_mon|send_arp|send_ua|findif|tickle_tcp|sfex_(?:daemon|init|stat)"  # of resource-agents
CLUSTER_THING = compile_lazily(
    rf"(?m)(?:^[ \t>]*|[#$>] |sudo |bin/|: |['`])(?:{COMMANDS})(?![\w-])"
    rf"|(?:[#$] |sudo |bin/)(?:{DAEMONS})(?: -|:|$)|^(?:{DAEMONS}): "
    rf"|(?:[#$] |sudo |/)(?:{AGENT_HELPERS})(?![\w.-])"
    r"|/ocf/(?:resource\.d|lib)/|\bocf::?(?:heartbeat|pacemaker|linbit|suse):|\bcfs-lock\b"
    r"|\bha_dr_\w+ |\b(?:SAPHanaSR|susTkOver|susChkSrv|susCostOpt)\b|\bOCF_(?:RESKEY|ERR)_|\bocf-exit-reason:"
)
"""A command or daemon of a cluster where it is typed or answers, an agent, a hook of SAP HANA, or a lock of pmxcfs."""
PRODUCT = compile_lazily(r"(?i)\b(?:corosync|pacemaker)")
OF_TOOL = compile_lazily(r"\b(?:pcsd|hawk|crmsh)(?:\[\d+\]:|(?:-\w+)?\.service: )")
EXCEPTION = compile_lazily(r"(?:^|[\[:>] )\s*((?:\w+\.)*[A-Z]\w*(?:Error|Exception): .*?)(?: \])?\s*$")
TROUBLE = compile_lazily(rf"(?i)(?<![\w=/-])(?:warning|segmentation fault|core dumped|{ERROR_WORDS})(?![\w=/-])")


def reports_trouble(line: str) -> bool:
    """Return whether a line has the words of an error message."""
    return bool(TROUBLE.search(line) or EXCEPTION.search(line))


def is_about_cluster_trouble(lines: Sequence[str], *, is_of_tool: bool = False) -> bool:
    """Return whether lines are from a cluster's tool, or name one and report trouble; a manual or script is neither."""
    text = "\n".join(lines)
    if _is_manual_or_script(text):
        return False
    return is_of_tool or (CLUSTER_THING.search(text) is not None and any(map(reports_trouble, lines)))


def mentions_cluster_software(lines: Sequence[str]) -> bool:
    """Return whether a text that is neither a manual nor a script mentions Corosync or Pacemaker."""
    text = "\n".join(lines)
    return PRODUCT.search(text) is not None and not _is_manual_or_script(text)


def _is_manual_or_script(text: str) -> bool:
    return text.startswith("#!") or has_only_examples(text)

"""corosync.conf has an option that Corosync does not know, probably misspelled.

## What it finds
Options in the sections `totem`, `quorum` and `logging` that no release of Corosync has and that differ from a known
one by a letter or two. Other unknown options may belong to a service or build and are not reported.

## Why it matters
The setting has no effect: Corosync ignores unknown options and uses the default, for example a shorter token timeout.

## What to do
1. [changes] Correct the option on all nodes; the title names the likely one. It takes effect when Corosync is next
   started or reloaded, so run `pcmklog check` on the corrected file and the CIB first.
2. [asks] Check the values in use:
   @show-totem-settings
"""

import difflib
import re
from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.config import config_files
from pcmklog.store import Store

# corosync.conf(5) and votequorum(5) of 1.x, 2.x and 3.x; coroparse.c and totemconfig.c for what these leave out.
KNOWN = {
    "totem": """version cluster_name config_version transport token token_retransmit token_warning token_coefficient
        hold token_retransmits_before_loss_const consensus join merge downcheck fail_recv_const
        send_join seqno_unchanged_const heartbeat_failures_allowed max_network_delay window_size
        max_messages miss_count_const netmtu threads vsftype nodeid clear_node_high_bit secauth
        crypto_cipher crypto_hash crypto_type crypto_model crypto_compat key keyfile rrp_mode
        rrp_problem_count_timeout rrp_problem_count_threshold rrp_problem_count_mcast_threshold
        rrp_token_expired_timeout rrp_autorecovery_check_timeout ip_version link_mode
        knet_pmtud_interval knet_mtu knet_compression_model knet_compression_threshold
        knet_compression_level block_unlisted_ips cancel_token_hold_on_retransmit ip_dscp interface
        autogenerate""",
    "quorum": """provider expected_votes votes two_node wait_for_all last_man_standing last_man_standing_window
        auto_tie_breaker auto_tie_breaker_node allow_downscale expected_votes_tracking ev_tracking
        ev_barrier quorum_devices device leaving_timeout disallowed cluster_state""",
    "logging": """to_stderr to_logfile to_syslog logfile logfile_priority logfile_format syslog_facility
        syslog_priority debug timestamp fileline function_name tags blackbox logger_subsys logger
        trace flightrec""",
}
NAMES = {section: frozenset(text.split()) for section, text in KNOWN.items()}
LIKENESS = 0.84  # `tokn` and `token` have 0.89


@rule("CFG707", "unknown-option", "warning", reads=("corosync.started", "corosync.config_read"))
def unknown_option(store: Store) -> Iterator[Finding]:
    """Report options in corosync.conf that look like a misspelling of a known one."""
    for file in config_files.read_files(store, "corosync.conf"):
        for path in file.values:
            match = re.fullmatch(r"(totem|quorum|logging)\.([^.\[]+)", path)
            if match is None or match[2] in NAMES[match[1]]:
                continue
            near = difflib.get_close_matches(match[2], sorted(NAMES[match[1]]), 1, LIKENESS)
            if near:
                yield Finding(
                    file.node,
                    f"corosync.conf on {file.node or 'the cluster'} has an unknown option, {path} (probably "
                    f"{match[1]}.{near[0]}), which Corosync ignores.",
                    evidence=tuple(file.locate(path)),
                    confidence=0.8,
                )

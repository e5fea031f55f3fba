"""The one line that Pacemaker writes into its log without a header, by whoever opens the file.

Set r/w permissions for uid=189, gid=189 on /var/log/pacemaker/pacemaker.log
"""

from pcmklog.common.lazy_regex import compile_lazily

NAME = "pacemaker-bare"
HEADER = compile_lazily(rb"(?=(?:Set|Could not set) r/w permissions for uid=\d+, gid=\d+ on )")
STAMP = "none"
ORDER = 86

"""`journalctl -o short-full`; the name of the day is in the language of the caller, the zone is any.

Mon 2026-11-02 10:15:01 UTC alpha pacemakerd[2300]:  notice: Starting Pacemaker 2.1.5
Mo 2026-11-02 10:15:01.123456 CET alpha pacemakerd[2300]:  notice: Starting Pacemaker 2.1.5
lun. 2026-11-02 10:15:01 -03 alpha kernel: dlm: closing connection to node 2
Mon 2026-11-02 10:15:01 UTC alpha corosync.service[2112]:   [QUORUM] Members[1]: 1      with `-o with-unit`
"""

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers._parts import COUNTED_BY_DLM, HOST, PID_BEHIND, PROGRAM

NAME = "journal-full"
UNIT = PROGRAM.replace(rb"+?)(?:", rb"+?)(?:\.service)?(?:")
# The zone is not given back (`?+`), else it would be the host where none stands.
HEADER = compile_lazily(
    rb"[^\s\d<\[{-][^\s\d:=]{0,20} "
    rb"(?P<ts>\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(?:\.\d{1,6})?(?>(?: (?:[A-Z]{1,5}|[+-]\d\d(?::?\d\d)?)(?= ))?)) "
    rb"" + HOST + UNIT + PID_BEHIND + COUNTED_BY_DLM + rb"(?=[ \t]|\r?$)"
)
STAMP = "iso"
ORDER = 52

"""Record which lines of the package's functions run, in this process and in all that it starts.

coverage.py can attribute lines to tests only with a trace function, which would double the time of the suite.  This
probe uses `sys.monitoring`, where a line costs nothing after its first execution.  It sets one byte for each line in a
mapped file, so it also covers processes that are killed or end with `os._exit`.

`make select-tests` installs this file as `sitecustomize`, so that every new interpreter loads it.  It therefore imports
as little as possible.
"""

import marshal
import mmap
import os
import sys
from types import CodeType

HITS_VARIABLE = "PCMKLOG_TEST_HITS"
"""Names the file with a byte for each line.  Another one with `OFFSETS_SUFFIX` says where each module begins."""
OFFSETS_SUFFIX = ".offsets"


def start() -> mmap.mmap:
    """Begin to record, and return the bytes of the lines."""
    path = os.environ[HITS_VARIABLE]
    with open(path + OFFSETS_SUFFIX, "rb") as file:  # noqa: PTH123 - pathlib imports many modules
        offsets: dict[str, int] = marshal.load(file)  # noqa: S302 - written by the plugin
    with open(path, "r+b") as hits_file:  # noqa: PTH123
        hits = mmap.mmap(hits_file.fileno(), 0, trackfd=False)
    # The callbacks use no globals, because they still run after the interpreter has cleared those at its exit.
    function_flag = 0x1  # inspect.CO_OPTIMIZED, which the code of modules and class bodies lacks
    monitoring = sys.monitoring
    tool, disable = monitoring.COVERAGE_ID, monitoring.DISABLE

    def watch_lines(code: CodeType, _instruction: int) -> object:
        if code.co_flags & function_flag and code.co_filename in offsets:
            monitoring.set_local_events(tool, code, monitoring.events.LINE)
        return disable

    def record_line(code: CodeType, line: int) -> object:
        hits[offsets[code.co_filename] + line] = 1
        return disable

    monitoring.use_tool_id(tool, "select_tests")
    monitoring.register_callback(tool, monitoring.events.PY_START, watch_lines)
    monitoring.register_callback(tool, monitoring.events.LINE, record_line)
    monitoring.set_events(tool, monitoring.events.PY_START)
    os.register_at_fork(after_in_child=monitoring.restart_events)  # a command repeats lines of the fork server
    return hits


if __name__ == "sitecustomize" and HITS_VARIABLE in os.environ:
    start()

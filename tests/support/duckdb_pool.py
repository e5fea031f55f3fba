"""Give each store an empty database in a running DuckDB: that saves 5 to 8 % of an analysis.

An instance serves one store at a time.  Stores of saved databases, and commands, start their own.
"""

from contextlib import contextmanager, suppress
from threading import Lock
from unittest.mock import patch

import duckdb

from pcmklog.database import saved, tuning

MAX_INSTANCES = 4  # those of long-lived stores drop out
STATE = "select count, current_setting('threads'), current_setting('memory_limit') from duckdb_connection_count()"
CLEAR = """
attach ':memory:' as other; use other; detach memory; attach ':memory:' as memory; use memory; detach other;
reset disabled_optimizers; reset force_compression; set temp_directory = ?
"""


class Pool:
    """Instances of DuckDB, each held by a connection that no store sees."""

    def __init__(self, start=tuning.connect):
        self._start, self._lock = start, Lock()
        self._states = {}  # of each instance when it was new; the one that was used last is the last

    def connect(self, spill_folder):
        """Return the only connection to an empty database, like `tuning.connect`."""
        with self._lock:
            instance, state = self._take_idle(spill_folder) or self._start_instance(spill_folder)
            self._states = dict([*self._states.items(), (instance, state)][-MAX_INSTANCES:])
            return instance.cursor()

    def _start_instance(self, spill_folder):
        instance = self._start(spill_folder)
        return instance, instance.execute(STATE).fetchall()[0]

    def _take_idle(self, spill_folder):
        for instance, new in reversed([*self._states.items()]):
            del self._states[instance]
            with suppress(duckdb.Error):  # it has spilled, or a test has broken it
                now = instance.execute(STATE).fetchall()[0]
                if now[0] > new[0]:
                    self._states = {instance: new} | self._states
                elif now == new and instance.execute("show databases").fetchall() == [("memory",)]:
                    return instance.execute(CLEAR, [spill_folder]), new
        return None


@contextmanager
def reuse_instances():
    """Let stores take their connections from a pool."""
    start = tuning.connect

    def outside_pool(attach):  # an attached file stays locked for as long as the instance lives
        def attach_alone(*arguments, **options):
            with patch.object(tuning, "connect", start):
                return attach(*arguments, **options)

        return attach_alone

    attaching = {name: outside_pool(getattr(saved, name)) for name in ("attach_database", "attach_tables")}
    with patch.object(tuning, "connect", Pool(start).connect), patch.multiple(saved, **attaching):
        yield

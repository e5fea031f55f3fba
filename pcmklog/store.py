"""The store as rules and scripts use it: one analysed bundle, whose tables they ask; see `database/sql/`."""

from pcmklog.database.events import EVENT_COLUMNS
from pcmklog.database.once import once
from pcmklog.database.requirements import Query
from pcmklog.database.store import Row, Store

__all__ = ["EVENT_COLUMNS", "Query", "Row", "Store", "once"]

"""Questions in SQL about an analysed bundle: `pcmklog sql`."""

from pcmklog.query.sql.answers import BundleSession
from pcmklog.query.sql.output import format_result
from pcmklog.query.sql.questions import QueryResult, SqlSession

__all__ = ["BundleSession", "QueryResult", "SqlSession", "format_result"]

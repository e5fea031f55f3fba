"""Questions in SQL about an analysed bundle: `pcmklog sql`."""

from __future__ import annotations

from pcmklog.query.sql.answers import Answers
from pcmklog.query.sql.output import FORMATS, write
from pcmklog.query.sql.questions import Answer, Questions

__all__ = ["FORMATS", "Answer", "Answers", "Questions", "write"]

"""Word claims, leads, settings and planned work as plain phrases.  Nothing is concluded from the result.

The narrative builds its sentences from these phrases.  The JSON report and SQL also use them for single statements.
"""

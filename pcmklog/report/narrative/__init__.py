"""Word each incident as complete sentences with typed spans, from its claims.  `build.py` is the place to start.

The result is the key `narrative` of the JSON report, so secrets are masked in it like everywhere else.
`report/document/` arranges it into the summary and the post-mortem.
"""

"""Word the reports, in three steps.

The modules of this directory word each incident as sentences with typed spans, from its claims.  Start with `build.py`.
`keys/` fills the rest of the key `postmortem`, so all of this is masked together with the JSON report.
`parts/` turns that report into the printed parts, under the headings of `headings.py`.
"""

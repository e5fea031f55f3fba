"""An engineer's notes on a case; docs/reference/notes.md has their format.

parse.py      the text as sections and fields
citations.py  whether a cited line has its quotation
conclude.py   all of that as the report's key `case_notes`
draft.py      notes to fill in, and the instructions for a language model
"""

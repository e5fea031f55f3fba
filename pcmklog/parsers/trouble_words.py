"""The words with which any program reports an error.

A module that looks for errors in free text starts from these words, and adds those that mean trouble only in the kind
of text that it reads.
"""

ERROR_WORDS = (
    r"\berror\b|\bfatal\b|\bfailed|cannot|can.t\b|could ?no?.?t|unable to|not found|no such|denied|refused|timed out"
    r"|invalid"
)
"""A regular expression in lower case.  It has no apostrophe, so that it can be part of a string in SQL."""

"""Apply the rules: load their tables, then suppress, merge, limit and link what they detect.  Start at `detect`."""

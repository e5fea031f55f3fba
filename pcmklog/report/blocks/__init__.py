"""The material of every document: its blocks and typed texts (`model.py`), and the `Writer` that makes them.

Nothing here knows which parts a report has.
"""

"""Plays pcmklog's recommended actions on the broken cluster of a trial, and records what they did.

printed.py asks pcmklog for the steps, reader.py follows them, and inspection.py examines the live cluster.
`python -m tools.score plans` judges the record.
"""

"""Compares pcmklog's reports with the record of a trial.  `scoring.count_trial` returns the counts."""

"""Where a failed start or stop of the cluster software first differs from a good one.

`attempts.py` finds the attempt of a finding, `troubles.py` the lines that the good one lacks, and `readings.py` what
the first of them means, given the facts of the bundle.  `exits.py` has how a process ended, `jobs.py` the units
that held up a start, `missed_starts.py` the starts that never came, and `bound_stops.py` the stops that another unit
brought on.
"""

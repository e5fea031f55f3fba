"""Check the year and hour of an analysis against what the lines of its bundle say themselves.

A line that has the seconds since 1970 was written then.  Equal words in two files of a node are of one time, where one
file names year and zone and the other does not.
"""

EPOCHS = """
select f.logged - l.epoch as late
from epoch_line l join fact f on f.source = l.source and f.line = l.line
where not l.history and f.logged is not null
"""
COPIES = """
with stamped as (
  select f.source, f.line, f.node, f.logged, r.kind, r.text, r.zone is not null as whole from fact f
  join raw_event r on r.source = f.source and r.line = f.line
  where f.logged is not null and f.node is not null
)
select min(abs(a.logged - b.logged)) as apart
from stamped a join stamped b on a.node = b.node and a.text = b.text and a.kind = b.kind
where a.whole and not b.whole
group by b.source, b.line
"""
LATE_S, APART_S = 300.0, 2.0
LEAST = 5  # copies: less may be two occasions of which one file each tells
MOST = 0.9  # of the lines; some are repeated later, or tell of an older moment


def dates_agree(store):
    """Return whether nearly all such lines got the time that they name."""
    late = [-60 <= row.late <= LATE_S for row in store.rows(EPOCHS)]
    apart = [row.apart <= APART_S for row in store.rows(COPIES)]
    return sum(late) >= MOST * len(late) and (len(apart) < LEAST or sum(apart) >= MOST * len(apart))

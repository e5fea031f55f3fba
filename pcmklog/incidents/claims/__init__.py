"""The claims that an incident is made of: values with a basis and evidence.

`wording/claims.py` words those of `observed.py`, and `wording/conclusions.py` those of `concluded.py`.
"""

from pcmklog.incidents.claims.concluded import Conclusion
from pcmklog.incidents.claims.observed import Observation

AnyClaim = Observation | Conclusion
"""Every kind of claim; the type checker makes sure that each has its words."""

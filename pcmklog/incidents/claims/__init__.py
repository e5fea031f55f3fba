"""The claims that an incident is made of: values with a basis and evidence.

`observed.py` has what was logged, and `concluded.py` what the diagnosis derives.  `grades.py` tells causes from
symptoms.  `report/narrative/` puts the claims into words.
"""

from pcmklog.incidents.claims.concluded import Conclusion
from pcmklog.incidents.claims.observed import Observation

AnyClaim = Observation | Conclusion
"""Every kind of claim; the type checker makes sure that each has its words."""

"""Regular expressions."""

import re

constant = re.compile

"""Load a map of stand-ins, for the option `redact`."""

from pcmklog.report.privacy.identity.standins import StandIns, load

__all__ = ["StandIns", "load"]

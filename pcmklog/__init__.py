"""pcmklog reads the logs of Corosync / CMAN / Pacemaker clusters and says what went wrong."""

from pcmklog.database.processor import prepare_libraries

__version__ = "0.10.0"

prepare_libraries()

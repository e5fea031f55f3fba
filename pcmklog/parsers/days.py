"""The earlier names of `timestamps.days`, for format modules."""

from pcmklog.parsers.timestamps.days import *  # noqa: F403
from pcmklog.parsers.timestamps.days import choose_order, describe_ambiguity, get_day

day = get_day
order = choose_order
doubt = describe_ambiguity

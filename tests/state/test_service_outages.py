"""The outages of a group's members are merged into one outage of the service."""

from pcmklog.state.resources.service_outages import merge_outages
from pcmklog.state.resources.tables import Outage


def make_outage(resource, began, stopped, requested=None):
    empty = Outage(**dict.fromkeys(Outage._fields))
    return empty._replace(
        resource=resource,
        parent="docs",
        role="started",
        cause="failed",
        reason="failure",
        source="lyon",
        began=began,
        latest=began,
        stopped=stopped,
        requested=requested,
        unseen_on=(),
    )


def test_a_stop_that_follows_a_failed_start_is_not_part_of_the_first_stop():
    server = make_outage("docs-httpd", began=14.0, stopped=21.0, requested=21.0)
    address = make_outage("docs-ip", began=26.0, stopped=26.0)
    assert [outage.stopped for outage in merge_outages([server, address])] == [21.0]

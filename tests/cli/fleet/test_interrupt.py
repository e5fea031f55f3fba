"""An interruption during the start of the local Dask cluster ends that cluster in order."""

import signal

import pytest
from distributed.core import Status

from pcmklog.cli.fleet import cluster

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def _handle_interruptions():
    """A process that a shell has started in the background ignores SIGINT."""
    before = signal.signal(signal.SIGINT, signal.default_int_handler)
    yield
    signal.signal(signal.SIGINT, before)


def test_an_interruption_waits_until_the_local_cluster_can_be_closed(monkeypatch):
    started = []

    class InterruptedCluster(cluster.LocalCluster):
        def __init__(self, **options):
            signal.raise_signal(signal.SIGINT)
            super().__init__(**options)
            started.append(self)

    monkeypatch.setattr(cluster, "LocalCluster", InterruptedCluster)
    with pytest.raises(KeyboardInterrupt), cluster.connect(None, 1, 30):
        pytest.fail("the interruption was lost")
    assert [local.status for local in started] == [Status.closed]

"""What the failed program states is quoted, and its step follows from the class of the error and the CIB."""

import pytest

from tests.incidents.diagnosis.scenes import operate, tell
from tests.rules.checks.cibs import primitive


@pytest.mark.slow
@pytest.mark.parametrize("setting", ["false", "true"])
def test_a_forced_unmount_is_advised_only_where_it_is_switched_off(tmp_path, setting):
    resource = primitive("shop", "ocf:heartbeat:Filesystem", {"directory": "/srv/shop", "force_unmount": setting})
    failed = operate(2000, "stop", "error", "Filesystem(shop)[700]: ERROR: umount: /srv/shop: target is busy.")
    told = tell(tmp_path, *failed, resources=resource)
    assert told.said("cause")[0] == "Filesystem(shop): umount: /srv/shop: target is busy."
    assert ("force_unmount=false" in told.said("cause")[-1]) == (setting == "false")
    assert ("force_unmount=safe" in told.steps) == (setting == "false")

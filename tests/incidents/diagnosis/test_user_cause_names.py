"""A misspelt name would keep a user's cause from ever being found."""

import pytest

from pcmklog.model import PcmklogError
from pcmklog.pipeline import load_rules


@pytest.mark.parametrize(
    ("keys", "wrong", "right"),
    [
        ('pattern = "x"\nharms = ["{}"]', "RCS802", "RSC802"),
        ('pattern = "x"\nreasons = ["{}"]', "no-space", "no space"),
        ('check = "{}"\nerror = "x"', "monitor", "monitors"),
    ],
)
def test_an_unknown_name_is_refused_with_the_nearest(tmp_path, request, keys, wrong, right):
    request.addfinalizer(load_rules)
    file, entry = tmp_path / "ours.toml", f'[cause.ours]\ntext = "it broke"\nstep = "Fix it."\n{keys}'
    file.write_text(entry.format(right))
    assert load_rules([tmp_path])
    file.write_text(entry.format(wrong))
    with pytest.raises(PcmklogError, match=f"The cause ours in .*ours.toml: .*'{wrong}'; the nearest are {right}"):
        load_rules([tmp_path])

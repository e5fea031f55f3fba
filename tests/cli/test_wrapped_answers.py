"""An answer that ollama has wrapped is read as the model wrote it."""

import pytest

from pcmklog.cli.model_command import ModelCommand

START = "Now: " + "copy it " * 8  # 69 columns
PATH = "/srv/" + "/".join(f"folder{number}" for number in range(11))


@pytest.mark.parametrize(
    ("printed", "written"),
    [
        (f"{START}node2:\x1b[6D\x1b[K\nnode2:/etc\nFix: x", f"{START}node2:/etc\nFix: x"),
        (f"{START}again \x1b[K\nnow", f"{START}again now"),
        (f"{START}zurück\x1b[6D\x1b[K\nzurück\nFix: x", f"{START}zurück\nFix: x"),
        (f"{START}日本語\x1b[K\nです", f"{START}日本語です"),
        (f"{START}{PATH[:6]}\x1b[6D\x1b[K\n{PATH[:75]}{PATH[:6]}{PATH[7:]}", START + PATH),
        ("a narrow scr\x1b[3D\x1b[K\nscreen", "a narrow screen"),
        ("Cause: \x1b[31mred\x1b[m\x1b[K\nFix: x", "Cause: red\nFix: x"),
    ],
    ids=["word", "blank", "end of line", "wide", "long word", "other width", "only colours"],
)
def test_the_wrapping_is_undone(printed, written):
    assert ModelCommand("cat", 30).fetch_answer(printed) == written
